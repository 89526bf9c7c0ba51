// libFuzzer's entry for what the observer reads as root (the kernel's lists, guests'
// configurations and frames, Proxmox's lists) and for what the agent reads from the observer. It is
// compiled together with the sources that it tests, as one module.

import Bridging
import Glibc
import Inventory
import ProxmoxGuests

/// The kind of all input; `nil` if the first octet of each input gives it.
private let part = getenv("PART").flatMap { UInt8(String(cString: $0)) }

/// The first octet gives the kind of the others.
@_cdecl("LLVMFuzzerTestOneInput")
package func fuzzHost(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    let octets = Array(UnsafeBufferPointer(start: start, count: count))
    guard let kind = octets.first else { return 0 }
    let rest = Array(octets.dropFirst())
    switch part ?? kind % 9 {
    case 0: readLinks(rest)
    case 1: readConfiguration(rest)
    case 2: readLists(rest)
    case 3: readFrames(rest)
    case 4: readSwitch(rest)
    case 5: hear(rest)
    case 6: hearOnBridge(rest)
    case 8: readDHCPv6(rest)
    default: for frame in [rest, withChecksum(rest)] { hearRouter(frame) }
    }
    return 0
}

/// Follows the path of every guest through the network to its end, whatever the links are.
private func readLinks(_ octets: [UInt8]) {
    var links: [Link] = []
    var vlans: [Int32: PortVLANs] = [:]
    for message in NetlinkMessage.all(in: octets[...]) {
        if let link = Link(message.body) { links.append(link) }
        if let port = PortVLANs.read(message.body) { vlans[port.index] = port.vlans }
        _ = LinkWithMAC(message.body)
        _ = LinkAddress(message.body, namespace: 0)
        _ = Neighbour(message.body)
    }
    follow(LinkTable(links, vlans: vlans))
}

private func follow(_ table: LinkTable) {
    precondition(table.hostLinks.allSatisfy { !$0.name.isEmpty })
    for port in table.guestPorts {
        let attachment = FramePath.attachment(of: port, in: table)
        precondition(attachment.path.count <= 40)
    }
    _ = ContainerNamespace.all(in: table)
}

private func readConfiguration(_ octets: [UInt8]) {
    let values = GuestConfigurationFile.values(in: octets)
    precondition(values["cipassword"] == nil && values["sshkeys"] == nil)
    for kind in [Guest.Kind.qemu, .lxc] {
        let guest = GuestConfiguration(values, kind: kind)
        precondition(guest.interfaces.count <= 32)
        precondition(guest.comment.utf8.count <= Bounds.comment)
    }
}

private func readLists(_ octets: [UInt8]) {
    _ = FileVersions(octets)
    _ = GuestList(octets)
    _ = MemberList(octets)
    _ = AssignedAddresses(octets, cache: octets)
}

/// Reads Open vSwitch's database for some links, of which a few are ports of bridges.
private func readSwitch(_ octets: [UInt8]) {
    guard let openVSwitch = JSONText(octets).flatMap(OpenVSwitch.init) else { return }
    let own = Link.Kind.other("openvswitch")
    let links = [
        Link(index: 1, name: "ovs-system", kind: own), Link(index: 2, name: "vmbr0", kind: own),
        Link(index: 3, name: "eno1", master: 1),
        Link(index: 4, name: "tap100i0", kind: .tap, master: 1),
        Link(index: 5, name: "fwbr101i0", kind: .bridge(isFiltering: false, defaultVLAN: 1)),
        Link(index: 6, name: "tap101i0", kind: .tap, master: 5),
        Link(index: 7, name: "fwln101o0", kind: own, master: 5),
    ]
    let switched = OVSLinkTable(links, [:], openVSwitch)
    follow(LinkTable(switched.all, vlans: switched.vlans))
}

/// Frames that can be decoded are the same after they were encoded again.
private func readFrames(_ octets: [UInt8]) {
    var request = FrameReader(octets[...])
    for check in (try? request.portChecks())?.values.flatMap(\.livenessChecks) ?? [] {
        precondition(check.address.isUsable && check.network?.network.bitWidth != 128)
    }
    var orders = FrameReader(octets[...])
    if let scan = (try? orders.bridgeRequest())?.scan {
        precondition(AddressClass.rejection(of: scan.sender) == nil)
    }
    var decoder = FrameDecoder()
    decoder.append(octets)
    var number: UInt32 = 0
    while let frame = try? decoder.next() {
        var again = FrameDecoder()
        again.append(frame.encoded(number: 0))
        let repeated = try? again.next()
        precondition(repeated == frame)
        number += 1
    }
}

/// Hears frames on a port, each after its length in two octets and its direction in one.
private func hear(_ octets: [UInt8]) {
    guard let mac = MACAddress(bits: 0xBC24_1100_0064) else { return }
    var now = ContinuousClock.now
    var tracker = PortAddressTracker(of: mac, at: now)
    var rest = octets[...]
    while let high = rest.popFirst(), let low = rest.popFirst(), let manner = rest.popFirst() {
        let frame = rest.prefix(Int(high) << 8 | Int(low))
        rest = rest.dropFirst(frame.count)
        now += .seconds(manner >> 1)
        let moment = Moment(now, seconds: 1)
        let known = tracker.heard.addresses.map(\.address).filter { $0.isIPv4 }
        var changeCheck = AddressChangeCheck(
            key: "net0", tag: nil, old: known.first, newAddresses: Array(known.dropFirst()))
        changeCheck.mayProbe = true
        let checks = tracker.heard.addresses.map(\.address).map { address in
            var check = LivenessCheckRequest(key: "net0", tag: nil, address: address)
            if address.isIPv4 { check.network = CIDR(address, prefixLength: Int(low % 33)) }
            check.delaySeconds = tracker.heard.leases.first?.lengthSeconds ?? 120
            check.isLeased = manner & 2 == 2
            return check
        }
        tracker.setChecks(PortChecks(changeChecks: [changeCheck], checks: checks))
        for request in tracker.advance(to: moment) {
            precondition(request.frame(from: mac, to: mac).count == 60)
        }
        for solicitation in tracker.drainSolicitations() {
            precondition(solicitation.frame(from: mac, to: mac).count == 86)
        }
        guard let read = PortFrame(frame, isOutgoing: manner & 1 == 1, of: mac) else { continue }
        tracker.record(read, at: moment)
        let heard = tracker.heard.addresses.map(\.address)
        precondition(heard.count <= HeardAddress.limit)
        precondition(heard.allSatisfy { AddressClass.rejection(of: $0) == nil })
    }
    var guest = HostGuest(vmid: 100, kind: .qemu, settings: [:], isRunning: true)
    guest.heard = ["net0": tracker.heard]
    passToAgent(.guest(guest))
}

/// Reads the octets as a DHCPv6 message of each type, which a port then hears in turn.
private func readDHCPv6(_ octets: [UInt8]) {
    guard let mac = MACAddress(bits: 0xBC24_1100_0064), octets.count < 60_000 else { return }
    let now = Moment(.now, seconds: 1)
    let length = octets.count + 9
    var tracker = PortAddressTracker(of: mac, at: now.instant)
    for type: UInt8 in [1, 7, 3, 7, 5, 6, 7, 8, 9] {
        var datagram: [UInt8] = [2, 0x22, 2, type == 7 ? 0x22 : 0x23]
        datagram += [UInt8(length >> 8), UInt8(length & 255), 0, 0, type] + octets
        guard let message = DHCPv6Message(Octets(datagram[...]), isOutgoing: type == 7) else {
            continue
        }
        precondition(message.addresses.count <= min(HeardAddress.ipv6Limit, octets.count / 28))
        precondition(message.addresses.allSatisfy { $0.address.isUsable })
        tracker.record(.dhcpv6(message), at: now)
        precondition(tracker.heard.addresses.allSatisfy(\.isIPv6Lease))
        var guest = HostGuest(vmid: 100, kind: .qemu, settings: [:], isRunning: true)
        guest.heard = ["net0": tracker.heard]
        passToAgent(.guest(guest))
    }
}

/// What is heard on a bridge is a sender that a device can be, and reaches the agent as it is.
private func hearOnBridge(_ octets: [UInt8]) {
    guard let frame = ARPFrame(octets[...]) else { return }
    precondition(octets.count >= ARPFrame.octets && !frame.mac.isMulticast)
    let heard = HostFrame.arpSightings([
        "vmbr0": [BridgeSighting(frame.sender, mac: frame.mac, isReply: frame.replyTarget != nil)]
    ])
    passToAgent(heard)
}

/// An advertisement has only prefixes that a link can have, and reaches the agent as it is.
private func hearRouter(_ octets: [UInt8]) {
    guard let advertisement = RouterAdvertisement(octets[...]) else { return }
    precondition(advertisement.router.isLinkLocal)
    precondition(70 + 32 * advertisement.prefixes.count <= octets.count)
    for prefix in advertisement.prefixes {
        precondition(prefix.network.network.isIPv6 && !prefix.network.network.isLinkLocal)
        precondition(prefix.preferredSeconds <= prefix.validSeconds)
    }
    passToAgent(.routerAdvertisements([LinkPrefix.Link(bridge: "vmbr0"): [advertisement]]))
}

/// The frame with the right length and ICMPv6 checksum, which mutations hardly ever find.
private func withChecksum(_ octets: [UInt8]) -> [UInt8] {
    guard (58..<65_536).contains(octets.count) else { return octets }
    let length = octets.count - 54
    var frame = octets
    var sum = length + 58
    frame[18] = UInt8(length >> 8)
    frame[19] = UInt8(length & 255)
    frame[56] = 0
    frame[57] = 0
    for index in 22..<frame.count { sum += Int(frame[index]) << (index.isMultiple(of: 2) ? 8 : 0) }
    sum %= 0xFFFF
    frame[56] = ~UInt8(sum >> 8)
    frame[57] = ~UInt8(sum & 255)
    return frame
}

private func passToAgent(_ heard: HostFrame) {
    var decoder = FrameDecoder()
    decoder.append(heard.encoded(number: 0))
    let read = try? decoder.next()
    precondition(read == heard)
}
