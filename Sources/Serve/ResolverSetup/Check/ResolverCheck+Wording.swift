import Problems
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
}

extension ResolverCheckAnswer {
    /// The steps, the other zones, and what to do.
    ///
    /// - Parameter unwatched: the resolvers for which to propose a watch if the check passes.
    package func text(unwatched: [NameServerEndpoint]) -> String {
        var table = TextTable(
            "ASKED", "AT", "FOR", "STATE", whole: ["ASKED", "AT", "FOR", "STATE"])
        for step in steps + zones {
            let name = step.role == .agent ? "agent \(step.name)" : "resolver \(step.name)"
            let isOptional = step.state == .leftToOthers && TableLayout.current.isTerminal
            table.append(
                name, step.server, step.question,
                isOptional ? "not forwarded (optional)" : Wording.words(step.state))
        }
        let lines = Self.advice(steps)
        // What ends the guest's failure at a resolver mostly ends that of the other zones too.
        let rest = zones.filter { zone in
            !steps.contains { $0.server == zone.server && $0.state == zone.state }
        }
        let others = section("Other zones, if your computers need them", Self.advice(rest))
        guard lines.isEmpty else { return table.text + section("To do", lines) + others }
        let commands = unwatched.map { "pipamctl resolver watch \($0.shortText.shellWord)" }
        return table.text + "\nAll servers know the guest.\n" + others
            + section("To be told when that changes, run", commands)
    }

    /// Whether a server did not give the expected answer about the guest.
    package var needsAttention: Bool {
        steps.contains { ![.answers, .leftToOthers].contains($0.state) }
    }

    /// One line per failure with its remedy. Duplicates are dropped, since a server's queries
    /// mostly fail for the same reason.
    private static func advice(_ steps: [Step]) -> [String] {
        steps.reduce(into: []) { lines, step in
            guard let message = step.message else { return }
            let line = "\(step.server): \(message)" + (step.remedy.map { "; \($0)" } ?? "")
            if !lines.contains(line) { lines.append(line) }
        }
    }
}
