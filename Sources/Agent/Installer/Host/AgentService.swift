import ChildProcesses
import Control
import Glibc
import TerminalText

/// The agent of this host: its program, and its systemd service.
struct AgentService {
    private let agent: ChildProgram
    /// `systemctl`; `nil` if systemd is not running.
    private let manager: ChildProgram?

    /// Finds the agent's program, first beside this one. Throws if there is none.
    init() throws(ControlError) {
        var path = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink("/proc/self/exe", &path, path.count - 1)
        let own = String(
            decoding: path.prefix(max(0, count)).map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self
        )
        let beside = own.split(separator: "/").dropLast().map { "/\($0)" }.joined() + "/pipam"
        let found =
            access(beside, X_OK) == 0 ? ChildProgram(path: beside) : ChildProgram(named: "pipam")
        guard let found else {
            throw .unavailable(
                "the program pipam was not found", remedy: "install the pipam package")
        }
        agent = found
        let isSystemd = access("/run/systemd/system", F_OK) == 0
        manager = isSystemd ? ChildProgram(named: "systemctl") : nil
    }

    /// Makes the host a member of the cluster, if it is none yet, and gives its agent the token.
    func enroll() throws(ControlError) {
        try run(["enroll"])
    }

    /// Runs `pipam check-config` on the file, and throws the errors that it reports.
    func checkSettings(_ path: String) throws(ControlError) {
        try run(["check-config", "--config", path])
    }

    /// Makes the agent use the new settings, and starts it if it does not run. Settings of this
    /// host alone, such as addresses to listen at, need a restart.
    func applySettings(isOwnFileChanged: Bool, restarts: Bool = false) throws(ControlError) {
        guard let manager else {
            // The agent notices changes of the shared file by itself.
            if isOwnFileChanged {
                StandardStreams.complain(
                    prose: "pipamctl: systemd does not run here; "
                        + "restart the agent, then run this again"
                )
            }
            return
        }
        let verb = isOwnFileChanged || restarts ? "restart" : "reload-or-restart"
        let result = try manager.run([verb, "pipam.service"], deadline: .seconds(180))
        guard result.status == 0 else {
            throw .unavailable(
                "systemctl \(verb) pipam: \(result.errors)", remedy: "see journalctl -u pipam")
        }
    }

    /// Makes the running agent read its files again.
    func reload(_ client: ControlClient) throws(ControlError) {
        if manager != nil { return try applySettings(isOwnFileChanged: false) }
        guard let process = try client.agentProcess(), kill(process, SIGHUP) == 0 else {
            throw .unavailable(
                "the files are written, but the agent cannot be told",
                remedy: "send it SIGHUP, then run this again")
        }
    }

    /// Has `pipam` carry out a step of a provider's trial. The request may hold secrets, so it goes
    /// through standard input.
    @discardableResult
    func trial(_ step: TrialStep, _ request: some Encodable) throws(ControlError) -> [UInt8] {
        let result = try agent.run(
            ["try-provider", step.rawValue], input: try JSONText.encode(request),
            deadline: .seconds(900))
        guard result.status != 0 else { return result.output }
        guard result.output.isEmpty else { throw ControlError(status: 409, octets: result.output) }
        throw .broken(
            "pipam try-provider ended with status \(result.status): \(result.errors)",
            remedy: "use the same version of pipamctl and pipam")
    }

    /// Whether systemd restarts the agent.
    var isManaged: Bool { manager != nil }

    /// Has `pipam` write the cluster that this site's hosts go on in. Without a `change`, it only
    /// checks that it could.
    func switchCluster(_ change: String?) throws(ControlError) {
        try run(
            ["switch-cluster"] + (change == nil ? ["--dry-run"] : []),
            input: Array((change ?? "").utf8))
    }

    /// Starts or stops the page's server, as the settings say.
    func restartPage() throws(ControlError) {
        guard
            let result = try manager?.run(
                ["restart", "pipam-web.service"], deadline: .seconds(60)),
            result.status != 0
        else { return }
        throw .unavailable(
            "systemctl restart pipam-web: \(result.errors)",
            remedy: "see journalctl -u pipam-web")
    }

    private func run(_ arguments: [String], input: [UInt8] = []) throws(ControlError) {
        let result = try agent.run(arguments, input: input, deadline: .seconds(180))
        guard result.status == 0 else {
            throw .conflict(
                result.errors.isEmpty ? "pipam \(arguments[0]) failed" : result.errors, remedy: "")
        }
    }
}
