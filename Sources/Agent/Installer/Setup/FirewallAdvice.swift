import Control
import TerminalText

/// Shows the ports that Proxmox's firewall blocks, as the agent finds them. A query from the host
/// itself passes the firewall, so setup's own test does not notice them.
enum FirewallAdvice {
    /// Whether the problem says that Proxmox's firewall blocks or restricts a port of pipam.
    static func isAbout(_ problem: ReportedProblem) -> Bool {
        problem.code == "firewall_blocks" || problem.code == "firewall_limits"
    }

    /// The problems and their commands, one in each line; empty if there is none, or no agent runs.
    static func text(from client: ControlClient) async -> String {
        guard let status = try? await client.answer(to: StatusAPI.status()) else { return "" }
        let problems = (status.problems + status.notices).filter(isAbout)
        guard !problems.isEmpty else { return "" }
        let steps = problems.flatMap { $0.explained.first?.remedies.first?.steps ?? [] }
        let commands = steps.flatMap(\.parts).filter { $0.command != nil }.map(\.text)
        return problems.map { "\n\($0.message.printable)." }.joined()
            + "\npipam writes no rule. To add them, run:\n"
            + commands.map { "  \($0.printable)\n" }.joined()
            + "If clients are in other networks, add those to --source.\n\n"
    }
}
