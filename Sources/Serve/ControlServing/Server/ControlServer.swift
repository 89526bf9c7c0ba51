import HTTPServer
package import Logging
import ServiceLifecycle

/// Serves the control API on a unix socket until it is stopped.
package struct ControlServer: Service {
    private let router: Router
    private let settings: ControlSettings
    private let logger: Logger
    private let whenListening: @Sendable () -> Void

    /// Makes a server that answers with `router` and logs each action with its author.
    /// `whenListening` is called once, when clients can connect.
    package init(
        router: Router, settings: ControlSettings = ControlSettings(),
        logger: Logger, whenListening: @escaping @Sendable () -> Void = {}
    ) {
        self.router = router
        self.settings = settings
        self.logger = logger
        self.whenListening = whenListening
    }

    /// Serves requests until it is stopped; then cancels those that are being answered and removes
    /// the socket. Throws `ControlError.cannotListen`.
    package func run() async throws {
        let access = try SocketAccess(groupName: settings.group)
        let socket = try ControlSocket(settings.socketPath, access: access)
        let responder = ControlResponder(
            router: router, settings: settings, access: access, logger: logger)
        let listener = HTTPListener(
            limits: HTTPListener.Limits(
                connections: settings.connections,
                headerOctets: ControlSettings.maximumHeaderOctets,
                idleTimeout: settings.idleTimeout, writeDeadline: settings.readDeadline),
            logger: logger, identify: LoginUser.peer, respond: responder.respond)
        let descriptor = try socket.duplicate()
        whenListening()
        do {
            try await cancelWhenGracefulShutdown { try await listener.run(socket: descriptor) }
        } catch is CancellationError {
            return
        }
    }
}
