import DNSWire
import Inventory
import Records
import TSIG
import Threads
import Zones

/// Handles TSIG-signed requests and zone transfer requests. Belongs to one worker.
///
///     signed? ──> verified ──> a query: the answer, signed
///        │            └──────> a transfer: allowed? ──> the zone's changes, or the whole zone
///        └─> refused, and told why (RFC 8945 section 5.2)
final class TransferHandler {
    /// The reply to a request.
    enum Reply {
        /// There is no answer.
        case nothing
        case message([UInt8])
        /// Several messages, one after the other.
        case transfer(Transfer)
        /// The answer comes when the update was carried out.
        case update(UpdateQueue.Admitted)
        /// The request has to be repeated with the judge's verdict.
        case undecided(CopyRequest, any CopyJudge)
    }

    /// Writes the answer to a query, stripped of its TSIG record, into a buffer. Returns the
    /// length, or `nil` for no answer. The last argument is the size of the TSIG record that will
    /// follow.
    typealias Answering = (Span<UInt8>, UnsafeMutableRawBufferPointer, Int) -> Int?

    private let admission: TransferAdmission
    private let store: ZoneStore
    private let payloadOctets: Int
    private var name = LookupName()
    private let question: UnsafeMutableBufferPointer<UInt8>
    /// Room for one answer, taken when it is first needed.
    private lazy var room = AnswerBuffer()

    init(admission: TransferAdmission, store: ZoneStore, payloadOctets: Int) {
        self.admission = admission
        self.store = store
        self.payloadOctets = payloadOctets
        question = .allocate(capacity: QuestionName.maximumOctets)
        question.initialize(repeating: 0)
    }

    deinit {
        question.deallocate()
    }

    /// Handles a zone transfer request, or a TSIG-signed query or update. Returns `nil` for any
    /// other message, which the caller answers as usual.
    ///
    /// - Parameter isAdmitted: the verdict of the `CopyJudge`; `nil` if it was not asked.
    func reply(
        to message: Span<UInt8>, from client: IPAddress?, over transport: Transport,
        shown: SecurePeer? = nil, isAdmitted: Bool? = nil, of snapshot: TableSnapshot,
        answering: Answering
    ) -> Reply? {
        var canonical = question.mutableSpan
        let inbound = QueryReader.read(message, name: &canonical)
        if case .reject(let update, .refused) = inbound, let offset = update.signatureOffset,
            update.questionOctets > 0
        {
            let frame = ReplyFrame(update, message, over: transport, payloadOctets: payloadOctets)
            return store.updates.reply(
                to: message, signatureOffset: offset, frame, from: client, admission)
        }
        guard case .query(let query) = inbound else { return nil }
        let frame = ReplyFrame(query, message, over: transport, payloadOctets: payloadOctets)
        var session: TSIGSession?
        if let offset = query.signatureOffset {
            let verdict = TSIGVerifier.verify(
                message, signatureOffset: offset, atSeconds: WallClock.nowSeconds(),
                key: { admission.key($0) ?? store.updates.grant($0)?.key })
            switch verdict {
            case .verified(let verified): session = verified
            case .malformed:
                recordRefusal(
                    TransferRefusal(.malformed, client: client), of: query, over: transport)
                return .message(frame.empty(.formatError))
            case .refused(let refusal):
                let cause = store.updates.cause(of: refusal, admission)
                let key = DomainName(wire: refusal.record.keyName)
                recordRefusal(
                    TransferRefusal(.signature(cause), client: client, key: key), of: query,
                    over: transport)
                return store.updates.reply(to: refusal, frame, from: client, admission)
            }
        }
        if query.isTransfer {
            let request = Request(
                query: query, frame: frame, client: client, session: session,
                transport: transport, shown: shown,
                serial: TransferRequest.serial(message, of: query).map { SerialNumber($0) })
            return reply(to: request, isAdmitted: isAdmitted, of: snapshot)
        }
        guard let session else { return nil }
        return signedAnswer(to: message, query, frame, session, over: transport, answering)
    }

    /// An AXFR or IXFR request whose TSIG signature, if any, was verified.
    private struct Request {
        let query: Query
        let frame: ReplyFrame
        let client: IPAddress?
        var session: TSIGSession?
        let transport: Transport
        /// What TLS shows about the client; `nil` without TLS.
        let shown: SecurePeer?
        /// The serial that the client has.
        let serial: SerialNumber?

        /// The space that a reply needs for its TSIG record.
        var reservedOctets: Int { session?.key.answerRecordOctets ?? 0 }

        var isIncremental: Bool { query.type == RecordTypeNumber.ixfr }

        var keyName: DomainName? { session.flatMap { DomainName(wire: $0.key.name) } }

        /// A reply of one message, signed if the request was.
        func message(_ octets: [UInt8]) -> Reply {
            var octets = octets
            var session = session
            session?.sign(&octets, atSeconds: WallClock.nowSeconds())
            return .message(octets)
        }
    }
}

// MARK: - Queries

extension TransferHandler {
    /// Answers a TSIG-signed query and signs the answer, which is truncated if the signature makes
    /// it too long (RFC 8945 section 5.3).
    private func signedAnswer(
        to message: Span<UInt8>, _ query: Query, _ frame: ReplyFrame, _ session: TSIGSession,
        over transport: Transport, _ answering: Answering
    ) -> Reply {
        var session = session
        var bare = (0..<(query.signatureOffset ?? message.count)).map { message[$0] }
        let count = query.header.additionalCount &- 1
        bare[10] = UInt8(truncatingIfNeeded: count >> 8)
        bare[11] = UInt8(truncatingIfNeeded: count)
        guard let size = answering(bare.span, room.octets, session.key.answerRecordOctets) else {
            return .nothing
        }
        var answer = Array(room.octets[..<size])
        let limit =
            transport.isStream
            ? ReplyMessage.maximumOctets
            : min(Int(query.edns?.payloadOctets ?? EDNS.leastPayloadOctets), payloadOctets)
        if answer.count + session.key.answerRecordOctets > limit {
            let code = ResponseCode(rawValue: UInt16(answer[3] & 0xF)) ?? .serverFailure
            answer = ReplyMessage(
                frame, limitOctets: limit, reservedOctets: session.key.answerRecordOctets
            ).finished(code, isTruncated: true)
        }
        session.sign(&answer, atSeconds: WallClock.nowSeconds())
        return .message(answer)
    }
}

// MARK: - Transfers

extension TransferHandler {
    private func reply(to request: Request, isAdmitted: Bool?, of snapshot: TableSnapshot) -> Reply
    {
        let objection = admission.objection(
            to: request.client, key: request.session?.key, shown: request.shown,
            isGranted: isGranted(request))
        if let objection { return refuse(request, .refused, for: objection) }
        // There is no AXFR over UDP (RFC 5936 section 4.2).
        guard request.isIncremental || request.transport.isStream else {
            return refuse(request, .refused)
        }
        guard let (apex, zone) = zone(in: snapshot.view) else {
            return refuse(request, .notAuthorized)
        }
        // SERVFAIL has secondaries keep their copy, and ask the other members.
        guard !store.isWithheld(apex), isAdmitted != false else {
            return refuse(request, .serverFailure)
        }
        // A client that may update the zone only reads it.
        if isAdmitted == nil, request.transport.isStream, !isGranted(request),
            let judge = store.judge
        {
            let senders = admission.settings.senders(
                of: apex, from: request.client, key: request.session?.key.name)
            return .undecided(
                CopyRequest(zone: apex, secondaries: senders, serial: request.serial), judge)
        }
        guard request.isIncremental else {
            let walk = ZoneWalk(zone: zone, of: snapshot.view)
            return transfer(.zone(walk), of: apex, request, snapshot)
        }
        guard let serial = request.serial else {
            return refuse(request, .formatError, for: .malformed)
        }
        return changes(since: serial, request, apex, zone, snapshot)
    }

    /// Whether the request is signed with an update key that may transfer the requested zone.
    private func isGranted(_ request: Request) -> Bool {
        guard let key = request.session?.key, let grant = store.updates.grant(key.name),
            let name = DomainName(wire: question.prefix(request.query.nameOctets))
        else { return false }
        return grant.key == key && grant.zones.contains(name)
    }

    /// Records a refusal, if a secondary would send such a request to keep its copy up to date.
    private func recordRefusal(
        _ refusal: TransferRefusal, of query: Query, over transport: Transport,
        having serial: SerialNumber? = nil
    ) {
        guard !admission.settings.secondaries.isEmpty,
            query.type == TypeNumber.soa || query.type == RecordTypeNumber.ixfr
                || query.type == RecordTypeNumber.axfr && transport.isStream,
            let apex = DomainName(wire: question.prefix(query.nameOctets))
        else { return }
        let isInRound = SerialRounds.isUnderWay(at: WallClock.nowMilliseconds())
        admission.watching {
            $0.refused(refusal, of: apex, having: serial, isInRound: isInRound, now: $1)
        }
    }

    /// - Parameter cause: `nil` if the refusal cannot explain why a secondary lacks a zone that we
    ///   offer.
    private func refuse(
        _ request: Request, _ code: ResponseCode, for cause: TransferRefusal.Cause? = nil
    ) -> Reply {
        if let cause {
            recordRefusal(
                TransferRefusal(cause, client: request.client, key: request.keyName),
                of: request.query, over: request.transport, having: request.serial)
        }
        let name = DomainName(wire: question.prefix(request.query.nameOctets))
        admission.count(.refused, zone: name, client: request.client)
        return request.message(
            request.frame.empty(code, reservedOctets: request.reservedOctets))
    }

    /// What changed since the client's serial; the whole zone if that is not known.
    private func changes(
        since serial: SerialNumber, _ request: Request, _ apex: DomainName, _ zone: Int,
        _ snapshot: TableSnapshot
    ) -> Reply {
        let authority = snapshot.view.zones[zone].startOfAuthority
        let present = Self.serial(of: authority)
        // A client that is ahead has the zone from another member, whose changes will reach us.
        guard present.isLater(than: serial) else { return only(authority, request) }
        let journal = store.journal(of: apex)?.steps(since: serial)
        let walk = journal.flatMap { JournalWalk(from: $0.start, steps: $0.steps) }
        guard request.transport.isStream else {
            guard var walk else { return only(authority, request) }
            let limit = min(
                Int(request.query.edns?.payloadOctets ?? EDNS.leastPayloadOctets), payloadOctets)
            var message = ReplyMessage(
                request.frame, limitOctets: limit, utmostOctets: limit,
                reservedOctets: request.reservedOctets)
            guard walk.fill(&message) else { return only(authority, request) }
            admission.count(.changes, zone: apex, client: request.client)
            return request.message(message.finished())
        }
        return transfer(
            walk.map { .journal($0) } ?? .zone(ZoneWalk(zone: zone, of: snapshot.view)),
            of: apex, request, snapshot)
    }

    /// The SOA alone: there is nothing new, or it has to be fetched over TCP (RFC 1995 section 2).
    private func only(_ authority: SetView, _ request: Request) -> Reply {
        admission.count(.onlySerial)
        var message = ReplyMessage(
            request.frame, limitOctets: ReplyMessage.maximumOctets,
            reservedOctets: request.reservedOctets)
        let record = UnsafeRawBufferPointer(start: authority.wire, count: authority.wireOctets)
        _ = message.append(EmptyCollection(), record)
        return request.message(message.finished())
    }

    private func transfer(
        _ source: Transfer.Source, of apex: DomainName, _ request: Request,
        _ snapshot: TableSnapshot
    ) -> Reply {
        guard let place = admission.place() else {
            return refuse(request, .serverFailure, for: .busy)
        }
        return .transfer(
            Transfer(
                source,
                of: Transfer.Subject(apex: apex, client: request.client, key: request.keyName),
                frame: request.frame, snapshot: snapshot, place: place,
                session: request.session))
    }

    /// The zone that the question names, by its name and its number.
    private func zone(in table: TableView) -> (apex: DomainName, number: Int)? {
        guard let start = question.baseAddress else { return nil }
        name.load(UnsafePointer(start), apex: nil)
        name.hashAll(with: table.hashKey)
        guard let number = table.closestZone(of: name, labels: name.labels),
            table.zones[number].apexLabels == name.labels,
            let apex = DomainName(wire: question.prefix(name.wireOctets))
        else { return nil }
        return (apex, number)
    }

    private static func serial(of authority: SetView) -> SerialNumber {
        let number = authority.wire.loadUnaligned(
            fromByteOffset: authority.wireOctets - 20, as: UInt32.self)
        return SerialNumber(UInt32(bigEndian: number))
    }
}

extension Query {
    fileprivate var isTransfer: Bool {
        recordClass == 1
            && (type == RecordTypeNumber.axfr || type == RecordTypeNumber.ixfr)
    }
}

/// A buffer for the longest answer.
private final class AnswerBuffer {
    let octets = UnsafeMutableRawBufferPointer.allocate(
        byteCount: Responder.maximumOctets, alignment: 16)

    deinit {
        octets.deallocate()
    }
}
