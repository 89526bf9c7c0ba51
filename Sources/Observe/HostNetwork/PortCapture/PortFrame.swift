package import Inventory

/// A frame captured on a guest's port, reduced to what it shows about the guest's addresses. Frames
/// are untrusted input that is parsed as root, so every read is bounds-checked and only addresses
/// and numbers are kept.
package enum PortFrame: Hashable, Sendable {
    /// An ARP request for another address (RFC 826).
    case arpRequest(sender: IPAddress)
    /// An ARP request from another MAC address than the NIC's: a bridge in the guest, or a device
    /// behind it.
    case arpRequestFromOtherMAC(sender: IPAddress, MACAddress)
    /// An ARP reply to whoever has the address `to`.
    case arpReply(sender: IPAddress, to: IPAddress, isFromOtherMAC: Bool = false)
    /// The guest checks that nobody else has the address (RFC 5227 section 2.1).
    case arpProbe(IPAddress)
    /// RFC 5227 section 2.3.
    case gratuitousARP(IPAddress)
    /// The source address of an IPv4 packet that the guest originated rather than forwarded.
    case packetSource(IPAddress)
    /// An address that the guest uses or checks in neighbour discovery (RFC 4861).
    case neighbourDiscovery(IPAddress)
    /// The guest checks its link-local address for duplicates, as it does when its NIC comes up.
    case linkLocalProbe
    case dhcpv6(DHCPv6Message)
    /// DHCPREQUEST (RFC 2131 section 4.3.2).
    ///
    /// - Parameter isRenewal: the guest has the address already.
    /// - Parameter isFirmware: it comes from PXE or HTTP boot firmware. The operating system may
    ///   later get a different address.
    /// - Parameter server: the identifier of the server whose offer it takes, if any.
    case dhcpRequest(
        IPAddress, transaction: UInt32, isRenewal: Bool, isFirmware: Bool, server: UInt64? = nil)
    /// DHCPNAK to the guest, with the identifier of the server.
    case dhcpNak(transaction: UInt32, server: UInt64? = nil)
    /// DHCPDECLINE: the guest has found another machine at the address.
    case dhcpDecline(IPAddress)
    /// DHCPACK to the guest. `seconds` is the lease time; `nil` if that is missing or infinite.
    case dhcpAck(IPAddress, transaction: UInt32, prefixLength: Int?, seconds: UInt32? = nil)
    /// From the guest's operating system, not its firmware.
    case dhcpDiscover
    /// DHCPDISCOVER that a server may answer with DHCPACK at once (RFC 4039).
    case dhcpRapidCommitDiscover(transaction: UInt32)
    case dhcpRelease(IPAddress)
    /// Any other message of the guest to DHCP servers.
    case dhcpOther

    /// Parses an Ethernet frame; `nil` if it is irrelevant or truncated. Except for ARP, it must be
    /// from or for `mac`. `isOutgoing` means that the frame travels towards the guest.
    package init?(_ octets: ArraySlice<UInt8>, isOutgoing: Bool, of mac: MACAddress) {
        let frame = Octets(octets)
        guard let source = frame.number(6, 6).flatMap({ MACAddress(bits: $0) }) else { return nil }
        let found: PortFrame? =
            switch (frame.number(12, 2), isOutgoing, source == mac) {
            case (0x0806, false, _): Self.arp(frame.from(14), from: source, mac)
            case (0x86DD, false, true): Self.ipv6(frame.from(14), isOutgoing: false)
            case (0x86DD, true, _) where frame.number(0, 6) == mac.bits:
                Self.ipv6(frame.from(14), isOutgoing: true)
            case (0x0800, true, _), (0x0800, false, true):
                Self.ipv4(frame.from(14), isOutgoing: isOutgoing, mac)
            default: nil
            }
        guard let found else { return nil }
        self = found
    }

    private static func arp(_ packet: Octets, from source: MACAddress, _ mac: MACAddress)
        -> PortFrame?
    {
        // Ethernet and IPv4, with addresses of 6 and 4 octets.
        guard packet.number(0, 6) == 0x0001_0800_0604, packet.number(8, 6) == source.bits,
            let target = packet.number(24, 4)
        else { return nil }
        let operation = packet.number(6, 2)
        let isOwn = source == mac
        if packet.number(14, 4) == 0, operation == 1 { return packet.address(24, 4).map(arpProbe) }
        guard let sender = packet.address(14, 4) else { return nil }
        if packet.number(14, 4) == target { return isOwn ? .gratuitousARP(sender) : nil }
        switch operation {
        case 1:
            return isOwn
                ? .arpRequest(sender: sender) : .arpRequestFromOtherMAC(sender: sender, source)
        case 2:
            let replyTarget = IPAddress.v4(IPv4Address(bits: UInt32(truncatingIfNeeded: target)))
            return .arpReply(sender: sender, to: replyTarget, isFromOtherMAC: !isOwn)
        default: return nil
        }
    }

    private static func ipv6(_ packet: Octets, isOutgoing: Bool) -> PortFrame? {
        guard packet.number(6, 1) != 17 else {
            return DHCPv6Message(packet.from(40), isOutgoing: isOutgoing).map(dhcpv6)
        }
        guard !isOutgoing, packet.number(6, 2) == 58 << 8 | 255, packet.number(60, 4) != nil
        else { return nil }
        // A solicitation from the unspecified address is duplicate address detection for its target
        // (RFC 4862 section 5.4.2).
        let hasSource = packet.number(8, 8) != 0
        switch packet.number(40, 1) {
        case 135 where !hasSource && packet.number(48, 8) == 0xFE80 << 48: return .linkLocalProbe
        case 135: return packet.address(hasSource ? 8 : 48, 16).map(neighbourDiscovery)
        case 136: return packet.address(48, 16).map(neighbourDiscovery)
        default: return nil
        }
    }

    private static func ipv4(_ packet: Octets, isOutgoing: Bool, _ mac: MACAddress) -> PortFrame? {
        guard let first = packet.number(0, 1), first >> 4 == 4, first & 15 >= 5,
            packet.number(16, 4) != nil
        else { return nil }
        let datagram = packet.from(Int(first & 15) * 4)
        let isUDP = packet.number(9, 1) == 17 && packet.number(6, 2).map { $0 & 0x1FFF } == 0
        if isUDP, datagram.number(0, 4) == (isOutgoing ? 67 << 16 | 68 : 68 << 16 | 67) {
            return dhcp(datagram.from(8), isOutgoing: isOutgoing, mac)
        }
        // Only the usual initial TTLs count: a guest that routes decrements the TTL of the packets
        // it forwards, whose source addresses are not its own.
        guard !isOutgoing, [64, 128, 255].contains(packet.number(8, 1)) else { return nil }
        return packet.address(12, 4).map(packetSource)
    }

    private static func dhcp(_ message: Octets, isOutgoing: Bool, _ mac: MACAddress) -> PortFrame? {
        guard message.number(28, 6) == mac.bits, message.number(236, 4) == 0x6382_5363,
            let transaction = message.number(4, 4).map({ UInt32(truncatingIfNeeded: $0) })
        else { return nil }
        let options = DHCPOptions(of: message)
        let kind = options[53]?.number(0, 1)
        let server = options[54]?.number(0, 4)
        guard !isOutgoing else {
            if kind == 6 { return .dhcpNak(transaction: transaction, server: server) }
            guard kind == 5, let address = message.address(16, 4) else { return nil }
            let seconds = options[51]?.number(0, 4).flatMap { UInt32(exactly: $0) }
            return .dhcpAck(
                address, transaction: transaction,
                prefixLength: options[1]?.number(0, 4).flatMap(prefixLength),
                seconds: seconds == .max || seconds == 0 ? nil : seconds)
        }
        let own = message.address(12, 4)
        let isFirmware = ["PXEClient", "HTTPClient"].contains { name in
            options[60]?.octets.starts(with: name.utf8) ?? false
        }
        if kind == 1, !isFirmware {
            return options[80] == nil
                ? .dhcpDiscover : .dhcpRapidCommitDiscover(transaction: transaction)
        }
        if kind == 7, let own { return .dhcpRelease(own) }
        let requested = options[50]?.address(0, 4)
        if kind == 4, let requested { return .dhcpDecline(requested) }
        guard kind == 3, let address = own ?? requested else { return .dhcpOther }
        return .dhcpRequest(
            address, transaction: transaction, isRenewal: own != nil, isFirmware: isFirmware,
            server: server)
    }

    /// Converts a subnet mask to a prefix length; `nil` if it is non-contiguous or shorter than /8.
    private static func prefixLength(of mask: UInt64) -> Int? {
        let length = mask.nonzeroBitCount
        return length >= 8 && mask.trailingZeroBitCount == 32 - length ? length : nil
    }
}

/// The options of a DHCP message. Option 52 says that they go on in the fields `file` and `sname`
/// (RFC 2131 section 4.1, RFC 2132 section 9.3).
private struct DHCPOptions {
    private let fields: [Octets]

    init(of message: Octets) {
        let options = message.from(240)
        let overload = options.option(52)?.number(0, 1)
        let file = overload == 1 || overload == 3 ? message.part(108, 128) : nil
        let name = overload == 2 || overload == 3 ? message.part(44, 64) : nil
        fields = [options] + [file, name].compactMap { $0.map(Octets.init) }
    }

    subscript(code: UInt64) -> Octets? { fields.compactMap { $0.option(code) }.first }
}

/// A part of a frame. Offsets count from its beginning, and nothing is read past its end.
struct Octets {
    let octets: ArraySlice<UInt8>

    init(_ octets: ArraySlice<UInt8>) { self.octets = octets }

    func from(_ offset: Int) -> Octets { Octets(octets.dropFirst(offset)) }

    func part(_ offset: Int, _ count: Int) -> ArraySlice<UInt8>? {
        offset + count <= octets.count ? octets.dropFirst(offset).prefix(count) : nil
    }

    /// Reads a big-endian integer of up to 8 octets; `nil` if it is truncated.
    func number(_ offset: Int, _ count: Int) -> UInt64? {
        part(offset, count)?.reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Reads an IP address; `nil` if it is truncated, or one that no guest can have.
    func address(_ offset: Int, _ count: Int) -> IPAddress? {
        part(offset, count).flatMap { IPAddress(octets: $0) }
            .flatMap { AddressClass.rejection(of: $0) == nil ? $0 : nil }
    }

    /// The unfolded sum for the ICMPv6 checksum (RFC 8200 section 8.1). The octets must be the
    /// source address, the destination address and the message.
    var icmpSum: UInt64 {
        stride(from: 0, to: octets.count, by: 2).compactMap { number($0, 2) }
            .reduce(UInt64(max(0, octets.count - 32) + 58), +)
    }

    /// The value of a DHCP option (RFC 2132 section 2).
    func option(_ code: UInt64) -> Octets? {
        var place = 0
        while let found = number(place, 1), found != 255 {
            place += 1
            guard found != 0 else { continue }
            guard let length = number(place, 1).map(Int.init), let value = part(place + 1, length)
            else { return nil }
            if found == code { return Octets(value) }
            place += 1 + length
        }
        return nil
    }
}
