import AgentStatus
import ConfigurationFiles
import ControlServing
import Inventory
import Logging
import Monitor
import Operations
import Problems
import ServiceLifecycle
import Threads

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

/// Makes the listeners of the control socket, of that of the page, and of the metrics.
extension Agent {
    func listeners(for subjects: Subjects, _ configuration: Configuration) -> [any Service] {
        let router = subjects.router
        var settings = ControlSettings()
        settings.socketPath = configuration.control.socket
        settings.group = configuration.control.group ?? ControlSettings.packageGroup
        return [
            socketService(router, settings, of: .controlSocket),
            BackgroundService { await servePageSocket(router) },
        ] + (configuration.metrics.map { [metricsService(subjects.metrics, at: $0)] } ?? [])
    }

    /// Keeps the socket for the page's server open whenever the page is on.
    private func servePageSocket(_ router: Router) async {
        while !Task.isCancelled {
            let page = parts.current.page
            await withTaskGroup(of: Void.self) { group in
                if let page {
                    var settings = ControlSettings()
                    settings.socketPath = page.socket
                    settings.isForWeb = true
                    let isPackaged = page.socket == Configuration.Web().socket
                    settings.group = isPackaged ? WebPreparation.user : nil
                    let service = socketService(router, settings, of: .webSocket)
                    // It reports its own failures, and tries again.
                    group.addTask { try? await service.run() }
                }
                while parts.current.page == page, !Task.isCancelled {
                    await pageSwitched.wait(until: .now + .seconds(86_400))
                }
                group.cancelAll()
            }
            parts.set([], of: .webSocket)
        }
    }

    private func socketService(
        _ router: Router, _ settings: ControlSettings, of owner: ProblemRegistry.Owner
    ) -> any Service {
        let server = ControlServer(router: router, settings: settings, logger: logger) {
            parts.set([], of: owner)
            logger.notice("control socket open", metadata: ["socket": "\(settings.socketPath)"])
        }
        return PersistentService(
            service: server,
            report: { error in
                parts.set(
                    [Problem(.controlSocketDown, .file(settings.socketPath), error: error)],
                    of: owner)
            }, logger: logger)
    }

    private func metricsService(_ metrics: AgentMetrics, at address: Endpoint) -> any Service {
        var settings = MetricsServer.Settings()
        settings.host = address.address.description
        settings.port = address.port
        parts.update { $0.metrics = .init() }
        let server = MetricsServer(
            metrics: metrics.metrics, settings: settings, logger: logger,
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
