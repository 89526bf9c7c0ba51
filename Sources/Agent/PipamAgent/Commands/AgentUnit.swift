import ChildProcesses
import ConfigurationFiles
import GuardedFiles

/// The systemd unit that runs the agent.
struct AgentUnit {
    /// Longer than the unit may take to start.
    private static let timeout = Duration.seconds(180)

    private let systemctl: ChildProgram

    /// `nil` unless systemd runs the agent of this configuration.
    init?(running loaded: ConfigurationFile.Loaded) {
        guard loaded.path.hasPrefix("/etc/pipam/"), FileContent.exists("/run/systemd/system"),
            let systemctl = ChildProgram(named: "systemctl")
        else { return nil }
        self.systemctl = systemctl
    }

    func start() throws(OperationError) { try run("start") }

    func stop() throws(OperationError) { try run("stop") }

    private func run(_ verb: String) throws(OperationError) {
        let result: ChildProgram.Result
        do {
            result = try systemctl.execute([verb, "pipam.service"], deadline: Self.timeout)
        } catch {
            throw .refused(reason: error.reason, remedy: error.remedy)
        }
        guard result.status != 0 else { return }
        throw .refused(
            reason: "systemctl \(verb) pipam failed: \(result.errors)",
            remedy: "see journalctl -u pipam, and run that command again")
    }
}
