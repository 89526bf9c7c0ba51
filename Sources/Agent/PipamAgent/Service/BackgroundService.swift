import Logging
import ServiceLifecycle
import UnixSignals

/// Runs work beside the agent's other services, and cancels it when the agent stops.
struct BackgroundService: Service {
    let work: @Sendable () async -> Void

    func run() async {
        await cancelWhenGracefulShutdown { await work() }
        // A service that ends before the agent would end the agent.
        try? await gracefulShutdown()
    }
}

extension ServiceGroup {
    /// Runs the services until SIGTERM or SIGINT.
    static func runUntilSignal(_ services: [any Service]) async throws {
        // Without a name, the library would make one of all that a service holds.
        let named = services.map {
            ServiceGroupConfiguration.ServiceConfiguration(
                service: $0, serviceName: "\(type(of: $0))")
        }
        let configuration = ServiceGroupConfiguration(
            services: named, gracefulShutdownSignals: [.sigterm, .sigint], logger: .silent)
        try await ServiceGroup(configuration: configuration).run()
    }
}
