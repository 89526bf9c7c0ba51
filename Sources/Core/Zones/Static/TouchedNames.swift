import Inventory
import Records

/// The names and addresses whose records may have changed since the last commit.
struct TouchedNames: Sendable {
    var names: Set<DomainName> = []
    /// Addresses, for their PTR records.
    var addresses: Set<IPAddress> = []
    /// Names that a guest began or ceased to claim; what follows from that is found at the commit.
    var claimedNames: Set<DomainName> = []
    /// Addresses that a guest began or ceased to claim as its own.
    var claimedAddresses: Set<ScopedAddress> = []
    /// Names at which a delegation or redirection came or went.
    var divisions: Set<DomainName> = []
    /// The types of the static or provisioned sets that changed, by name.
    private(set) var ownTypes: [DomainName: [RecordType]] = [:]
    /// The types of the static and fixed sets that these names had before.
    private(set) var formerTypes: [DomainName: Set<RecordType>] = [:]
    /// Zones whose delegations of inner zones changed.
    var outerZones: Set<DomainName> = []
    /// Changed sets of dynamic updates, unless somebody else's set is published in their place.
    var keyedSets: Set<RecordSetKey> = []

    /// Whether the operator made the pending changes. They come from one command, so from one
    /// author.
    var isOperators: Bool { !ownTypes.isEmpty || isAboutGuest }
    /// Whether the changes come from an operator's command about a guest.
    var isAboutGuest = false

    /// Notes that a static or provisioned set changes.
    ///
    /// - Parameter types: those of everything at the name that is no guest's.
    mutating func recordTouched(_ key: RecordSetKey, types: Set<RecordType>) {
        if formerTypes[key.owner] == nil { formerTypes[key.owner] = types }
        ownTypes[key.owner, default: []].append(key.type)
    }
}
