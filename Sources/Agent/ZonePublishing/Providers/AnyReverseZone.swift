package import ClusterState
import Inventory
package import Records

/// What `in-addr.arpa` and `ip6.arpa` mean in a provider's list: whichever reverse zones it has. So
/// none is missed, unless pipam has written to it before.
package struct AnyReverseZone: Sendable {
    private let listed: Set<DomainName>
    /// The zones that are listed by their own name, approved, or written to.
    private let expected: Set<DomainName>

    package init(at provider: String, in state: borrowing ReplicatedState) {
        let zones = Set(state.settings.providers[provider]?.view?.zones ?? [])
        let known = (state.providers[provider]?.zones ?? [:]).keys.compactMap { DomainName($0) }
        listed = zones.intersection([.inAddrArpa, .ip6Arpa])
        expected = zones.subtracting(listed).union(known)
    }

    /// Whether a record set is left out without a report if the provider has no zone for it.
    package func excuses(_ key: RecordSetKey) -> Bool {
        listed.contains { key.owner.isAtOrBelow($0) }
            && !key.owner.selfAndAncestors.contains(where: expected.contains)
    }
}
