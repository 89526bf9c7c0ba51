package import DNSWire
package import Inventory
package import Records
import Synchronization

/// Counts of the name server's answers, summed over all workers.
package struct AnswerStatistics: Equatable, Sendable {
    package var codes: [ResponseCode: UInt64] = [:]
    /// Answer counts by query type; rare types count under `otherTypes`.
    package var types: [RecordType: UInt64] = [:]
    /// Answers about types without a counter of their own.
    package var otherTypes: UInt64 = 0
    /// Answer counts by zone, for the first thousand zones that were ever served.
    package var zones: [DomainName: UInt64] = [:]
    /// Answers from zones without a counter of their own, and from zones that are gone.
    package var otherZones: UInt64 = 0
    /// Answers with TC set.
    package var truncated: UInt64 = 0
    /// Messages that got no answer.
    package var dropped: UInt64 = 0
    /// Answers that the rate limit suppressed.
    package var limited: UInt64 = 0
    /// Answers that the rate limit sent without records.
    package var slipped: UInt64 = 0
    /// Queries with a valid cookie.
    package var knownClients: UInt64 = 0

    package init() {}

    /// Adds a worker's counters. `numbers` are those of the zones; without them answers are not
    /// counted by zone.
    package mutating func add(_ counters: AnswerCounters, numbers: [DomainName: Int] = [:]) {
        counters.add(to: &self, numbers: numbers)
    }
}

/// One worker's counters. Only that worker writes them, with plain loads and stores; every thread
/// may read them.
package final class AnswerCounters: Sendable {
    private static let codes: InlineArray<10, ResponseCode> = [
        .noError, .formatError, .serverFailure, .nameError, .notImplemented, .refused,
        .nameTooLong, .notAuthorized, .badVersion, .badCookie,
    ]
    private static let types: InlineArray<13, RecordType> = [
        .a, .ns, .cname, .soa, .ptr, .mx, .txt, .aaaa, .srv, .ds, .svcb, .https,
        RecordType(rawValue: RecordTypeNumber.any),
    ]
    /// The number of per-zone counters. Zones with higher numbers share the last one.
    private static let zonePlaces = 1_024

    private let byCode = InlineArray<10, Atomic<UInt64>> { _ in Atomic(0) }
    private let byType = InlineArray<14, Atomic<UInt64>> { _ in Atomic(0) }
    private let byZone = InlineArray<1_024, Atomic<UInt64>> { _ in Atomic(0) }
    private let truncated = Atomic<UInt64>(0)
    private let dropped = Atomic<UInt64>(0)
    private let limited = Atomic<UInt64>(0)
    private let slipped = Atomic<UInt64>(0)
    private let knownClients = Atomic<UInt64>(0)
    /// Queries that were sampled for the log.
    let samples = QuerySamples()

    package init() {}

    /// Returns the queries sampled for the log since the last call. One caller at a time.
    package func drainSamples() -> [QuerySample] { samples.drain() }

    /// Counts an answer that was given before the question was read.
    func count(_ code: ResponseCode) {
        Self.increment(byCode[Self.place(of: code)])
    }

    /// Counts an answer; `zone` is the number of the zone it is from.
    @inline(__always)
    func count(_ code: ResponseCode, type: UInt16, zone: Int?, isTruncated: Bool) {
        Self.increment(byCode[Self.place(of: code)])
        Self.increment(byType[Self.place(of: type)])
        if let zone { Self.increment(byZone[min(zone, Self.zonePlaces - 1)]) }
        if isTruncated { Self.increment(truncated) }
    }

    /// Counts a message that got no answer.
    func countDrop() {
        Self.increment(dropped)
    }

    /// Counts a rate-limited answer: sent without records if `isSent`, else dropped.
    func countLimited(isSent: Bool) {
        if isSent { Self.increment(slipped) } else { Self.increment(limited) }
    }

    /// Counts a client with a valid cookie.
    func countKnownClient() {
        Self.increment(knownClients)
    }

    fileprivate func add(to sum: inout AnswerStatistics, numbers: [DomainName: Int]) {
        for index in Self.codes.indices {
            sum.codes[Self.codes[index], default: 0] += byCode[index].load(ordering: .relaxed)
        }
        for index in Self.types.indices {
            sum.types[Self.types[index], default: 0] += byType[index].load(ordering: .relaxed)
        }
        sum.otherTypes += byType[Self.types.count].load(ordering: .relaxed)
        addZones(to: &sum, numbers: numbers)
        sum.truncated += truncated.load(ordering: .relaxed)
        sum.dropped += dropped.load(ordering: .relaxed)
        sum.limited += limited.load(ordering: .relaxed)
        sum.slipped += slipped.load(ordering: .relaxed)
        sum.knownClients += knownClients.load(ordering: .relaxed)
    }

    private func addZones(to sum: inout AnswerStatistics, numbers: [DomainName: Int]) {
        var all: UInt64 = 0
        for index in 0..<Self.zonePlaces { all += byZone[index].load(ordering: .relaxed) }
        for (apex, number) in numbers where number < Self.zonePlaces - 1 {
            let answers = byZone[number].load(ordering: .relaxed)
            sum.zones[apex, default: 0] += answers
            // The counter may have grown since the sum was made.
            all -= min(all, answers)
        }
        sum.otherZones += all
    }

    /// Adds one with an atomic load and store. A single writer needs no atomic addition, as long as
    /// readers never see a torn value.
    @inline(__always)
    private static func increment(_ counter: borrowing Atomic<UInt64>) {
        counter.store(counter.load(ordering: .relaxed) &+ 1, ordering: .relaxed)
    }

    /// The index of a response code's counter in `byCode`.
    private static func place(of code: ResponseCode) -> Int {
        switch code {
        case .noError: 0
        case .formatError: 1
        case .serverFailure: 2
        case .nameError: 3
        case .notImplemented: 4
        case .refused: 5
        case .nameTooLong: 6
        case .notAuthorized: 7
        case .badVersion: 8
        case .badCookie: 9
        }
    }

    /// The index of a query type's counter in `byType`.
    private static func place(of type: UInt16) -> Int {
        switch type {
        case TypeNumber.a: 0
        case TypeNumber.ns: 1
        case TypeNumber.cname: 2
        case TypeNumber.soa: 3
        case TypeNumber.ptr: 4
        case TypeNumber.mx: 5
        case TypeNumber.txt: 6
        case TypeNumber.aaaa: 7
        case TypeNumber.srv: 8
        case TypeNumber.ds: 9
        case TypeNumber.svcb: 10
        case TypeNumber.https: 11
        case RecordTypeNumber.any: 12
        default: 13
        }
    }
}
