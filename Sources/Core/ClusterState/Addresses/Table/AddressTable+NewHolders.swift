import Inventory
import Records
import Zones

extension AddressTable {
    /// The holder of an address, unless the name led to one of its holders before or is theirs.
    func newHolder(at address: ScopedAddress, besides name: DomainName, since change: ChangeTime)
        -> AddressUse?
    {
        let uses = uses(of: address)
        let isLeased = uses.contains {
            if case .range(_, .dhcp) = $0.usedBy { true } else { false }
        }
        let holders = uses.compactMap { use in
            isNewHolder(use, at: address, to: name, since: change, isLeased: isLeased).map {
                (use, $0)
            }
        }
        return holders.allSatisfy(\.1) ? holders.first?.0 : nil
    }

    /// Whether a use is newer than the change, and under another name; `nil` if it tells nothing of
    /// who has the address. Many records may lead to one address, unless they stand for leases.
    private func isNewHolder(
        _ use: AddressUse, at address: ScopedAddress, to name: DomainName,
        since change: ChangeTime, isLeased: Bool
    ) -> Bool? {
        switch use.usedBy {
        case .host, .otherHostLink: return false
        case .guest(let id, _, _, _) where use.useKind == .guest:
            guard let entry = state.guests[id],
                let acquiredOrder = entry.addressStamps[state.publishedAddress(for: address)]?.order
            else { return nil }
            return change.isAcquiredLater(acquiredOrder, id) && entry.nameStamps[name] == nil
        case .claim(let claim) where use.useKind == .claim:
            return claim.grantedAtIndex + state.orderOffset > change.order
                && claim.grantedAtSeconds >= change.seconds
        case .entry(let entry) where !entry.isNote:
            return entry.order > change.order && entry.name != name
        case .keyRecord(let key, _) where isLeased:
            return (use.sinceSeconds ?? 0) >= change.seconds && key.owner != name
        default: return nil
        }
    }
}
