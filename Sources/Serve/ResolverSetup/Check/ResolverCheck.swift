package import Control
import Threads

/// Queries agents and resolvers for a guest's records.
package struct ResolverCheck: Sendable {
    private typealias Step = ResolverCheckAnswer.Step

    private let guest: GuestAnswer
    private let wanted: [WantedRecord]
    private let agents: [(node: String, endpoint: NameServerEndpoint)]

    /// Selects the guest's records. Throws `notFound` if the guest has none.
    package init(_ guest: GuestAnswer, _ forwarding: ForwardingAnswer) throws(ControlError) {
        self.guest = guest
        wanted = WantedRecord.records(of: guest, in: forwarding.zones)
        agents = forwarding.servers.flatMap { server in
            server.endpoints.compactMap { NameServerEndpoint($0) }.map { (server.node, $0) }
        }
        guard !wanted.isEmpty else {
            throw .notFound(
                "guest \(guest.vmid) has no published name",
                remedy: "pipamctl guest show \(guest.vmid) says why")
        }
    }

    /// Queries all servers at the same time. Those that do not answer as expected get further
    /// queries, to find the cause.
    ///
    /// - `router`: who may have reverse names of others than guests; `nil` to look for none.
    package func run(
        _ resolvers: [NameServerEndpoint], router: NameServerEndpoint? = nil
    ) async -> ResolverCheckAnswer {
        async let agentSteps = askAgents()
        let primaries = await primaries()
        let asked = wanted.flatMap { record in resolvers.map { (record, $0) } }
        let found = await asked.concurrentMap { record, resolver in
            await ask(resolver, for: record, primaries[record.zone])
        }
        var steps = await agentSteps
        var knowing: Set<NameServerEndpoint> = []
        // The name comes before the reverse name.
        for ((record, resolver), findings) in zip(asked, found) {
            steps.append(Step(resolver, findings, knowsName: knowing.contains(resolver)))
            guard findings.state == .answers else { continue }
            knowing.insert(resolver)
            if let router,
                let loss = await LostReverseNames.step(
                    around: record, resolver: resolver, router: router)
            {
                steps.append(loss)
            }
        }
        return ResolverCheckAnswer(guest: guest.name ?? "\(guest.vmid)", steps: steps)
    }

    private func askAgents() async -> [Step] {
        let asked = wanted.flatMap { record in agents.map { (record, $0) } }
        let outcomes = await DNSExchange.ask(
            asked.map { (server: $0.1.endpoint, question: $0.0.question) })
        return zip(asked, outcomes).map { question, outcome in
            Step(agent: question.1.node, question.1.endpoint, question.0, outcome)
        }
    }

    /// The primary server of each zone, from the SOA records of the agents that answer.
    private func primaries() async -> [String: String] {
        let questions = Set(wanted.map(\.zone)).flatMap { zone in
            agents.map { (server: $0.endpoint, question: DNSQuestion(name: zone, type: .soa)) }
        }
        return await DNSExchange.ask(questions).compactMap(\.reply).flatMap(\.answers)
            .reduce(into: [:]) { $0[$1.owner] = $1.data }
    }

    private func ask(
        _ resolver: NameServerEndpoint, for record: WantedRecord, _ primary: String?
    ) async -> ResolverFindings {
        let first = await DNSExchange.ask([(resolver, record.question), (resolver, .version)])
        var findings = ResolverFindings(wanted: record, outcome: first[0])
        findings.version = first[1]
        findings.primary = primary
        findings.mayBeStored = guest.names.contains { !$0.providers.isEmpty }
        if findings.outcome.reply != nil, findings.state != .answers {
            var unchecked = record.question
            unchecked.isUnchecked = true
            let authority = DNSQuestion(name: record.zone, type: .soa, isUnchecked: true)
            let further = await DNSExchange.ask([(resolver, unchecked), (resolver, authority)])
            findings.unchecked = further[0]
            findings.authority = further[1]
        }
        // Never for the parent itself: that query would bring the fault about.
        if findings.outcome.reply != nil, record.type != .ptr {
            let name = "check-\(UInt32.random(in: 0 ... .max)).\(record.zone)"
            findings.uncached = await DNSExchange.ask([(resolver, .init(name: name, type: .a))])[0]
        }
        return findings
    }
}
