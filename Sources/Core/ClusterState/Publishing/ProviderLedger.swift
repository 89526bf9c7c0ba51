package import Inventory
package import Planning
package import Records

/// The settings of one provider that all nodes share; how to reach it is in each node's own
/// configuration.
package struct ProviderSettings: Hashable, Sendable {
    /// The first plan for a zone is carried out without a person's approval.
    package var isAutomaticallyApproved: Bool

    /// The provider's address. Another address means another server, which has none of our records
    /// and which nobody approved.
    package var address: String

    /// The part of our zones that it gets; `nil` for everything.
    package var view: ProviderView?

    /// Whether the provider also gets the zones of networks added by command, as it does when no
    /// list limits its zones; `nil` in settings from before 0.5.0.
    package var getsAddedZones: Bool?

    package init(
        isAutomaticallyApproved: Bool = false, address: String = "", view: ProviderView? = nil,
        getsAddedZones: Bool? = nil
    ) {
        self.isAutomaticallyApproved = isAutomaticallyApproved
        self.address = address
        self.view = view
        self.getsAddedZones = getsAddedZones
    }
}

/// What is still to be written to one provider, and what may be written. It is replicated, so that
/// the next leader tries again what failed.
package struct ProviderLedger: Hashable, Sendable {
    /// Record sets that may not be at the provider as they should, also those that should not be
    /// there any more; each with the index of the last command that made it pending.
    package private(set) var pending: [RecordSetKey: UInt64] = [:]
    /// The pending record sets that changed because guests were seen with other addresses. Neither
    /// the provider's brake nor that of our own zones counts them.
    package private(set) var sightings: Set<RecordSetKey> = []
    /// The provider's address that the ledger is for.
    package internal(set) var address = ""
    /// What is known of the provider's zones, by the provider's name for them.
    package var zones: [String: ProviderZone] = [:]
    /// The ownership marks that the provider cannot store, in the form they would have there.
    package internal(set) var marks: [RecordSetKey: String] = [:]
    /// The zones that a network command removed, and former domains that have ended, while
    /// deletions in them are still pending.
    package internal(set) var leavingZones: Set<DomainName> = []

    /// Marks a record set as pending since the command at this index. `isSighting` stays as it is
    /// if it is `nil`: marking everything again changes no record set.
    mutating func markPending(_ key: RecordSetKey, since index: UInt64, isSighting: Bool? = nil) {
        pending[key] = index
        switch isSighting {
        case true?: sightings.insert(key)
        case false?: sightings.remove(key)
        case nil: break
        }
    }

    /// Marks a record set as no longer pending: it is up to date, or the provider no longer gets
    /// it.
    mutating func clear(_ key: RecordSetKey) {
        pending[key] = nil
        sightings.remove(key)
    }

    mutating func clearAll() {
        pending = [:]
        sightings = []
        leavingZones = []
    }

    /// Whether a zone of the provider may hold records of one of `leavingZones`.
    func isLeaving(_ zone: String) -> Bool {
        guard let name = DomainName(zone) else { return false }
        return leavingZones.contains { $0.isAtOrBelow(name) || name.isAtOrBelow($0) }
    }
}

/// What the cluster remembers of one zone of a provider.
package struct ProviderZone: Hashable, Sendable {
    /// When a person approved the first plan, in seconds since 1970; `nil` until then.
    package internal(set) var approvedAtSeconds: UInt64?
    /// Whether names added by an upgrade still await approval. In an approved zone only those names
    /// wait; otherwise the whole zone does.
    package var awaitsAddedNames = false
    /// Whether our records in the zone were removed along with an added network. The approval is
    /// kept for an undo.
    var isEmptied = false
    /// The removals and changes that were carried out there, except forced ones.
    package internal(set) var brakeWindow = Brake.Window()

    /// How many removals and changes the brake counts at a given time.
    package func recentCount(atSeconds seconds: UInt64) -> Int {
        brakeWindow.count(atSeconds: seconds)
    }
}

/// The outcome of a plan for one zone of a provider.
package struct WriteReport: Hashable, Sendable {
    /// The provider's name in the settings.
    package let provider: String
    /// The provider's name for the zone.
    package let zone: String
    /// The last command that the plan knew of: what changed after it is still pending.
    package let plannedAtIndex: UInt64
    /// Record sets that are at the provider as they should be, or are not there any more.
    package let done: [RecordSetKey]
    /// Removals and changes among them that the brake counts; 0...4,294,967,295.
    package let counted: Int

    package init(
        provider: String, zone: String, plannedAtIndex: UInt64, done: [RecordSetKey], counted: Int
    ) {
        self.provider = provider
        self.zone = zone
        self.plannedAtIndex = plannedAtIndex
        self.done = done
        self.counted = counted
    }
}

/// Where the operator releases the changes that the brake holds.
package enum ReleaseScope: Hashable, Sendable {
    /// Everything that is held in the zones of the cluster.
    case zones
    /// One zone of a provider, by the provider's name for it: the brake forgets what was done
    /// there.
    case provider(String, zone: String)
}
