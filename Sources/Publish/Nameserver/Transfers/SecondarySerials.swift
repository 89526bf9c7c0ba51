import DNSWire
package import Inventory
package import Records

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

    /// Queries every server for the SOA serial of every zone.
    ///
    /// - Parameter timeout: a server that has not answered by then counts as silent.
    package static func ask(
        _ servers: [Endpoint], for zones: [DomainName], within timeout: Duration
    ) async -> Answer {
        let questions = servers.flatMap { server in
            zones.prefix(SecondaryPoll.zoneLimit).map {
                SecondaryPoll.Question(server: server, zone: $0)
            }
        }
        let replies = await SecondaryPoll.replies(SerialReply.self, to: questions, within: timeout)
        var answer = Answer()
        for reply in replies.values {
            guard let serial = reply.serial,
                answer.latest[reply.zone].map(serial.isLater) ?? true
            else { continue }
            answer.latest[reply.zone] = serial
        }
        let silent = questions.filter { replies[$0] == nil }.map(\.server)
        answer.silent = Set(silent).sorted { "\($0)" < "\($1)" }
        return answer
    }
}

/// Another name server's answer to an SOA query.
struct SerialReply: ApexReply, Equatable {
    /// What a server has of a zone.
    enum Holding: Equatable, Sendable {
        case serial(SerialNumber)
        /// It never got the zone, or its copy has expired.
        case nothing
        /// It does not let us ask.
        case untold
    }

    static let type = TypeNumber.soa

    let id: UInt16
    let zone: DomainName
    let holding: Holding
    /// `false` for a serial from a resolver's cache.
    private(set) var isOwn = true

    /// The zone's serial; `nil` if the server gave none.
    var serial: SerialNumber? {
        if case .serial(let serial) = holding { serial } else { nil }
    }

    var isFinal: Bool { holding != .untold }

    /// Reads an answer; `nil` for anything else. The zone's record has to be the first one.
    init?(_ octets: [UInt8]) {
        guard let head = ReplyHead(octets, type: Self.type) else { return nil }
        id = head.id
        zone = head.zone
        guard head.code == 0, head.hasAnswer else {
            // Only SERVFAIL comes from a zone that is declared and not loaded. An access list gives
            // REFUSED or NOTAUTH, another view may deny the name, and a rate limit truncates.
            let isLacking = head.code == ResponseCode.serverFailure.rawValue
            holding = isLacking && !head.isTruncated ? .nothing : .untold
            return
        }
        // An answer that counts a record and has no SOA record is malformed.
        guard let serial = Self.serial(octets, at: head.endOffset) else { return nil }
        holding = .serial(serial)
        isOwn = head.isAuthoritative
    }

    /// The serial of the SOA record that begins at an offset (RFC 1035 section 3.3.13).
    private static func serial(_ octets: [UInt8], at offset: Int) -> SerialNumber? {
        guard let fixed = ReplyHead.endOfName(octets, at: offset), octets.count >= fixed + 10,
            Array(octets[fixed..<fixed + 4]) == [0, UInt8(TypeNumber.soa), 0, 1]
        else { return nil }
        let end = fixed + 10 + Int(ReplyHead.number(octets, at: fixed + 8))
        guard octets.count >= end, let contact = ReplyHead.endOfName(octets, at: fixed + 10),
            let numbers = ReplyHead.endOfName(octets, at: contact), numbers + 20 == end
        else { return nil }
        return SerialNumber(
            UInt32(ReplyHead.number(octets, at: numbers)) << 16
                | UInt32(ReplyHead.number(octets, at: numbers + 2)))
    }
}
