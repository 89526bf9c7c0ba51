import DNSWire
import Glibc

/// Samples a worker's queries for dnstap, one in so many. Belongs to that worker. Where dnstap is
/// off there is none.
final class DnstapRecorder {
    private let hub: DnstapHub
    private let wakeup: DnstapWakeup
    private let buffer: DnstapBuffer
    private let question = QuestionBuffer()
    private let zone = QuestionBuffer()
    private var name = LookupName()
    /// Counts down the queries until the next one is sampled.
    private var queriesToSample: Int

    init(_ service: DnstapService) {
        hub = service.hub
        wakeup = service.wakeup
        buffer = hub.makeBuffer()
        // The first query is sampled, so that a reader soon sees something.
        queriesToSample = 1
    }

    /// The time of day, in nanoseconds since 1970.
    func now() -> UInt64 {
        var now = timespec()
        clock_gettime(CLOCK_REALTIME, &now)
        return UInt64(clamping: now.tv_sec) &* 1_000_000_000 &+ UInt64(clamping: now.tv_nsec)
    }

    /// Records a query and its answer, which is `nil` if there was none or it had several messages.
    /// Messages that are no queries are left out.
    func record(
        _ query: UnsafeRawBufferPointer, _ answer: UnsafeRawBufferPointer?, of peer: DnstapPeer,
        arrivedAt: UInt64, in snapshot: TableSnapshot
    ) {
        guard query.count >= Header.sizeOctets, query[2] & 0x80 == 0 else { return }
        queriesToSample -= 1
        guard queriesToSample <= 0 else { return }
        queriesToSample = hub.settings.sampleInterval
        let answer = answer ?? UnsafeRawBufferPointer(start: nil, count: 0)
        let messages = hub.settings.messages(hasAnswer: !answer.isEmpty)
        guard messages > 0 else { return }
        guard hub.isOpen else { return buffer.countLost(messages) }
        let apex = apex(for: query, in: snapshot.view)
        let head = DnstapHead(
            arrivedNanoseconds: arrivedAt, answeredNanoseconds: now(), peer: peer,
            zoneOctets: apex.count, queryOctets: query.count, answerOctets: answer.count)
        guard buffer.put(head, zone: apex, query: query, answer: answer) else {
            return buffer.countLost(messages)
        }
        wakeup.wakeIfAwaited()
    }

    /// The apex of the zone that a query is about, in wire form; empty if it is none of ours.
    private func apex(
        for query: UnsafeRawBufferPointer, in table: TableView
    ) -> UnsafeRawBufferPointer {
        let nowhere = UnsafeRawBufferPointer(start: nil, count: 0)
        let octets = question.octets
        var canonical = octets.mutableSpan
        let message = query.bindMemory(to: UInt8.self).span
        guard case .query(let query) = QueryReader.read(message, name: &canonical),
            query.recordClass == 1
        else { return nowhere }
        name.load(question.start, apex: nil)
        name.hashAll(with: table.hashKey)
        guard var number = table.closestZone(of: name, labels: name.labels) else { return nowhere }
        // The DS set belongs to the parent zone (RFC 4035 section 3.1.4.1).
        if query.type == TypeNumber.ds, table.zones[number].apexLabels == name.labels,
            name.labels > 0, let above = table.closestZone(of: name, labels: name.labels - 1)
        {
            number = above
        }
        guard let room = zone.octets.baseAddress else { return nowhere }
        let count = name.writeWire(labels: table.zones[number].apexLabels, to: room)
        return UnsafeRawBufferPointer(start: room, count: count)
    }
}

extension DnstapSettings {
    /// How many dnstap messages a query makes.
    fileprivate func messages(hasAnswer: Bool) -> UInt64 {
        (messages.contains(.query) ? 1 : 0) + (messages.contains(.response) && hasAnswer ? 1 : 0)
    }
}
