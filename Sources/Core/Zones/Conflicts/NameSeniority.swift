package import Inventory

/// How early a guest had a name. Between sites, the least one decides whose name it is.
package struct NameSeniority: Comparable, Sendable {
    package let guest: GuestID
    private let order: UInt64
    /// The operator has set the name, which goes before any earlier claim.
    private let isAssigned: Bool

    package init(of guest: GuestID, order: UInt64, isAssigned: Bool = false) {
        self.guest = guest
        self.order = order
        self.isAssigned = isAssigned
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.isAssigned ? 0 : 1, left.order, left.guest)
            < (right.isAssigned ? 0 : 1, right.order, right.guest)
    }
}

extension ZoneSet {
    /// The names whose claims have changed since the last commit.
    package var touchedClaimedNames: Set<DomainName> { touched.claimedNames.union(touched.names) }

    /// The seniority of each guest that claims a name, destroyed ones included.
    package func seniorities(at name: DomainName) -> [NameSeniority] {
        index.claimants(of: name).map {
            NameSeniority(of: $0.guest, order: $0.order, isAssigned: $0.isAssigned)
        }
    }

    /// What a guest claims, except the names that the operator has set.
    package func unassignedClaims(of guest: GuestID) -> [Publication.Claim] {
        index.claims(of: guest).filter { !$0.isAssigned }.map(\.claim)
    }
}
