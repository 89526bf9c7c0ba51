import DNSWire
import Inventory
import NIOCore
import NIOPosix
import Threads

/// Another name server's answer to a query for one record set at a zone's apex.
protocol ApexReply: Sendable {
    /// The type that is asked for.
    static var type: UInt16 { get }
    var id: UInt16 { get }
    var zone: DomainName { get }
    /// Whether the server would say the same to any other address of ours.
    var isFinal: Bool { get }

    /// Reads an answer; `nil` for anything else.
    init?(_ octets: [UInt8])
}

extension ApexReply {
    /// The query, without EDNS.
    static func question(_ zone: DomainName, id: UInt16) -> [UInt8] {
        RequestWriter(id: id, name: zone.wire, type: type).octets
    }
}

/// Asks other name servers about our zones over UDP, again and again until they answer.
enum SecondaryPoll {
    struct Question: Hashable, Sendable {
        let server: Endpoint
        let zone: DomainName
    }

    private struct Received<Reply: ApexReply>: Sendable {
        let reply: Reply
        let server: Endpoint
        /// Our address that it came to.
        let source: String
    }

    /// For how many zones servers are asked at a time.
    static let zoneLimit = 1_000
    /// The pause before queries are sent again.
    private static let pause = Duration.milliseconds(500)
    /// How many answers may wait to be read.
    private static let backlog = 4_096

    /// Returns the replies that came in time.
    ///
    /// - Parameter own: the endpoints of our name server. A secondary may answer only their
    ///   addresses, so it is asked from these too, and not only from the one that the kernel
    ///   chooses.
    static func replies<Reply: ApexReply>(
        _: Reply.Type, to questions: [Question], from own: [Endpoint] = [], within timeout: Duration
    ) async -> [Question: Reply] {
        guard !questions.isEmpty else { return [:] }
        let ids = questions.reduce(into: [Question: UInt16]()) {
            $0[$1] = .random(in: .min ... .max)
        }
        let (replies, inbox) = AsyncStream.makeStream(
            of: Received<Reply>.self, bufferingPolicy: .bufferingNewest(backlog))
        // One for each, as SwiftNIO closes a channel when the kernel refuses to send to a server.
        var channels: [Endpoint: [any Channel]] = [:]
        for server in Set(questions.map(\.server)) {
            let anywhere = server.address.isIPv4 ? "0.0.0.0" : "::"
            let sources = NotifyService.source(for: server.address, among: own).map {
                NotifySocket.sources(for: server.address, first: $0, among: own)
            }
            for source in Set([anywhere] + (sources ?? []).map(\.description)) {
                guard let channel = await channel(from: source, inbox) else { continue }
                channels[server, default: []].append(channel)
            }
        }
        let queries = ids.map { (server: $0.server, octets: Reply.question($0.zone, id: $1)) }
        let answers = await withTaskGroup(of: Void.self) { [channels] group in
            group.addTask {
                let end = ContinuousClock.now + timeout
                while !Task.isCancelled, .now < end {
                    for (server, octets) in queries {
                        for channel in channels[server] ?? [] { channel.send(octets, to: server) }
                    }
                    await Task.pause(for: min(pause, timeout))
                }
                inbox.finish()
            }
            defer { group.cancelAll() }
            return await listen(ids, to: replies, sources: channels.mapValues(\.count))
        }
        for channel in channels.values.joined() { try? await channel.close() }
        return answers
    }

    /// Collects replies until the stream ends, or each query has a final one or one at each source.
    ///
    /// - Parameter ids: each query's message ID.
    /// - Parameter sources: from how many addresses each server is asked.
    private static func listen<Reply: ApexReply>(
        _ ids: [Question: UInt16], to replies: AsyncStream<Received<Reply>>,
        sources: [Endpoint: Int]
    ) async -> [Question: Reply] {
        var answers: [Question: Reply] = [:]
        var open = ids.mapValues { _ in Set<String>() }
        for await received in replies {
            let question = Question(server: received.server, zone: received.reply.zone)
            guard ids[question] == received.reply.id, open[question] != nil else { continue }
            answers[question] = received.reply
            open[question]?.insert(received.source)
            if received.reply.isFinal || open[question]?.count == sources[received.server] {
                open[question] = nil
            }
            if open.isEmpty { break }
        }
        return answers
    }

    private static func channel<Reply: ApexReply>(
        from source: String, _ inbox: AsyncStream<Received<Reply>>.Continuation
    ) async -> (any Channel)? {
        try? await DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let reader = DatagramReader { octets, sender in
                        guard let reply = Reply(octets) else { return }
                        inbox.yield(Received(reply: reply, server: sender, source: source))
                    }
                    try channel.pipeline.syncOperations.addHandler(reader)
                }
            }
            .bind(host: source, port: 0).get()
    }
}

/// The header and the question of another name server's answer.
struct ReplyHead {
    let id: UInt16
    let zone: DomainName
    /// The response code.
    let code: UInt16
    let isAuthoritative: Bool
    let isTruncated: Bool
    /// Whether the answer section has a record.
    let hasAnswer: Bool
    /// Where the answer section begins.
    let endOffset: Int

    /// Reads the answer to a query of this type; `nil` for anything else.
    init?(_ octets: [UInt8], type: UInt16) {
        guard octets.count >= Header.sizeOctets, octets[2] & 0xF8 == 0x80,
            Self.number(octets, at: 4) == 1,
            let end = Self.endOfName(octets, at: Header.sizeOctets), octets.count >= end + 4,
            Self.number(octets, at: end) == type, Self.number(octets, at: end + 2) == 1,
            let zone = DomainName(wire: octets[Header.sizeOctets..<end])
        else { return nil }
        id = Self.number(octets, at: 0)
        self.zone = zone
        code = UInt16(octets[3] & 0xF)
        isAuthoritative = octets[2] & 0x04 != 0
        isTruncated = octets[2] & 0x02 != 0
        hasAnswer = Self.number(octets, at: 6) > 0
        endOffset = end + 4
    }

    static func number(_ octets: [UInt8], at offset: Int) -> UInt16 {
        UInt16(octets[offset]) << 8 | UInt16(octets[offset + 1])
    }

    /// Where a name ends that begins at an offset; a pointer ends it, and is not followed.
    static func endOfName(_ octets: [UInt8], at offset: Int) -> Int? {
        var place = offset
        while place < octets.count {
            let length = Int(octets[place])
            if length == 0 { return place + 1 }
            if length >= 0xC0 { return place + 2 <= octets.count ? place + 2 : nil }
            guard length < 0x40 else { return nil }
            place += 1 + length
        }
        return nil
    }
}
