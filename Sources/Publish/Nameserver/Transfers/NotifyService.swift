import DNSWire
import Inventory
import NIOCore
import NIOPosix
import Records
import Threads

/// Notifies secondaries of changes, from the addresses at which we answer, since they know us by
/// these. Runs on an event loop that it shares.
final class NotifyService: Sendable {
    private let store: ZoneStore
    private let core: NIOLoopBound<NotifyCore>?

    /// Starts to send NOTIFY messages; does nothing without secondaries.
    init(
        settings: NameserverSettings, store: ZoneStore, admission: TransferAdmission,
        eventLoop: any EventLoop
    ) async throws(NameserverError) {
        self.store = store
        guard !settings.transfer.secondaries.isEmpty else {
            core = nil
            return
        }
        var channels: [Int: any Channel] = [:]
        for (index, secondary) in settings.transfer.secondaries.enumerated() {
            let target = secondary.endpoint.address
            guard let own = Self.source(for: target, among: settings.endpoints) else { continue }
            channels[index] = try await Self.bind(Endpoint(address: own, port: 0), eventLoop)
        }
        let bound = channels
        do {
            core = try await eventLoop.submit {
                let core = NotifyCore(admission, channels: bound, eventLoop: eventLoop)
                try core.listen()
                return NIOLoopBound(core, eventLoop: eventLoop)
            }.get()
        } catch {
            throw .workerFailed(reason: "cannot send NOTIFY: \(error)")
        }
        guard let core else { return }
        store.announce { changes in
            eventLoop.execute { core.value.enqueue(changes) }
        }
    }

    /// Sends no more NOTIFY messages. The channels are closed with the event loop.
    func stop() {
        store.stopAnnouncing()
    }

    /// Chooses the source address for NOTIFY: the first listening address of the target's family.
    /// Loopback addresses come last for a remote secondary, which they cannot reach.
    static func source(for target: IPAddress, among endpoints: [Endpoint]) -> IPAddress? {
        let own = endpoints.map(\.address).filter { $0.isIPv4 == target.isIPv4 }
        return own.first { target.isLoopback || !$0.isLoopback } ?? own.first
    }

    private static func bind(
        _ endpoint: Endpoint, _ eventLoop: any EventLoop
    ) async throws(NameserverError) -> any Channel {
        do {
            let address = try SocketAddress(endpoint)
            return try await DatagramBootstrap(group: eventLoop).bind(to: address).get()
        } catch let error as IOError {
            throw NameserverError(errno: error.errnoCode, endpoint: endpoint, transport: .udp)
        } catch {
            throw .endpointFailed(endpoint, transport: .udp, reason: "\(error)")
        }
    }
}

/// Sends NOTIFY messages on schedule and handles the replies. Belongs to one event loop.
private final class NotifyCore {
    /// How often secondaries that are ahead or behind are asked for their serials.
    private static let serialInterval = TimeAmount.seconds(5)

    private let secondaries: [TransferSettings.Secondary]
    private let admission: TransferAdmission
    /// A UDP channel for each reachable secondary, keyed by its index. They are separate because
    /// SwiftNIO closes a channel when a send fails, for example without a route, and the other
    /// secondaries still need their NOTIFY messages.
    private var channels: [Int: any Channel]
    /// Each channel's local address with port 0, for reopening it; keyed by the secondary's index.
    private let sources: [Int: SocketAddress]
    private let eventLoop: any EventLoop
    private var schedule: NotifySchedule
    /// The TSIG session of the last NOTIFY, which verifies the reply; keyed by secondary and zone.
    private var sessions: [Sent: TSIGSession] = [:]
    /// The serial of the last NOTIFY.
    private var serials: [Sent: SerialNumber] = [:]
    /// The queries for a secondary's own serial that it has not answered.
    private var questions: [Sent: Question] = [:]
    private var timer: Scheduled<Void>?

    /// A dictionary key: the index of a secondary, and a zone that it is notified of.
    private struct Sent: Hashable {
        let secondary: Int
        let apex: DomainName
    }

    private struct Question {
        let id: UInt16
        /// Whether a later serial than ours counts as ahead. It does not in a routine query, since
        /// other members may have a change before this host has.
        let findsAhead: Bool
    }

    init(
        _ admission: TransferAdmission, channels: [Int: any Channel], eventLoop: any EventLoop
    ) {
        self.admission = admission
        secondaries = admission.settings.secondaries
        self.channels = channels
        sources = channels.compactMapValues { channel in
            var source = channel.localAddress
            source?.port = 0
            return source
        }
        self.eventLoop = eventLoop
        let zones = secondaries.enumerated().filter { !$0.element.zones.isEmpty }
        schedule = NotifySchedule(
            secondaries: secondaries.count,
            zones: Dictionary(uniqueKeysWithValues: zones.map { ($0.offset, $0.element.zones) }),
            delayMilliseconds: TimeAmount(admission.settings.notifyDelay).nanoseconds / 1_000_000)
        for index in secondaries.indices {
            let isReachable = channels[index] != nil
            admission.update(secondary: index) { $0.isOutOfReach = !isReachable }
        }
    }

    /// Receives the answers.
    func listen() throws {
        for channel in channels.values {
            try channel.pipeline.syncOperations.addHandler(DatagramReader(handle))
        }
        askAgainLater()
    }

    func enqueue(_ changes: [DomainName: RecordSet?]) {
        schedule.enqueue(changes, now: now)
        for (apex, authority) in changes {
            let serial = authority?.serial
            admission.watching { $0.serve(apex, at: serial, now: $1) }
            for index in secondaries.indices {
                if authority == nil { forget(Sent(secondary: index, apex: apex)) }
                admission.update(secondary: index) { status in
                    // Another member of the cluster may have notified it before.
                    guard let later = status.ahead[apex], let serial else { return }
                    if !later.isLater(than: serial) { status.ahead[apex] = nil }
                }
            }
        }
        wind()
    }

    private func forget(_ sent: Sent) {
        sessions[sent] = nil
        serials[sent] = nil
        questions[sent] = nil
        admission.update(secondary: sent.secondary) { status in
            status.heard[sent.apex] = nil
            status.unheard[sent.apex] = nil
            status.refusals[sent.apex] = nil
            status.ahead[sent.apex] = nil
        }
    }

    private var now: Int64 { NIODeadline.nowMilliseconds }

    /// Sets the timer that sends the next due NOTIFY messages.
    private func wind() {
        timer?.cancel()
        guard let due = schedule.nextDueMilliseconds else { return }
        // Never at once: a burst is followed by a short pause.
        let wait = max(due - now, 20)
        timer = eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(wait)) { [self] in
            for notify in schedule.due(now: now, id: { .random(in: .min ... .max) }) {
                send(notify)
            }
            wind()
        }
    }

    private func send(_ notify: NotifySchedule.Notify) {
        var octets = NotifyMessage.octets(of: notify)
        if let key = secondaries[notify.secondary].key.flatMap(admission.key) {
            var session = TSIGSession(key: key)
            session.sign(&octets, atSeconds: WallClock.nowSeconds())
            sessions[Sent(secondary: notify.secondary, apex: notify.apex)] = session
        }
        note(notify)
        // A lost NOTIFY is sent again.
        send(octets, to: notify.secondary)
    }

    private func send(_ octets: [UInt8], to secondary: Int) {
        guard let channel = channels[secondary] else { return }
        guard channel.isActive else { return reopen(for: secondary) }
        channel.send(octets, to: secondaries[secondary].endpoint)
    }

    /// Opens a closed channel again, for the next NOTIFY: the present one counts as lost.
    private func reopen(for secondary: Int) {
        guard let source = sources[secondary],
            let closed = channels.removeValue(forKey: secondary)
        else { return }
        DatagramBootstrap(group: eventLoop).bind(to: source).assumeIsolated().whenComplete {
            [self] result in
            do {
                let channel = try result.get()
                try channel.pipeline.syncOperations.addHandler(DatagramReader(handle))
                channels[secondary] = channel
            } catch {
                // Such as an address that this host does not have now. The next NOTIFY tries again.
                channels[secondary] = closed
            }
        }
    }

    /// Records a NOTIFY in the statistics and the secondary's status. A retry counts the previous
    /// one as lost.
    private func note(_ notify: NotifySchedule.Notify) {
        admission.count(.notify)
        if notify.isRepeated { admission.count(.notifyLost) }
        serials[Sent(secondary: notify.secondary, apex: notify.apex)] =
            notify.authority.serial
        admission.update(secondary: notify.secondary) { $0.unheard[notify.apex, default: 0] += 1 }
        admission.watching { watch, now in
            watch.update(notify.apex, at: notify.secondary) { $0.notified(now: now) }
        }
    }

    /// Handles a datagram. It is ignored unless it is the answer to the last NOTIFY, from the
    /// address that this was sent to.
    func handle(_ octets: [UInt8], from sender: Endpoint) {
        let senders = secondaries.indices.filter { secondaries[$0].endpoint == sender }
        if let reply = SerialReply(octets) { return record(reply, from: senders) }
        guard let reply = NotifyMessage.Reply(octets.span) else { return }
        for index in senders {
            guard let apex = reply.apex ?? schedule.zone(awaitedFrom: index, id: reply.id),
                schedule.awaits(apex, secondary: index, id: reply.id)
            else { continue }
            let sent = Sent(secondary: index, apex: apex)
            if let refusal = reply.refusal {
                // Accepted without a signature: a secondary without the key cannot sign, and a
                // refusal only causes a pause.
                record(refusal, to: sent, id: reply.id)
            } else if isSigned(octets, reply, to: sent) {
                acknowledge(sent, id: reply.id)
            }
            wind()
        }
    }

    /// Whether a reply has a valid TSIG signature; always true if the secondary has no key.
    private func isSigned(
        _ octets: [UInt8], _ reply: NotifyMessage.Reply, to sent: Sent
    ) -> Bool {
        guard secondaries[sent.secondary].key != nil else { return true }
        guard let session = sessions[sent], let offset = reply.signatureOffset else { return false }
        return session.verifiesAnswer(
            octets.span, signatureOffset: offset, atSeconds: WallClock.nowSeconds())
    }

    private func acknowledge(_ sent: Sent, id: UInt16) {
        guard schedule.acknowledge(sent.apex, secondary: sent.secondary, id: id) else { return }
        sessions[sent] = nil
        admission.count(.notifyHeard)
        let serial = serials.removeValue(forKey: sent)
        admission.update(secondary: sent.secondary) { status in
            status.unheard[sent.apex] = nil
            status.refusals[sent.apex] = nil
            status.heard[sent.apex] = serial ?? status.heard[sent.apex]
        }
        ask(sent, findsAhead: true)
    }

    /// Asks for the serial that a secondary has. If that is later than ours, because it had the
    /// zone from another server, it accepts every NOTIFY and copies nothing (RFC 1034 section
    /// 4.3.5).
    private func ask(_ sent: Sent, findsAhead: Bool) {
        let id = UInt16.random(in: .min ... .max)
        let wasOpen = questions[sent]?.findsAhead ?? false
        questions[sent] = Question(id: id, findsAhead: findsAhead || wasOpen)
        admission.watching { watch, now in
            watch.update(sent.apex, at: sent.secondary) { $0.asked(now: now) }
        }
        send(SerialReply.question(sent.apex, id: id), to: sent.secondary)
    }

    /// Periodically queries the serials that are due, and those that are ahead of ours: there, the
    /// operator is advised to transfer the zone again, which no NOTIFY would show.
    private func askAgainLater() {
        eventLoop.assumeIsolated().scheduleTask(in: Self.serialInterval) { [self] in
            for (index, status) in admission.secondaries.enumerated() {
                let due = admission.watching { $0.due(at: index, now: $1) }
                for apex in Set(due).union(status.ahead.keys) {
                    ask(Sent(secondary: index, apex: apex), findsAhead: status.ahead[apex] != nil)
                }
            }
            askAgainLater()
        }
    }

    private func record(_ reply: SerialReply, from senders: [Int]) {
        for index in senders {
            let sent = Sent(secondary: index, apex: reply.zone)
            guard let question = questions[sent], question.id == reply.id,
                let own = schedule.authority(of: reply.zone)?.serial
            else { continue }
            questions[sent] = nil
            let reminder = admission.watching { watch, now in
                watch.answered(reply.holding, of: reply.zone, by: index, now: now)
            }
            if let reminder {
                schedule.remind(index, of: reply.zone, reminder, now: now)
                wind()
            }
            guard question.findsAhead else { continue }
            let later = reply.serial.flatMap { $0.isLater(than: own) ? $0 : nil }
            admission.update(secondary: index) { $0.ahead[reply.zone] = later }
        }
    }

    private func record(_ refusal: NotifyRefusal, to sent: Sent, id: UInt16) {
        let apex = sent.apex
        let secondary = sent.secondary
        let isTaken =
            refusal.isFinal
            ? schedule.acknowledge(apex, secondary: secondary, id: id)
            : schedule.refuse(apex, secondary: secondary, id: id, now: now)
        guard isTaken else { return }
        admission.count(.notifyRefused)
        admission.update(secondary: secondary) { status in
            var refusal = refusal
            refusal.count += status.refusals[apex]?.count ?? 0
            status.refusals[apex] = refusal
            status.unheard[apex] = nil
        }
    }
}

extension RecordSet {
    /// The serial of an SOA set (RFC 1035 section 3.3.13).
    fileprivate var serial: SerialNumber? {
        guard let data = data.first, data.count >= 20 else { return nil }
        return SerialNumber(
            data[(data.count - 20)..<(data.count - 16)].reduce(0) { $0 << 8 | UInt32($1) })
    }
}
