import Control
import HTTPServer
import Logging
import Synchronization

/// Answers single requests on the control socket.
struct ControlResponder: Sendable {
    let router: Router
    let settings: ControlSettings
    let access: SocketAccess
    let logger: Logger
    /// Limits each user's concurrent requests.
    let shares = RequestShares()

    /// Authorises and handles a request. Errors are returned as HTTP error responses.
    func respond(to request: ServedRequest) async -> ServedResponse {
        let peer = request.client.process
        do throws(ControlError) {
            guard let peer, access.admits(peer) else {
                logger.warning(
                    "control request refused",
                    metadata: ["user": "\(peer?.user.description ?? "unknown")"])
                throw .notPermitted("no permission to use this socket", remedy: access.remedy)
            }
            return try await answer(request, peer)
        } catch {
            var response = ServedResponse(error)
            if case .methodNotAllowed = error {
                let methods = router.methods(at: request.target.prefix { $0 != "?" })
                response.headers.append(("Allow", methods.joined(separator: ", ")))
            }
            return response
        }
    }

    private func answer(
        _ request: ServedRequest, _ peer: SocketPeer
    ) async throws(ControlError) -> ServedResponse {
        let (route, fields, caller) = try await read(request, by: peer)
        let user: RequestShares.User = caller.map { .remote($0.user.name) } ?? .local(peer.user)
        let place = try await withDeadline(settings.readDeadline) { () throws(ControlError) in
            try await shares.enter(.init(route.endpoint), as: user)
        }
        defer { withExtendedLifetime(place) {} }
        let author =
            route.endpoint.kind == .action ? author(of: request, peer, route, caller) : nil
        let result = await ControlAuthor.$current.withValue(author) {
            await CallerAccess.$isRoot.withValue(access.isOwner(peer)) {
                await RemoteCaller.$current.withValue(caller) {
                    () async -> Result<Route.Reply, ControlError> in
                    do throws(ControlError) {
                        return .success(
                            try await router.reply(by: route, to: fields, within: settings))
                    } catch {
                        return .failure(error)
                    }
                }
            }
        }
        if case .failure(let error) = result, let paths = caller?.needs.withLock({ $0 }),
            !paths.isEmpty
        {
            var response = ServedResponse(error)
            response.headers.append((RemoteUser.headers.needs, paths.joined(separator: " ")))
            return response
        }
        let reply = try result.get()
        switch reply {
        case .json(let octets, let status):
            return ServedResponse(octets, type: "application/json", status: status)
        case .text(let text, let type):
            return ServedResponse(Array(text.utf8), type: type)
        case .events(let query):
            return try EventStream(query: query, events: router.events, place: place).response()
        }
    }

    /// The author of an action. Also logs the request.
    private func author(
        of request: ServedRequest, _ peer: SocketPeer, _ route: Route, _ caller: RemoteCaller?
    ) -> ControlAuthor {
        let claimed = request.header(LoginNumber.header).flatMap { UInt32($0) }
        let author = ControlAuthor(peer, claimed: claimed, route: route, for: caller?.user)
        var metadata: Logger.Metadata = [
            "path": "\(route.endpoint.path)", "user": "\(peer.user)", "process": "\(peer.process)",
        ]
        if let login = author.login { metadata["login"] = "\(login.number)" }
        if let caller { metadata["for"] = "\(caller.user.name)" }
        logger.notice("control request", metadata: metadata)
        return author
    }

    // MARK: Reading

    /// Routes a request, checks the caller's permission, and parses its fields.
    private func read(
        _ request: ServedRequest, by peer: SocketPeer
    ) async throws(ControlError) -> (Route, RequestFields, RemoteCaller?) {
        let (route, path, query) = try router.route(request.method, request.target)
        try access.check(route.endpoint, by: peer)
        var caller: RemoteCaller?
        if settings.isForWeb {
            // Only the state says at which site this host is.
            if route.endpoint.needsState { try await router.host.awaitState() }
            caller = try RemoteCaller.admit(
                request, to: route.endpoint, within: await router.host.loginLimit())
        }
        let limit = route.uploadLimit ?? ControlSettings.maximumBodyOctets
        let body = route.endpoint.kind == .action ? try await body(of: request, limit: limit) : []
        return (route, try RequestFields(path: path, query: query, body: body, for: route), caller)
    }

    private func body(
        of request: ServedRequest, limit: Int
    ) async throws(ControlError) -> [UInt8] {
        try await withDeadline(settings.readDeadline) { () throws(ControlError) in
            do throws(HTTPServerError) {
                return try await request.body(upTo: limit)
            } catch {
                switch error {
                case .tooLarge(let limit):
                    throw .tooLarge("the body is longer than \(limit) bytes", remedy: "send less")
                case .brokenOff(let reason):
                    throw .invalid("the body broke off: \(reason)", remedy: "send it again")
                }
            }
        }
    }
}
