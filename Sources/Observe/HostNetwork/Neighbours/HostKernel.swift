import Bridging
import Glibc
package import Inventory

/// Unprivileged netlink queries for the host's addresses, neighbours and bridge ports. What cannot
/// be read counts as absent.
package enum HostKernel {
    /// An IP address of this host, with the interface that has it.
    package struct OwnAddress: Hashable, Sendable {
        package let address: InterfaceAddress
        /// The name of the interface that has the address.
        package let link: String
    }

    /// The host's addresses that lie in a network, without those of loopback and the like.
    package static func ownAddresses(in network: CIDR) -> [OwnAddress] {
        addresses().filter {
            network.contains($0.address.address)
                && AddressClass.rejection(of: $0.address.address) == nil
        }.compactMap { found in
            var name = [CChar](repeating: 0, count: Int(IF_NAMESIZE))
            guard if_indextoname(UInt32(bitPattern: found.link), &name) != nil else { return nil }
            let octets = name.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:))
            return OwnAddress(address: found.address, link: String(decoding: octets, as: UTF8.self))
        }
    }

    /// The MAC address that the neighbour table has for an address, and how long ago it answered.
    package static func neighbour(at address: IPAddress) -> (mac: MACAddress, age: Duration)? {
        let all = (try? NetlinkSocket().list(neighbours(like: address)) { Neighbour($0) }) ?? []
        return all.filter { $0.address == address }.min { $0.age < $1.age }
            .map { ($0.mac, .milliseconds(10 * Int($0.age))) }
    }

    /// The IPv4 neighbours that the kernel has on a link, keyed by address.
    package static func neighbours(on link: String) -> [IPAddress: MACAddress] {
        let index = Int32(bitPattern: if_nametoindex(link))
        let all = (try? NetlinkSocket().list(.neighbours) { Neighbour($0) }) ?? []
        return Dictionary(all.filter { $0.link == index }.map { ($0.address, $0.mac) }) { $1 }
    }

    /// Whether the kernel's ARP or neighbour discovery for an address still waits for an answer.
    package static func isResolving(for address: IPAddress) -> Bool {
        let open = try? NetlinkSocket().list(neighbours(like: address)) { Neighbour.unanswered($0) }
        return open?.contains(address) ?? false
    }

    private static func neighbours(like address: IPAddress) -> NetlinkRequest {
        address.isIPv4 ? .neighbours : .ipv6Neighbours
    }

    /// The MAC address of the host's interface that has `address`; `nil` if none has it, or if
    /// `other` is the host's too, as when two of its NICs are on one segment.
    package static func ownMAC(at address: IPAddress, against other: MACAddress) -> MACAddress? {
        let links = (try? NetlinkSocket().list(.links) { LinkWithMAC($0) }) ?? []
        guard !links.contains(where: { $0.mac == other }),
            let own = addresses().first(where: { $0.address.address == address })
        else { return nil }
        return links.first { $0.index == own.link }?.mac
    }

    /// Whether a bridge reaches a MAC address through a port of this guest; `nil` if none of the
    /// guest's bridges knows it, or the guest does not run on this host.
    package static func isBehindPort(ofGuest vmid: UInt32, _ mac: MACAddress) -> Bool? {
        guard let kernel = try? NetlinkSocket(), let table = try? LinkTable(askedOf: kernel) else {
            return nil
        }
        let verdicts = table.guestPorts.filter { $0.vmid == vmid }.compactMap {
            table.isLastSeen(mac, at: table[$0.index], askedOf: kernel)
        }
        return verdicts.isEmpty ? nil : verdicts.contains(true)
    }

    private static func addresses() -> [LinkAddress] {
        (try? NetlinkSocket().list(.ownAddresses) { LinkAddress($0, namespace: nil) }) ?? []
    }
}
