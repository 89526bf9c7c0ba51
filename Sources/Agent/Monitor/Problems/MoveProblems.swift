import ClusterState
import Inventory
import Problems
import Zones

extension ReplicatedState {
    /// A guest that has got the name which another one's aliases led to.
    private struct Heir {
        let guest: GuestID
        let name: DomainName
        let former: VMID
        /// The former guest in words.
        let owner: String
        let aliases: [String]
    }

    /// The notices that offer `guest move`: one for each guest that may be meant to take another
    /// one's place.
    var moveOffers: [Problem] {
        let heirs = heirsOfDisplaced + heirsOfDestroyed
        let copies = guestCopies.filter { found in
            !heirs.contains { $0.guest == found.copy.id && $0.former == found.original }
        }
        return heirs.map { heir in
            Problem.aliasesLost(
                heir.aliases,
                of: (heir.former, heir.owner), to: (heir.guest.vmid, label(of: [heir.guest])),
                name: heir.name, in: zones.apex(of: heir.name) ?? .root
            ).listing(["\(heir.former)"])
        }
            + copies.map { Problem.guestCopied($0.copy, of: $0.original, which: $0.fate) }
            .limitedByCode(mutes)
    }

    /// The heirs of guests whose aliases went out of DNS with their name, unless the operator gave
    /// the name away.
    private var heirsOfDisplaced: [Heir] {
        let ids = unusualGuests.map(\.guest).filter { !$0.overrides.aliases.isEmpty }.map(\.id)
            .filter { !hasName($0) }
        return ids.sorted().compactMap { id in
            for finding in publicationStatus(of: id)?.findings ?? [] {
                guard case .nameHeld(let name, let heir) = finding.reason, heir != id,
                    let entry = guests[id],
                    ReassignedName(finding.reason, of: entry, in: self) == nil
                else { continue }
                let answered = assignedNames(of: entry).filter { zones.hasRecords(at: $0.name) }
                let lost = entry.guest.overrides.aliases.filter {
                    !answered.map(\.text).contains($0)
                }
                guard !lost.isEmpty else { return nil }
                return Heir(
                    guest: heir, name: name, former: id.vmid, owner: label(of: [id]), aliases: lost)
            }
            return nil
        }
    }

    /// The guests that now have the name of a destroyed one, of whose aliases one is missing.
    private var heirsOfDestroyed: [Heir] {
        destroyedGuests.compactMap { gone in
            let lost = gone.aliases.filter { zones.holds($0) && !zones.hasRecords(at: $0) }
            guard !gone.isMoved, !lost.isEmpty,
                let (guest, name) = gone.successor(in: self)
            else { return nil }
            return Heir(
                guest: guest, name: name, former: gone.vmid,
                owner: "the destroyed guest \(gone.vmid)", aliases: lost.map(\.undotted))
        }
    }
}
