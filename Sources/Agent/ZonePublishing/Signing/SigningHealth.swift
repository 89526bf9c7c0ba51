package import ClusterState
package import Inventory
import Signing
package import Zones

/// The status of signed zones as far as the replicated state shows it, the same on every node.
package struct SigningHealth: Sendable {
    /// A zone that is to be signed.
    package struct Zone: Sendable {
        package let apex: DomainName
        /// Whether the name server already answers from the signed version of the zone.
        package let isServed: Bool
        let policy: SigningPolicy
        package let keys: [ZoneKey]
        /// How many signatures the zone has.
        package let signatures: Int
        /// How many record sets changed and are not signed yet.
        package let waiting: Int
        /// How many signed batches this node has applied.
        let round: UInt64
        /// When the first signature expires, to the hour, in seconds since 1970.
        package let expiresSeconds: UInt64?
        /// The tag of the key whose DS record must be in the parent before the rollover continues.
        package let parentTag: UInt16?

        /// A key is being introduced or retired.
        package var isChangingKeys: Bool { keys.contains { $0.stage != .active } }

        /// The numbers of the secrets with which the zone's keys are sealed.
        var secrets: Set<UInt64> {
            Set(keys.compactMap { SealedHeader.secretID(of: $0.sealedPrivateKey) })
        }
    }

    /// The status of each signed zone, sorted by name.
    package let zones: [Zone]
    /// How many hosts have each cluster secret that encrypts a zone's keys, keyed by the secret's
    /// ID.
    var spreads: [UInt64: SecretHolders] = [:]
    /// The delegations in our zones whose DS records fit no key, sorted by name.
    let brokenDelegations: [OwnDelegation]
    /// The copies at secondaries that are not replaced, sorted by zone.
    let foreignCopies: [ForeignCopy]

    /// Collects the status of all signed zones.
    ///
    /// - Parameter secondaries: the addresses of those in this host's settings, with their ports.
    package init(
        _ state: borrowing ReplicatedState, secondaries: Set<String> = [], nowSeconds: UInt64
    ) {
        // Copied first: a borrowed value's members crash the optimising compiler (Swift 6.3.1).
        let set = state.zones
        var zones: [Zone] = []
        for apex in set.signed.keys.sorted() {
            if let zone = Zone(apex, in: set, nowSeconds: nowSeconds) { zones.append(zone) }
        }
        self.zones = zones
        brokenDelegations = OwnDelegation.broken(in: set)
        let verdicts = state.transferVerdicts
        foreignCopies = ForeignCopy.all(among: set, verdicts, listed: secondaries)
        for id in zones.reduce(into: Set<UInt64>(), { $0.formUnion($1.secrets) }) {
            spreads[id] = SecretHolders(state, id: id)
        }
    }
}

extension SigningHealth.Zone {
    /// `nil` if the zone does not exist.
    fileprivate init?(_ apex: DomainName, in zones: ZoneSet, nowSeconds: UInt64) {
        guard let signed = zones.signedZone(apex) else { return nil }
        self.apex = apex
        isServed = signed.isServed
        policy = signed.policy
        keys = signed.keys
        signatures = signed.signatureCount
        waiting = signed.open.count
        round = signed.round
        expiresSeconds = signed.firstExpirySeconds(near: nowSeconds)
        parentTag = ParentSchedule(apex, signed, atSeconds: nowSeconds).awaitedKey?.tag
    }
}
