package import Inventory

extension ReplicatedState {
    /// The address that programs should reach a guest at, with its name if it has one.
    ///
    /// An address with a name goes first, then one of the interface that the notes name, then IPv4,
    /// then the interface with a gateway, the first interface, the configured address, the oldest.
    /// `nil` if the guest has none of its own, or is hidden, ignored or left out.
    package func primaryAddress(of id: GuestID) -> (address: IPAddress, name: DomainName?)? {
        guard let entry = guests[id], entry.hiding == nil, entry.goneAtSeconds == nil else {
            return nil
        }
        let guest = entry.guest
        guard !guest.isTemplate, !guest.settings.isIgnored,
            settings.naming.objection(to: guest) == nil
        else { return nil }
        let candidates = entry.verdicts(under: settings.naming).compactMap { verdict in
            let name = name(of: verdict.address, for: id)
            return name != nil || isReachable(guest, by: verdict)
                ? (rank: entry.rank(of: verdict, isNamed: name != nil), verdict.address, name) : nil
        }
        let best = candidates.min { $0.rank.lexicographicallyPrecedes($1.rank) }
        return best.map { ($0.1.address, $0.2) }
    }

    /// Whether an address without a DNS name is usable, and leads to this guest and no other.
    private func isReachable(_ guest: Guest, by verdict: AddressVerdict) -> Bool {
        switch verdict.outcome {
        case .accepted, .withheld(.unnamedNetwork): break
        case .floating, .withheld: return false
        }
        let filter = settings.naming.mapping(for: verdict.address)?.filter
        let used = ScopedAddress(verdict.found.address.address, in: verdict.address.routingDomain)
        return filter?.objection(to: guest) == nil
            && addressTable.entry(of: used).holder?.guest == guest.id
    }
}

extension GuestEntry {
    /// The sort key for choosing the primary address; the lexicographically lowest wins.
    fileprivate func rank(of verdict: AddressVerdict, isNamed: Bool) -> [UInt64] {
        let interface = guest.interfaces.first { $0.key == verdict.interface }
        let address = verdict.found.address.address
        let preferences = [
            isNamed, guest.settings.primaryMAC.map { $0 == interface?.mac } ?? true,
            address.isIPv4, interface?.isLinkDown != true,
            interface?.gateways.contains { $0.family == address.family } ?? false,
        ]
        return preferences.map { $0 ? 0 : 1 } + [
            UInt64(verdict.interface.dropFirst("net".count)) ?? .max,
            interface?.isConfigured(address) ?? false ? 0 : 1,
            addressStamps[verdict.address]?.order ?? .max,
        ]
    }
}
