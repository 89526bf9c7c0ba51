import Bridging
import CNetlink
import Inventory
import Testing

@testable import HostNetwork

/// A host with as many ports as two bridges take, each in all VLANs, as the kernel lists it.
@Suite struct LargeHostTests {
    private static let ports = 2_000

    private static func octets(_ value: some FixedWidthInteger) -> [UInt8] {
        withUnsafeBytes(of: value) { Array($0) }
    }

    private static func attribute(_ type: Int, _ value: [UInt8]) -> [UInt8] {
        var attribute = octets(UInt16(4 + value.count))
        attribute += octets(UInt16(type))
        attribute += value
        attribute += [UInt8](repeating: 0, count: value.count.aligned - value.count)
        return attribute
    }

    private static func message(_ index: Int32, _ attributes: [UInt8]) -> [UInt8] {
        var message = octets(UInt32(32 + attributes.count))
        message += octets(UInt32(RTM_NEWLINK))
        // The sequence number, the port id, and the family with the type of the link.
        for number: UInt32 in [1, 0, 0] { message += octets(number) }
        message += octets(index)
        message += octets(UInt64(0))
        return message + attributes
    }

    private static func vlan(_ id: UInt16, _ flags: Int32) -> [UInt8] {
        attribute(Int(IFLA_BRIDGE_VLAN_INFO), octets(UInt16(flags)) + octets(id))
    }

    private static func link(_ index: Int32, _ name: String, master: Int32) -> [UInt8] {
        message(
            index,
            attribute(Int(IFLA_IFNAME), Array(name.utf8) + [0])
                + attribute(Int(IFLA_MASTER), octets(master)))
    }

    private static func bridge(_ index: Int32, _ name: String) -> [UInt8] {
        let data = attribute(Int(IFLA_BR_VLAN_FILTERING), [1])
        let information =
            attribute(Int(IFLA_INFO_KIND), Array("bridge".utf8) + [0])
            + attribute(Int(IFLA_INFO_DATA), data)
        return message(
            index,
            attribute(Int(IFLA_IFNAME), Array(name.utf8) + [0])
                + attribute(Int(IFLA_LINKINFO), information))
    }

    private static let untagged = BRIDGE_VLAN_INFO_PVID | BRIDGE_VLAN_INFO_UNTAGGED
    /// VLAN 1 without a tag, and all others in one range.
    private static let inRanges =
        vlan(1, untagged) + vlan(2, BRIDGE_VLAN_INFO_RANGE_BEGIN)
        + vlan(4094, BRIDGE_VLAN_INFO_RANGE_END)
    /// The same one by one: as much as the kernel otherwise puts into a whole datagram.
    private static let oneByOne =
        vlan(1, untagged) + (2...4094).flatMap { vlan(UInt16($0), 0) }

    @Test func everyPortTakesLittleRoom() throws {
        var links = Self.bridge(1, "vmbr0") + Self.bridge(2, "vmbr1")
        links += Self.link(3, "eno1", master: 1) + Self.link(4, "eno2", master: 2)
        var vlans: [UInt8] = []
        for number in 0..<Self.ports {
            let master: Int32 = number % 2 == 0 ? 1 : 2
            links += Self.link(Int32(10 + number), "tap\(100 + number)i0", master: master)
        }
        for index in [3, 4] + (10..<10 + Self.ports).map(Int32.init) {
            let special = index == 3 ? Self.oneByOne : Self.inRanges
            vlans += Self.message(index, Self.attribute(Int(IFLA_AF_SPEC), special))
        }
        let table = try LinkTable(askedOf: RecordedKernel(links: links, vlans: vlans))
        #expect(table.guestPorts.count == Self.ports)
        for port in table.guestPorts {
            let link = try #require(table[port.index])
            #expect(table.vlans(of: link)?.runs.map(\.ids) == [1...1, 2...4094])
            let place = FramePath.attachment(of: port, in: table)
            #expect(place.uplinks == [port.vmid % 2 == 0 ? "eno1" : "eno2"])
            #expect(place.vlan == nil && place.trunks == [2...4094])
        }
        let uplink = try #require(table["eno1"])
        #expect(table.vlans(of: uplink)?.runs.count == 2)
    }
}
