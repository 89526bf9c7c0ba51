/// What the operator has set for a guest.
package struct GuestOverridesAnswer: Codable, Hashable, Sendable {
    package let name: String?
    package let aliases: [String]
    package let addresses: [String]
    package var link: String?

    package init(name: String?, aliases: [String], addresses: [String]) {
        self.name = name
        self.aliases = aliases
        self.addresses = addresses
    }
}

/// What one of the operator's edits has changed, or would change.
package struct EditAnswer: EditResponse, Codable, Hashable {
    /// Whether the edit was applied.
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        case done
        /// It was a dry run.
        case shown
        /// Everything was as it should be.
        case unchanged
    }

    /// One changed item with its old and new values, as the history records it.
    package struct Change: Codable, Hashable, Sendable {
        package let kind: HistoryItem.Kind
        package let subject: String
        package let from: [String]
        package let to: [String]

        package init(_ item: HistoryItem) {
            (kind, subject, from, to) = (item.kind, item.subject, item.from, item.to)
        }
    }

    /// The change that an undo is about.
    package struct Undone: Codable, Hashable, Sendable {
        /// Its entry in the log; missing if it is from a restored backup.
        package let index: UInt64?
        /// When it was made, in seconds since 1970.
        package let time: UInt64
        package let user: String
        /// What was asked for: "addresses add".
        package let request: String

        package init(index: UInt64?, time: UInt64, user: String, request: String) {
            (self.index, self.time, self.user, self.request) = (index, time, user, request)
        }
    }

    /// The log index of the edit, which `undo` accepts; the last index if nothing was changed.
    package var index: UInt64
    package var outcome: Outcome
    /// The changes of the edit, at most `listed`.
    package let changes: [Change]
    /// How many changes are left out of `changes`.
    package let furtherChanges: Int
    package var warnings: [String] = []
    /// The address of an entry that was added or moved.
    package var address: String?
    /// The network settings for a guest at a new entry's address; missing if that is in use.
    package var guest: GuestNetworkSettings?
    package var undoes: Undone?
    /// The tables of an imported list; missing for other edits.
    package var tables: [ImportedTable]?
    package var edit: EditReport?

    /// How many changes are listed.
    package static let listed = 1_000

    package init(index: UInt64, outcome: Outcome, items: [HistoryItem] = []) {
        self.index = index
        self.outcome = outcome
        changes = items.prefix(Self.listed).map(Change.init)
        furtherChanges = items.count - changes.count
    }
}
