import AgentStatus
import ConfigurationFiles
import Control
import ControlAnswers
import ControlServing
import Inventory
import Logging
import ServiceLifecycle

/// Runs a service that listens. If it cannot, the problem is reported and listening is tried again.
/// The rest of the agent works without it.
struct PersistentService: Service {
    private static let retryInterval = Duration.seconds(5)

    let service: any Service
    /// Called with the problem after each failure.
    let report: @Sendable (String) -> Void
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
                report(problem)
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
            parts.update { $0.control = .init(endpoints: [control.socket]) }
            logger.notice("control socket open", metadata: ["socket": "\(control.socket)"])
        }
        return PersistentService(
            service: server,
            report: { problem in
                parts.update { $0.control = .init(problem: problem) }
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
        }
        return PersistentService(
            service: server,
            report: { problem in
                parts.update { $0.metrics = .init(problem: problem) }
            }, logger: logger)
    }
}
