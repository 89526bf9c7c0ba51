import DNSWire
import Inventory
import NIOCore

/// What all connections of one transport on one event loop share: a responder, its snapshot of the
/// zones, and a buffer for one answer. Belongs to that event loop.
final class StreamResponder {
    /// The reply to a query.
    enum Reply {
        case nothing
        /// An answer with its length in front.
        case message(ByteBuffer)
        case transfer(Transfer)
        case update(UpdateQueue.Admitted)
        case undecided(CopyRequest, any CopyJudge)
    }

    /// The client of a connection.
    struct Client {
        var address = ClientAddress.unspecified
        var port: UInt16 = 0
        /// The address that the client connected to.
        var server = ClientAddress.unspecified
        var serverPort: UInt16 = 0
        /// What TLS shows about the client; `nil` without TLS, and before the handshake is over.
        var shown: SecurePeer?
    }

    let updates: UpdateQueue
    private let transport: Transport
    private let transfers: TransferHandler
    private let tap: DnstapRecorder?
    private var responder: Responder
    private var reader: SnapshotReader
    /// The buffer that each answer is written to.
    private let room: UnsafeMutableRawBufferPointer

    init(
        _ transport: Transport, settings: NameserverSettings, store: ZoneStore,
        counters: AnswerCounters, admission: TransferAdmission, tap: DnstapRecorder?
    ) {
        self.transport = transport
        self.tap = tap
        updates = store.updates
        transfers = TransferHandler(
            admission: admission, store: store, payloadOctets: settings.payloadOctets)
        responder = Responder(
            payloadOctets: settings.payloadOctets, settings: settings.answersAsInstructed,
            counters: counters)
        reader = SnapshotReader(store: store)
        room = .allocate(byteCount: Responder.maximumOctets, alignment: 16)
    }

    deinit {
        room.deallocate()
    }

    /// - Parameter isAdmitted: the verdict on a request that was `undecided`.
    func answer(
        _ query: ByteBuffer, from client: Client, isAdmitted: Bool? = nil,
        allocator: ByteBufferAllocator
    ) -> Reply {
        let arrivedAt = tap?.now() ?? 0
        reader.refresh()
        let snapshot = reader.snapshot
        let reply = answer(query, from: client, isAdmitted, of: snapshot, allocator)
        if let tap {
            tap.record(
                query, reply, of: client, over: transport, arrivedAt: arrivedAt, in: snapshot)
        }
        return reply
    }

    private func answer(
        _ query: ByteBuffer, from client: Client, _ isAdmitted: Bool?, of snapshot: TableSnapshot,
        _ allocator: ByteBufferAllocator
    ) -> Reply {
        query.withUnsafeReadableBytes { octets in
            let query = octets.bindMemory(to: UInt8.self).span
            if TransferRequest.mayConcern(query),
                let reply = reply(to: query, from: client, isAdmitted, of: snapshot, allocator)
            {
                return reply
            }
            let size = responder.answer(
                query, from: snapshot, over: transport, for: client.address,
                at: CoarseClock.seconds, into: room)
            guard let size else { return .nothing }
            return .message(Self.framed(room[..<size], allocator))
        }
    }

    /// Handles zone transfers and TSIG-signed requests; `nil` for any other message.
    private func reply(
        to query: Span<UInt8>, from client: Client, _ isAdmitted: Bool?, of snapshot: TableSnapshot,
        _ allocator: ByteBufferAllocator
    ) -> Reply? {
        let reply = transfers.reply(
            to: query, from: IPAddress(client.address), over: transport, shown: client.shown,
            isAdmitted: isAdmitted, of: snapshot
        ) { query, room, trailerOctets in
            responder.trailerOctets = trailerOctets
            defer { responder.trailerOctets = 0 }
            return responder.answer(
                query, from: snapshot, over: transport, for: client.address,
                at: CoarseClock.seconds, into: room)
        }
        switch reply {
        case nil: return nil
        case .nothing: return .nothing
        case .message(let octets): return .message(Self.framed(octets, allocator))
        case .transfer(let transfer): return .transfer(transfer)
        case .update(let update): return .update(update)
        case .undecided(let request, let judge): return .undecided(request, judge)
        }
    }

    /// Prefixes a DNS message with its two-octet length, for TCP.
    static func framed(
        _ octets: some Collection<UInt8>, _ allocator: ByteBufferAllocator
    ) -> ByteBuffer {
        var message = allocator.buffer(capacity: 2 + octets.count)
        message.writeInteger(UInt16(octets.count))
        message.writeBytes(octets)
        return message
    }
}

extension DnstapRecorder {
    /// Records a query that came over a connection. Of a transfer, which has many messages, only
    /// the query is recorded.
    fileprivate func record(
        _ query: ByteBuffer, _ reply: StreamResponder.Reply, of client: StreamResponder.Client,
        over transport: Transport, arrivedAt: UInt64, in snapshot: TableSnapshot
    ) {
        let peer = DnstapPeer(
            client: client.address, clientPort: client.port, server: client.server,
            serverPort: client.serverPort, transport: transport)
        query.withUnsafeReadableBytes { query in
            switch reply {
            case .undecided: break
            case .nothing, .transfer, .update:
                record(query, nil, of: peer, arrivedAt: arrivedAt, in: snapshot)
            case .message(let framed):
                framed.withUnsafeReadableBytes {
                    let answer = UnsafeRawBufferPointer(
                        rebasing: $0.dropFirst(StreamFraming.lengthOctets))
                    record(query, answer, of: peer, arrivedAt: arrivedAt, in: snapshot)
                }
            }
        }
    }
}
