import Bridging
import CNetlink
import Inventory
import ProxmoxGuests

/// The network namespace of a container, found by the pairs of links that join it to the host.
struct ContainerNamespace: Hashable {
    /// A link of the host, and its other end inside.
    struct Pair: Hashable {
        let outside: Int32
        let inside: Int32
    }

    let vmid: UInt32
    /// Its number in the host's namespace. The kernel may give it to another namespace after the
    /// container has stopped.
    let id: Int32
    let pairs: [Pair]

    /// The namespaces of all running containers, by number.
    static func all(in table: LinkTable) -> [Int32: ContainerNamespace] {
        var pairs: [Int32: (vmid: UInt32, pairs: [Pair])] = [:]
        for port in table.guestPorts where port.isContainer {
            guard let link = table[port.index], let number = link.namespaceBelow else { continue }
            pairs[number, default: (port.vmid, [])].pairs.append(
                Pair(outside: link.index, inside: link.below))
        }
        return Dictionary(
            uniqueKeysWithValues: pairs.map { number, found in
                (number, ContainerNamespace(vmid: found.vmid, id: number, pairs: found.pairs))
            })
    }

    /// The interfaces inside, with their addresses; `nil` if the number stands for another
    /// namespace by now.
    func poll(with kernel: some NetlinkClient) throws(HostNetworkError) -> [ObservedInterface]? {
        let links = try kernel.list(.linksInNamespace(namespace: id)) { LinkWithMAC($0) }
        let isSame = pairs.allSatisfy { pair in
            links.contains { $0.index == pair.inside && $0.below == pair.outside }
        }
        guard isSame else { return nil }
        let addresses = try kernel.list(.addresses(namespace: id)) {
            LinkAddress($0, namespace: id)
        }
        let byLink = Dictionary(grouping: addresses, by: \.link)
        // If the container's interface is a port of a bridge inside, the bridge has the addresses.
        // A bridge that systemd made has a MAC address of its own, so take that of the port.
        let ends = links.filter { link in
            link.master != 0 && pairs.contains { $0.inside == link.index }
        }
        let ports = Dictionary(ends.compactMap { end in end.mac.map { (end.master, $0) } }) {
            first, _ in first
        }
        return links.prefix(Bounds.observedAddresses).map { link in
            let found = byLink[link.index, default: []].current.prefix(Bounds.observedAddresses)
            return ObservedInterface(
                name: link.name.cut(toOctets: Bounds.text), mac: ports[link.index] ?? link.mac,
                addresses: Set(found).sorted())
        }.sorted { $0.name < $1.name }
    }
}

/// An address on a link.
struct LinkAddress: Hashable {
    let link: Int32
    let address: InterfaceAddress
    /// Deprecated (RFC 4862 section 5.5.4), as all of a prefix that the provider replaced.
    let isDeprecated: Bool

    /// A duplicate (RFC 4862 section 5.4.5), or still being checked for duplicates.
    private static let unusable = UInt32(IFA_F_DADFAILED | IFA_F_TENTATIVE)
    /// A temporary address for privacy (RFC 8981). For IPv4, the same flag means that it is not the
    /// first address of its network.
    private static let temporary = UInt32(IFA_F_TEMPORARY)
    /// The highest IFA_PROTO value of the kernel's own addresses. A higher one marks a program that
    /// moves the address between machines, such as keepalived.
    private static let highestKernelProtocol = UInt8(IFAPROT_KERNEL_LL)

    /// Reads the body of an RTM_NEWADDR; `nil` for what cannot be used, and for an address of any
    /// other namespace.
    ///
    /// - Parameter namespace: its number, `nil` for our own.
    init?(_ body: ArraySlice<UInt8>, namespace: Int32?) {
        guard let prefix = body.u8(at: 1), let shortFlags = body.u8(at: 2),
            let link = body.i32(at: 4)
        else { return nil }
        var flags = UInt32(shortFlags)
        var (local, remote): (IPAddress?, IPAddress?)
        var found: Int32?
        var isCarried = false
        for (type, value) in NetlinkAttributes(body, after: 8) {
            switch type {
            case Int(IFA_LOCAL): local = IPAddress(octets: value)
            case Int(IFA_ADDRESS): remote = IPAddress(octets: value)
            case Int(IFA_FLAGS): flags = value.u32() ?? flags
            case Int(IFA_PROTO):
                isCarried = value.u8().map { $0 > Self.highestKernelProtocol } ?? false
            case Int(IFA_TARGET_NETNSID): found = value.i32()
            default: break
            }
        }
        // On a point-to-point link, IFA_LOCAL is our address and IFA_ADDRESS that of the other end.
        guard found == namespace, flags & Self.unusable == 0, let own = local ?? remote,
            own.isIPv4 || flags & Self.temporary == 0,
            // An address that moves between guests counts without its network.
            let address = InterfaceAddress(
                own, prefixLength: isCarried ? own.bitWidth : Int(prefix))
        else { return nil }
        self.link = link
        self.address = address
        isDeprecated = flags & UInt32(IFA_F_DEPRECATED) != 0
    }
}

extension [LinkAddress] {
    /// Without deprecated IPv6 addresses, if others of their kind have taken their place.
    fileprivate var current: [InterfaceAddress] {
        let preferred = Set(filter { !$0.isDeprecated }.map { AddressKind(of: $0.address.address) })
        return filter { found in
            let kind = AddressKind(of: found.address.address)
            return !found.isDeprecated || kind == .ipv4 || !preferred.contains(kind)
        }.map(\.address)
    }
}
