package import Inventory

/// Puts the addresses that were seen inside a guest on the interfaces that Proxmox gave it.
///
/// Interfaces are matched by MAC address. A sub-interface or bond (ens18.30, bond0) has that of the
/// interface below it, and keeps its own name as device. A container's interface with another one,
/// or without one in a configuration written by hand, is matched by name. What is left becomes an
/// extra NIC, unless it is an inner network. Link-local addresses are kept; `AddressSelection`
/// judges kinds of addresses.
package enum AddressMatch {
    /// The interfaces with the addresses that were seen on them. An address that was seen replaces
    /// the same address from the configuration.
    package static func attach(
        _ observed: [ObservedInterface], to interfaces: [GuestInterface],
        origin: GuestAddress.Origin
    ) -> [GuestInterface] {
        match(observed, to: interfaces, origin: origin).interfaces
    }

    /// Puts observed addresses on the interfaces, and reports whether they exceed a guest's limit.
    /// Then the first are kept, in the order of interfaces and addresses, for a stable result.
    package static func match(
        _ observed: [ObservedInterface], to interfaces: [GuestInterface],
        origin: GuestAddress.Origin
    ) -> (interfaces: [GuestInterface], isCrowded: Bool) {
        var matches = Matches(interfaces, ordered: origin == .agent ? observed : [])
        var others = observed.filter { !matches.matchByMAC($0, origin: origin) }
        // A VM's agent reports names that the guest chose, not Proxmox.
        if origin == .host { others = others.filter { !matches.matchByName($0) } }
        others.removeAll { NICName.isInner($0.name) }
        matches.settle()
        if let bridge = matches.matchBridge(others, origin: origin) {
            others.removeAll { $0 == bridge }
        }
        matches.settle()
        for seen in others { matches.matchVirtualRouter(seen, origin: origin) }
        matches.addOtherNICs(others, origin: origin)
        matches.settle()
        return (matches.interfaces, matches.isCrowded)
    }

    /// Whether an address other than a link-local one was seen: then the guest has finished
    /// configuring itself.
    package static func isSettled(_ interfaces: [GuestInterface]) -> Bool {
        let addresses = interfaces.flatMap(\.addresses).filter(\.origin.isObserved)
        return addresses.contains { !$0.address.address.isLinkLocal }
    }
}

/// The working state of `AddressMatch`: a guest's NICs and the addresses matched so far.
private struct Matches {
    private(set) var interfaces: [GuestInterface]
    /// More addresses were found than there was room for.
    private(set) var isCrowded = false
    private let indexByMAC: [MACAddress: Int]
    /// The IPv6 addresses that a Linux guest lists last in their prefix, and so are likely stable.
    private let listedLast: Set<IPAddress>
    /// The IPv4 addresses that a Linux guest lists first in their network.
    private let primaries: Set<IPAddress>
    /// The interfaces that were seen with their own MAC address.
    private var foundByMAC: Set<Int> = []
    /// Addresses that were found and are not on the interfaces yet, by interface.
    private var found: [Set<GuestAddress>]
    /// How many more addresses fit within the limit for one guest.
    private var room = Bounds.guestAddresses

    /// - Parameter ordered: What was observed, if its addresses are in the guest's own order.
    init(_ interfaces: [GuestInterface], ordered: [ObservedInterface]) {
        self.interfaces = interfaces
        listedLast = ordered.listedLast
        primaries = ordered.primaries
        found = interfaces.map { _ in [] }
        let pairs = interfaces.enumerated().compactMap { index, interface in
            interface.mac.map { ($0, index) }
        }
        // Two interfaces with one MAC are a mistake; the first gets the addresses.
        indexByMAC = Dictionary(pairs) { first, _ in first }
    }

    /// Assigns the observed addresses to the NIC with the same MAC address; `false` if there is
    /// none.
    mutating func matchByMAC(_ seen: ObservedInterface, origin: GuestAddress.Origin) -> Bool {
        guard let index = seen.mac.flatMap({ indexByMAC[$0] }) else { return false }
        foundByMAC.insert(index)
        if interfaces[index].guestName == nil, !NICName.isSubInterface(seen.name) {
            interfaces[index].guestName = seen.name
        }
        found[index].formUnion(
            seen.addresses.map { GuestAddress($0, origin: origin, device: seen.name) })
        return true
    }

    /// Matches a container's interface, which has the name that Proxmox gave it.
    mutating func matchByName(_ seen: ObservedInterface) -> Bool {
        guard let index = interfaces.firstIndex(where: { $0.guestName == seen.name }),
            !foundByMAC.contains(index)
        else { return false }
        found[index].formUnion(
            seen.addresses.map { GuestAddress($0, origin: .host, device: seen.name) })
        return true
    }

    /// A guest may have its address on its own bridge or bond, to which systemd gives another MAC
    /// address than the interface below has. If there is only one such bridge, and only one
    /// interface without an address, that interface gets the bridge's addresses.
    ///
    /// Returns that bridge.
    mutating func matchBridge(
        _ others: [ObservedInterface], origin: GuestAddress.Origin
    ) -> ObservedInterface? {
        let bridges = others.filter { seen in
            NICName.isBridge(seen.name) && seen.mac?.isVirtualRouter == false
                && seen.addresses.contains { !$0.address.isLinkLocal }
        }
        let bare = foundByMAC.filter { index in
            !interfaces[index].addresses.contains {
                $0.origin.isObserved && !$0.address.address.isLinkLocal
            }
        }
        guard bridges.count == 1, let bridge = bridges.first, bare.count == 1,
            let index = bare.first
        else { return nil }
        found[index].formUnion(
            bridge.addresses.map { GuestAddress($0, origin: origin, device: bridge.name) })
        return bridge
    }

    /// Adds the NICs that have a MAC address of their own, and an address beyond the link.
    mutating func addOtherNICs(_ others: [ObservedInterface], origin: GuestAddress.Origin) {
        var nics: [String: (nic: GuestInterface, found: Set<GuestAddress>)] = [:]
        for seen in others.sorted(by: { $0.name < $1.name }) {
            guard let mac = seen.mac, mac.bits != 0, !mac.isVirtualRouter,
                seen.addresses.contains(where: { !$0.address.isLinkLocal })
            else { continue }
            let nic = GuestInterface(otherNIC: seen.name, mac: mac)
            nics[nic.key, default: (nic, [])].found.formUnion(
                seen.addresses.map { GuestAddress($0, origin: origin, device: seen.name) })
        }
        for (_, other) in nics.sorted(by: { $0.key < $1.key }).prefix(Bounds.otherNICs) {
            interfaces.append(other.nic)
            found.append(other.found)
        }
    }

    /// Assigns each address of a VRRP interface, which has its own MAC address, to the NIC whose
    /// network contains it, or to the only NIC.
    mutating func matchVirtualRouter(_ seen: ObservedInterface, origin: GuestAddress.Origin) {
        guard let mac = seen.mac, mac.isVirtualRouter, indexByMAC[mac] == nil else { return }
        // Each address is compared with all others, so no more than the limit are tried.
        if seen.addresses.count > Bounds.guestAddresses { isCrowded = true }
        for address in seen.addresses.sorted().prefix(Bounds.guestAddresses) {
            guard let index = indexOfInterface(below: address.address) else { continue }
            found[index].insert(
                GuestAddress(address, origin: origin, device: seen.name, deviceMAC: mac))
        }
    }

    private func indexOfInterface(below address: IPAddress) -> Int? {
        var best: (index: Int, length: Int)?
        for (index, interface) in interfaces.enumerated() {
            for own in interface.addresses where own.origin.isObserved && own.deviceMAC == nil {
                let network = own.address.network
                guard network.contains(address), network.prefixLength > (best?.length ?? -1) else {
                    continue
                }
                best = (index, network.prefixLength)
            }
        }
        return best?.index ?? (interfaces.count == 1 ? 0 : nil)
    }

    /// Adds the found addresses to the interfaces, as far as there is room.
    mutating func settle() {
        for index in found.indices where !found[index].isEmpty {
            let added = found[index].sorted().prefix(room).map { [listedLast, primaries] found in
                var found = found
                found.isListedLast = listedLast.contains(found.address.address)
                found.isPrimary = primaries.contains(found.address.address)
                return found
            }
            if added.count < found[index].count { isCrowded = true }
            room -= added.count
            found[index] = []
            interfaces[index].add(seen: added)
        }
    }
}
