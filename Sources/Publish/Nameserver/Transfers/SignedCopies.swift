package import Inventory
import Records

/// Asks secondaries whether they have our zones signed, as `dig DNSKEY` does.
package enum SignedCopies {
    /// The most zones for one call of `find`.
    package static let zoneLimit = SecondaryPoll.zoneLimit

    /// The zones that a secondary has signed, each with the first such secondary. A catalog counts
    /// if a secondary has it at all: it may list signed zones that we do not know, which ours would
    /// have the secondary delete.
    ///
    /// - Parameter settings: those of our name server, with its secondaries.
    /// - Parameter timeout: a secondary that has not answered by then counts as having none.
    package static func find(
        of zones: [DomainName], catalog: DomainName? = nil, _ settings: NameserverSettings,
        within timeout: Duration
    ) async -> [DomainName: Endpoint] {
        let questions = settings.transfer.secondaries.flatMap { secondary in
            zones.filter { secondary.zones.isEmpty || secondary.zones.contains($0) }
                .map { SecondaryPoll.Question(server: secondary.endpoint, zone: $0) }
        }
        async let pending = SecondaryPoll.replies(
            SerialReply.self, to: questions.filter { $0.zone == catalog }, from: settings.endpoints,
            within: timeout)
        let keys = await SecondaryPoll.replies(
            KeyReply.self, to: questions.filter { $0.zone != catalog }, from: settings.endpoints,
            within: timeout)
        let serials = await pending
        let found = questions.filter { keys[$0]?.isSigned == true || serials[$0]?.serial != nil }
        return Dictionary(found.map { ($0.zone, $0.server) }) { first, _ in first }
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
