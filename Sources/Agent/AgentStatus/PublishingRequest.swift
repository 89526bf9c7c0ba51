package import Inventory
package import Planning
package import Records

/// The plan of one zone of a DNS server.
package typealias RecordPlan = Plan<RecordSetKey, RecordSet>

/// A request to compare a provider with the state, and to write or remove records there.
package struct PublishingRequest: Hashable, Sendable {
    /// The purpose of a request.
    package enum Intent: Hashable, Sendable {
        /// Only compares; nothing is written.
        case show
        /// Writes what is due in the approved zones.
        case write
        /// Approves the zones and writes what is due there; `isForced` ignores the brake.
        case approve(isForced: Bool)
        /// Writes what is due in the approved zones, ignoring the brake.
        case releaseBrake
        /// Adopts other people's records that equal ours. Without `writes`, only plans it.
        case adopt(writes: Bool)
        /// Removes our records, or only those in `only`. Without `writes`, only plans it.
        case clean(only: Set<RecordSetKey>?, writes: Bool)
    }

    /// How much is compared.
    package enum Depth: Hashable, Sendable {
        /// Only the record sets that are pending.
        case pending
        /// All zones completely.
        case everything
    }

    package var intent: Intent
    package var depth: Depth
    /// The one zone of the provider that the request is about; `nil` for all.
    package var zone: String?
    /// With `adopt`, at an IPAM server: releases what was adopted.
    package var undoes = false
    /// With `clean`, at an IPAM server: also deletes what would be released.
    package var purges = false

    package init(_ intent: Intent, _ depth: Depth = .everything, zone: String? = nil) {
        self.intent = intent
        self.depth = depth
        self.zone = zone
    }

    /// The request compares the provider with the state, so its report shows which entries are
    /// missing or wrong.
    package var comparesWithState: Bool {
        switch intent {
        case .show, .write, .approve, .releaseBrake: true
        case .adopt, .clean: false
        }
    }

    /// Whether the request writes the changes that bring the provider in line with the state.
    package var bringsIntoStep: Bool { comparesWithState && mayWrite }

    /// The request may change the provider.
    package var mayWrite: Bool {
        switch intent {
        case .show, .adopt(writes: false), .clean(_, writes: false): false
        case .write, .approve, .releaseBrake, .adopt(writes: true), .clean(_, writes: true): true
        }
    }
}

/// The result of a request.
package struct PublishingReport: Sendable {
    /// The result for one zone.
    package struct ZoneReport: Sendable {
        package let zone: String
        /// The zone is approved, so pipam may write to it.
        package var isApproved = false
        /// The plan for a DNS server; `nil` if the zone was not compared.
        package var plan: RecordPlan?
        /// The plan for an IPAM server; `nil` if the zone was not compared.
        package var objects: Objects?
        /// Why the zone cannot be written to.
        package var obstacle: ProviderError?
        /// Warnings, with their remedies.
        package var warnings: [ProviderWarning] = []
        /// How many sets were written or removed.
        package var written = 0
        package var done: Set<RecordSetKey> = []
        /// The net change in the number of our entries in the zone; negative if it shrank.
        package var growth = 0
        /// Record sets that differ although none was pending: somebody else changed them.
        package var drifted: Set<RecordSetKey> = []
        /// Record sets of ours that are left from an earlier domain or network.
        package var left: Set<RecordSetKey> = []
        /// Pending record sets that were not compared, since the zone waits for its first approval.
        package var unread: Set<RecordSetKey> = []
        /// Our address records that stand beside somebody else's, which lead elsewhere.
        package var besideForeign: Set<RecordSetKey> = []
        /// Other people's names, by the zone of ours that they lie in; `nil` unless the whole zone
        /// was read.
        package var foreignNames: [DomainName: ForeignNames]?
        /// Record sets that the provider refused, with its reason.
        package var refused: [RecordSetKey: String] = [:]

        package init(_ zone: String) {
            self.zone = zone
        }
    }

    package let provider: String
    /// The server's description, such as `NetBox 4.2`; empty if there is none.
    package var server = ""
    /// Permissions that the server denies, and without which pipam does less.
    package var missingPermissions: [String] = []
    /// The zones, sorted by name.
    package var zones: [ZoneReport] = []
    /// Record sets for which the provider has no zone, with the reason.
    package var withoutZone: [RecordSetKey: String] = [:]
    /// Record sets for which it has no zone, and needs none.
    package var leftOut: Set<RecordSetKey> = []
    /// Zones that the provider no longer gets, and that may still have records of ours.
    package var leftZones: Set<String> = []
    /// See `Survey.proposedZones`.
    package var proposedZones: [String]?
    /// All record sets that were compared.
    package var checked: Set<RecordSetKey> = []
    /// Why the request ended early. What it did before is in `zones`.
    package var failure: ProviderError?

    package init(provider: String) {
        self.provider = provider
    }

    /// How many record sets were written or removed.
    package var written: Int { zones.reduce(0) { $0 + $1.written } }
}
