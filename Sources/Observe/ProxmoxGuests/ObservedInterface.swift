package import Inventory

/// An interface as the guest's operating system has it.
package struct ObservedInterface: Hashable, Sendable {
    /// The name inside the guest, which may be any text.
    package let name: String
    /// The interface's MAC address; `nil` if it has none, as with a tunnel.
    package let mac: MACAddress?
    /// All its addresses, link-local ones included.
    package let addresses: [InterfaceAddress]

    package init(name: String, mac: MACAddress?, addresses: [InterfaceAddress]) {
        self.name = name
        self.mac = mac
        self.addresses = addresses
    }
}

extension [ObservedInterface] {
    /// The last of several IPv6 addresses in each /64 of a Linux guest, which is likely the stable
    /// one: Linux lists the newest first, and creates temporary addresses after the stable one.
    var listedLast: Set<IPAddress> {
        Set(linuxGroups { $0.prefixLength == 64 }.compactMap(\.last?.address))
    }

    /// The first of several IPv4 addresses in each network of a Linux guest. Linux lists the
    /// primary address before those that were added to it.
    var primaries: Set<IPAddress> {
        Set(linuxGroups { $0.address.isIPv4 }.compactMap(\.first?.address))
    }

    /// The addresses of an interface that share a network, in the order of a Linux guest; none for
    /// another system, whose order says nothing.
    private func linuxGroups(where isWanted: (InterfaceAddress) -> Bool) -> [[InterfaceAddress]] {
        guard contains(where: { $0.name == "lo" }) else { return [] }
        return flatMap { seen in
            let wanted = seen.addresses.filter { isWanted($0) && $0.address.isUsable }
            return Dictionary(grouping: wanted, by: \.network).values.filter { $0.count > 1 }
        }
    }

    /// Drops the temporary IPv6 addresses of Windows (RFC 8981), which reports them as /128 beside
    /// the lasting /64. Elsewhere such an address is a lease of DHCPv6.
    ///
    /// - Parameter isWindows: the guest's configuration says so. The name of its loopback does too.
    package func withoutTemporaryAddresses(isWindows: Bool) -> [ObservedInterface] {
        guard isWindows || contains(where: { $0.name.hasPrefix("Loopback Pseudo-Interface") })
        else { return self }
        return map { seen in
            let prefixes = Set(seen.addresses.filter { $0.prefixLength == 64 }.map(\.network))
            let lasting = seen.addresses.filter { found in
                guard case .v6(let address) = found.address, found.prefixLength == 128,
                    address.low >> 32 != 0,
                    let prefix = InterfaceAddress(found.address, prefixLength: 64)?.network
                else { return true }
                return !prefixes.contains(prefix)
            }
            return ObservedInterface(name: seen.name, mac: seen.mac, addresses: lasting)
        }
    }
}
