/// The body of `POST /v1/guests/{vmid}/set`. What it does not name stays as it is.
package struct GuestSetRequest: Encodable, Hashable, Sendable {
    /// With or without domain.
    package var name: String?
    /// They are added to those that are set; each may begin with "*.".
    package var aliases: [String] = []
    /// They replace the set ones of their family; each may have a prefix length.
    package var addresses: [String] = []
    /// The interface of the addresses, such as "net1"; missing for the one in their network.
    package var interface: String?
    /// Take names and addresses from those who have them.
    package var replace = false
    package var dryRun = false

    /// The most aliases, and the most addresses.
    package static let maximumItems = 64
    /// The longest name or alias, in characters.
    package static let maximumNameLength = 255

    package init() {}
}

/// The body of `POST /v1/guests/{vmid}/unset`. If it names nothing, everything is unset.
package struct GuestUnsetRequest: Encodable, Hashable, Sendable {
    package var name = false
    package var addresses = false
    /// All aliases.
    package var aliases = false
    package var onlyAliases: [String] = []
    package var dryRun = false

    package init() {}
}

/// What the operator has set for a guest.
package struct GuestOverridesAnswer: Codable, Hashable, Sendable {
    package let name: String?
    package let aliases: [String]
    package let addresses: [String]

    package init(name: String?, aliases: [String], addresses: [String]) {
        self.name = name
        self.aliases = aliases
        self.addresses = addresses
    }
}

/// The body of `POST /v1/addresses/add`, `.../set` and `.../remove`. A field that is missing stays
/// as it is, and an empty one is taken away.
package struct EntryRequest: Encodable, Hashable, Sendable {
    /// The entry's address. To add one, a network's name or prefix stands for its next address.
    package let address: String
    package var routingDomain: String?
    /// Where the entry is moved to.
    package var newAddress: String?
    /// With or without domain.
    package var name: String?
    package var mac: String?
    package var note: String?
    /// Take the name from a guest or another address that has it; missing for no.
    package var replace: Bool?
    package var dryRun = false

    /// The beginning of the key of the claim that finds a network's next address for an entry.
    package static let claimKeyPrefix = "new entry "
    /// The longest note, in bytes.
    package static let maximumNoteOctets = 1_000
    /// The largest file to import, in bytes.
    package static let maximumFileOctets = 4 << 20

    package init(address: String) {
        self.address = address
    }
}

/// The body of `POST /v1/undo`.
package struct UndoRequest: Encodable, Hashable, Sendable {
    /// The change, by its entry in the log; missing for the caller's last one.
    package let index: UInt64?
    package let dryRun: Bool

    package init(index: UInt64? = nil, dryRun: Bool = false) {
        self.index = index
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/missing-guests/forget`.
package struct ForgetRequest: Encodable, Hashable, Sendable {
    /// Missing for all guests that are not back.
    package let vmid: UInt32?
    package let dryRun: Bool

    package init(vmid: UInt32? = nil, dryRun: Bool = false) {
        self.vmid = vmid
        self.dryRun = dryRun
    }
}

/// What one of the operator's edits has changed, or would change.
package struct EditAnswer: Codable, Hashable, Sendable {
    /// Whether it was made.
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        case done
        /// It was a dry run.
        case shown
        /// Everything was as it should be.
        case unchanged
    }

    /// One thing before and after, as the history has it.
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

    /// The entry of the log that made it, by which it can be undone; else the last one.
    package var index: UInt64
    package var outcome: Outcome
    /// At most `listed` of them.
    package let changes: [Change]
    /// How many more there are.
    package let furtherChanges: Int
    package var warnings: [String] = []
    /// The address of an entry that was added or moved.
    package var address: String?
    package var undoes: Undone?

    /// How many changes are listed.
    package static let listed = 1_000

    package init(index: UInt64, outcome: Outcome, items: [HistoryItem] = []) {
        self.index = index
        self.outcome = outcome
        changes = items.prefix(Self.listed).map(Change.init)
        furtherChanges = items.count - changes.count
    }
}
