import CNetlink
import Glibc
import Inventory

/// An rtnetlink request for links, addresses, VLANs or neighbours.
enum NetlinkRequest: Hashable {
    /// All links of our namespace.
    case links
    /// The VLANs of bridges' ports, in ranges.
    case portVLANs
    /// The links of another namespace.
    case linksInNamespace(namespace: Int32)
    /// The addresses of another namespace.
    case addresses(namespace: Int32)
    /// The addresses of our namespace.
    case ownAddresses
    /// The IPv4 neighbour (ARP) table.
    case neighbours
    case ipv6Neighbours
    /// The number that a process's namespace has in ours.
    case namespace(ofProcess: Int32)
    /// By which port a bridge reaches a MAC address.
    case port(of: MACAddress, bridge: Int32, vlan: UInt16?)

    var name: String {
        switch self {
        case .links: "the list of links"
        case .portVLANs: "the VLANs of bridges"
        case .linksInNamespace(let namespace): "the links of namespace \(namespace)"
        case .addresses(let namespace): "the addresses of namespace \(namespace)"
        case .ownAddresses: "the list of addresses"
        case .neighbours, .ipv6Neighbours: "the list of neighbours"
        case .namespace(let process): "the namespace of process \(process)"
        case .port(let mac, _, _): "the port of \(mac)"
        }
    }

    var responseType: Int {
        switch self {
        case .links, .portVLANs, .linksInNamespace: Int(RTM_NEWLINK)
        case .addresses, .ownAddresses: Int(RTM_NEWADDR)
        case .neighbours, .ipv6Neighbours, .port: Int(RTM_NEWNEIGH)
        case .namespace: Int(RTM_NEWNSID)
        }
    }

    /// The whole request. It leaves out statistics, which are the greater part of a link.
    func message(sequence: UInt32) -> [UInt8] {
        switch self {
        case .links:
            message(RTM_GETLINK, sequence, header: 16, [(IFLA_EXT_MASK, Self.withoutStatistics)])
        case .portVLANs:
            message(
                RTM_GETLINK, sequence, header: 16, family: UInt8(AF_BRIDGE),
                [(IFLA_EXT_MASK, UInt32(RTEXT_FILTER_BRVLAN_COMPRESSED))])
        case .linksInNamespace(let namespace):
            message(
                RTM_GETLINK, sequence, header: 16,
                [
                    (IFLA_EXT_MASK, Self.withoutStatistics),
                    (IFLA_TARGET_NETNSID, UInt32(bitPattern: namespace)),
                ])
        case .addresses(let namespace):
            message(
                RTM_GETADDR, sequence, header: 8,
                [(IFA_TARGET_NETNSID, UInt32(bitPattern: namespace))])
        case .ownAddresses:
            message(RTM_GETADDR, sequence, header: 8, family: 0, [])
        case .neighbours:
            message(RTM_GETNEIGH, sequence, header: 12, family: UInt8(AF_INET), [])
        case .ipv6Neighbours:
            message(RTM_GETNEIGH, sequence, header: 12, family: UInt8(AF_INET6), [])
        case .namespace(let process):
            message(
                RTM_GETNSID, sequence, header: 4, family: 0, flags: NLM_F_ACK,
                octets: [(Int(NETNSA_PID), Self.octets(of: process))])
        case .port(let mac, let bridge, let vlan):
            // Looked up, not listed: a port with all VLANs has 4,094 entries.
            message(
                RTM_GETNEIGH, sequence, header: 12, family: UInt8(AF_BRIDGE), flags: NLM_F_ACK,
                octets: [(NDA_MASTER, Self.octets(of: bridge)), (NDA_LLADDR, mac.octets)]
                    + (vlan.map { [(NDA_VLAN, Self.octets(of: $0))] } ?? []))
        }
    }

    /// RTEXT_FILTER_SKIP_STATS.
    private static let withoutStatistics: UInt32 = 1 << 3

    private func message(
        _ type: some BinaryInteger, _ sequence: UInt32, header: Int, family: UInt8 = 0,
        _ attributes: [(type: Int, value: UInt32)]
    ) -> [UInt8] {
        message(
            type, sequence, header: header, family: family, flags: NLM_F_DUMP,
            octets: attributes.map { ($0.type, Self.octets(of: $0.value)) })
    }

    private func message(
        _ type: some BinaryInteger, _ sequence: UInt32, header: Int, family: UInt8,
        flags: some BinaryInteger, octets attributes: [(type: Int, value: [UInt8])]
    ) -> [UInt8] {
        let length = attributes.reduce(NetlinkMessage.headerOctets + header) {
            $0 + 4 + $1.value.count.aligned
        }
        var octets: [UInt8] = []
        octets += Self.octets(of: UInt32(length))
        octets += Self.octets(of: UInt16(type))
        octets += Self.octets(of: UInt16(NLM_F_REQUEST) | UInt16(flags))
        octets += Self.octets(of: sequence)
        octets += Self.octets(of: UInt32(0))
        octets.append(family)
        octets += [UInt8](repeating: 0, count: header - 1)
        for (type, value) in attributes {
            octets += Self.octets(of: UInt16(4 + value.count))
            octets += Self.octets(of: UInt16(type))
            octets += value + [UInt8](repeating: 0, count: value.count.aligned - value.count)
        }
        return octets
    }

    private static func octets(of value: some FixedWidthInteger) -> [UInt8] {
        withUnsafeBytes(of: value) { Array($0) }
    }
}
