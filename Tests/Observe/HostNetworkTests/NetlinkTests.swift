import Bridging
import CNetlink
import Inventory
import Testing

@testable import HostNetwork

/// Reading the kernel's answers, with recordings.
@Suite struct NetlinkTests {
    private static func table() throws -> LinkTable {
        let kernel = RecordedKernel(
            links: try Dump.octets("links"), vlans: try Dump.octets("vlans"))
        return try LinkTable(askedOf: kernel)
    }

    @Test func aRecordedHostIsUnderstood() throws {
        let table = try Self.table()
        let found = table.guestPorts.map { port in
            let place = FramePath.attachment(of: port, in: table)
            let vlan = place.vlan.map { "\($0)" } ?? "-"
            return "\(table[port.index]?.name ?? "?") \(vlan) \(place.bridge ?? "-") "
                + place.uplinks.joined(separator: ",")
        }
        #expect(found == ["tap101i0 100 vmbr0 bond0", "veth102i0 200 vmbr0 bond0"])
        let trunk = FramePath.attachment(of: table.guestPorts[1], in: table)
        #expect(trunk.trunks == [300...310])
        #expect(table["vmbr0"]?.kind == .bridge(isFiltering: true, defaultVLAN: 1))
        #expect(table["vmbr0.100"]?.kind == .vlan(id: 100))
        #expect(table["bond0"]?.kind == .bond)
    }

    /// Proxmox puts guests without a VLAN into VLAN 1 there, which therefore counts as none.
    @Test func aBridgeMayGivePortsNoVLAN() throws {
        var links = try Dump.octets("links")
        let bridge = try #require(Self.body(of: "vmbr0", in: links))
        let information = try #require(Self.attribute(Int(IFLA_LINKINFO), in: bridge.dropFirst(16)))
        let data = try #require(Self.attribute(Int(IFLA_INFO_DATA), in: information))
        let native = try #require(Self.attribute(Int(IFLA_BR_VLAN_DEFAULT_PVID), in: data))
        #expect(native == [1, 0])
        links[native.startIndex] = 0
        let kernel = RecordedKernel(links: links, vlans: try Dump.octets("vlans"))
        let kind = try LinkTable(askedOf: kernel)["vmbr0"]?.kind
        #expect(kind == .bridge(isFiltering: true, defaultVLAN: 1))
    }

    @Test func anUplinkWithoutACarrierIsNamed() throws {
        var links = try Dump.octets("links")
        let vlans = try Dump.octets("vlans")
        let idle = { (links: [UInt8]) in
            let kernel = RecordedKernel(links: links, vlans: vlans)
            return try HostObserver.interfaces(askedOf: kernel).split(separator: "\n").map {
                $0.split(separator: "\t").last
            }
        }
        #expect(try idle(links) == ["-", "-"])
        let bond = try #require(Self.body(of: "bond0", in: links))
        // IFF_LOWER_UP is the lowest bit of the third octet of the flags.
        links[bond.startIndex + 10] &= 0xFE
        #expect(try idle(links) == ["bond0", "bond0"])
    }

    private static func body(of name: String, in links: [UInt8]) -> ArraySlice<UInt8>? {
        NetlinkMessage.all(in: links[...]).map(\.body).first { Link($0)?.name == name }
    }

    private static func attribute(_ type: Int, in octets: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        NetlinkAttributes(octets).first { $0.type == type }?.value
    }

    /// Wherever a list is cut off, nothing is read beyond its end.
    @Test(arguments: ["links", "vlans"])
    func listsMayBeCutAnywhere(name: String) throws {
        let octets = try Dump.octets(name)
        for end in octets.indices {
            let kernel = RecordedKernel(links: Array(octets[..<end]), vlans: Array(octets[..<end]))
            _ = try LinkTable(askedOf: kernel)
            for message in NetlinkMessage.all(in: octets[end...]) { _ = Link(message.body) }
        }
    }

    @Test func lengthsThatLieEndTheWalk() {
        #expect(Array(NetlinkAttributes([3, 0, 1, 0])).isEmpty)
        #expect(Array(NetlinkAttributes([0, 0, 1, 0, 8, 0, 1, 0])).isEmpty)
        #expect(Array(NetlinkAttributes([255, 255, 1, 0, 1])).isEmpty)
        // The last one needs no padding.
        #expect(Array(NetlinkAttributes([5, 0, 1, 0, 9])).map(\.value) == [[9]])
    }

    @Test func anInterruptedListIsNoList() throws {
        var answer = NetlinkResponse<Int>(.links, sequence: 7)
        let done = Self.message(
            type: UInt16(NLMSG_DONE), flags: UInt16(NLM_F_DUMP_INTR), sequence: 7)
        try answer.append(done[...]) { _ in nil }
        #expect(answer.isComplete && answer.isInterrupted)
    }

    @Test func whatBelongsToAnotherRequestIsPassedOver() throws {
        var answer = NetlinkResponse<Int>(.links, sequence: 7)
        try answer.append(Self.message(type: UInt16(NLMSG_DONE), sequence: 6)[...]) { _ in nil }
        #expect(!answer.isComplete)
    }

    @Test func anErrorIsThrown() {
        var answer = NetlinkResponse<Int>(.addresses(namespace: 3), sequence: 7)
        let error = Self.message(
            type: UInt16(NLMSG_ERROR), sequence: 7, body: [0xEA, 0xFF, 0xFF, 0xFF])
        #expect(throws: HostNetworkError.self) { try answer.append(error[...]) { _ in nil } }
    }

    @Test func ofOtherNamespacesEventsNameTheNumberAlone() {
        var changes = LinkChanges()
        changes.parse(Self.message(type: 20, sequence: 0)[...], from: 5)
        #expect(changes == LinkChanges(namespaces: [5]))
        var addresses = LinkChanges()
        addresses.parse(Self.message(type: 20, sequence: 0)[...], from: nil)
        #expect(addresses == LinkChanges())
    }

    /// An event that cannot be read causes a new list.
    @Test func anEventWithoutALinkLeadsToAList() {
        var changes = LinkChanges()
        changes.parse(Self.message(type: 16, sequence: 0, body: [0, 0])[...], from: nil)
        #expect(changes == LinkChanges(needsLinkDump: true))
    }

    /// The event of a port that leaves its bridge has the same type as that of a removed link.
    @Test func aPortThatLeavesIsNotGone() {
        let body: [UInt8] = [0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]
        var changes = LinkChanges()
        for family in [UInt8(AF_BRIDGE), 0] {
            changes.parse(
                Self.message(type: 17, sequence: 0, body: [family] + body.dropFirst())[...],
                from: nil)
        }
        #expect(changes.links == [.vlans(index: 9, nil), .gone(index: 9)])
    }

    private static func message(
        type: UInt16, flags: UInt16 = 0, sequence: UInt32, body: [UInt8] = []
    ) -> [UInt8] {
        var octets: [UInt8] = []
        for value in [UInt32(16 + body.count), UInt32(flags) << 16 | UInt32(type), sequence, 0] {
            withUnsafeBytes(of: value) { octets.append(contentsOf: $0) }
        }
        return octets + body
    }
}
