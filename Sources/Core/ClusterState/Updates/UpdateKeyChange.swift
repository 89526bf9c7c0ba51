package import Inventory
package import Records

/// A change of a key for dynamic updates, or of its records.
package enum UpdateKeyChange: Hashable, Sendable {
    case add(UpdateKey)
    /// Replace everything of a key but its secret, if its rights are still `former`.
    case setRights(UpdateKey, former: UpdateKey? = nil)
    /// Remove a key with its records.
    case remove(String)
    /// Keep the same secret, encrypted with a later one of the cluster's.
    case reseal(String, former: [UInt8], sealed: [UInt8])
    /// Give a key another secret.
    case replaceSecret(String, sealed: [UInt8])
    case update(ZoneUpdate)

    /// The name of the TSIG key that the change concerns.
    package var keyName: String {
        switch self {
        case .add(let key), .setRights(let key, _): key.name
        case .remove(let name), .reseal(let name, _, _): name
        case .replaceSecret(let name, _): name
        case .update(let update): update.keyName
        }
    }
}

/// A dynamic update (RFC 2136) whose signature was verified.
package struct ZoneUpdate: Hashable, Sendable {
    /// The kind of an update's step. The numbers are in the log: none may change its meaning.
    package enum Kind: UInt32, Hashable, Sendable {
        // Prerequisites, RFC 2136 section 2.4.
        case nameInUse = 1
        case nameNotInUse, setExists, setMissing, setHas
        // Changes, section 2.5.
        case add, deleteName, deleteSet, deleteRecord
    }

    /// One prerequisite or change.
    package struct Step: Hashable, Sendable {
        package let kind: Kind
        package let key: RecordSetKey
        package let ttlSeconds: UInt32
        package let data: [UInt8]

        package init(_ kind: Kind, _ key: RecordSetKey, ttlSeconds: UInt32 = 0, data: [UInt8] = [])
        {
            self.kind = kind
            self.key = key
            self.ttlSeconds = ttlSeconds
            self.data = data
        }

        /// Whether the step changes records, as opposed to being a prerequisite.
        package var isChange: Bool { kind.rawValue >= Kind.add.rawValue }

        /// The step's record as a record set.
        package var record: RecordSet {
            RecordSet(owner: key.owner, type: key.type, ttlSeconds: ttlSeconds, data: [data])
        }
    }

    package let keyName: String
    package let zone: DomainName
    package let steps: [Step]

    package init(keyName: String, zone: DomainName, steps: [Step]) {
        self.keyName = keyName
        self.zone = zone
        self.steps = steps
    }

    /// Whether the update ends a DHCP lease: it requires the lease's ownership record, such as a
    /// DHCID, and adds nothing (RFC 4703 section 5.5).
    var endsLease: Bool {
        !steps.contains { $0.kind == .add }
            && steps.contains { [.setHas, .setExists].contains($0.kind) && $0.record.isLeaseMark }
    }

    /// The sets that it adds to, and those that it requires at their names, such as a DHCID.
    var renewedSets: Set<RecordSetKey> {
        let names = Set(steps.filter { $0.kind == .add }.map(\.key.owner))
        let keys = steps.filter { [.add, .setHas, .setExists].contains($0.kind) }.map(\.key)
        return Set(keys.filter { names.contains($0.owner) })
    }
}

/// An update with prerequisites that succeeded a moment ago. Its client may repeat it before the
/// answer arrives, and must not be told that its own records are in the way.
struct RecentUpdate: Hashable, Sendable {
    let digest: [UInt8]
    let seconds: UInt64
    /// The names in the update's prerequisites and changes, sorted.
    let names: [DomainName]

    static let retentionSeconds: UInt64 = 5
    static let limit = 256
    /// An update with more names is not remembered.
    static let nameLimit = 64
}
