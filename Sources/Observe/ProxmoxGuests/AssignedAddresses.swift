package import Inventory

/// The addresses that Proxmox's own IPAM assigned in its software-defined networks. Its DHCP
/// servers give each MAC address one of them for each family.
package struct AssignedAddresses: Hashable, Sendable {
    private struct Assignment: Hashable {
        let zone: String
        let address: InterfaceAddress
        let hasVMID: Bool
    }

    private var byMAC: [MACAddress: [Assignment]] = [:]
    /// What the DHCP servers answer, from Proxmox's MAC cache. The API does not show it.
    package var served: [MACAddress: [IPAddress]] = [:]

    package init() {}

    /// Adds an entry of the list. Gateways have no MAC address and are left out, as are entries
    /// that cannot be read.
    package mutating func add(
        _ address: String, in network: String, of zone: String, mac: String?, hasVMID: Bool = true
    ) {
        guard let mac = mac.flatMap({ MACAddress($0) }), let network = CIDR(network),
            let address = IPAddress(address), network.contains(address),
            let assigned = InterfaceAddress(address, prefixLength: network.prefixLength)
        else { return }
        byMAC[mac, default: []].append(Assignment(zone: zone, address: assigned, hasVMID: hasVMID))
    }

    /// The addresses assigned to a guest's interfaces, by key (`net0`). An interface that was moved
    /// to a bridge outside the zone no longer has its address there. Proxmox assigns an address of
    /// every subnet, also to a container that never asks for it.
    ///
    /// - Parameter zone: returns the zone of a bridge, `nil` if it is no vnet.
    package func addresses(
        of guest: GuestConfiguration, zone: (String) -> String?
    ) -> [String: [InterfaceAddress]] {
        guard !byMAC.isEmpty else { return [:] }
        return guest.interfaces.reduce(into: [:]) { found, interface in
            guard let zone = interface.bridge.flatMap(zone), let mac = interface.mac else { return }
            let families =
                guest.leasedFamilies.map { $0[interface.key] ?? [] } ?? AddressFamily.allCases
            let addresses = families.compactMap { address(of: mac, in: zone, family: $0) }
                .sorted()
            if !addresses.isEmpty { found[interface.key] = addresses }
        }
    }

    /// The entry of one family that Proxmox serves, which is the one added last. If the cache names
    /// none, an entry without a VMID goes first, since a person added it after Proxmox made the
    /// guest's own; then the lowest address.
    private func address(of mac: MACAddress, in zone: String, family: AddressFamily)
        -> InterfaceAddress?
    {
        let given = byMAC[mac, default: []].filter {
            $0.zone == zone && $0.address.address.family == family
        }
        let cached = given.filter { served[mac, default: []].contains($0.address.address) }
        return [cached, given.filter { !$0.hasVMID }, given].first { !$0.isEmpty }?
            .map(\.address).min()
    }
}

extension GuestInterface {
    /// The interface with the addresses that Proxmox assigned. Beside a fixed address of the same
    /// family, such an address is a reservation that nobody uses.
    package func assigned(_ given: [InterfaceAddress]) -> GuestInterface {
        guard !given.isEmpty else { return self }
        var interface = self
        let fixed = Set(addresses.map(\.address.address.family))
        interface.addresses += given.filter { !fixed.contains($0.address.family) }
            .map { GuestAddress($0, origin: .configured) }
        interface.addresses.sort()
        return interface
    }
}
