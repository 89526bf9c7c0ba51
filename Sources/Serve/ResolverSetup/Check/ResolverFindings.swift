import Control

/// A resolver's answers about one zone, and the cause that they point to.
struct ResolverFindings: Sendable {
    typealias State = ResolverCheckAnswer.State

    let probe: ZoneProbe
    /// The real record that was asked for; `nil` if the zone has no addresses.
    let wanted: WantedRecord?
    /// The result of the query for the record, or else of the first random name.
    let outcome: DNSExchange.Outcome
    /// The results of the probe's questions.
    var random: [DNSExchange.Outcome] = []
    var program = ResolverProgram()
    /// The result of the query for the record without validation.
    var unchecked: DNSExchange.Outcome?
    /// The result of `ZoneProbe.authority`.
    var authority: DNSExchange.Outcome?
    /// The result of `ZoneProbe.wildcard`.
    var wildcard: DNSExchange.Outcome?

    /// The extended errors for failed validation (RFC 8914 sections 4.7 to 4.13).
    private static let doubts: ClosedRange<UInt16> = 6...12

    /// What is wrong, if anything.
    var state: State {
        let replies = ([outcome] + random).compactMap(\.reply)
        if case .unreachable = outcome { return .unreachable }
        if outcome == .closed { return .portClosed }
        if replies.isEmpty, !program.hasAnswered { return .silent }
        if outcome.reply?.code == DNSReply.Code.refused, sources != [.agents, .others] {
            return program.kind?.refusesForLackOfServers == true ? unforwarded : .refused
        }
        if outcome.reply.map(isDoubted) == true { return .notValidated }
        if probe.zone.isReverse { return isGiven || hasOurSOA ? stateOfRecord : .leftToOthers }
        if sources == [.agents] || isServedOtherwise { return stateOfRecord }
        // The resolver itself answers, so it is waiting for another server.
        guard !sources.isEmpty else {
            return isRedirected && hasOurSOA ? .answers : .agentsUnreachable
        }
        guard sources == [.others] else { return .unreliable }
        if !wildcardAddresses.isEmpty { return .wildcard }
        let isCached = isGiven && outcome.reply?.isAuthoritative == false
        return deniedParent != nil && (isCached || hasOurSOA) ? .deniesParent : .notForwarded
    }

    /// Whether the resolver has the real record, from wherever.
    var isGiven: Bool { outcome.reply.flatMap { wanted?.isGiven(by: $0) } ?? false }
    /// What the resolver has for the real name.
    var givenData: [String] { wanted.flatMap { outcome.reply?.data(of: $0.type) } ?? [] }
    /// The addresses that the resolver gives for any name in the zone.
    var wildcardAddresses: [String] { wildcard?.reply?.data(of: .a) ?? [] }
    var hasOurSOA: Bool { authority?.reply.map(probe.hasOurSOA) ?? false }

    /// For how many seconds the resolver keeps a negative answer, if it says so.
    var rememberedSeconds: UInt32? { outcome.reply?.authorities.map(\.ttlSeconds).min() }

    /// The zone's parent, if a zone further up denies a random name: "internal" for "vm.internal",
    /// which the root denies. Only Unbound concludes anything from that.
    var deniedParent: String? {
        let parent = probe.name.split(separator: ".").dropFirst()
        guard (program.kind ?? .unbound) == .unbound, let reply = random.first?.reply,
            reply.code == DNSReply.Code.nameError, let denier = reply.soaRecords.first,
            denier.owner.split(separator: ".").count < parent.count
        else { return nil }
        return parent.joined(separator: ".")
    }

    /// The zone has only a DNAME record. Unbound follows that for any type, and fails with its
    /// target, which has a check of its own.
    private var isRedirected: Bool { wanted == nil && !probe.aliases.isEmpty }
    private var sources: Set<ZoneProbe.Source> { Set(random.compactMap(probe.source)) }
    private var unforwarded: State { probe.zone.isReverse ? .leftToOthers : .notForwarded }

    /// Whether the resolver serves the zone although its negative answers do not show that it
    /// forwards to pipam. It then has the records from a DNS provider, or is a router that omits
    /// the SOA record from every negative answer.
    private var isServedOtherwise: Bool {
        guard isGiven || wanted == nil else { return false }
        if probe.zone.hasWebhook == true { return true }
        let replies = random.compactMap(\.reply)
        let isBare = replies.allSatisfy { $0.answers.isEmpty && $0.authorities.isEmpty }
        return sources.contains(.others) && authority?.reply.map(probe.hasProvidersSOA) == true
            || sources == [.others] && program.kind == nil && isBare && hasOurSOA
    }

    private func isDoubted(_ reply: DNSReply) -> Bool {
        reply.code == DNSReply.Code.serverFailure
            && (unchecked?.reply.flatMap { wanted?.isGiven(by: $0) } == true
                || reply.explanations.contains(where: Self.doubts.contains))
    }

    /// The state of a resolver that is known to ask the agents.
    private var stateOfRecord: State {
        guard let wanted, !isGiven else { return .answers }
        guard let reply = outcome.reply else { return .agentsUnreachable }
        guard givenData.isEmpty else {
            return Set(givenData) == Set(wildcardAddresses) ? .wildcard : .different
        }
        // BIND fails for its deny-answer-addresses. Others remove them, without denying the name.
        let isFailure = reply.code == DNSReply.Code.serverFailure
        guard wanted.type != .ptr else { return isFailure ? .agentsUnreachable : .remembersNothing }
        let isEmpty =
            reply.code == DNSReply.Code.noError && reply.answers.isEmpty && reply.soaRecords.isEmpty
        return isFailure || isEmpty ? .rebindingProtection : .remembersNothing
    }
}

extension ResolverFindings {
    /// Asks a resolver for the probe's random names and for real ones. If it does not answer as
    /// expected, it gets further queries, to find the cause.
    ///
    /// Of the zone's samples one is enough, since the owner may have overridden the others.
    static func ask(
        _ resolver: NameServerEndpoint, _ program: ResolverProgram, with probe: ZoneProbe
    ) async -> Self {
        let required = probe.required
        let samples = (probe.zone.samples ?? []).map { WantedRecord($0, zone: probe.name) }
        let records = [required].compactMap(\.self) + samples.filter { $0 != required }
        let questions = records.map(\.question) + probe.questions
        let outcomes = await DNSExchange.ask(questions.map { (resolver, $0) })
        let random = Array(outcomes.suffix(probe.questions.count))
        let all = zip(records.isEmpty ? [nil] : records.map(Optional.some), outcomes).map {
            Self(probe: probe, wanted: $0, outcome: $1, random: random, program: program)
        }
        var findings = all[0]
        if required == nil || findings.isGiven {
            // A name from a lease passes rebinding protection.
            let removed = all.first { $0.state == .rebindingProtection && $0.wanted?.type == .a }
            findings = removed ?? all.first(where: \.isGiven) ?? findings
        }
        guard findings.outcome.reply != nil || findings.isRedirected,
            findings.state != .answers || probe.zone.isReverse
        else { return findings }
        var unchecked = findings.wanted?.question ?? probe.authority
        unchecked.isUnchecked = true
        // Never for the zone's parent: that query would make Unbound deny the zone.
        let further = [unchecked, probe.authority, probe.wildcard].compactMap(\.self)
        let results = await DNSExchange.ask(further.map { (resolver, $0) })
        findings.unchecked = results[0]
        findings.authority = results[1]
        findings.wildcard = results.dropFirst(2).first
        return findings
    }
}
