import Control
import TerminalText

/// Shows the ports that Proxmox's firewall blocks, as the agent finds them. A query from the host
/// itself passes the firewall, so setup's own test does not notice them.
enum FirewallAdvice {
    static func isAbout(_ problem: ReportedProblem) -> Bool { problem.code == "firewall_blocks" }

    /// The problem and its commands, one in each line; empty if there is none, or no agent runs.
    static func text(from client: ControlClient) async -> String {
        guard let problem = try? await client.answer(to: .status).problems.first(where: isAbout)
        else { return "" }
        let commands = problem.remedy.trimmingPrefix("run ").split(separator: " && ")
        return "\n\(problem.message.printable).\nSetup writes no rule. To add them, run:\n"
            + commands.map { "  \(String($0).printable)\n" }.joined()
            + "If clients are in other networks, add those to --source.\n\n"
    }
}
