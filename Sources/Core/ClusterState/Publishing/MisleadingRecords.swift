package import Inventory
package import Records
import Zones

/// Finds a provider's outdated records that now lead to another guest than the one they were
/// written for. The brake must not hold these.
///
/// A record does not say whose it was, and a guest that was only renamed or left out must not count
/// as another. So the guest at a record's address or target is another one if others claim the
/// record's name, if it came after the record became outdated, or if it has always had other names.
package struct MisleadingRecords {
    private let state: ReplicatedState
    private let provider: String

    /// Do not keep the value for long: it retains a copy of the state.
    package init(at provider: String, in state: ReplicatedState) {
        self.state = state
        self.provider = provider
    }

    /// The owners of those sets that mislead. The cost does not depend on the number of guests.
    ///
    /// - Parameter sets: as the provider has them now.
    package func owners(among sets: some Sequence<RecordSet>) -> Set<DomainName> {
        Set(sets.filter(misleads).map(\.key.owner))
    }

    /// A living guest that a record leads to.
    private struct Holder {
        let id: GuestID
        /// The `order` at which it got the address or the name.
        let order: UInt64
        /// It has had the same names at the address since it got it, and not the record's.
        var isUnrelated = false
    }

    private func misleads(_ found: RecordSet) -> Bool {
        let wanted = state.wantedSet(found.key, for: provider)?.data ?? []
        guard let set = found.replacing(found.data.filter { !wanted.contains($0) }) else {
            return false
        }
        let name = set.key.type == .ptr ? set.hostName : set.key.owner
        let present = Self.addresses(in: set).flatMap { holders(of: $0, formerly: name) }
        let claimants = state.zones.guests(claiming: name)
        let since = state.providers[provider]?.pending[set.key].map { $0 + state.orderOffset }
        return (present + targetHolders(set)).contains { holder in
            guard claimants.isEmpty else { return !claimants.contains(holder.id) }
            // A set that is not pending may be from a lost state, in which guests had other names.
            guard let since else { return false }
            return holder.isUnrelated || holder.order >= since
        }
    }

    /// The guests at an address, which is as the provider gets it, in the routing domain of `name`.
    private func holders(of address: IPAddress, formerly name: DomainName) -> [Holder] {
        let naming = state.settings.naming
        let domain = naming.mapping(holding: name)?.routingDomain ?? .global
        let view = state.settings.providers[provider]?.view?.selection ?? SelectionRules()
        return view.sources(of: address).flatMap { published in
            let ids = naming.selection.sources(of: published).flatMap {
                state.guests(using: ScopedAddress($0, in: domain))
            }
            return ids.compactMap {
                holder($0, of: ScopedAddress(published, in: domain), formerly: name)
            }
        }
    }

    private func holder(_ id: GuestID, of address: ScopedAddress, formerly name: DomainName)
        -> Holder?
    {
        guard let entry = state.guests[id], let order = entry.addressStamps[address]?.order
        else { return nil }
        let type: RecordType = address.address.isIPv4 ? .a : .aaaa
        let published = entry.nameStamps.filter {
            let data = state.zones.set(RecordSetKey(owner: $0.key, type: type))?.data ?? []
            return data.contains(address.address.octets)
        }
        // A clone claims a name that stays with its original.
        let names = published.isEmpty ? entry.nameStamps : published
        let hasKeptNames = !names.isEmpty && names.values.allSatisfy { $0.order <= order }
        return Holder(
            id: id, order: order, isUnrelated: hasKeptNames && entry.history.lostNames[name] == nil)
    }

    /// The guests that have the name which a CNAME set leads to.
    private func targetHolders(_ set: RecordSet) -> [Holder] {
        guard set.key.type == .cname, let target = DomainName(wire: set.data[0]) else { return [] }
        return state.zones.occupants(of: target).compactMap { id in
            guard let entry = state.guests[id], entry.goneAtSeconds == nil else { return nil }
            return entry.nameStamps[target].map { Holder(id: id, order: $0.order) }
        }
    }

    /// The addresses in an A or AAAA set, or the one that a PTR set is about.
    private static func addresses(in set: RecordSet) -> [IPAddress] {
        switch set.key.type {
        case .a, .aaaa: set.data.compactMap { IPAddress(octets: $0) }
        case .ptr: IPAddress(reverseName: set.key.owner).map { [$0] } ?? []
        default: []
        }
    }
}

extension SelectionRules {
    /// The addresses that are published as this one.
    fileprivate func sources(of address: IPAddress) -> [IPAddress] {
        let untranslated = translations.compactMap {
            Translation(seen: $0.published, published: $0.seen)?.translate(address)
        }
        return (untranslated + [address]).filter { published(for: $0) == address }
    }
}
