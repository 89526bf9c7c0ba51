/// The answer of `POST /v1/config/preview`: what a settings file of `pipamctl setup` would do.
package struct SetupPreview: Codable, Hashable, Sendable {
    /// How much of the file is in the cluster's latest settings, whether these wait or not.
    package let arrival: Arrival
    /// The cluster's settings that wait for approval; missing if there are none.
    package var held: HeldSettings?
    /// All names that the file would remove or rename; missing if there are none.
    package var removals: HeldSettings?
    /// The names that would go even without what setup was asked for; missing if there are none.
    package var otherRemovals: HeldSettings?
    /// Always `false`: the brake holds back no approved change.
    package var isBraked = false
    /// The domain that setup's domain replaces; missing if there is none.
    package var formerDomain: FormerDomain?
    /// The providers whose lists of zones leave out setup's domain; missing if there are none.
    package var providersWithoutDomain: [String]?

    package init(arrival: Arrival) { self.arrival = arrival }
}

extension SetupPreview {
    /// How much of a settings file has reached the cluster.
    /// - Name: SettingsArrival
    package enum Arrival: String, Codable, Hashable, Sendable, CaseIterable {
        /// The cluster has other domains or networks.
        case absent
        /// The domains and their networks are the same, and other settings differ.
        case mapping
        /// All settings are the same.
        case whole
    }
}

/// What would be left of a domain after its guests and entries have moved to another.
package struct FormerDomain: Codable, Hashable, Sendable {
    /// The domain, without the dot at the end.
    package let name: String
    /// The first records and zones that rule out a DNAME record for the domain.
    package var obstacles: [String] = []
    /// The number of obstacles that are not listed.
    package var furtherObstacles = 0
    /// The first names of guests that do not move along, such as aliases given with their domain.
    package var lostNames: [String] = []
    /// Whether the operator has records at or below the domain.
    package var hasRecords = false
    /// Whether a zone has to be added, for the DNAME record or for the operator's records.
    package var needsZone = true
    /// The target of the new domain's DNAME record, if that leads here since an earlier change.
    package var earlierRedirection: String?

    package init(name: String) { self.name = name }
}
