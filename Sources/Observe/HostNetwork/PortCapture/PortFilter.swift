import CNetlink
import Inventory

/// The classic BPF program that the kernel runs on each frame of a VM's tap interface. It passes
/// all ARP that the guest sends; neighbour discovery, DHCP and DHCPv6 from the NIC's MAC address;
/// and DHCP and DHCPv6 replies for that address.
struct PortFilter {
    /// The snapshot length: the kernel truncates captured frames to this size.
    static let frameOctets = 1_518
    /// The snapshot length of a sampled packet: its Ethernet and IPv4 headers, without payload.
    static let sampleOctets = 34

    private enum Label { case other, dhcpv6, arp, plain, client, keep, own, drop }

    private enum Line {
        case label(Label)
        case load32(UInt32), load16(UInt32), load8(UInt32)
        /// Finds the end of the IPv4 header, which `udp32` and `udp16` count from.
        case findUDP
        case udp32(UInt32), udp16(UInt32)
        case equals(UInt32, then: Label? = nil, else: Label? = nil)
        case hasBits(UInt32, then: Label)
        case pass(octets: Int)
    }

    /// The offset that loads the kernel's packet type instead of frame data (SKF_AD_OFF +
    /// SKF_AD_PKTTYPE in linux/filter.h). On a tap, "outgoing" means towards the guest.
    private static let packetTypeOffset: UInt32 = 0xFFFF_F004
    private static let outgoing: UInt32 = 4

    let instructions: [pipam_filter_step]

    /// The program that passes router advertisements to all nodes, and nothing else.
    static let advertisements = assembled([
        .load32(0), .equals(0x3333_0000, else: .drop), .load16(12), .equals(0x86DD, else: .drop),
        .load8(20), .equals(58, else: .drop), .load8(54), .equals(134, else: .drop),
        .pass(octets: frameOctets), .label(.drop), .pass(octets: 0),
    ])

    /// The program that passes ARP, and nothing else. The kernel has taken the VLAN tag out.
    static let arp = assembled([
        .load16(12), .equals(0x0806, else: .drop), .pass(octets: ARPFrame.octets),
        .label(.drop), .pass(octets: 0),
    ])

    /// Builds the filter. With `samples` it also passes the headers of IPv4 packets that the guest
    /// originated, judged by their TTL.
    init(for mac: MACAddress, samples: Bool) {
        let high = UInt32(mac.bits >> 16)
        let low = UInt32(mac.bits & 0xFFFF)
        let plain: Label = samples ? .plain : .drop
        let fromGuest: [Line] = [
            .load32(Self.packetTypeOffset), .equals(Self.outgoing, then: .drop),
            .load32(6), .equals(high, else: .drop), .load16(10), .equals(low, else: .drop),
        ]
        var lines: [Line] = [
            .load16(12), .equals(0x0800, else: .other),
            .load8(23), .equals(17, else: plain), .load16(20), .hasBits(0x1FFF, then: .drop),
            .findUDP, .udp32(0), .equals(68 << 16 | 67, then: .client),
            .equals(67 << 16 | 68, else: plain),
            .load32(Self.packetTypeOffset), .equals(Self.outgoing, else: .drop),
            .udp32(36), .equals(high, else: .drop), .udp16(40),
            .equals(low, then: .keep, else: .drop),
            .label(.other), .equals(0x0806, then: .arp), .equals(0x86DD, else: .drop),
            .load8(20), .equals(17, then: .dhcpv6), .equals(58, else: .drop),
            .load8(54), .equals(135, then: .client), .equals(136, then: .client, else: .drop),
            .label(.dhcpv6), .load16(56), .equals(547, then: .client), .equals(546, else: .drop),
            .load32(Self.packetTypeOffset), .equals(Self.outgoing, else: .drop),
            .load32(0), .equals(high, else: .drop), .load16(4),
            .equals(low, then: .keep, else: .drop),
            .label(.arp), .load32(Self.packetTypeOffset),
            .equals(Self.outgoing, then: .drop, else: .keep),
        ]
        lines += [.label(.client)] + fromGuest + [.label(.keep), .pass(octets: Self.frameOctets)]
        if samples {
            lines += [.label(.plain)] + fromGuest
            lines += [
                .load8(22), .equals(64, then: .own), .equals(128, then: .own),
                .equals(255, else: .drop), .label(.own), .pass(octets: Self.sampleOctets),
            ]
        }
        instructions = Self.assembled(lines + [.label(.drop), .pass(octets: 0)])
    }

    private static func assembled(_ lines: [Line]) -> [pipam_filter_step] {
        var places: [Label: Int] = [:]
        var code: [(code: UInt16, value: UInt32, yes: Label?, no: Label?)] = []
        for line in lines {
            switch line {
            case .label(let label): places[label] = code.count
            case .load32(let offset): code.append((0x20, offset, nil, nil))
            case .load16(let offset): code.append((0x28, offset, nil, nil))
            case .load8(let offset): code.append((0x30, offset, nil, nil))
            case .findUDP: code.append((0xB1, 14, nil, nil))
            case .udp32(let offset): code.append((0x40, 14 + offset, nil, nil))
            case .udp16(let offset): code.append((0x48, 14 + offset, nil, nil))
            case .equals(let value, let yes, let no): code.append((0x15, value, yes, no))
            case .hasBits(let value, let yes): code.append((0x45, value, yes, nil))
            case .pass(let octets): code.append((0x06, UInt32(octets), nil, nil))
            }
        }
        return code.enumerated().map { place, step in
            let jump = { (label: Label?) in
                label.flatMap { places[$0] }.map { UInt8($0 - place - 1) } ?? 0
            }
            return pipam_filter_step(
                code: step.code, if_true: jump(step.yes), if_false: jump(step.no), value: step.value
            )
        }
    }
}
