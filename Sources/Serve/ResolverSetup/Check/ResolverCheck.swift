package import Control
import Threads

/// Finds out whether resolvers get our zones from the agents, for `pipamctl resolver check` and for
/// the agent's watch.
package struct ResolverCheck: Sendable {
    /// The result for one server and question.
    package typealias Step = ResolverCheckAnswer.Step
    /// Returns the commands that let a resolver through Proxmox's firewall, if it is shut out.
    package typealias Opening = @Sendable (NameServerEndpoint) async -> [String]

    /// The most forward zones that are checked. At the `QueryPace`, so many take a minute.
    package static let zoneLimit = 100
    /// How many zones are checked at a time, each with a thread and some sockets.
    private static let zonesAtOnce = 8

    private let forwarding: ForwardingAnswer
    /// Looks up the firewall commands that would let a blocked resolver reach pipam.
    private let opening: Opening

    package init(_ forwarding: ForwardingAnswer, opening: @escaping Opening) {
        self.forwarding = forwarding
        self.opening = opening
    }

    /// Checks every forward zone at a resolver.
    package func run(at resolver: NameServerEndpoint) async -> [Step] {
        await steps(for: forwardZones, at: resolver, await .ask(resolver))
    }

    /// Checks a guest's records at the agents and at resolvers, and the other forward zones at the
    /// resolvers. Throws `notFound` if the guest has no records.
    ///
    /// - Parameter router: who may have reverse names of others than guests; `nil` to look for
    ///   none.
    package func run(
        for guest: GuestAnswer, at resolvers: [NameServerEndpoint], router: NameServerEndpoint?
    ) async throws(ControlError) -> ResolverCheckAnswer {
        let wanted = WantedRecord.records(of: guest, in: forwarding.zones)
        guard !wanted.isEmpty else {
            throw .notFound(
                "guest \(guest.id) has no published name",
                remedy: "pipamctl guest show \(guest.id) says why")
        }
        async let agentSteps = askAgents(for: wanted)
        let known = await resolvers.concurrentMap { ($0, await ResolverProgram.ask($0)) }
        let others = forwardZones.filter { !wanted.map(\.zone).contains($0.name.undotted) }
        async let zones = known.concurrentMap { await steps(for: others, at: $0, $1) }
        let asked = wanted.flatMap { record in known.map { (record, $0, $1) } }
        let found = await asked.concurrentMap { await steps(for: $0, at: $1, $2, router: router) }
        return await ResolverCheckAnswer(
            guest: guest.name ?? "\(guest.id)", steps: agentSteps + found.joined(),
            zones: Array(zones.joined()))
    }

    /// The forward zones to check, at most `zoneLimit`, those with guests first.
    private var forwardZones: [ForwardedZone] {
        let all = forwarding.zones.filter { !$0.isReverse && ForwardingPlan.isPlain($0.name) }
        let hasGuests = { (zone: ForwardedZone) in
            (forwarding.domains ?? []).contains { ".\($0)".hasSuffix(".\(zone.name)") }
        }
        return Array((all.filter(hasGuests) + all.filter { !hasGuests($0) }).prefix(Self.zoneLimit))
    }

    private func askAgents(for wanted: [WantedRecord]) async -> [Step] {
        let agents = forwarding.servers.flatMap { server in
            server.endpoints.compactMap { NameServerEndpoint($0) }.map { (server.node, $0) }
        }
        let asked = wanted.flatMap { record in agents.map { (record: record, node: $0, at: $1) } }
        let outcomes = await DNSExchange.ask(asked.map { ($0.at, $0.record.question) }, pace: nil)
        return zip(asked, outcomes).map { Step(agent: $0.node, $0.at, $0.record, $1) }
    }

    /// Checks one record at a resolver. For a forwarded PTR record, also checks whether the
    /// resolver has lost the router's reverse names.
    private func steps(
        for record: WantedRecord, at resolver: NameServerEndpoint, _ program: ResolverProgram,
        router: NameServerEndpoint?
    ) async -> [Step] {
        guard let zone = forwarding.zones.first(where: { $0.name.undotted == record.zone }) else {
            return []
        }
        let diagnosis = await diagnose(zone, for: record, at: resolver, program)
        let step = diagnosis.step(for: record)
        guard let router, step.state == .answers, diagnosis.findings.hasOurSOA,
            let loss = await LostReverseNames.step(
                around: record, resolver: resolver, router: router)
        else { return [step] }
        return [step, loss]
    }

    private func steps(
        for zones: [ForwardedZone], at resolver: NameServerEndpoint, _ program: ResolverProgram
    ) async -> [Step] {
        var steps: [Step] = []
        for start in stride(from: 0, to: zones.count, by: Self.zonesAtOnce) {
            steps += await Array(zones[start...].prefix(Self.zonesAtOnce)).concurrentMap {
                await diagnose($0, for: nil, at: resolver, program).step()
            }
        }
        return steps
    }

    private func diagnose(
        _ zone: ForwardedZone, for record: WantedRecord?, at resolver: NameServerEndpoint,
        _ program: ResolverProgram
    ) async -> ResolverDiagnosis {
        let agents = forwarding.servers.filter(\.isAnswering).compactMap {
            $0.endpoints.first.flatMap { NameServerEndpoint($0) }
        }
        let probe = await ZoneProbe(zone, for: record, asking: Array(agents.prefix(2)))
        let findings = await ResolverFindings.ask(resolver, program, with: probe)
        // A resolver that tells no version seems silent while it waits for the agents.
        let isWaiting = [.silent, .agentsUnreachable].contains(findings.state)
        return ResolverDiagnosis(
            server: resolver, findings: findings, opening: isWaiting ? await opening(resolver) : [])
    }
}
