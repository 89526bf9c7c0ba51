/// The operations about this agent itself.
package enum StatusAPI {
    /// The agent's state, and what a person has to do.
    package static let status = ControlOperation<Void, StatusAnswer>(
        .get("/v1/status", reading: .stale, remote: .readOnly, membersMayAsk: true))

    /// Whether the agent works properly.
    package static let health = ControlOperation<Void, HealthAnswer>(
        .get("/v1/health", remote: .readOnly))

    /// Events, one JSON object per line.
    package static let events = ControlOperation<EventQuery, Event>(
        .get("/v1/events", remote: .readOnly), defaults: .init(),
        fields: [
            Field("new", \.isOnlyNew, .flag),
            Field("from", \.from, .number),
            Field("follow", \.follows, .flag),
            Field("limit", \.limit, .number(1...1_000_000)),
        ])

    /// The OpenAPI document of this API.
    package static let document = ControlOperation<Void, String>(
        .get("/v1/openapi.yaml", remote: .claiming))
}

/// Selects the events of a stream.
package struct EventQuery: Hashable, Sendable {
    /// The index of the first event; 0 for the oldest that is kept.
    package var from: UInt64?
    /// Without `from`, the stream begins with the next event instead of the oldest.
    package var isOnlyNew = false
    /// Whether to wait for further events.
    package var follows = false
    /// The most events to send; `nil` for no limit.
    package var limit: UInt64?
}
