package import Control
import HTTPServer

/// What the router needs of the cluster member that it runs on.
package protocol ControlHost: Sendable {
    /// Waits until a starting agent has loaded its state. Throws `unavailable` if that takes long.
    func awaitState() async throws(ControlError)

    /// Waits until this node's state includes everything that was agreed before the call (Raft's
    /// ReadIndex). Throws `unavailable` without a quorum.
    func catchUp() async throws(ControlError)

    /// What applies to the users of this host's Proxmox; `nil` while there is one site.
    func loginLimit() async -> LoginLimit?

    /// Returns the leader's answer as JSON, or throws its error; `nil` if this host is to answer.
    func forwardToLeader<Answer>(_ call: ControlCall<Answer>) async throws(ControlError) -> [UInt8]?
}

/// The routes of the control API: finds the one for a request, and has it answered in time.
package struct Router: Sendable {
    package let routes: [Route]
    let events: EventBuffer
    let host: any ControlHost

    /// Adds the routes for the stream of events and for the OpenAPI document.
    package init(_ routes: [Route], events: EventBuffer, host: any ControlHost) {
        self.routes =
            routes + [
                Route(StatusAPI.document, { OpenAPIDocument.text }, type: "application/yaml"),
                Route(StatusAPI.events) { query, _ in .events(query) },
            ]
        self.events = events
        self.host = host
    }

    /// The route for a request, with the values in its path and the text of its query.
    func route(
        _ method: String, _ target: String
    ) throws(ControlError) -> (route: Route, path: [String: String], query: Substring) {
        guard target.utf8.count <= ControlSettings.maximumTargetOctets else {
            throw .invalid(
                "the URL is longer than \(ControlSettings.maximumTargetOctets) bytes",
                remedy: "ask for less")
        }
        let path = target.prefix { $0 != "?" }
        for route in routes where route.endpoint.method == method {
            guard let values = route.path.match(path) else { continue }
            return (route, values, target[path.endIndex...].dropFirst())
        }
        let methods = methods(at: path)
        guard methods.isEmpty else {
            throw .methodNotAllowed(
                "this path does not allow that method",
                remedy: "use \(methods.joined(separator: " or "))")
        }
        throw .notFound("there is no such path", remedy: "see GET /v1/openapi.yaml")
    }

    /// The methods that a path supports, sorted.
    func methods(at path: Substring) -> [String] {
        Set(routes.filter { $0.path.match(path) != nil }.map(\.endpoint.method)).sorted()
    }

    /// Answers within the operation's deadline. Unless the request allows stale data, first waits
    /// for everything that was agreed before.
    func reply(
        by route: Route, to fields: RequestFields, within settings: ControlSettings
    ) async throws(ControlError) -> Route.Reply {
        let endpoint = route.endpoint
        let deadline = endpoint.isLong ? settings.actionDeadline : settings.readDeadline
        return try await withDeadline(deadline, isAction: endpoint.kind == .action) {
            () throws(ControlError) in
            if endpoint.needsState { try await host.awaitState() }
            var fields = fields
            if let reading = endpoint.reading {
                let stale = try fields.remove("stale", .flag, from: .query)
                if (stale ?? .flag(reading == .stale)) == .flag(false) { try await host.catchUp() }
            }
            return try await route.reply(fields, host)
        }
    }
}

extension ControlEndpoint {
    /// The operation reports the agent's status or health.
    var isStatus: Bool { self == StatusAPI.status.endpoint || self == StatusAPI.health.endpoint }

    /// Whether requests must wait until the agent has loaded its state, since an empty state would
    /// give wrong answers. Status and cluster operations do not: they diagnose or fix a missing
    /// state.
    var needsState: Bool {
        !isStatus && !path.hasPrefix(ClusterAPI.status.endpoint.path)
    }
}
