import Inventory
import NIOCore
import Records
import TSIG
import Threads
import Zones

/// Sends NOTIFY messages on schedule and handles the replies. Belongs to one event loop.
final class NotifyCore {
    private let secondaries: [TransferSettings.Secondary]
    private let admission: TransferAdmission
    private let store: ZoneStore
    /// By the secondary's index, a socket for each address that it may know us by.
    private var sockets: [[NotifySocket]] = []
    /// By the secondary's index, the socket whose NOTIFY it accepted last. The others are used only
    /// if it refuses a NOTIFY or does not answer.
    private var accepted: [Int]
    /// The last NOTIFY, as long as only one socket has sent it.
    private var firstTries: [Sent: [UInt8]] = [:]
    private let eventLoop: any EventLoop
    private var schedule: NotifySchedule
    /// The TSIG session of the last NOTIFY, which verifies the reply; keyed by secondary and zone.
    private var sessions: [Sent: TSIGSession] = [:]
    /// The serial of the last NOTIFY, until one is accepted.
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
        /// The serial that the secondary has answered, while it is asked for its keys.
        var serial: SerialNumber?
        var isLate = false
    }

    init(
        _ admission: TransferAdmission, _ store: ZoneStore, sources: [[IPAddress]],
        eventLoop: any EventLoop
    ) {
        self.store = store
        self.admission = admission
        secondaries = admission.settings.secondaries
        accepted = secondaries.map { _ in 0 }
        self.eventLoop = eventLoop
        let zones = secondaries.enumerated().filter { !$0.element.zones.isEmpty }
        schedule = NotifySchedule(
            secondaries: secondaries.count,
            zones: Dictionary(uniqueKeysWithValues: zones.map { ($0.offset, $0.element.zones) }),
            delayMilliseconds: TimeAmount(admission.settings.notifyDelay).nanoseconds / 1_000_000)
        for (index, secondary) in secondaries.enumerated() {
            sockets.append(
                sources[index].enumerated().map { number, source in
                    NotifySocket(from: source, to: secondary.endpoint, eventLoop: eventLoop) {
                        [weak self] in self?.handle($0, from: index, at: number)
                    }
                })
            admission.update(secondary: index) { $0.isOutOfReach = sources[index].isEmpty }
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
        firstTries[sent] = nil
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
        let sent = Sent(secondary: notify.secondary, apex: notify.apex)
        var octets = NotifyMessage.octets(of: notify)
        if let key = secondaries[notify.secondary].key.flatMap(admission.key) {
            var session = TSIGSession(key: key)
            session.sign(&octets, atSeconds: WallClock.nowSeconds())
            sessions[sent] = session
        }
        let isFirstTry = serials[sent] == nil
        recordSent(notify)
        // A lost NOTIFY is sent again.
        send(octets, to: notify.secondary)
        firstTries[sent] = octets
        if !isFirstTry { sendFromOtherAddresses(sent) }
    }

    private func send(_ octets: [UInt8], to secondary: Int) {
        guard !sockets[secondary].isEmpty else { return }
        sockets[secondary][accepted[secondary]].send(octets)
    }

    /// Sends the last NOTIFY from each address that it has not come from yet.
    private func sendFromOtherAddresses(_ sent: Sent) {
        guard let octets = firstTries.removeValue(forKey: sent) else { return }
        for (number, socket) in sockets[sent.secondary].enumerated()
        where number != accepted[sent.secondary] {
            socket.send(octets)
        }
    }

    /// Records a NOTIFY in the statistics and the secondary's status. A retry counts the previous
    /// one as lost.
    private func recordSent(_ notify: NotifySchedule.Notify) {
        admission.count(.notify)
        if notify.isRepeated { admission.count(.notifyLost) }
        serials[Sent(secondary: notify.secondary, apex: notify.apex)] =
            notify.authority.serial
        admission.update(secondary: notify.secondary) { $0.unheard[notify.apex, default: 0] += 1 }
        admission.watching { watch, now in
            watch.update(notify.apex, at: notify.secondary) { $0.notified(now: now) }
        }
    }

    /// Handles a datagram that a secondary sent to one of its sockets. It is ignored unless it
    /// answers the last NOTIFY or query.
    private func handle(_ octets: [UInt8], from secondary: Int, at socket: Int) {
        if let reply = SerialReply(octets) { return record(reply, from: secondary) }
        if let reply = KeyReply(octets) { return record(reply, from: secondary) }
        guard let reply = NotifyMessage.Reply(octets.span),
            let apex = reply.apex ?? schedule.zone(awaitedFrom: secondary, id: reply.id),
            schedule.awaits(apex, secondary: secondary, id: reply.id)
        else { return }
        let sent = Sent(secondary: secondary, apex: apex)
        if let refusal = reply.refusal {
            // Accepted without a signature: a secondary without the key cannot sign, and a refusal
            // only causes a pause.
            record(refusal, to: sent, id: reply.id)
            if !refusal.isFinal { sendFromOtherAddresses(sent) }
        } else if isSigned(octets, reply, to: sent) {
            accepted[secondary] = socket
            acknowledge(sent, id: reply.id)
        }
        wind()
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
        firstTries[sent] = nil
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
        guard findsAhead || questions[sent]?.serial == nil else { return }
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
        let pause = SerialRounds.pauseMilliseconds(from: WallClock.nowMilliseconds())
        eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(Int64(pause))) { [self] in
            for (sent, question) in questions {
                guard let serial = question.serial else { continue }
                // One that has not told of keys for a whole interval counts as having none.
                if question.isLate { record(.serial(serial), of: sent) }
                questions[sent]?.isLate = true
            }
            for (index, status) in admission.secondaries.enumerated() {
                let due = admission.watching { $0.due(at: index, now: $1) }
                for apex in Set(due).union(status.ahead.keys) {
                    ask(Sent(secondary: index, apex: apex), findsAhead: status.ahead[apex] != nil)
                }
            }
            askAgainLater()
        }
    }

    private func record(_ reply: SerialReply, from secondary: Int) {
        let sent = Sent(secondary: secondary, apex: reply.zone)
        guard questions[sent]?.id == reply.id else { return }
        if store.isHeld(sent.apex, from: secondaries[secondary].endpoint) {
            return record(.untold, of: sent)
        }
        guard let serial = reply.serial, mayBeSigners(serial, of: sent.apex) else {
            return record(reply.holding, of: sent)
        }
        questions[sent]?.serial = serial
        send(KeyReply.question(sent.apex, id: reply.id), to: secondary)
    }

    /// Whether a serial is not ours, in a zone that a secondary might sign.
    private func mayBeSigners(_ serial: SerialNumber, of apex: DomainName) -> Bool {
        guard let authority = schedule.authority(of: apex) else { return false }
        return authority.signatures.isEmpty && authority.serial != serial
    }

    private func record(_ reply: KeyReply, from secondary: Int) {
        let sent = Sent(secondary: secondary, apex: reply.zone)
        guard questions[sent]?.id == reply.id, let serial = questions[sent]?.serial else { return }
        // The journal begins anew when signing ends here. An earlier copy may have our own keys.
        if reply.isSigned, store.journal(of: sent.apex)?.start.serial.isLater(than: serial) == false
        {
            store.judge?.secondary(secondaries[secondary].endpoint, signs: sent.apex)
        }
        record(.serial(serial), of: sent, signsItself: reply.isSigned)
    }

    /// - Parameter signsItself: the serial is the secondary's own, and may be later than ours.
    private func record(_ holding: SerialReply.Holding, of sent: Sent, signsItself: Bool = false) {
        guard let question = questions.removeValue(forKey: sent),
            let own = schedule.authority(of: sent.apex)?.serial
        else { return }
        let reminder = admission.watching { watch, now in
            watch.answered(
                holding, of: sent.apex, by: sent.secondary, signsItself: signsItself, now: now)
        }
        if let reminder {
            schedule.remind(sent.secondary, of: sent.apex, reminder, now: now)
            wind()
        }
        guard question.findsAhead else { return }
        var later: SerialNumber?
        if case .serial(let serial) = holding, !signsItself, serial.isLater(than: own) {
            later = serial
        }
        admission.update(secondary: sent.secondary) { $0.ahead[sent.apex] = later }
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
