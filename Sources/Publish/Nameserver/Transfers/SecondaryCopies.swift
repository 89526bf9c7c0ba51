package import Inventory
package import Records

/// Asks secondaries for their copies of our zones, as `dig SOA` and `dig DNSKEY` do.
package enum SecondaryCopies {
    /// What a secondary says of a zone.
    package enum Answer: Hashable, Sendable {
        case copy(ShownCopy)
        /// It is to have the zone, but never got it, or its copy has expired.
        case nothing
    }

    /// The most zones for one call of `ask`.
    package static let zoneLimit = SecondaryPoll.zoneLimit

    /// The answers by zone and secondary. One that is silent, or does not let us ask, is missing.
    ///
    /// - Parameter wanted: the secondaries to ask, by zone.
    /// - Parameter own: the endpoints of our name server.
    package static func ask(
        _ wanted: [DomainName: [Endpoint]], from own: [Endpoint], within timeout: Duration
    ) async -> [DomainName: [Endpoint: Answer]] {
        let questions = wanted.flatMap { zone, servers in
            servers.map { SecondaryPoll.Question(server: $0, zone: zone) }
        }
        let serials = await SecondaryPoll.replies(
            SerialReply.self, to: questions, from: own, within: timeout)
        let keys = await SecondaryPoll.replies(
            KeyReply.self, to: questions.filter { serials[$0]?.serial != nil }, from: own,
            within: timeout)
        var answers: [DomainName: [Endpoint: Answer]] = [:]
        for (question, reply) in serials where reply.isFinal && reply.isOwn {
            // A copy that does not tell of its keys may have some.
            let isSigned = keys[question]?.isSigned ?? true
            answers[question.zone, default: [:]][question.server] =
                reply.serial.map { .copy(ShownCopy(serial: $0, isSigned: isSigned)) } ?? .nothing
        }
        return answers
    }
}

/// Another name server's answer to a DNSKEY query.
struct KeyReply: ApexReply {
    static let type = RecordType.dnskey.rawValue

    let id: UInt16
    let zone: DomainName
    /// Whether its own copy of the zone has keys.
    let isSigned: Bool
    let isFinal: Bool

    init?(_ octets: [UInt8]) {
        guard let head = ReplyHead(octets, type: Self.type) else { return nil }
        id = head.id
        zone = head.zone
        isFinal = head.isAuthoritative
        guard head.hasAnswer, let end = ReplyHead.endOfName(octets, at: head.endOffset),
            end + 2 <= octets.count
        else {
            // Many or long keys do not fit into an answer without EDNS, while a denial does.
            isSigned = head.isAuthoritative && head.code == 0 && head.isTruncated
            return
        }
        // A zone around this one may answer with an alias.
        isSigned = head.isAuthoritative && ReplyHead.number(octets, at: end) == Self.type
    }
}
