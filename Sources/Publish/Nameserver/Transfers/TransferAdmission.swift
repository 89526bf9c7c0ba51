import Glibc
import Inventory
import NIOCore
import Synchronization
import TSIG

/// The access control and concurrency limit of zone transfers, shared by all workers.
final class TransferAdmission: Sendable {
    let settings: TransferSettings
    private let keys: [[UInt8]: TSIGKey]
    private let allowedKeys: Set<[UInt8]>
    private let allowedAddresses: Set<IPAddress>
    /// The TLS requirements for transfers, keyed by TSIG key name in wire form.
    private let demandsOnKeys: [[UInt8]: TransferSettings.Demand]
    /// The TLS requirements for transfers, keyed by the secondary's address.
    private let demandsOnAddresses: [IPAddress: TransferSettings.Demand]
    private let running = Atomic<Int>(0)
    private let counts = InlineArray<9, Atomic<UInt64>> { _ in Atomic(0) }
    private let notes = Mutex<[TransferNote]>([])
    private let statuses: Mutex<[SecondaryStatus]>
    private let watch: Mutex<SecondaryWatch>

    /// How many notes are kept between two calls of `drainNotes`. The counts have all events.
    private static let noteLimit = 64

    init(_ settings: TransferSettings) {
        self.settings = settings
        keys = Dictionary(settings.keys.map { ($0.name, $0) }) { first, _ in first }
        allowedKeys = settings.allowedKeys.union(settings.secondaries.compactMap(\.key))
        statuses = Mutex(
            settings.secondaries.map { secondary in
                SecondaryStatus(
                    endpoint: secondary.endpoint,
                    key: secondary.key.flatMap { DomainName(wire: $0) })
            })
        watch = Mutex(SecondaryWatch(settings))
        allowedAddresses = Set(
            settings.secondaries.lazy.filter { $0.key == nil }.map(\.endpoint.address))
        let demands = settings.secondaries.filter { $0.demand != .none }
        demandsOnKeys = Dictionary(
            demands.compactMap { secondary in secondary.key.map { ($0, secondary.demand) } },
            uniquingKeysWith: { $0.joined(with: $1) })
        demandsOnAddresses = Dictionary(
            demands.map { ($0.endpoint.address, $0.demand) },
            uniquingKeysWith: { $0.joined(with: $1) })
    }

    /// The key of a name in wire form.
    func key(_ name: [UInt8]) -> TSIGKey? { keys[name] }

    /// Why a client may not transfer zones; `nil` if it may, by its TSIG key or by its address. A
    /// secondary's TLS requirements apply to every client with its key, and to every client from
    /// its address without an allowed key, unless `isGranted`.
    ///
    /// - Parameter shown: what TLS shows about the client; `nil` without TLS.
    /// - Parameter isGranted: its key may update the zone.
    func objection(
        to client: IPAddress?, key: TSIGKey?, shown: SecurePeer? = nil, isGranted: Bool = false
    ) -> TransferRefusal.Cause? {
        if settings.isOverTLSOnly, shown == nil { return .withoutTLS }
        // Over TLS, a client has to name DNS as its protocol (RFC 9103 section 7.1).
        if let shown, !shown.speaksDNS { return .withoutALPN }
        if isGranted { return nil }
        if let key, allowedKeys.contains(key.name) {
            return demandsOnKeys[key.name]?.objection(to: shown)
        }
        guard let client else { return .notAllowed }
        if let cause = demandsOnAddresses[client]?.objection(to: shown) { return cause }
        let isAllowed =
            allowedAddresses.contains(client) || settings.networks.contains { $0.contains(client) }
        return isAllowed ? nil : .notAllowed
    }

    func count(_ event: TransferEvent) {
        counts[event.rawValue].add(1, ordering: .relaxed)
    }

    /// Counts what happened to one transfer, and records it.
    func count(_ event: TransferEvent, zone: DomainName?, client: IPAddress?) {
        count(event)
        let note = TransferNote(event: event, zone: zone, client: client)
        notes.withLock { if $0.count < Self.noteLimit { $0.append(note) } }
    }

    /// What happened to transfers since the last call.
    func drainNotes() -> [TransferNote] {
        notes.withLock { notes in
            defer { notes = [] }
            return notes
        }
    }

    /// Changes what is known of a secondary.
    func update(secondary index: Int, _ change: (inout SecondaryStatus) -> Void) {
        statuses.withLock { change(&$0[index]) }
    }

    /// Reads or changes what is known of the secondaries' copies, at the present time.
    func watching<Value: Sendable>(_ body: (inout SecondaryWatch, _ now: Int64) -> Value) -> Value {
        watch.withLock { body(&$0, NIODeadline.nowMilliseconds) }
    }

    /// The status of each secondary, in the order of the settings.
    var secondaries: [SecondaryStatus] {
        var all = statuses.withLock { $0 }
        for (index, lags) in watch.withLock({ $0.lags }).enumerated() { all[index].lags = lags }
        return all
    }

    /// How many transfers there are now.
    var underWay: Int { running.load(ordering: .relaxed) }

    /// How often each event happened so far.
    var statistics: [TransferEvent: UInt64] {
        TransferEvent.allCases.reduce(into: [:]) { statistics, event in
            statistics[event] = counts[event.rawValue].load(ordering: .relaxed)
        }
    }

    /// Reserves a slot for one more concurrent transfer; `nil` if the limit is reached.
    func place() -> Place? {
        let (before, _) = running.add(1, ordering: .relaxed)
        guard before < settings.transfers else {
            running.subtract(1, ordering: .relaxed)
            return nil
        }
        return Place(admission: self)
    }

    /// A transfer's slot within the limit, which is free again when this object is released.
    final class Place: Sendable {
        let admission: TransferAdmission

        fileprivate init(admission: TransferAdmission) { self.admission = admission }

        deinit { admission.running.subtract(1, ordering: .relaxed) }
    }
}

extension TransferSettings.Demand {
    /// What a client's connection lacks for this TLS requirement. `peer` is `nil` without TLS.
    fileprivate func objection(to peer: SecurePeer?) -> TransferRefusal.Cause? {
        guard self != .none else { return nil }
        guard let peer else { return .withoutTLS }
        guard case .publicKeys(let digests) = self else { return nil }
        return peer.publicKeyDigest.map(digests.contains) == true ? nil : .certificate
    }
}

extension NIODeadline {
    /// The time since the host started, which nobody sets.
    static var nowMilliseconds: Int64 { Int64(now().uptimeNanoseconds / 1_000_000) }
}

/// The outcomes of transfer requests and NOTIFY messages, as statistics count them.
package enum TransferEvent: Int, CaseIterable, Sendable {
    /// A whole zone was sent to its end.
    case wholeZone
    /// Changes were sent to their end.
    case changes
    /// Only the SOA was sent: the client has the present serial, or has to ask over TCP.
    case onlySerial
    /// A transfer was refused, for good or for the moment.
    case refused
    /// The signature of a request was wrong, whatever it asked for.
    case badSignature
    /// A NOTIFY was sent.
    case notify
    /// A secondary acknowledged a NOTIFY.
    case notifyHeard
    /// A NOTIFY was not answered in time, and was sent again.
    case notifyLost
    /// A NOTIFY was answered with an error.
    case notifyRefused
}
