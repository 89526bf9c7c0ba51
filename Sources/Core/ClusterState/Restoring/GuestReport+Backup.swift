import Inventory

extension GuestReport {
    /// Adds what only a restored backup knows: the leases, and each NIC's addresses of an IP
    /// version of which the new cluster has learnt nothing else.
    mutating func complete(from backup: Guest, atSeconds now: UInt64) {
        let isUnobserved = !guest.hasBeenObserved
        var isUnchanged = true
        for (index, var nic) in guest.interfaces.enumerated() {
            let former =
                backup.interfaces.first(where: nic.isSameNIC) ?? GuestInterface(key: nic.key)
            // The backup's IPv6 addresses belong to the link that the NIC was on.
            let hasMoved =
                !former.addresses.isEmpty
                && !nic.hasConfiguredLink(of: former)
            let families = (hasMoved ? [.ipv4] : AddressFamily.allCases).filter {
                isUnobserved && !nic.contradicts(former, family: $0)
            }
            if nic.addressesBeforeMove.isEmpty {
                nic.addressesBeforeMove = former.addressesBeforeMove
            }
            let isKept = { (address: IPAddress) in families.contains(address.family) }
            nic.addresses.removeAll { isKept($0.address.address) }
            nic.addresses = (nic.addresses + former.addresses.filter { isKept($0.address.address) })
                .sorted()
            nic.heard.removeAll { isKept($0.address) }
            nic.heard = (nic.heard + former.heard.filter { isKept($0.address) }).sorted {
                $0.address < $1.address
            }
            if nic.ended.isEmpty {
                nic.ended = former.ended.filter { isKept($0.found.address.address) }
            }
            var leased = nic.plainAddresses
            nic.guestName = nic.guestName ?? former.guestName
            leased.formUnion(nic.ended.map(\.found.address.address))
            nic.leases = leased.sorted().compactMap {
                nic.lease(of: $0) ?? former.lease(of: $0)
            }
            guest.interfaces[index] = nic
            isUnchanged = isUnchanged && families.count == 2
        }
        if isUnobserved {
            guest.hasBeenObserved = backup.hasBeenObserved && isUnchanged
            guest.interfaces += backup.interfaces.filter {
                $0.isOtherNIC && !guest.interfaces.map(\.key).contains($0.key)
            }
        }
        if guest.runState == .stopped, guest.interfaces.contains(where: { !$0.leases.isEmpty }) {
            guest.stoppedAtSeconds = guest.stoppedAtSeconds ?? backup.stoppedAtSeconds ?? now
        }
        isChosen = true
    }
}

extension GuestInterface {
    /// The NIC's IP addresses, without their prefixes and origins.
    fileprivate var plainAddresses: Set<IPAddress> { Set(addresses.map(\.address.address)) }

    /// Whether the NIC's addresses of a family show that the backup's are out of date: it has or
    /// uses a new one, or lacks one that it was configured with.
    fileprivate func contradicts(_ former: GuestInterface, family: AddressFamily) -> Bool {
        let used = former.addresses.filter { !$0.isGivenUp }.map(\.address.address)
        return plainAddresses.subtracting(former.plainAddresses)
            .union(Set(heard.filter(\.hasStrongEvidence).map(\.address)).subtracting(used))
            .union(former.plainAddresses.filter(former.isConfigured).subtracting(plainAddresses))
            .contains { $0.family == family }
    }
}
