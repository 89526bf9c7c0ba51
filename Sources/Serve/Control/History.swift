/// The operations on past changes.
/// - Group: agent
package enum HistoryAPI {
    /// Get who changed what, when, on which host and why.
    /// - ID: getHistory
    /// - Example: {about: www.example.com}
    package static let list = ControlOperation<HistoryQuery, HistoryAnswer>(
        .get("/v1/history", remote: .readOnly, membersMayAsk: true), defaults: .init(),
        fields: [
            Field("about", \.about, .lookup(FieldRule.maximumNameOctets)),
            Field("since", \.since, .number),
            Field("after", \.after, .number),
            Field("limit", \.limit, .number(1...HistoryQuery.maximumLimit)),
            Field("wait", \.waits, .flag),
            Field("own", \.isOwn, .flag),
            Field("brief", \.isBrief, .flag),
        ])

    /// Take a recent change back.
    ///
    /// The status is 409 if the thing has changed since or has another holder, or if the change is
    /// final (`edit.is_final`). It is 403 if the caller may not use the operation that made the
    /// change. A change of a network that waits for approval is withdrawn. A change that was undone
    /// already stays so.
    /// - ID: undo
    package static let undo = ControlOperation<UndoRequest, EditAnswer>(
        .post("/v1/undo", remote: .changing), defaults: .init(),
        fields: [
            Field("index", \.index, .number), Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
        ])
}

/// Selects changes from the history.
package struct HistoryQuery: Hashable, Sendable {
    /// Only changes of this name, address, zone or guest (by number or name).
    package var about: String?
    /// Only changes since this time, in seconds since 1970.
    package var since: UInt64?
    /// Only changes after this entry of the log, beginning with the oldest. Without it, the answer
    /// has the latest changes.
    package var after: UInt64?
    /// About how many changes to return. Changes of one log entry are separated only with `brief`.
    package var limit = Self.defaultLimit
    /// Wait up to 20 seconds for a change if there is none yet.
    package var waits = false
    /// Only what this host has recorded itself; other members are not asked for missing parts.
    package var isOwn = false
    /// Of a log entry with more changes than `limit` and than 200, list only the first, and count
    /// the rest in `unlisted`. This has no effect with `about` or `after`.
    package var isBrief = false

    /// The limit unless another one is given.
    package static let defaultLimit = 200
    /// The highest limit.
    package static let maximumLimit = 10_000

    package init() {}
}

/// The body of `POST /v1/undo`.
package struct UndoRequest: ConditionalRequest, Hashable {
    /// Its entry in the log, which its answer has as `edit.undo`; by default the caller's last
    /// change.
    package var index: UInt64?
    package var dryRun: Bool
    package var seen: Fingerprint?

    package init(index: UInt64? = nil, dryRun: Bool = false) {
        self.index = index
        self.dryRun = dryRun
    }
}
