import Inventory

/// The IPv4 address that each interface of a VM was last seen with, for VMs whose guest agent does
/// not answer.
///
/// An address stays when the kernel forgets its entry, and goes only when another one is seen in
/// its place. IPv6 is left out, since the table does not tell lasting addresses from temporary
/// ones.
struct NeighbourAddresses {
    /// An interface of a guest.
    struct NIC: Hashable {
        let vmid: UInt32
        /// The interface's key in the configuration, such as `net0`.
        let key: String
    }

    /// Addresses from the neighbour table, keyed by VMID and NIC.
    private(set) var addresses: [UInt32: [String: InterfaceAddress]] = [:]

    /// How much later than the present address another one has to be seen to replace it: five
    /// minutes, in hundredths of a second. An interface with two addresses keeps one.
    private static let replacementMargin: UInt32 = 30_000

    /// Updates the addresses from the neighbour table. Returns the guests whose addresses changed.
    ///
    /// - Parameter networks: of the host's own addresses, by link.
    /// - Parameter nics: by MAC address, those that only one interface has.
    /// - Parameter isBehind: whether the bridge last saw the MAC address at that interface, since
    ///   any device can claim to have it.
    mutating func update(
        _ neighbours: [Neighbour], networks: [Int32: [CIDR]], nics: [MACAddress: NIC],
        isBehind: (NIC, MACAddress) -> Bool
    ) -> Set<UInt32> {
        let former = addresses
        let present = Set(nics.values)
        addresses = addresses.reduce(into: [:]) { kept, guest in
            let found = guest.value.filter { present.contains(NIC(vmid: guest.key, key: $0.key)) }
            if !found.isEmpty { kept[guest.key] = found }
        }
        for (mac, seen) in Dictionary(grouping: neighbours, by: \.mac) {
            guard let nic = nics[mac],
                let found = Self.latest(seen, networks, before: self[nic]),
                found != self[nic], isBehind(nic, mac)
            else { continue }
            addresses[nic.vmid, default: [:]][nic.key] = found
        }
        return Set(addresses.keys).union(former.keys).filter { addresses[$0] != former[$0] }
    }

    private subscript(_ nic: NIC) -> InterfaceAddress? { addresses[nic.vmid]?[nic.key] }

    /// The most recently confirmed address among the entries; `before` stays if within
    /// `replacementMargin` of it.
    private static func latest(
        _ seen: [Neighbour], _ networks: [Int32: [CIDR]], before: InterfaceAddress?
    ) -> InterfaceAddress? {
        let found = seen.compactMap { neighbour -> (age: UInt32, address: InterfaceAddress)? in
            // The kernel has neighbours in networks that the host itself is in, and no others.
            let network = networks[neighbour.link]?.first { $0.contains(neighbour.address) }
            guard let length = network?.prefixLength,
                let address = InterfaceAddress(neighbour.address, prefixLength: length)
            else { return nil }
            return (neighbour.age, address)
        }
        guard let newest = found.min(by: { ($0.age, $0.address) < ($1.age, $1.address) }) else {
            return nil
        }
        let known = found.first { $0.address == before }
        if let known, known.age - newest.age < replacementMargin { return before }
        return newest.address
    }
}
