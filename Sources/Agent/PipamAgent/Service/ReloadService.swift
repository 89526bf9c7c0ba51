import AgentStatus
import Logging
import Problems
import ServiceLifecycle
import UnixSignals

/// Reads the configuration again at each SIGHUP. If the new one is wrong, the old one stays in
/// force, and the problem is logged and shown until it is corrected.
struct ReloadService: Service {
    /// The configuration file.
    let path: String
    let parts: PartStatus
    /// systemd, which is told when a reload begins and ends; `nil` without systemd.
    let manager: ServiceManager?
    let logger: Logger
    let reload: @Sendable () async throws -> Void

    func run() async throws {
        for await _ in await UnixSignalsSequence(trapping: .sighup).cancelOnGracefulShutdown() {
            manager?.beginReload()
            do {
                try await reload()
                manager?.notify("READY=1")
            } catch {
                logger.error("reload failed, keeping the old configuration: \(error)")
                let problem = Problem(.configurationUnusable, .file(path), error: error)
                parts.set([problem], of: .configuration)
                manager?.notify(
                    "READY=1", "STATUS=The new configuration is wrong: \(problem.message)")
            }
        }
    }
}
