import Control
import Glibc
import HTTPServer
package import Logging
import OpenSSL
import ServiceLifecycle
import Threads

/// Serves the page over HTTPS, checks logins, and passes requests of the control API on to the
/// agent.
///
///     browser, Terraform ──> WebResponder ──> AgentProxy ──> the agent's socket for the page
///                                 └──> Logins ──> Proxmox's API
package struct WebServer: Service {
    private static let limits = HTTPListener.Limits(
        connections: 512, headerOctets: 32 << 10, idleTimeout: .seconds(10),
        writeDeadline: .seconds(60))
    /// The server ends no sooner after its start, so that it is not restarted again and again.
    private static let shortestLife = Duration.seconds(60)

    private let settings: WebSettings
    private let identity: ServerIdentity
    private let responder: WebResponder
    private let distrust: Signal
    private let logger: Logger

    /// - `directory`: has what `pipam web prepare` wrote.
    /// - `page`: the folder with the page's files.
    package init(directory: String, page: String, logger: Logger) throws {
        settings = try WebSettings(in: directory)
        identity = try WebSettings.identity(in: directory)
        self.logger = logger
        let distrust = Signal()
        self.distrust = distrust
        let proxmox = try settings.proxmox.map {
            try ProxmoxPermissions($0, whenUntrusted: distrust.send)
        }
        responder = WebResponder(
            files: try PageFiles(in: page), logins: Logins(asking: proxmox),
            agent: try AgentProxy(socket: settings.agentSocket), proxmox: settings.proxmox)
    }

    /// Throws if it cannot listen, and when root has to prepare it again.
    package func run() async throws {
        do {
            try await cancelWhenGracefulShutdown {
                try await withThrowingTaskGroup { group in
                    group.addTask { try await listen() }
                    group.addTask { try await watchCertificates() }
                    defer { group.cancelAll() }
                    try await group.next()
                }
            }
        } catch is CancellationError {
            return
        }
    }

    private func listen() async throws {
        let context = try identity.context(
            protocols: [ListenerTLS.httpProtocol], asksForCertificates: false)
        let listener = HTTPListener(
            limits: Self.limits, tls: ListenerTLS(handshakeTimeout: .seconds(10)) { context },
            // Every browser breaks off handshakes until its user has accepted the certificate.
            logger: Logger(label: "web") { _ in SwiftLogNoOpLogHandler() },
            respond: responder.respond)
        let announce: @Sendable (Int) -> Void = {
            logger.notice("the page is served", metadata: ["port": "\($0)"])
        }
        do {
            try await listener.run(
                host: settings.address ?? "::", port: Int(settings.port), whenListening: announce)
        } catch let error as ListeningError
            where settings.address == nil && error.code == EAFNOSUPPORT
        {
            try await listener.run(
                host: "0.0.0.0", port: Int(settings.port), whenListening: announce)
        }
    }

    /// Only root can read Proxmox's new certificate, or issue one for the page.
    private func watchCertificates() async throws {
        try await Task.sleep(for: Self.shortestLife)
        while true {
            let due = ContinuousClock.now + .seconds(86_400)
            await distrust.wait(until: due)
            try Task.checkCancellation()
            let left = identity.leaf.notAfterSeconds - Int64(WallClock.nowSeconds())
            guard .now < due || left < WebSettings.renewalSeconds else { continue }
            throw ControlError.unavailable(
                .now < due
                    ? "Proxmox shows another certificate" : "the page's certificate ends soon",
                remedy: "systemd starts pipam-web again, which renews what it knows")
        }
    }
}
