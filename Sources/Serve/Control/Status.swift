/// The operations about this agent itself.
/// - Group: agent
package enum StatusAPI {
    /// Get the agent's status and everything that needs attention.
    /// - ID: getStatus
    package static let status = ControlOperation<Void, StatusAnswer>(
        .get("/v1/status", reading: .stale, remote: .readOnly, membersMayAsk: true))

    /// Check all parts of the agent.
    /// - ID: getHealth
    package static let health = ControlOperation<Void, HealthAnswer>(
        .get("/v1/health", remote: .readOnly))

    /// Read the agent's events, one JSON object a line.
    /// - ID: getEvents
    /// - Media: application/x-ndjson
    /// - Returns: Each line is an Event. If events are dropped before the client has read them, the
    ///   last line is an Error.
    package static let events = ControlOperation<EventQuery, Event>(
        .get("/v1/events", remote: .readOnly), defaults: .init(),
        fields: [
            Field("new", \.isOnlyNew, .flag),
            Field("from", \.from, .number),
            Field("follow", \.follows, .flag),
            Field("limit", \.limit, .number(1...1_000_000)),
        ])

    /// Get this document.
    /// - ID: getDocument
    /// - Media: application/yaml
    package static let document = ControlOperation<Void, String>(
        .get("/v1/openapi.yaml", remote: .claiming))
}

/// Selects the events of a stream.
package struct EventQuery: Hashable, Sendable {
    /// The index of the first event; 0 for the oldest event in the buffer, which is the default
    /// without `new`.
    package var from: UInt64?
    /// Without `from`, the stream begins with the next event instead of the oldest.
    package var isOnlyNew = false
    /// Wait for further events until the limit is reached or the client closes the connection.
    package var follows = false
    /// The most events to send; `nil` for no limit.
    package var limit: UInt64?
}
