import Inventory
import NIOCore
import TSIG
import Threads

/// An outgoing zone transfer, produced message by message as the client reads; there is never more
/// of it in memory than one message and what the connection holds. It keeps the zone as it was when
/// the transfer began. Belongs to one event loop.
final class Transfer {
    /// Where a transfer's records come from: the whole zone (AXFR) or its journal (IXFR).
    enum Source {
        case zone(ZoneWalk)
        case journal(JournalWalk)
        case done
    }

    /// When the transfer is broken off.
    let deadline: NIODeadline
    /// Whether the transfer was aborted because a record fits in no message.
    private(set) var isBroken = false

    /// The zone and the client of a transfer.
    struct Subject {
        let apex: DomainName
        let client: IPAddress?
        /// The key that the request was signed with.
        var key: DomainName?
    }

    private let subject: Subject
    private let frame: ReplyFrame
    private let snapshot: TableSnapshot
    /// Holds this transfer's slot in the limit on concurrent transfers.
    private let place: TransferAdmission.Place
    private var session: TSIGSession?
    private var source: Source

    init(
        _ source: Source, of subject: Subject, frame: ReplyFrame, snapshot: TableSnapshot,
        place: TransferAdmission.Place, session: TSIGSession?
    ) {
        self.subject = subject
        self.source = source
        self.frame = frame
        self.snapshot = snapshot
        self.place = place
        self.session = session
        deadline = .now() + TimeAmount(place.admission.settings.timeout)
        place.admission.watching { watch, _ in watch.began(subject) }
    }

    deinit {
        let subject = subject
        let hasTimedOut = NIODeadline.now() >= deadline
        place.admission.watching { watch, _ in watch.ended(subject, hasTimedOut: hasTimedOut) }
    }

    /// The next message; `nil` behind the last one.
    func next() -> [UInt8]? {
        let reserved = session?.key.answerRecordOctets ?? 0
        var message = ReplyMessage(
            frame, limitOctets: ReplyMessage.usualOctets, reservedOctets: reserved)
        switch source {
        case .done:
            return nil
        case .zone(var walk):
            let isDone = walk.fill(&message)
            source = isDone ? .done : .zone(walk)
            if isDone { count(.wholeZone) }
        case .journal(var walk):
            let isDone = walk.fill(&message)
            source = isDone ? .done : .journal(walk)
            if isDone { count(.changes) }
        }
        guard !message.isEmpty else {
            isBroken = true
            source = .done
            return nil
        }
        var octets = message.finished()
        session?.sign(&octets, atSeconds: WallClock.nowSeconds())
        return octets
    }

    private func count(_ event: TransferEvent) {
        place.admission.count(event, zone: subject.apex, client: subject.client)
    }
}
