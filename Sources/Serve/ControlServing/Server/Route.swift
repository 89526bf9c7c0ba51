import Control
import HTTPServer

/// One operation of the API and the code that answers it. Routes are a table, so that tests can
/// compare them with the OpenAPI document, and so that a known path with another method gets 405
/// and not 404.
struct Route: Sendable {
    /// The input of a route.
    struct Arguments: Sendable {
        var path: RequestFields
        var query: RequestFields
        var body: RequestFields
        /// The body of a route that accepts text.
        var text: [UInt8] = []
    }

    /// The kinds of answers.
    enum Reply: Sendable {
        case json([UInt8], status: Int)
        case text(String, type: String)
        case events(EventQuery)
    }

    typealias Handler =
        @Sendable (inout Arguments, any ControlService) async throws(ControlError) -> Reply

    let operation: ControlOperation
    private let path: PathTemplate
    private let handler: Handler

    var method: String { operation.kind == .read ? "GET" : "POST" }

    /// An empty state would give wrong answers. The other routes show why it is empty, or end that.
    var needsState: Bool {
        ![.status, .health].contains(operation)
            && !operation.path.hasPrefix(ControlOperation.cluster.path)
    }

    init(_ operation: ControlOperation, _ handler: @escaping Handler) {
        self.operation = operation
        path = PathTemplate(operation.path)
        self.handler = handler
    }

    /// The answer. Unless the request allows stale data, first waits for everything that was agreed
    /// before.
    func reply(
        to arguments: Arguments, from service: any ControlService
    ) async throws(ControlError) -> Reply {
        if needsState { try await service.awaitState() }
        var arguments = arguments
        if let reading = operation.reading {
            let isStale = try arguments.query.flagIfGiven("stale") ?? (reading == .stale)
            if !isStale { try await service.catchUp() }
        }
        return try await handler(&arguments, service)
    }

    /// The values of the names in the template; `nil` if the path does not match.
    func match(_ path: Substring) -> [String: String]? { self.path.match(path) }
}

/// Selects events.
struct EventQuery: Hashable, Sendable {
    /// The index of the first event; 0 for the oldest that is kept.
    let from: UInt64
    /// Whether to wait for further events.
    let follows: Bool
    /// The most events to send; `nil` for no limit.
    let limit: UInt64?
}
