package import HTTPServer
package import Inventory
package import Logging
import ServiceLifecycle

/// Serves Foreman's requests until it is stopped.
package struct SmartProxyServer: Service {
    /// Why the server cannot listen on an endpoint, with the remedy.
    package struct Failure: Error, Hashable, CustomStringConvertible {
        package let reason: String
        package let remedy: String

        package var description: String { "\(reason); \(remedy)" }
    }

    /// Foreman sends requests for many hosts at once, each on a connection of its own.
    private static let maximumConnections = 512
    private static let maximumHeaderOctets = 32 << 10
    private static let idleTimeout = Duration.seconds(60)
    private static let writeDeadline = Duration.seconds(30)

    private let responder: ProxyResponder
    private let tls: ListenerTLS
    private var endpoints: [(place: Endpoint, isTLS: Bool)]
    /// The ports that have an IPv4 listener. An IPv6 listener on such a port must be IPv6-only.
    private let portsOfIPv4: Set<UInt16>
    private let logger: Logger
    /// Looks up which program occupies a port, for the error if listening fails.
    private let holder: @Sendable (UInt16) -> String?
    private let whenListening: @Sendable (Endpoint, _ isTLS: Bool) -> Void

    /// Creates a server that passes Foreman's requests to `service`.
    /// - Parameter tls: our certificate for HTTPS, and the CAs of clients.
    /// - Parameter log: keeps the last requests.
    /// - Parameter isReady: asked before each request, which gets 503 unless the agent has its
    ///   state.
    /// - Parameter holder: the name of the program that listens at a port; `nil` if it cannot be
    ///   found out.
    /// - Parameter whenListening: called for each endpoint when clients can connect.
    package init(
        service: any ProvisioningService, settings: SmartProxySettings, tls: ListenerTLS,
        log: RequestLog, logger: Logger, isReady: @escaping @Sendable () async -> Bool = { true },
        holder: @escaping @Sendable (UInt16) -> String? = { _ in nil },
        whenListening: @escaping @Sendable (Endpoint, _ isTLS: Bool) -> Void
    ) {
        responder = ProxyResponder(
            service: service, settings: settings, log: log, logger: logger, isReady: isReady)
        self.tls = tls
        endpoints =
            settings.httpsEndpoints.map { (place: $0, isTLS: true) }
            + settings.httpEndpoints.map { (place: $0, isTLS: false) }
        portsOfIPv4 = Set(endpoints.compactMap { $0.place.isIPv6 ? nil : $0.place.port })
        self.logger = logger
        self.holder = holder
        self.whenListening = whenListening
    }

    /// One server for each endpoint, so that one that cannot listen is reported and retried while
    /// the others serve.
    package var separated: [SmartProxyServer] {
        endpoints.map { endpoint in
            var server = self
            server.endpoints = [endpoint]
            return server
        }
    }

    /// Serves requests until it is stopped. Throws `Failure` if an endpoint cannot be used, but not
    /// before the others have ended.
    package func run() async throws {
        try await cancelWhenGracefulShutdown {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for (place, isTLS) in endpoints {
                    group.addTask { try await listen(at: place, isTLS ? tls : nil) }
                }
                try await group.waitForAll()
            }
        }
    }

    private func listen(
        at endpoint: Endpoint, _ tls: ListenerTLS?
    ) async throws {
        let listener = HTTPListener(
            limits: HTTPListener.Limits(
                connections: Self.maximumConnections, headerOctets: Self.maximumHeaderOctets,
                idleTimeout: Self.idleTimeout, writeDeadline: Self.writeDeadline),
            tls: tls, logger: logger, respond: responder.respond)
        do {
            try await listener.run(
                host: "\(endpoint.address)", port: Int(endpoint.port),
                isIPv6Only: endpoint.isIPv6 && portsOfIPv4.contains(endpoint.port)
            ) { port in
                whenListening(
                    Endpoint(
                        address: endpoint.address, port: UInt16(exactly: port) ?? endpoint.port),
                    tls != nil)
            }
        } catch is CancellationError {
            return
        } catch let error as ListeningError {
            let key = tls == nil ? "http_listen" : "listen"
            throw Failure(
                reason: error.problem(holder: holder),
                remedy: "name another address in smart_proxy.\(key)")
        }
    }
}
