package import Inventory

/// The results of PTR queries for IPv4 addresses at several resolvers.
package struct ReverseLookup: Sendable {
    /// What is known of one address.
    package enum Answer: Equatable, Sendable {
        /// As a zone file would have it, without the dot at the end.
        case name(String)
        /// The resolvers that replied have no name for it.
        case nameless
    }

    /// Long enough to repeat a query once.
    private static let timeout = Duration.milliseconds(1_800)
    /// How long all questions may take, also if other checks use up the `QueryPace`.
    private static let patience = Duration.seconds(20)

    /// The result for each address; missing if no resolver gave a usable reply.
    package var answers: [IPAddress: Answer] = [:]
    /// The resolvers that replied to nothing.
    package var silent: Set<NameServerEndpoint> = []

    /// Asks all resolvers for the PTR records. The first one that has a name counts.
    package static func ask(_ resolvers: [NameServerEndpoint], about addresses: [IPAddress]) async
        -> Self
    {
        let asked = resolvers.flatMap { resolver in addresses.map { (resolver, $0) } }
        guard !asked.isEmpty else { return Self() }
        let outcomes = await DNSExchange.ask(
            asked.map { ($0, question(about: $1)) },
            timeout: timeout, deadline: .now + patience)
        var lookup = Self(silent: Set(resolvers))
        for ((resolver, address), outcome) in zip(asked, outcomes) {
            guard let reply = outcome.reply else { continue }
            lookup.silent.remove(resolver)
            guard [DNSReply.Code.noError, DNSReply.Code.nameError].contains(reply.code),
                (lookup.answers[address] ?? .nameless) == .nameless
            else { continue }
            lookup.answers[address] =
                reply.answers.compactMap(\.spelling).first.map(Answer.name) ?? .nameless
        }
        return lookup
    }

    private static func question(about address: IPAddress) -> DNSQuestion {
        let labels = address.octets.reversed().map { "\($0)." }
        return DNSQuestion(name: labels.joined() + "in-addr.arpa", type: .ptr)
    }
}
