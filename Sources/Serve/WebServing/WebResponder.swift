import Control
import HTTPClient
import HTTPServer
import Inventory
import JSON
import OpenSSL
import Threads

/// Answers single requests: for the page's files, about the login, and for the control API.
struct WebResponder: Sendable {
    /// The answer of `GET /session`.
    private struct Session: Encodable {
        let user: String
        let mayLook: Bool
        let mayChange: Bool
        /// Where Proxmox's own page is: at this URL, or at this port of the same host.
        let proxmoxUrl: String?
        let proxmoxPort: Int?
        let ownHost: WebSettings.OwnHost?
    }

    private static let sessionCookie = "__Host-pipam"
    /// The header that the page sends with each change, against CSRF. Neither a form nor a script
    /// of another origin can set it.
    private static let pageHeader = "Pipam-Page"
    private static let maximumBodyOctets = 64 << 10
    /// The body limit for an import or a list of records to remove, if the user may make changes.
    private static let maximumImportOctets = 4 << 20
    /// The security headers of every response. Only the page's own scripts may run, since a script
    /// could read Proxmox's ticket.
    private static let guards = [
        (
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
                + "connect-src 'self'; base-uri 'none'; form-action 'none'; "
                + "frame-ancestors 'none'; "
                + "require-trusted-types-for 'script'"
        ),
        ("X-Content-Type-Options", "nosniff"), ("Referrer-Policy", "same-origin"),
        ("Cross-Origin-Resource-Policy", "same-origin"),
        ("Cross-Origin-Opener-Policy", "same-origin"),
        ("Cache-Control", "no-store"),
    ]

    let files: PageFiles
    let logins: Logins
    let sessions: LinkSessions
    /// Checks that a user may see all guests; `nil` without Proxmox.
    let visibility: GuestVisibility?
    let agent: AgentProxy
    let prepared: PreparedFiles

    /// Handles a request, turns errors into responses, and adds the security headers.
    @Sendable func respond(to request: ServedRequest) async -> ServedResponse {
        var response: ServedResponse
        do throws(WebRefusal) {
            response = try await answer(request)
        } catch {
            var refusal = error
            if refusal.status == 401 {
                (refusal.loginPort, refusal.loginUrl, refusal.ownHost) = proxmoxPage
            }
            response = refusal.response
        }
        response.headers += Self.guards
        return response
    }

    private func answer(_ request: ServedRequest) async throws(WebRefusal) -> ServedResponse {
        let path = request.target.prefix { $0 != "?" }
        switch (request.method, path) {
        case ("GET", "/session"):
            return session(of: try await admit(request, needsGuests: false).user)
        case ("POST", "/session"): return try await redeem(request)
        case ("GET", _) where path.hasPrefix("/v1/"), ("POST", _) where path.hasPrefix("/v1/"):
            return try await pass(request, to: String(path))
        case ("GET", _), ("HEAD", _):
            return files[path]
                ?? ServedResponse(.notFound("there is no such page", remedy: "open /"))
        default:
            return ServedResponse(.methodNotAllowed("only GET and POST are answered", remedy: ""))
        }
    }

    /// Where browsers find Proxmox's web interface: at a port of this host, or at a URL.
    private var proxmoxPage: (port: Int?, url: String?, ownHost: WebSettings.OwnHost?) {
        let proxmox = prepared.current.proxmox
        guard proxmox.isOnThisHost, proxmox.pageUrl == nil else {
            return (nil, proxmox.pageUrl ?? proxmox.urls.first, nil)
        }
        return (8006, nil, proxmox.ownHost)
    }

    // MARK: Who asks

    private func session(of user: RemoteUser) -> ServedResponse {
        let page = proxmoxPage
        return ServedResponse(
            json: Session(
                user: user.name, mayLook: user.right != .nothing, mayChange: user.right == .change,
                proxmoxUrl: page.url, proxmoxPort: page.port, ownHost: page.ownHost))
    }

    /// Authenticates a request by its API token, else by the session cookie of a login link, else
    /// by its Proxmox ticket.
    private func identify(_ request: ServedRequest) async throws(WebRefusal) -> (
        user: RemoteUser, credential: Credential?
    ) {
        if let text = request.header("Authorization") {
            guard let token = Credential(authorization: text) else {
                throw .unauthenticated(
                    "the header Authorization has no API token",
                    remedy: "give it as PVEAPIToken=user@realm!name=secret")
            }
            return (try await logins.user(of: token, from: request.clientKey), token)
        }
        if request.method == "POST" { try Self.checkOrigin(of: request) }
        if let cookie = request.cookie(Self.sessionCookie),
            let user = sessions.user(of: cookie, nowSeconds: WallClock.nowSeconds())
        {
            return (user, nil)
        }
        guard let ticket = request.cookie("PVEAuthCookie").flatMap(Credential.init(cookie:)) else {
            throw .unauthenticated(
                "you are not logged in",
                remedy: "log in to Proxmox on this host, or open a link from pipamctl web")
        }
        return (try await logins.user(of: ticket, from: request.clientKey), ticket)
    }

    /// Authenticates a request. A user who may not see every guest in Proxmox loses the right to
    /// read and change, and `barrier` is the error that says why.
    ///
    /// - Parameter needsGuests: whether to refuse while the agent knows no guests to ask about.
    private func admit(_ request: ServedRequest, needsGuests: Bool) async throws(WebRefusal) -> (
        user: RemoteUser, credential: Credential?, barrier: WebRefusal?
    ) {
        let (user, credential) = try await identify(request)
        guard let credential, let visibility, user.right != .nothing else {
            return (user, credential, nil)
        }
        switch await visibility.verdict(on: credential) {
        case .barred(let barrier):
            let barred = RemoteUser(user.name, right: .nothing, hasToken: user.hasToken)
            return (barred, credential, barrier)
        case .failed(let refusal): throw refusal
        case .noGuestsKnown where needsGuests:
            throw .unavailable(
                "the agent does not answer, or is starting",
                remedy: "try again; on the host, see systemctl status pipam")
        case .seesAll, .noGuestsKnown: return (user, credential, nil)
        }
    }

    /// Rejects cross-origin requests (CSRF). SameSite cookies are not enough: guests share the
    /// hosts' domain, so browsers send cookies with forms on guests' pages.
    private static func checkOrigin(of request: ServedRequest) throws(WebRefusal) {
        guard let host = request.authority, request.header("Origin") == "https://\(host)",
            request.header(pageHeader) != nil
        else {
            throw .forbidden(
                "a change with a login cookie must come from pipam's own page",
                remedy:
                    "programs use an API token, and a reverse proxy must pass on the header Host")
        }
    }

    /// Exchanges the secret of a one-time login link for a session cookie.
    private func redeem(_ request: ServedRequest) async throws(WebRefusal) -> ServedResponse {
        try Self.checkOrigin(of: request)
        let body = try await body(of: request, upTo: Self.maximumBodyOctets)
        let digest = SHA256Digest.of(body)
        try await logins.requireRoom(for: digest, from: request.clientKey)
        guard
            case .success(let answer) = await agent.send(
                LinkAPI.redeem.endpoint.path, body: body, for: nil),
            answer.status != 503
        else {
            throw .unavailable(
                "the agent does not answer", remedy: "on the host, see systemctl status pipam")
        }
        guard answer.isSuccess, let owner = try? JSONText.decode(LinkOwner.self, from: answer.body)
        else {
            await logins.recordFailure(digest, from: request.clientKey)
            throw .unauthenticated(
                "the link was used or has expired", remedy: "pipamctl web prints a new one")
        }
        let cookie = sessions.cookie(for: owner.user, nowSeconds: WallClock.nowSeconds())
        var response = session(of: RemoteUser(owner.user, right: .change))
        response.headers.append(
            (
                "Set-Cookie",
                "\(Self.sessionCookie)=\(cookie); Path=/; Secure; HttpOnly; SameSite=Lax"
            ))
        return response
    }

    // MARK: The control API

    /// Authenticates a control API request and proxies it to the agent. If the agent needs further
    /// privileges, checks them with Proxmox and retries.
    private func pass(_ request: ServedRequest, to path: String) async throws(WebRefusal)
        -> ServedResponse
    {
        let isAboutAgent = [
            StatusAPI.status.endpoint, StatusAPI.health.endpoint, ClusterAPI.status.endpoint,
        ].contains { $0.path == path }
        let (known, credential, barrier) = try await admit(request, needsGuests: !isAboutAgent)
        var user = known
        if path == StatusAPI.events.endpoint.path, request.method == "GET", user.right != .nothing {
            return agent.stream(request.target, for: user)
        }
        let isList = path.hasSuffix("/import") || path == RecordAPI.remove.endpoint.path
        let limit =
            isList && user.right == .change ? Self.maximumImportOctets : Self.maximumBodyOctets
        let body = request.method == "POST" ? try await body(of: request, upTo: limit) : nil
        var result = await agent.send(request.target, body: body, for: user)
        let needed = try? result.get().header(RemoteUser.headers.needs)
        // A token that is barred may still claim addresses, so the agent decides.
        if let barrier, needed == nil, (try? result.get())?.status == 403 { throw barrier }
        // First the bridge, then the guest whose address is claimed.
        for _ in 0..<2 {
            guard let credential, let paths = try? result.get().header(RemoteUser.headers.needs),
                let path = try await grantedPath(among: paths, to: credential, for: request)
            else { break }
            user.granted.append(path)
            result = await agent.send(request.target, body: body, for: user)
        }
        switch result {
        case .failure(let error): return ServedResponse(error)
        case .success(let answer):
            // Whatever the agent says, a browser takes none of it for a page or a script.
            let isJSON = answer.header("Content-Type") == "application/json"
            return ServedResponse(
                answer.body, type: isJSON ? "application/json" : "text/plain; charset=utf-8",
                status: answer.status)
        }
    }

    /// The first of the paths on which Proxmox gives the privilege that a claim needs there.
    private func grantedPath(
        among paths: String, to credential: Credential, for request: ServedRequest
    ) async throws(WebRefusal) -> String? {
        for path in paths.split(separator: " ").map(String.init) {
            let privileges = try await logins.privileges(
                of: credential, on: path, from: request.clientKey)
            if privileges.contains(RemoteUser.privilege(on: path)) { return path }
        }
        return nil
    }

    private func body(
        of request: ServedRequest, upTo limitOctets: Int
    ) async throws(WebRefusal) -> [UInt8] {
        do {
            return try await request.body(upTo: limitOctets)
        } catch {
            throw WebRefusal(
                status: 413, code: "too_large",
                error: "the body broke off, or is longer than \(limitOctets) bytes",
                remedy: "send less")
        }
    }
}

extension ServedRequest {
    /// The key for rate-limiting failed logins: the client's IPv4 address or IPv6 /64.
    fileprivate var clientKey: String {
        let address = client.address ?? ""
        return IPv6Address(address).map { "\($0.octets.prefix(8))" } ?? address
    }
}
