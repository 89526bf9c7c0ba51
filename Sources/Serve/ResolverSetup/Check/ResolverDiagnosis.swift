import Control
package import Problems

/// Words the likely cause of a resolver's failure, and its remedy.
struct ResolverDiagnosis {
    let server: NameServerEndpoint
    let findings: ResolverFindings
    /// The commands that let the resolver through Proxmox's firewall; empty if it is not shut out.
    var opening: [String] = []

    private var zone: String { findings.probe.name }
    private var kind: ResolverKind? { findings.program.kind }
    /// The name and type to cite in messages: the expected record, or else the zone's SOA.
    private var record: String { findings.wanted?.text ?? "\(zone) SOA" }
    /// Whether Proxmox's firewall blocks the resolver's queries to pipam.
    private var isShutOut: Bool { !opening.isEmpty }
    /// Whether the resolver may be Unbound, which stops querying a server that was silent for
    /// minutes. An unidentified resolver counts too, since Unbound often hides its version.
    private var mayHaveGivenUp: Bool { (kind ?? .unbound) == .unbound }

    /// The diagnosis as one result of `resolver check`.
    ///
    /// - Parameter asked: the guest's record, if the check is about one.
    func step(for asked: WantedRecord? = nil) -> ResolverCheckAnswer.Step {
        .init(
            role: .resolver, name: findings.program.name, server: "\(server)",
            question: asked?.text ?? record, state: findings.state,
            message: isShutOut ? "Proxmox's firewall does not let it ask pipam" : message,
            remedy: remedies.isEmpty ? nil : remedies.line, zone: findings.probe.zone.name,
            remedies: remedies)
    }

    private var message: String? {
        switch findings.state {
        case .answers, .leftToOthers, .hidesOthers: return nil
        case .silent: return "no answer"
        case .portClosed: return "nothing listens on that port"
        case .unreachable:
            guard case .unreachable(let reason) = findings.outcome else { return nil }
            return reason
        case .refused: return "it does not answer this host"
        case .missing: return "it has no \(record)"
        case .different:
            return "for \(record) it says \(findings.givenData.joined(separator: ", ")), and the "
                + "agents \((findings.wanted?.data ?? []).sorted().joined(separator: ", "))"
        case .remembersNothing:
            let rest = findings.rememberedSeconds.map { " for \($0) s more" } ?? ""
            return "it remembers\(rest) that there was no \(record)"
        case .notForwarded:
            let own =
                ", and knows \(findings.wanted?.name ?? "") only from a lease or its own record"
            // With nothing of the zone in its cache, the two causes give the same answers.
            let causes = denial.map { ": it lacks the zone, or \($0)" } ?? ""
            return "it does not forward \(zone) to pipam" + (findings.isGiven ? own : causes)
        case .wildcard:
            return "a wildcard answers instead of pipam: every name in \(zone) gets "
                + findings.wildcardAddresses.sorted().joined(separator: ", ")
        case .unreliable:
            return "it also asks another server about \(zone), so names fail at random"
        case .deniesParent: return denial.map { "it \($0)" }
        case .rebindingProtection: return "it removes private addresses (rebinding protection)"
        case .notValidated: return "it expects DNSSEC signatures in \(zone), which has none"
        case .agentsUnreachable where mayHaveGivenUp:
            return "it gets no answer about \(zone): it may have given up on pipam while the host "
                + "was off, as Unbound does for up to 15 minutes, or have an old address of pipam"
        case .agentsUnreachable:
            return "it gets no answer about \(zone), and may have an old address of pipam"
        }
    }

    /// The phrase for a cached NXDOMAIN of a parent domain; `nil` if none was found.
    private var denial: String? {
        findings.deniedParent.map { "has cached that \($0) does not exist" }
    }

    private var remedies: [Remedy] {
        guard !isShutOut else { return ["run \(verbatim: opening.joined(separator: " && "))"] }
        return switch findings.state {
        case .answers, .leftToOthers, .hidesOthers: []
        case .silent:
            [
                "check that it runs, and that no firewall blocks its port \(server.port)",
                recipe.prefixed("if it answers other names, "),
            ]
        case .portClosed: ["start it, or use another resolver"]
        case .unreachable: ["see `ip route get \(server.address)`"]
        case .refused: ["allow this host to query it: allow-query, access-control or the like"]
        case .missing, .remembersNothing: ["wait, or restart it"]
        case .different:
            [
                "remove its own record of that name",
                "if it has none, wait for the TTL or restart it",
            ]
        case .notForwarded:
            [recipe, rival?.prefixed("if it has that already, ")].compactMap(\.self)
        case .wildcard where findings.hasOurSOA: ["remove its wildcard for \(zone)\(wildcardMove)"]
        case .wildcard:
            [
                recipe.prefixed("forward the zone: "),
                "if the wildcard is exactly *.\(zone), remove it\(wildcardMove)",
            ]
        case .unreliable:
            ["remove the other server for that domain, such as conditional forwarding"]
        case .deniesParent, .notValidated: [recipe]
        case .rebindingProtection: [recipe, "if it asks another resolver, that needs its own too"]
        case .agentsUnreachable:
            [
                Remedy(steps: recipe.steps + restart, action: recipe.action),
                """
                if it has that already, open pipam's DNS port to it in Proxmox's firewall and in \
                any between them, for UDP and TCP
                """,
            ]
        }
    }

    /// The remedy to apply the configuration that `pipamctl resolver` prints.
    private var recipe: Remedy { .configureResolver(kind) }

    /// The additional step to restart a resolver that may be Unbound; otherwise empty.
    private var restart: [Phrase] {
        mayHaveGivenUp
            ? ["restart it with that configuration (Unbound needs infra-keep-probing)"] : []
    }

    /// The clause of a remedy that recreates the resolver's wildcard in pipam; empty if pipam has
    /// one, or if the zone's name would need quoting.
    private var wildcardMove: Phrase {
        guard findings.probe.zone.hasWildcard != true, ForwardingPlan.isPlain(zone) else {
            return ""
        }
        let addresses = findings.wildcardAddresses.sorted()
        return " and run `pipamctl record add *.\(zone) A \(words: addresses)`"
    }

    /// The remedy for a resolver setting that may override the forwarding to pipam, such as a local
    /// domain of the same name.
    private var rival: Remedy? {
        switch kind {
        case nil:
            """
            it may keep \(zone) to itself, as OPNsense and AdGuard Home do with their own domain: \
            use `pipamctl setup --domain \(OtherDomain.apart(from: zone))`
            """
        case .unbound:
            """
            a forward-zone for \(zone) goes first, such as OPNsense's Query Forwarding of its own \
            domain: use `pipamctl setup --domain \(OtherDomain.below(zone))`
            """
        case .piHole:
            Remedy(
                "take \(zone) out of conditional forwarding",
                "Pi-hole's own domain needs dns.domain.local false")
        case .dnsmasq: "remove local=/\(zone)/ and any other server for that domain"
        default: nil
        }
    }
}

extension Remedy {
    /// How to make a resolver forward to pipam. `kind` is `nil` if its program is unknown.
    package static func configureResolver(_ kind: ResolverKind?) -> Remedy {
        let step: Phrase =
            if let kind {
                "give it the configuration from `pipamctl resolver \(kind.rawValue)`"
            } else {
                """
                make it forward to pipam: run `pipamctl resolver`, and follow the steps for your \
                resolver's program
                """
            }
        return Remedy(step, action: .configureResolver(recipe: kind?.rawValue))
    }
}
