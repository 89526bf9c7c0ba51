package import Inventory
package import Planning

extension ReplicatedState {
    /// Every guest that an IPAM server should show.
    package var ipamGuests: [GuestID: IPAMGuest] {
        let table = addressTable
        let holders = guestAddresses.existing.shared.map { ($0, table.entry(of: $0).holder) }
        let shared = Dictionary(uniqueKeysWithValues: holders)
        return guests.keys.reduce(into: [:]) { $0[$1] = ipamGuest($1, cachedHolders: shared) }
    }

    /// The guests that IPAM servers should show, and those that they should not.
    package var ipamPlanRequest: IPAMPlanRequest {
        var request = IPAMPlanRequest(.bringIntoStep, guests: ipamGuests)
        request.firstSite = sites.first
        request.sites = sites.all
        for (id, entry) in guests where request.guests[id] == nil && entry.movedTo == nil {
            request.leftOut.insert(id)
            if entry.guest.isInTransition || entry.arrival.source != nil {
                request.unsettled.insert(id.vmid)
            }
        }
        request.claims = ClaimedAddresses(
            claimedAddresses(for: Array(claimStore.allocations.all.values)))
        if let history = ReverseNameHistory(self) {
            request.names = request.guests.mapValues { history.names(of: $0) }
        }
        return request
    }

    /// A guest as an IPAM server should show it; `nil` if it should not: templates, and guests that
    /// the notes or the settings leave out. A destroyed one is shown until the grace time is over.
    ///
    /// - Parameter holders: of addresses that many guests have, so that each is looked up once.
    package func ipamGuest(
        _ id: GuestID, cachedHolders holders: [ScopedAddress: AddressUse?] = [:]
    ) -> IPAMGuest? {
        guard let entry = guests[id] else { return nil }
        let publication = entry.publication(under: settings.naming, rules)
        guard !publication.findings.contains(where: \.excludesGuestFromIPAM) else { return nil }
        let guest = entry.guest
        var result = IPAMGuest(
            id: id, kind: guest.kind, name: guest.name ?? guest.syntheticName,
            runState: entry.goneAtSeconds == nil ? guest.runState : .stopped)
        result.virtualCPUs = guest.virtualCPUs
        result.memoryBytes = guest.memoryBytes
        result.diskBytes = guest.diskBytes
        result.tags = Set(guest.tags + guest.settings.tags).sorted()
        result.node = guest.node
        result.isDestroyed = entry.goneAtSeconds != nil
        result.missingAddresses = Set(entry.history.keptAtIPAM.keys.map(\.address))
        result.endedAddresses = guest.endedAddresses
        result.comment = guest.isCommentWithheld ? nil : guest.comment
        let names = names(of: publication, id)
        let verdicts = Dictionary(
            grouping: entry.verdicts(under: settings.naming).filter(\.isListedAtIPAM),
            by: \.interface)
        let interfaces = guest.interfaces.filter { !$0.isOtherNIC || verdicts[$0.key] != nil }
        result.interfaces = interfaces.map { interface in
            IPAMGuest.Interface(
                key: interface.key, mac: interface.mac, vlan: interface.vlan,
                isEnabled: !interface.isLinkDown,
                addresses: (verdicts[interface.key] ?? []).map { verdict in
                    let address = ScopedAddress(
                        verdict.found.address.address, in: interface.routingDomain)
                    let holder = holders[address] ?? addressTable.entry(of: address).holder
                    let isBlocked = holder?.blocksAtIPAMServers(
                        of: id, isDestroyed: result.isDestroyed)
                    return IPAMGuest.Address(
                        scoped: address, prefixLength: verdict.found.address.prefixLength,
                        name: names[verdict.address],
                        rival: isBlocked ?? true ? holder?.description ?? "another guest" : nil)
                })
        }
        result.primary = result.primaryAddresses(on: guest.settings.primaryMAC)
        return result
    }

    /// The first published name of each address.
    private func names(
        of publication: Publication, _ id: GuestID
    ) -> [ScopedAddress: DomainName] {
        publication.claims.reduce(into: [:]) { names, claim in
            guard case .host(let name, let address, _, _) = claim, names[address] == nil,
                withholdingReason(for: claim, of: id) == nil
            else { return }
            names[address] = name
        }
    }
}

extension IPAMGuest {
    /// The first address of each family, on the interface that the notes name, or else on the only
    /// one that has addresses. Empty if several have some and the notes name none.
    fileprivate func primaryAddresses(on mac: MACAddress?) -> [ScopedAddress] {
        let candidates = interfaces.filter { !$0.addresses.isEmpty }
        let chosen = mac.map { mac in candidates.filter { $0.mac == mac } } ?? candidates
        guard chosen.count == 1, let addresses = chosen.first?.addresses.map(\.scoped) else {
            return []
        }
        return AddressFamily.allCases.compactMap { family in
            addresses.first { $0.address.family == family }
        }
    }
}

extension AddressVerdict {
    /// Whether IPAM servers list the address: it is the guest's own, even if DNS uses another NIC.
    fileprivate var isListedAtIPAM: Bool {
        switch outcome {
        case .accepted, .withheld(.notPrimary): true
        case .floating, .withheld: false
        }
    }
}

extension Publication.Finding {
    /// Whether the finding excludes the whole guest from IPAM servers.
    fileprivate var excludesGuestFromIPAM: Bool {
        switch reason {
        case .template, .ignored, .inTransition, .moved, .leftOut(_, nil): subject == "guest"
        default: false
        }
    }
}
