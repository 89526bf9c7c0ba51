import Control
import HTTPServer
package import Logging
import ServiceLifecycle

/// Serves `GET /metrics` for Prometheus on a TCP address until it is stopped. Every client may read
/// the metrics, which contain numbers and names but no secrets.
package struct MetricsServer: Service {
    /// The address to listen at.
    package struct Settings: Hashable, Sendable {
        /// An address or a host name. Default 127.0.0.1.
        package var host = "127.0.0.1"
        /// Default 9553; 0 lets the kernel choose.
        package var port: UInt16 = 9553

        package init() {}
    }

    private static let maximumConnections = 16
    private static let maximumHeaderOctets = 16 << 10
    private static let idleTimeout: Duration = .seconds(120)
    private static let deadline: Duration = .seconds(10)

    /// Collects the metrics for one scrape.
    package typealias Source = @Sendable () async -> [MetricFamily]

    private let metrics: Source
    private let settings: Settings
    private let logger: Logger
    /// Looks up which program occupies a port, for the error if listening fails.
    private let holder: @Sendable (UInt16) -> String?
    private let whenListening: @Sendable (Int) -> Void

    /// Makes a server that calls `metrics` for each scrape.
    /// - Parameter holder: the name of the program that listens at a port; `nil` if it cannot be
    ///   found out.
    /// - Parameter whenListening: called once, with the port, when clients can connect.
    package init(
        metrics: @escaping Source, settings: Settings = Settings(), logger: Logger,
        holder: @escaping @Sendable (UInt16) -> String? = { _ in nil },
        whenListening: @escaping @Sendable (Int) -> Void = { _ in }
    ) {
        self.metrics = metrics
        self.settings = settings
        self.logger = logger
        self.holder = holder
        self.whenListening = whenListening
    }

    /// Serves requests until it is stopped. Throws `ControlError.cannotListen`.
    package func run() async throws {
        let metrics = metrics
        let listener = HTTPListener(
            limits: HTTPListener.Limits(
                connections: Self.maximumConnections, headerOctets: Self.maximumHeaderOctets,
                idleTimeout: Self.idleTimeout, writeDeadline: Self.deadline),
            logger: logger
        ) { await Self.respond(to: $0, metrics) }
        do {
            try await cancelWhenGracefulShutdown {
                try await listener.run(
                    host: settings.host, port: Int(settings.port), whenListening: whenListening)
            }
        } catch is CancellationError {
            return
        } catch let error as ListeningError {
            throw ControlError.cannotListen(
                error.problem(holder: holder),
                remedy: "name another address in metrics.listen, or set metrics.enabled = false")
        }
    }

    private static func respond(
        to request: ServedRequest, _ metrics: @escaping Source
    ) async -> ServedResponse {
        guard request.target.prefix(while: { $0 != "?" }) == "/metrics" else {
            return ServedResponse(.notFound("there is no such path", remedy: "ask for /metrics"))
        }
        guard request.method == "GET" else {
            var response = ServedResponse(
                .methodNotAllowed("this path does not allow that method", remedy: "use GET"))
            response.headers.append(("Allow", "GET"))
            return response
        }
        do throws(ControlError) {
            let families = try await withDeadline(deadline) { await metrics() }
            return ServedResponse(
                Array(MetricFamily.text(families).utf8), type: MetricFamily.contentType)
        } catch {
            return ServedResponse(error)
        }
    }
}
