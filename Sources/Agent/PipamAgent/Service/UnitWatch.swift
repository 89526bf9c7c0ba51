import AgentStatus
import ChildProcesses
import Glibc
import GuardedFiles
import Problems
import Threads

/// Reports the package's units that should run and do not. The observer has a problem of its own,
/// which also reports when it hangs.
struct UnitWatch {
    /// What `systemctl show` says of a unit, by property.
    private typealias Unit = [Substring: Substring]

    private static let interval = Duration.seconds(10)
    private static let purposes = [
        "pipam-files.service": "changes in /etc/pve do not reach the agent",
        "pipam-web.service": "the page is not served",
        "pipam-web-renew.service": "the page's certificates are not renewed",
        "pipam-shutdown.service": "DNS may stop before the guests do at the next shutdown",
        "pipam-enroll.timer": "this host's member certificate is not renewed",
        "pipam-enroll.service": "this host's member certificate is not renewed",
        "pipam-backup.timer": "no backups are made",
        "pipam-backup.service": "the last backup was not made",
    ]

    /// Receives the problems found with systemd units, so that the agent's status shows them.
    let parts: PartStatus
    /// Is told after each check whether the timer of the backups is enabled.
    let backupTimer: @Sendable (_ isEnabled: Bool) async -> Void

    func run() async {
        guard FileContent.exists("/run/systemd/system"),
            let program = ChildProgram(named: "systemctl")
        else { return }
        var suspects: [String: Problem] = [:]
        var isStarting = true
        while !Task.isCancelled {
            let isEager = isStarting || !suspects.isEmpty
            await Task.pause(untilBeat: isEager ? Beat.interval : Self.interval)
            isStarting = false
            guard !Task.isCancelled, let units = await Self.units(program) else { continue }
            if Self.managesAgent(units), units["pipam-backup.timer"]?["LoadState"] != "not-found" {
                await backupTimer(Self.makesBackups(units))
            }
            let found = problems(in: units, former: suspects)
            // What is down at one check alone may have been restarted just then.
            parts.set(found.filter { suspects[$0.key] != nil }.values.sorted(), of: .units)
            suspects = found
        }
    }

    private func problems(in units: [String: Unit], former: [String: Problem]) -> [String: Problem]
    {
        guard Self.managesAgent(units) else { return [:] }
        var problems: [String: Problem] = [:]
        for (name, purpose) in Self.purposes {
            guard let unit = units[name], unit["LoadState"] != "not-found" else { continue }
            if Self.hasJob(unit) {
                problems[name] = former[name]
            } else if unit["ActiveState"] != "active", shouldRun(name, unit, among: units) {
                problems[name] = .unitDown(
                    name, effect: purpose, isMasked: unit["LoadState"] == "masked",
                    isDisabled: unit["UnitFileState"] == "disabled")
            }
        }
        return problems
    }

    private func shouldRun(_ name: String, _ unit: Unit, among units: [String: Unit]) -> Bool {
        switch name {
        case "pipam-files.service": units["pve-cluster.service"]?["LoadState"] == "loaded"
        // The unit reads the configuration anew, and skips its start if the page is off by now.
        case "pipam-web.service": parts.current.page != nil && unit["Result"] != "exec-condition"
        case "pipam-web-renew.service": units["pipam-web.service"]?["ActiveState"] == "active"
        case "pipam-backup.timer": Self.makesBackups(units)
        case "pipam-backup.service": Self.makesBackups(units) && unit["ActiveState"] == "failed"
        case "pipam-enroll.service": unit["ActiveState"] == "failed"
        default: true
        }
    }

    /// Not if the agent was started by hand, nor while it starts or the host shuts down.
    private static func managesAgent(_ units: [String: Unit]) -> Bool {
        units["pipam.service"].map { $0["MainPID"] == "\(getpid())" && !hasJob($0) } ?? false
    }

    /// Whether the operator has left the automatic backups on.
    private static func makesBackups(_ units: [String: Unit]) -> Bool {
        units["pipam-backup.timer"]?["UnitFileState"] == "enabled"
            && units["pipam-backup.service"]?["LoadState"] != "masked"
    }

    /// Whether systemd is about to start or stop it.
    private static func hasJob(_ unit: Unit) -> Bool { unit["Job"]?.isEmpty == false }

    /// `nil` if systemd does not answer.
    private static func units(_ program: ChildProgram) async -> [String: Unit]? {
        let arguments =
            ["show", "--property=Id,LoadState,ActiveState,UnitFileState,Result,Job,MainPID"]
            + ["pipam.service", "pve-cluster.service"] + purposes.keys
        let result = try? await OwnThread.run("pipam-units") {
            // With NOTIFY_SOCKET, systemctl would report to systemd in the agent's name.
            try? program.execute(arguments, deadline: .seconds(2), inheritsEnvironment: false)
        }
        guard let result, result.status == 0 else { return nil }
        var units: [String: Unit] = [:]
        for block in String(decoding: result.output, as: UTF8.self).split(separator: "\n\n") {
            var unit = Unit()
            for line in block.split(separator: "\n") {
                let name = line.prefix { $0 != "=" }
                unit[name] = line.dropFirst(name.count + 1)
            }
            if let name = unit["Id"] { units[String(name)] = unit }
        }
        return units
    }
}
