import Glibc
import HTTPServer
import Inventory
package import Logging
import ServiceLifecycle

/// Serves the page over HTTPS, checks logins, and passes requests of the control API on to the
/// agent.
///
///     browser, Terraform ──> WebResponder ──> AgentProxy ──> the agent's socket for the page
///                                 └──> Logins ──> Proxmox's API
package struct WebServer: Service {
    private static let maximumConnections = 512
    private static let addressInterval = Duration.seconds(3)
    private static let limits = HTTPListener.Limits(
        connections: maximumConnections, headerOctets: 32 << 10, idleTimeout: .seconds(10),
        writeDeadline: .seconds(60))

    private let settings: WebSettings
    private let prepared: PreparedFiles
    private let responder: WebResponder
    private let logger: Logger

    /// Loads what `pipam web prepare` wrote to `directory`, and the static files in `page`.
    package init(directory: String, page: String, logger: Logger) throws {
        settings = try WebSettings(in: directory)
        let prepared = try PreparedFiles(in: directory)
        self.prepared = prepared
        self.logger = logger
        let proxmox = settings.proxmox.map { _ in ProxmoxPermissions(files: prepared) }
        let agent = try AgentProxy(socket: settings.agentSocket)
        responder = WebResponder(
            files: try PageFiles(in: page), logins: Logins(asking: proxmox),
            sessions: LinkSessions(secret: try WebSettings.sessionSecret(in: directory)),
            visibility: proxmox.map { GuestVisibility(asking: $0) { await agent.guests() } },
            agent: agent, prepared: prepared)
    }

    /// Serves requests until it is stopped. Throws if it cannot listen.
    package func run() async throws {
        do {
            try await cancelWhenGracefulShutdown { try await listen() }
        } catch is CancellationError {
            return
        }
    }

    /// Listens at the prepared address, and moves when that changes with pveproxy's `LISTEN_IP`.
    private func listen() async throws {
        while !Task.isCancelled {
            let address = prepared.current.address
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await listen(at: address) }
                group.addTask {
                    while prepared.current.address == address {
                        try await Task.sleep(for: Self.addressInterval)
                    }
                }
                try await group.next()
                group.cancelAll()
            }
        }
    }

    private func listen(at address: String?) async throws {
        var listener = HTTPListener(
            limits: Self.limits,
            tls: ListenerTLS(handshakeTimeout: .seconds(10), redirectsPlainHTTP: true) {
                prepared.current.context
            },
            // Every browser breaks off handshakes until its user has accepted the certificate.
            logger: Logger(label: "web") { _ in SwiftLogNoOpLogHandler() },
            respond: responder.respond)
        listener.admits = { address in
            IPAddress(address.prefix { $0 != "%" }).map(prepared.current.access.admits) ?? false
        }
        let announce: @Sendable (Int) -> Void = {
            logger.notice("the page is served", metadata: ["port": "\($0)"])
        }
        do {
            try await listener.run(
                host: address ?? "::", port: Int(settings.port), whenListening: announce)
        } catch let error as ListeningError
            where address == nil && error.code == EAFNOSUPPORT
        {
            try await listener.run(
                host: "0.0.0.0", port: Int(settings.port), whenListening: announce)
        }
    }
}
