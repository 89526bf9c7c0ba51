/// What the operator has set for a guest.
/// - Name: GuestOverrides
package struct GuestOverridesAnswer: Codable, Hashable, Sendable {
    /// The name as it was given.
    package let name: String?
    /// The aliases as they were given.
    package let aliases: [String]
    /// The addresses.
    package let addresses: [String]
    /// The URL or port that the page opens, as it was given.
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
    /// - Name: EditChange
    package struct Change: Codable, Hashable, Sendable {
        /// The kind of thing.
        package let kind: HistoryItem.Kind
        /// Its name.
        package let subject: String
        /// Its content before.
        package let from: [String]
        /// Its content after.
        package let to: [String]
        /// The domain name that it concerns.
        package let name: String?
        /// The change as values.
        package let values: HistoryValues?

        package init(_ item: HistoryItem) {
            kind = item.kind
            subject = item.subject
            from = item.from
            to = item.to
            name = item.name
            values = item.values
        }
    }

    /// The change that an undo is about.
    /// - Name: UndoneChange
    package struct Undone: Codable, Hashable, Sendable {
        /// Its entry in the log; missing if it is from a restored backup.
        package let index: UInt64?
        /// When it was made, in seconds since 1970.
        package let time: UInt64
        /// Who made it.
        package let user: String
        /// What was asked for: "addresses add".
        package let request: String

        package init(index: UInt64?, time: UInt64, user: String, request: String) {
            self.index = index
            self.time = time
            self.user = user
            self.request = request
        }
    }

    /// The log index of the edit, which `undo` accepts; the last index if nothing was changed.
    package var index: LogIndex
    /// Whether it was made, only shown, or not needed.
    package var outcome: Outcome
    /// The changes of the edit, at most `listed`.
    package let changes: [Change]
    /// How many changes are left out of `changes`.
    package let furtherChanges: Int
    /// What the operator should know.
    package var warnings: [String] = []
    /// The warnings of an imported list, with one line for each frequent kind; missing if there is
    /// no such kind.
    package var warningSummary: [String]?
    /// The address of an entry that was added or moved.
    package var address: String?
    /// The network settings for a guest at a new entry's address; missing if that is in use.
    package var guest: GuestNetworkSettings?
    /// Only in the answer to an undo.
    package var undoes: Undone?
    /// The first 256 tables of an imported list; missing for other edits.
    package var tables: [ImportedTable]?
    /// The names of an imported list that pipam answers differently, at most `listed`; missing if
    /// there are none.
    package var differingNames: [DifferingName]?
    /// How many such names are left out; missing if none is.
    package var furtherDifferingNames: Int?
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
