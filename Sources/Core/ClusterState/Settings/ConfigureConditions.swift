package import Inventory

/// The conditions under which new settings replace the present ones.
package struct ConfigureConditions: Hashable, Sendable {
    /// The version that the change was made from. If somebody else has changed the settings since,
    /// they are not replaced. `nil` to replace them in any case.
    package var base: UInt64?
    /// Whether the operator has seen which names would be removed, and approved that.
    package var isApproved: Bool

    package init(base: UInt64? = nil, isApproved: Bool = false) {
        self.base = base
        self.isApproved = isApproved
    }
}

/// Settings that wait for a person's approval, since published names would go with them.
package struct PendingSettings: Hashable, Sendable {
    /// The names that would go from one zone.
    package struct Loss: Hashable, Sendable {
        package let apex: DomainName
        /// How many names the zone would lose.
        package let count: Int
        /// The first lost names in canonical order, at most `nameLimit`.
        package let names: [DomainName]
    }

    /// The version that the settings get, and by which they are approved or dropped.
    package let version: UInt64
    /// The proposed settings of the file, and beside them the networks that commands added.
    package let settings: ClusterSettings
    /// When the settings began to wait for approval, in seconds since 1970.
    package let sinceSeconds: UInt64
    /// What would go, sorted by zone; at most `zoneLimit` zones.
    package let losses: [Loss]
    /// How many names would go, over all zones.
    package let count: Int

    /// How many names of a zone are listed.
    package static let nameLimit = 100
    /// How many zones are listed.
    package static let zoneLimit = 100
}
