/// The operations on past changes.
package enum HistoryAPI {
    /// Changes: who made them, when, on which host and why.
    package static let list = ControlOperation<HistoryQuery, HistoryAnswer>(
        .get("/v1/history", remote: .readOnly, membersMayAsk: true), defaults: .init(),
        fields: [
            Field("about", \.about, .text(FieldRule.maximumNameOctets)),
            Field("since", \.since, .number),
            Field("after", \.after, .number),
            Field("limit", \.limit, .number(1...HistoryQuery.maximumLimit)),
            Field("wait", \.waits, .flag),
            Field("own", \.isOwn, .flag),
            Field("brief", \.isBrief, .flag),
        ])

    /// Undo a recent change.
    package static let undo = ControlOperation<UndoRequest, EditAnswer>(
        .post("/v1/undo", remote: .changing), defaults: .init(),
        fields: [
            Field("index", \.index, .number), Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
        ])
}

/// Selects changes from the history.
package struct HistoryQuery: Hashable, Sendable {
    /// A name, an address, a zone, or a guest's number or name; `nil` for everything.
    package var about: String?
    /// The earliest time, in seconds since 1970.
    package var since: UInt64?
    /// Only changes after this log entry, oldest first; `nil` for the latest ones.
    package var after: UInt64?
    /// About how many changes to return: those of one log entry are not separated.
    package var limit = Self.defaultLimit
    /// Wait a while if there are no matching changes yet.
    package var waits = false
    /// Only what this host's own files contain.
    package var isOwn = false
    /// Of a log entry with more changes than the limit and its default, only count the rest. This
    /// has no effect with `about` or `after`.
    package var isBrief = false

    /// The limit unless another one is given.
    package static let defaultLimit = 200
    /// The highest limit.
    package static let maximumLimit = 10_000

    package init() {}
}

/// The body of `POST /v1/undo`.
package struct UndoRequest: ConditionalRequest, Hashable {
    /// The change, by its entry in the log; missing for the caller's last one.
    package var index: UInt64?
    package var dryRun: Bool
    package var seen: UInt32?

    package init(index: UInt64? = nil, dryRun: Bool = false) {
        self.index = index
        self.dryRun = dryRun
    }
}
