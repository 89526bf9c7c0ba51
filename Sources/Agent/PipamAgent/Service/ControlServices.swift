import AgentStatus
import ConfigurationFiles
import Control
import ControlAnswers
import ControlServing
import Inventory
import Logging
import Problems
import ServiceLifecycle

/// Runs a service that listens. If it cannot, the problem is reported and listening is tried again.
/// The rest of the agent works without it.
struct PersistentService: Service {
    private static let retryInterval = Duration.seconds(5)

    let service: any Service
    /// Called after each failure.
    let report: @Sendable (any Error) -> Void
    let logger: Logger

    func run() async throws {
        var last = ""
        while !Task.isShuttingDownGracefully, !Task.isCancelled {
            do {
                try await service.run()
                return
            } catch {
                let problem = "\(error)"
                if problem != last { logger.error("\(problem), retrying") }
                last = problem
                report(error)
            }
            // Cancelled when the agent stops, which the loop's condition detects.
            try? await cancelWhenGracefulShutdown {
                try await Task.sleep(for: Self.retryInterval)
            }
        }
    }
}

extension AgentControl {
    /// The services for the control socket and for metrics.
    func services(_ configuration: Configuration, logger: Logger) -> [any Service] {
        [controlService(configuration.control, logger)]
            + (configuration.metrics.map { [metricsService($0, logger)] } ?? [])
    }

    private func controlService(
        _ control: Configuration.Control, _ logger: Logger
    ) -> any Service {
        var settings = ControlSettings()
        settings.socketPath = control.socket
        settings.group = control.group ?? ControlSettings.packageGroup
        let parts = parts
        let server = ControlServer(service: self, settings: settings, logger: logger) {
            parts.set([], of: .controlSocket)
            logger.notice("control socket open", metadata: ["socket": "\(control.socket)"])
        }
        return PersistentService(
            service: server,
            report: { error in
                parts.set(
                    [Problem(.controlSocketDown, .file(control.socket), error: error)],
                    of: .controlSocket)
            }, logger: logger)
    }

    private func metricsService(
        _ address: Endpoint, _ logger: Logger
    ) -> any Service {
        var settings = MetricsServer.Settings()
        settings.host = address.address.description
        settings.port = address.port
        let parts = parts
        parts.update { $0.metrics = .init() }
        let server = MetricsServer(
            service: self, settings: settings, logger: logger,
            holder: { PortHolder.name(ofTCPPort: $0) }
        ) { _ in
            parts.update { $0.metrics = .init(endpoints: ["\(address)"]) }
            parts.set([], of: .metrics)
        }
        return PersistentService(
            service: server,
            report: { error in
                parts.update { $0.metrics = .init() }
                parts.set([Problem(.metricsDown, error: error)], of: .metrics)
            }, logger: logger)
    }
}
