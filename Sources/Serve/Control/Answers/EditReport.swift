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
    /// What the edit changed; `nil` from an agent before 0.5.0.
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

    package let outcome: Outcome
    /// A line with `-` for each value that goes, and one with `+` for each that comes.
    package let lines: [String]
    /// How many further things changed, beyond the first `EditAnswer.listed`.
    package var furtherChanges: Int
    /// The number for `undo`; `nil` if nothing changed, or the edit cannot be undone.
    package var undo: UInt64?
    /// `true` if the edit cannot be undone; otherwise `nil`.
    package var isFinal: Bool?
    /// Which DNS providers do not get the names that the edit gives, and which records lose their
    /// targets; `nil` if there are none.
    package var warnings: [String]?
    /// Identifies the changes that the dry run of a `ConditionalRequest` shows.
    package var fingerprint: UInt32?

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
