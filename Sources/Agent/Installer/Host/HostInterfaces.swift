import ChildProcesses
import Control
import Glibc
import GuardedFiles
import Inventory

/// The addresses of this host, and the networks that guests may be in.
struct HostInterfaces {
    /// An address of an interface, with its network.
    struct Entry: Hashable {
        let interface: String
        let address: IPAddress
        let network: CIDR
    }

    let entries: [Entry]
    /// Whether guests can be on an interface.
    let isGuestBridge: (String) -> Bool

    /// Reads the interfaces of this host from the kernel.
    static func current() -> HostInterfaces {
        var entries: [Entry] = []
        var first: UnsafeMutablePointer<ifaddrs>?
        if getifaddrs(&first) == 0 {
            defer { freeifaddrs(first) }
            var next = first
            while let entry = next?.pointee {
                if let found = Entry(entry), !entries.contains(found) { entries.append(found) }
                next = entry.ifa_next
            }
        }
        let switched = switchInterfaces()
        return HostInterfaces(entries: entries) { name in
            isBridge(name) || switched.contains(name) || name.hasPrefix("vmbr")
        }
    }

    /// Addresses that others can reach, in the kernel's order.
    var addresses: [IPAddress] {
        var seen: Set<IPAddress> = []
        return entries.map(\.address).filter { seen.insert($0).inserted }
    }

    /// The networks on bridges that guests can be on. If there are none, those of all interfaces.
    var candidates: [GuestNetwork] {
        let wide = entries.filter { $0.network.prefixLength < $0.address.bitWidth }
        let bridged = wide.filter { isGuestBridge($0.interface) }
        var seen: Set<CIDR> = []
        return (bridged.isEmpty ? wide.filter { !Self.isForeign($0.interface) } : bridged)
            .filter { seen.insert($0.network).inserted }
            .map { GuestNetwork(network: $0.network, place: $0.interface) }
    }

    /// The candidates without global IPv6 prefixes that the provider may replace. Addresses there
    /// inherit the IPv4 name, so only a link without IPv4 needs such a prefix mapped.
    ///
    /// - Parameter fixed: the host's static addresses, whose prefixes last.
    /// - Parameter known: the agent's networks, which show IPv4 on links where only guests have it.
    func lastingCandidates(fixed: Set<IPAddress>, known: [NetworkSummary]) -> [GuestNetwork] {
        var ipv4Links = Set(entries.filter(\.address.isIPv4).map(\.interface))
        for summary in known where CIDR(summary.prefix)?.network.isIPv4 == true {
            let tag = summary.vlan.map { ".\($0)" } ?? ""
            ipv4Links.formUnion(summary.bridges.map { $0 + tag })
        }
        return candidates.filter { candidate in
            let prefix = candidate.network
            return prefix.network.isIPv4 || AddressClass.isUniqueLocal(prefix.network)
                || fixed.contains(where: prefix.contains) || !ipv4Links.contains(candidate.place)
        }
    }

    /// Whether it is a bridge, or a VLAN on top of one, that was not made by another program.
    private static func isBridge(_ name: String) -> Bool {
        let folder = "/sys/class/net/\(name)"
        let lower = name.split(separator: ".").first.map(String.init) ?? name
        return !isForeign(name)
            && ([folder, "/sys/class/net/\(lower)"] + lowerInterfaces(folder))
                .contains { access("\($0)/bridge", F_OK) == 0 }
    }

    /// The bridges of Open vSwitch and their internal ports, which sysfs does not show as such.
    private static func switchInterfaces() -> [String] {
        let result = try? ChildProgram(named: "ovs-vsctl")?.execute(
            ["--bare", "--columns=name", "find", "Interface", "type=internal"],
            deadline: .seconds(5))
        return String(decoding: result?.output ?? [], as: UTF8.self).split(separator: "\n")
            .map(String.init)
    }

    /// The sysfs paths of the devices underneath an interface, such as a VLAN's parent.
    private static func lowerInterfaces(_ folder: String) -> [String] {
        (FolderListing.names(in: folder) ?? []).filter { $0.hasPrefix("lower_") }
            .map { "\(folder)/\($0)" }
    }

    /// Whether Docker, libvirt or a similar program made it, so that no guest of Proxmox is on it.
    private static func isForeign(_ name: String) -> Bool {
        let isNetworkOfDocker =
            name.hasPrefix("br-") && name.count == 15 && name.dropFirst(3).allSatisfy(\.isHexDigit)
        return isNetworkOfDocker
            || ["docker", "virbr", "lxcbr", "podman", "cni", "fwbr", "wg", "tailscale", "tun"]
                .contains(where: name.hasPrefix)
    }
}

extension HostInterfaces.Entry {
    /// `nil` without an IP address, or with one that only this host or link can use.
    fileprivate init?(_ entry: ifaddrs) {
        guard let address = IPAddress(entry.ifa_addr), !address.isLocal,
            let mask = IPAddress(entry.ifa_netmask)
        else { return nil }
        let length = mask.octets.reduce(0) { $0 + $1.nonzeroBitCount }
        guard let network = CIDR(address, prefixLength: length) else { return nil }
        self.init(interface: String(cString: entry.ifa_name), address: address, network: network)
    }
}
