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
        try await ServiceGroup(
            services: services, gracefulShutdownSignals: [.sigterm, .sigint], logger: .silent
        ).run()
    }
}
