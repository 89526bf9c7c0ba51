import DNSWire
package import Inventory
import NIOCore
import NIOPosix
package import Records
import Threads

/// Asks other name servers which serial they have of our zones, as `dig SOA` does. Needed if our
/// own serials may be earlier than those that they once got.
package enum SecondarySerials {
    /// The serials that the queried servers reported, and the servers that did not answer.
    package struct Answer: Sendable {
        /// The latest serial of each zone that anybody has (RFC 1982).
        package internal(set) var latest: [DomainName: SerialNumber] = [:]
        /// Servers that did not answer for every zone in time: they may be down, or lack some.
        package internal(set) var silent: [Endpoint] = []
    }

    /// The pause before queries are sent again.
    private static let pause = Duration.milliseconds(500)
    /// For how many zones servers are asked.
    private static let zoneLimit = 1_000
    /// How many answers may wait to be read.
    private static let backlog = 4_096

    /// Queries every server for the SOA serial of every zone.
    ///
    /// - `timeout`: a server that has not answered by then counts as silent.
    package static func ask(
        _ servers: [Endpoint], for zones: [DomainName], within timeout: Duration
    ) async -> Answer {
        var open: [Question: UInt16] = [:]
        for server in servers {
            for zone in zones.prefix(zoneLimit) {
                open[Question(server: server, zone: zone)] = .random(in: .min ... .max)
            }
        }
        let (replies, inbox) = AsyncStream.makeStream(
            of: (SerialReply, Endpoint).self, bufferingPolicy: .bufferingNewest(backlog))
        // One for each, as SwiftNIO closes a channel when the kernel refuses to send to a server.
        var channels: [Endpoint: any Channel] = [:]
        for server in Set(servers) {
            channels[server] = await channel(isIPv4: server.address.isIPv4, inbox)
        }
        let answer = await withTaskGroup(of: Answer?.self) { [open, channels] group in
            group.addTask { await listen(open, to: replies) }
            group.addTask {
                let end = ContinuousClock.now + timeout
                while !Task.isCancelled, .now < end {
                    for (question, id) in open {
                        let octets = SerialReply.question(question.zone, id: id)
                        channels[question.server]?.send(octets, to: question.server)
                    }
                    await Task.pause(for: min(pause, timeout))
                }
                inbox.finish()
                return nil
            }
            var answer = Answer()
            for await result in group {
                guard let result else { continue }
                answer = result
                group.cancelAll()
            }
            return answer
        }
        for channel in channels.values { try? await channel.close() }
        return answer
    }

    /// Collects replies until every query is answered or the stream ends. `asked` holds each
    /// query's message ID.
    private static func listen(
        _ asked: [Question: UInt16], to replies: AsyncStream<(SerialReply, Endpoint)>
    ) async -> Answer {
        var open = asked
        var answer = Answer()
        for await (reply, server) in replies {
            let question = Question(server: server, zone: reply.zone)
            guard open[question] == reply.id else { continue }
            open[question] = nil
            if let serial = reply.serial {
                let known = answer.latest[reply.zone]
                let isLater = known.map { serial.isLater(than: $0) } ?? true
                answer.latest[reply.zone] = isLater ? serial : known
            }
            if open.isEmpty { break }
        }
        answer.silent = Set(open.keys.map(\.server)).sorted { "\($0)" < "\($1)" }
        return answer
    }

    private struct Question: Hashable, Sendable {
        let server: Endpoint
        let zone: DomainName
    }

    private static func channel(
        isIPv4: Bool, _ inbox: AsyncStream<(SerialReply, Endpoint)>.Continuation
    ) async -> (any Channel)? {
        try? await DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let reader = DatagramReader { octets, sender in
                        if let reply = SerialReply(octets) { inbox.yield((reply, sender)) }
                    }
                    try channel.pipeline.syncOperations.addHandler(reader)
                }
            }
            .bind(host: isIPv4 ? "0.0.0.0" : "::", port: 0).get()
    }
}

/// Another name server's answer to an SOA query.
struct SerialReply: Equatable, Sendable {
    /// What a server has of a zone.
    enum Holding: Equatable, Sendable {
        case serial(SerialNumber)
        /// It never got the zone, or its copy has expired.
        case nothing
        /// It does not let us ask.
        case untold
    }

    let id: UInt16
    let zone: DomainName
    let holding: Holding

    /// The zone's serial; `nil` if the server gave none.
    var serial: SerialNumber? {
        if case .serial(let serial) = holding { serial } else { nil }
    }

    /// The SOA query, without EDNS: an answer of one record is short.
    static func question(_ zone: DomainName, id: UInt16) -> [UInt8] {
        RequestWriter(id: id, name: zone.wire, type: TypeNumber.soa).octets
    }

    /// Reads an answer; `nil` for anything else. The zone's record has to be the first one.
    init?(_ octets: [UInt8]) {
        guard octets.count >= Header.sizeOctets, octets[2] & 0xF8 == 0x80,
            Self.number(octets, at: 4) == 1,
            let end = Self.endOfName(octets, at: Header.sizeOctets), octets.count >= end + 4,
            Array(octets[end..<end + 4]) == [0, UInt8(TypeNumber.soa), 0, 1],
            let zone = DomainName(wire: octets[Header.sizeOctets..<end])
        else { return nil }
        id = Self.number(octets, at: 0)
        self.zone = zone
        let hasAnswer = octets[3] & 0xF == 0 && Self.number(octets, at: 6) > 0
        guard hasAnswer else {
            // Only SERVFAIL comes from a zone that is declared and not loaded. An access list gives
            // REFUSED or NOTAUTH, another view may deny the name, and a rate limit truncates.
            let isTruncated = octets[2] & 0x02 != 0
            let isLacking = UInt16(octets[3] & 0xF) == ResponseCode.serverFailure.rawValue
            holding = isLacking && !isTruncated ? .nothing : .untold
            return
        }
        // An answer that counts a record and has no SOA record is malformed.
        guard let serial = Self.serial(octets, at: end + 4) else { return nil }
        holding = .serial(serial)
    }

    /// The serial of the SOA record that begins at an offset (RFC 1035 section 3.3.13).
    private static func serial(_ octets: [UInt8], at offset: Int) -> SerialNumber? {
        guard let fixed = endOfName(octets, at: offset), octets.count >= fixed + 10,
            Array(octets[fixed..<fixed + 4]) == [0, UInt8(TypeNumber.soa), 0, 1]
        else { return nil }
        let end = fixed + 10 + Int(number(octets, at: fixed + 8))
        guard octets.count >= end, let contact = endOfName(octets, at: fixed + 10),
            let numbers = endOfName(octets, at: contact), numbers + 20 == end
        else { return nil }
        return SerialNumber(
            UInt32(number(octets, at: numbers)) << 16 | UInt32(number(octets, at: numbers + 2)))
    }

    private static func number(_ octets: [UInt8], at offset: Int) -> UInt16 {
        UInt16(octets[offset]) << 8 | UInt16(octets[offset + 1])
    }

    /// Where a name ends that begins at an offset; a pointer ends it, and is not followed.
    private static func endOfName(_ octets: [UInt8], at offset: Int) -> Int? {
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
