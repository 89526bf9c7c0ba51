/// A request that edits guests, entries, records, zones, networks or keys.
package protocol EditRequest: Sendable {
    /// Only show what would change.
    var dryRun: Bool { get }
}

/// An edit that can be made on condition that what its user saw has not changed.
package protocol ConditionalRequest: EditRequest {
    /// The `fingerprint` of the thing to change, or of the request's dry run.
    var seen: UInt32? { get }
}

/// The answer to an `EditRequest`.
package protocol EditResponse: Sendable {
    /// What the edit changed.
    var edit: EditReport? { get set }
}

/// What an edit changed or would change, and how to undo it. The answers of all edits have it.
package struct EditReport: Codable, Hashable, Sendable {
    /// What became of an edit.
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        case done
        /// A dry run found something to change.
        case shown
        case unchanged
        /// The edit would remove published names, and waits for approval.
        case waiting
        /// The imported file has errors, which the answer lists.
        case refused
    }

    /// What became of the edit.
    package let outcome: Outcome
    /// A line with `-` for each value that goes, and one with `+` for each that comes.
    /// - Schema: {items: {type: string, pattern: '^[+-] '}}
    package let lines: [String]
    /// How many further things changed, beyond the first `EditAnswer.listed`.
    package var furtherChanges: Int
    /// The `index` for `POST /v1/undo`; missing if nothing changed, or if the change cannot be
    /// undone.
    package var undo: LogIndex?
    /// True if the change cannot be undone: that of `/v1/keys/add`, `/v1/keys/remove` or
    /// `/v1/missing-guests/forget`, or a new secret.
    package var isFinal: Bool?
    /// Which DNS providers lose or do not get names, since their settings leave out the domain of a
    /// network, and which records lose their targets; missing if there are none.
    package var warnings: [String]?
    /// Identifies the changes that a dry run shows, if the request has `seen`.
    package var fingerprint: Fingerprint?

    package init(_ outcome: Outcome, changes: [EditAnswer.Change] = []) {
        self.outcome = outcome
        lines = changes.prefix(EditAnswer.listed).flatMap { change in
            let head = change.kind == .record ? change.subject : "\(change.subject):"
            let kept = Set(change.from).intersection(change.to)
            return change.from.filter { !kept.contains($0) }.map { "- \(head) \($0)" }
                + change.to.filter { !kept.contains($0) }.map { "+ \(head) \($0)" }
        }
        furtherChanges = max(0, changes.count - EditAnswer.listed)
    }
}
