import TerminalText

extension ResolverCheckAnswer.Step {
    /// The result of a query to an agent.
    init(
        agent node: String, _ server: NameServerEndpoint, _ record: WantedRecord,
        _ outcome: DNSExchange.Outcome
    ) {
        let (state, message, remedy): (ResolverCheckAnswer.State, String?, String?) =
            switch outcome {
            case .reply(let reply) where record.isGiven(by: reply): (.answers, nil, nil)
            case .reply(let reply) where reply.code == DNSReply.Code.refused:
                (
                    .refused, "this agent does not serve the zone",
                    "pipamctl status on \(node) says what it serves"
                )
            case .reply:
                (
                    .missing, "it has no \(record.text)",
                    "pipamctl cluster members shows whether this agent lags behind"
                )
            case .silence:
                (
                    .silent, "no answer",
                    """
                    run systemctl status pipam on \(node), and check that the firewall allows port \
                    \(server.port), UDP and TCP
                    """
                )
            case .closed:
                (
                    .portClosed, "nothing listens on that port",
                    "run systemctl status pipam on \(node); pipamctl status says where it listens"
                )
            case .unreachable(let reason):
                (.unreachable, reason, "see ip route get \(server.address)")
            }
        self.init(
            role: .agent, name: node, server: "\(server)", question: record.text, state: state,
            message: message, remedy: remedy)
    }

    /// The result of a query to a resolver, with its cause.
    ///
    /// - `knowsName`: the resolver has the guest's name, and is asked for its reverse name now.
    init(_ server: NameServerEndpoint, _ findings: ResolverFindings, knowsName: Bool = false) {
        let version = findings.version?.reply?.answers.first?.data
        let kind = ResolverKind(version: version, server: server)
        let isWithoutServer = findings.state == .refused && kind?.refusesForLackOfServers == true
        // dnsmasq has the names of its leases and of its own host without asking anybody.
        let isDnsmasq = kind?.isDnsmasq == true
        let isOwnName =
            isDnsmasq && findings.state == .answers && findings.isDeniedByOthers
            && !findings.mayBeStored
        let found = isWithoutServer || isOwnName ? .notForwarded : findings.state
        let state = knowsName && found == .notForwarded ? .leftToOthers : found
        var recipe =
            kind.map { "pipamctl resolver \($0.rawValue) prints its configuration" }
            ?? "pipamctl resolver lists configurations for resolvers"
        if isDnsmasq, state == .notForwarded, findings.wanted.type != .ptr {
            recipe += "; no other server may be set for that domain, as by conditional forwarding"
        }
        self.init(
            role: .resolver, name: Self.name(version, kind), server: "\(server)",
            question: findings.wanted.text, state: state,
            message: Self.message(state, findings), remedy: Self.remedy(state, server, recipe))
    }

    /// The name of the program. BIND answers with its version only.
    private static func name(_ version: String?, _ kind: ResolverKind?) -> String {
        guard let version else { return kind?.title ?? "" }
        return kind == .bind ? "BIND \(version)" : version
    }

    private static func message(
        _ state: ResolverCheckAnswer.State, _ findings: ResolverFindings
    ) -> String? {
        switch state {
        case .answers, .leftToOthers, .hidesOthers: return nil
        case .silent: return "no answer"
        case .portClosed: return "nothing listens on that port"
        case .unreachable:
            guard case .unreachable(let reason) = findings.outcome else { return nil }
            return reason
        case .refused: return "it does not answer this host"
        case .missing: return "it has no \(findings.wanted.text)"
        case .different:
            let data = findings.outcome.reply.map {
                WantedRecord.data(of: findings.wanted.type, in: $0)
            }
            return "it says \((data ?? []).joined(separator: ", ")), and the agents "
                + findings.wanted.data.sorted().joined(separator: ", ")
        case .remembersNothing:
            let rest = findings.rememberedSeconds.map { " for \($0) s more" } ?? ""
            return "it remembers\(rest) that there was no \(findings.wanted.text)"
        case .notForwarded:
            // With nothing of the zone in its cache, the two causes give the same answers.
            return "it does not ask the agents about \(findings.wanted.zone)"
                + (findings.deniedParent.map { ": it lacks the zone, or \(denial(of: $0))" } ?? "")
        case .deniesParent: return findings.deniedParent.map { "it \(denial(of: $0))" }
        case .rebindingProtection: return "it removes private addresses (rebinding protection)"
        case .notValidated:
            return "it expects DNSSEC signatures in \(findings.wanted.zone), which has none"
        case .agentsUnreachable: return "it asks the agents and gets no answer"
        }
    }

    private static func denial(of parent: String) -> String {
        "has cached that \(parent) does not exist, and denies the names below it, as Unbound does "
            + "without stub-no-cache"
    }

    private static func remedy(
        _ state: ResolverCheckAnswer.State, _ server: NameServerEndpoint, _ recipe: String
    ) -> String? {
        switch state {
        case .answers, .leftToOthers, .hidesOthers: nil
        case .silent:
            "check that it runs, and that the firewall allows port \(server.port)"
        case .portClosed: "start it, or use another one in /etc/resolv.conf"
        case .unreachable: "see ip route get \(server.address)"
        case .refused: "allow this host to query it: allow-query, access-control or the like"
        case .missing, .remembersNothing: "wait, or restart it"
        case .different:
            """
            wait until the TTL has passed, or restart it; if it stays, the resolver has a record \
            of its own
            """
        case .notForwarded, .deniesParent, .rebindingProtection, .notValidated: recipe
        case .agentsUnreachable:
            "let it reach the agents' port, UDP and TCP; if it has old addresses, \(recipe)"
        }
    }
}

extension ResolverKind {
    /// Whether it refuses a query because it has no server to ask. Others refuse a client so.
    var refusesForLackOfServers: Bool { isDnsmasq || self == .systemdResolved }

    var isDnsmasq: Bool { [.dnsmasq, .openWrt, .piHole, .uniFi].contains(self) }

    /// Recognises a resolver's program by its answer or address; `nil` if that is not possible.
    init?(version: String?, server: NameServerEndpoint) {
        // systemd-resolved has these two addresses.
        if ["127.0.0.53", "127.0.0.54"].contains(server.address) {
            self = .systemdResolved
            return
        }
        let text = (version ?? "").lowercased()
        let marks: [(String, ResolverKind)] = [
            ("pi-hole", .piHole), ("dnsmasq", .dnsmasq), ("unbound", .unbound),
            ("powerdns recursor 4", .powerDNS4), ("powerdns recursor", .powerDNS),
        ]
        // BIND says no more than its number: "9.18.33-1~deb12u2-Debian".
        let named = marks.first { text.contains($0.0) }?.1
        guard let kind = named ?? (text.hasPrefix("9.") ? .bind : nil) else { return nil }
        self = kind
    }
}

extension ResolverCheckAnswer {
    package var text: String {
        var table = TextTable(
            "ASKED", "AT", "FOR", "STATE", whole: ["ASKED", "AT", "FOR", "STATE"])
        for step in steps {
            let name = step.role == .agent ? "agent \(step.name)" : "resolver \(step.name)"
            table.append(name, step.server, step.question, Wording.words(step.state))
        }
        // A server that fails for one query mostly fails for the other for the same reason.
        let lines = steps.reduce(into: [String]()) { lines, step in
            guard let message = step.message else { return }
            let line = "\(step.server): \(message)" + (step.remedy.map { "; \($0)" } ?? "")
            if !lines.contains(line) { lines.append(line) }
        }
        let end = lines.isEmpty ? "\nAll servers know the guest.\n" : ""
        return table.text + end + section("To do", lines)
    }

    /// Whether a server did not give the expected answer.
    package var needsAttention: Bool {
        steps.contains { ![.answers, .leftToOthers].contains($0.state) }
    }
}
