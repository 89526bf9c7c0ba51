import Control

/// Questions for fresh random names in a zone. No cache, lease or local record has such a name, so
/// only a resolver that asks the agents can answer as they do.
struct ZoneProbe: Sendable {
    /// Where a resolver has its answer from.
    enum Source { case agents, others }

    /// How many random names are queried. One is not enough, since a second upstream server for the
    /// zone answers only some of them.
    private static let count = 3
    /// The timeout of queries to agents. It is short, since they answer from local data.
    private static let agentTimeout = Duration.seconds(2)

    let zone: ForwardedZone
    /// The first name server in the agents' SOA record; `nil` if it is not known.
    private(set) var primary: String?
    /// The queries for random names; empty for a reverse zone.
    private(set) var questions: [DNSQuestion]
    /// The CNAME targets that the agents return for the names, due to a wildcard CNAME or a DNAME.
    private(set) var aliases: Set<String> = []
    /// The record that the resolver must return. It also accepts the data that the agents return,
    /// since guests may share a name.
    private(set) var required: WantedRecord?

    var name: String { zone.name.undotted }

    init(_ zone: ForwardedZone) {
        self.zone = zone
        primary = zone.primary?.undotted
        // A wildcard has no SOA record, so that question is still denied.
        questions = (0..<(zone.isReverse ? 0 : Self.count)).map { _ in
            DNSQuestion(name: Self.freshName(in: zone), type: zone.hasWildcard == true ? .soa : .a)
        }
    }

    /// Creates a probe, and sends its queries to `agents` first to learn the expected answers.
    init(_ zone: ForwardedZone, for record: WantedRecord?, asking agents: [NameServerEndpoint])
        async
    {
        self.init(zone)
        required = record
        let all = questions + [authority, record?.question].compactMap(\.self)
        let asked = all.flatMap { question in agents.map { ($0, question) } }
        let replies = await DNSExchange.ask(asked, timeout: Self.agentTimeout, pace: nil)
            .compactMap(\.reply)
        let name = name
        let own = replies.flatMap(\.answers).filter {
            $0.owner == record?.name && $0.type == record?.type.rawValue
        }
        required?.data.formUnion(own.map(\.data))
        primary = primary ?? replies.flatMap(\.soaRecords).first { $0.owner == name }?.data
        aliases = Set(replies.compactMap { $0.data(of: .cname).first })
        // With this type the resolver does not follow the alias, nor caches a denial of its target.
        if !aliases.isEmpty { questions = questions.map { .init(name: $0.name, type: .cname) } }
    }

    /// The question for the zone's SOA record. That alone proves nothing: it may be from a cache.
    var authority: DNSQuestion { DNSQuestion(name: name, type: .soa, isUnchecked: true) }

    /// A question that shows the addresses of a wildcard; `nil` if it could lead out of the zone.
    var wildcard: DNSQuestion? {
        aliases.isEmpty && !zone.isReverse ? .init(name: Self.freshName(in: zone), type: .a) : nil
    }

    /// Whether the resolver's reply to one of `questions` came from the agents or from elsewhere;
    /// `nil` for no reply or SERVFAIL.
    func source(of outcome: DNSExchange.Outcome) -> Source? {
        guard let reply = outcome.reply, reply.code != DNSReply.Code.serverFailure else {
            return nil
        }
        let isOurs =
            aliases.isEmpty
            ? hasOurSOA(reply) && reply.data(of: .a).isEmpty
            : !aliases.isDisjoint(with: reply.data(of: .cname))
        return isOurs ? .agents : .others
    }

    func hasOurSOA(_ reply: DNSReply) -> Bool {
        reply.soaRecords.contains { $0.owner == name && $0.data == (primary ?? $0.data) }
    }

    func hasProvidersSOA(_ reply: DNSReply) -> Bool {
        let names = (zone.providerZones ?? []).map(\.undotted)
        return reply.soaRecords.contains { names.contains($0.owner) }
    }

    private static func freshName(in zone: ForwardedZone) -> String {
        "check-\(UInt32.random(in: 0 ... .max)).\(zone.name.undotted)"
    }
}
