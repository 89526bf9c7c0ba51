package import Inventory
package import Records
import Zones

/// The serials, ownership marks and claims to take over from a zone's former server or a lost
/// cluster. This version proposes only serials; logs of version 0.2.0 have the rest too.
package struct Restoration: Hashable, Sendable {
    /// The cluster whose marks at providers count as ours from now on; `nil` changes nothing.
    package let marks: ClusterID?
    /// Serials that secondaries may have of the zones. Each zone continues above its own.
    package let serials: [DomainName: SerialNumber]
    /// Who held which address.
    package let claims: [Claim]
    /// What IPAM servers made for these claims: without it, nobody would remove the objects there.
    package let allocations: [Allocation]

    package init(
        marks: ClusterID? = nil, serials: [DomainName: SerialNumber] = [:], claims: [Claim] = [],
        allocations: [Allocation] = []
    ) {
        self.marks = marks
        self.serials = serials
        self.claims = claims
        self.allocations = allocations
    }
}

extension Command.Body {
    /// Whether marks of another cluster at providers may count as ours after this command.
    package var adoptsOwnershipMarks: Bool {
        switch self {
        case .restoreBackup, .addSite: true
        case .restoreState(let restoration): restoration.marks != nil
        default: false
        }
    }
}

extension ReplicatedState {
    /// Takes over what a backup has. An address that somebody holds by now stays with the holder.
    mutating func apply(_ restoration: Restoration) -> CommandResult {
        if let marks = restoration.marks { formerCluster = marks == cluster ? nil : marks }
        for claim in restoration.claims
        where self.claim(of: claim.key, in: claim.pool) == nil
            && self.claim(on: claim.scopedAddress) == nil
        {
            guard claimStore.active.claims.count < ClaimTable.limit else {
                return (.refused(.claimsFull(limit: ClaimTable.limit)), [])
            }
            claimStore.active.put(claim)
        }
        // If the claim was not taken over and nobody else has the address, the object is removed at
        // its server later.
        for allocation in restoration.allocations
        where claimStore.allocations[allocation.number] == nil {
            guard claimStore.allocations.all.count < ClaimTable.limit else { break }
            claimStore.allocations.put(allocation)
        }
        let committed = !restoration.claims.isEmpty ? commitZones() : []
        let changes = zones.goOn(above: restoration.serials, atSeconds: clockSeconds)
        markPending(changes)
        return (.done, committed + changes)
    }
}
