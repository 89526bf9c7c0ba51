import Bridging
import Inventory
import Testing

@testable import HostNetwork

/// The way of guests' frames through the networks that Proxmox sets up.
@Suite struct LayoutTests {
    private static let all: ClosedRange<UInt16> = 2...4094

    private static func awareBridge() -> Layout {
        var host = Layout()
        host.add("vmbr0", .aware, native: 1)
        host.add("bond0", .bond, on: "vmbr0", native: 1, tagged: [all])
        host.add("eno1", on: "bond0")
        return host
    }

    @Test func aTagOnABridgeWithVLANs() throws {
        var host = Self.awareBridge()
        host.add("tap100i0", .tap, on: "vmbr0", native: 5)
        host.add("tap101i0", .tap, on: "vmbr0", native: 1, tagged: [Self.all])
        host.add(
            "veth200i3", .veth, on: "vmbr0", elsewhere: 0, native: 7, tagged: [10...10, 20...30])
        #expect(try host.place(of: "tap100i0") == "VLAN 5 on vmbr0 over bond0")
        #expect(try host.place(of: "tap101i0") == "untagged on vmbr0 over bond0")
        #expect(try host.place(of: "veth200i3") == "VLAN 7 on vmbr0 over bond0")
        let port = try #require(host.table.guestPorts.last)
        let trunk = FramePath.attachment(of: port, in: host.table)
        #expect(trunk.trunks == [10...10, 20...30])
        #expect(trunk.path == ["veth200i3", "vmbr0", "bond0"])
    }

    @Test func aFirewallIsPassedThrough() throws {
        var host = Self.awareBridge()
        host.add("fwbr103i0", .plain, native: 1)
        host.add("tap103i0", .tap, on: "fwbr103i0", native: 1)
        host.addPair("fwln103i0", on: "fwbr103i0", "fwpr103p0", on: "vmbr0", native: 9)
        #expect(try host.place(of: "tap103i0") == "VLAN 9 on vmbr0 over bond0")
    }

    @Test func aTagOnAPlainBridgeIsABridgeOfItsOwn() throws {
        var host = Layout()
        host.add("vmbr1", .plain, native: 1)
        host.add("eno2", on: "vmbr1", native: 1)
        host.add("vmbr1v50", .plain, native: 1)
        host.add("eno2.50", .vlan(id: 50), on: "vmbr1v50", over: "eno2", native: 1)
        host.add("tap104i0", .tap, on: "vmbr1v50", native: 1)
        host.add("tap105i0", .tap, on: "vmbr1", native: 1)
        #expect(try host.place(of: "tap104i0") == "VLAN 50 on vmbr1 over eno2")
        #expect(try host.place(of: "tap105i0") == "untagged on vmbr1 over eno2")
    }

    @Test func theVLANOfTheBridgesOwnUplinkCounts() throws {
        var host = Layout()
        host.add("eno1")
        host.add("vmbr2", .plain)
        host.add("uplink", .vlan(id: 30), on: "vmbr2", over: "eno1")
        host.add("tap100i0", .tap, on: "vmbr2")
        #expect(try host.place(of: "tap100i0") == "VLAN 30 on vmbr2 over eno1")
    }

    @Test func aVNetLiesOnAnotherBridge() throws {
        var host = Self.awareBridge()
        host.add("vnet1", .plain)
        host.add("vmbr0.100", .vlan(id: 100), on: "vnet1", over: "vmbr0")
        host.add("veth200i0", .veth, on: "vnet1", elsewhere: 4)
        // The bridge itself has to be in the VLAN, or nothing gets through.
        #expect(try host.place(of: "veth200i0") == "untagged on vnet1")
        host = Layout()
        host.add("vmbr0", .aware, native: 1, tagged: [Self.all])
        host.add("eno1", on: "vmbr0", native: 1, tagged: [Self.all])
        host.add("vnet1", .plain)
        host.add("vmbr0.100", .vlan(id: 100), on: "vnet1", over: "vmbr0")
        host.add("veth200i0", .veth, on: "vnet1", elsewhere: 4)
        #expect(try host.place(of: "veth200i0") == "VLAN 100 on vnet1 over eno1")
    }

    @Test(arguments: [false, true])
    func aVNetInAVLANOfAVLAN(isService: Bool) throws {
        var host = Layout()
        host.add("vmbr0", .aware, isService: isService, native: 1, tagged: [Self.all])
        host.add("bond0", .bond, on: "vmbr0", native: 1, tagged: [Self.all])
        host.add("z_zone", .plain)
        if isService {
            host.addPair("ln_zone", on: "z_zone", "pr_zone", on: "vmbr0", native: 20)
        } else {
            host.add("vmbr0.20", .vlan(id: 20), on: "z_zone", over: "vmbr0")
        }
        host.add("vnet2", .plain)
        host.add("z_zone.7", .vlan(id: 7), on: "vnet2", over: "z_zone")
        host.add("tap100i1", .tap, on: "vnet2")
        #expect(try host.place(of: "tap100i1") == "VLAN 7 on vnet2 over bond0")
    }

    @Test func aTunnelIsAWayOut() throws {
        var host = Layout()
        host.add("vnet3", .plain)
        host.add("vxlan_vnet3", .vxlan(network: 3000), on: "vnet3")
        host.add("tap100i0", .tap, on: "vnet3")
        #expect(try host.place(of: "tap100i0") == "untagged on vnet3 over vxlan_vnet3")
    }

    /// OpenVPN or ZeroTier may connect a bridge to another place.
    @Test func aTapThatIsNoGuestsIsATunnel() throws {
        var host = Layout()
        host.add("vmbr0", .plain)
        host.add("tap0", .tap, on: "vmbr0")
        host.add("tap100i0", .tap, on: "vmbr0")
        host.add("tap101i0", .tap, on: "vmbr0")
        #expect(try host.place(of: "tap100i0") == "untagged on vmbr0 over tap0")
        #expect(host.table.hostLinks.map(\.name) == ["tap0", "vmbr0"])
    }

    @Test func whatTheUplinkDoesNotCarryStaysOnTheHost() throws {
        var host = Layout()
        host.add("vmbr0", .aware, native: 1)
        host.add("eno1", on: "vmbr0", native: 1, tagged: [10...20])
        host.add("tap100i0", .tap, on: "vmbr0", native: 5)
        host.add("tap101i0", .tap)
        #expect(try host.place(of: "tap100i0") == "VLAN 5 on vmbr0")
        #expect(try host.place(of: "tap101i0") == "untagged on nothing")
    }

    /// A guest in the bridge's default VLAN is in that VLAN, though it is untagged on the card.
    @Test func theBridgesOwnVLANIsOne() throws {
        var host = Layout()
        host.add("vmbr0", .bridge(isFiltering: true, defaultVLAN: 99), native: 99)
        host.add("eno1", on: "vmbr0", native: 99, tagged: [2...98])
        host.add("tap100i0", .tap, on: "vmbr0", native: 99)
        host.add("tap101i0", .tap, on: "vmbr0", native: 1, tagged: [Self.all])
        #expect(try host.place(of: "tap100i0") == "VLAN 99 on vmbr0 over eno1")
        #expect(try host.place(of: "tap101i0") == "VLAN 1 on vmbr0")
    }

    /// The kernel lists no VLANs for such a port, nor for one on a bridge without VLANs.
    @Test func aPortInNoVLANLeadsNowhere() throws {
        var host = Self.awareBridge()
        host.add("tap100i0", .tap, on: "vmbr0")
        #expect(try host.place(of: "tap100i0") == "untagged on vmbr0")
    }

    @Test func openVSwitchIsNotGuessedAt() throws {
        var host = Layout()
        host.add("ovs-system", .other("openvswitch"))
        host.add("tap100i0", .tap, on: "ovs-system")
        #expect(try host.place(of: "tap100i0") == "unknown on nothing")
    }

    /// The links that are shown for a host: without those of a single guest, Docker's pairs, and
    /// unused cards.
    @Test func theHostsOwnLinks() {
        var host = Self.awareBridge()
        host.add("eno2")
        host.add("eno3")
        host.add("vmbr1", .plain)
        host.add("eno2.50", .vlan(id: 50), on: "vmbr1", over: "eno2")
        host.add("fwbr103i0", .plain)
        host.add("tap103i0", .tap, on: "fwbr103i0")
        host.addPair("fwln103i0", on: "fwbr103i0", "fwpr103p0", on: "vmbr0", native: 9)
        host.add("veth1a2b3c4", .veth, on: "vmbr1", elsewhere: 4)
        let found = host.table.hostLinks.map { link in
            "\(link.name) \(link.master ?? "-") \(link.below ?? "-")"
        }
        #expect(
            found == [
                "bond0 vmbr0 -", "eno1 bond0 -", "eno2 - -", "eno2.50 vmbr1 eno2", "vmbr0 - -",
                "vmbr1 - -",
            ])
        #expect(host.table["eno2.50"]?.kind == .vlan(id: 50))
    }

    @Test func loopsEnd() throws {
        var host = Layout()
        host.add("a", .plain)
        host.add("b", .plain)
        host.add("tap100i0", .tap, on: "a")
        host.addPair("p1", on: "a", "p2", on: "b")
        host.addPair("q1", on: "b", "q2", on: "a")
        #expect(try host.place(of: "tap100i0") == "untagged on a")
    }

    @Test(arguments: [
        "tap", "tap100", "tap100i", "tap99i0", "tap100i32", "tapXi0", "veth1a0i0", "tap0",
    ])
    func otherNamesAreNoGuests(name: String) {
        var host = Layout()
        host.add(name, .tap)
        #expect(host.table.guestPorts.isEmpty)
    }

    /// Proxmox's names for the links of one guest, and other names that begin alike.
    @Test func whoseALinkIs() {
        let owned = ["tap100i0", "veth200i31", "fwbr100i0", "fwln100i0", "fwln100o0", "fwpr100p0"]
        #expect(owned.map { GuestPort.owner(ofLink: $0) } == [100, 200, 100, 100, 100, 100])
        for name in ["tap0", "veth123abcd", "veth1234567", "fwbr", "eno1", "tapi0x"] {
            #expect(GuestPort.owner(ofLink: name) == nil, "\(name)")
        }
    }

    @Test func aChangeConcernsWhomItMayConcern() {
        var host = Self.awareBridge()
        host.add("tap100i0", .tap, on: "vmbr0", native: 5)
        let before = host.table
        host.add("tap101i0", .tap, on: "vmbr0", native: 5)
        #expect(host.table.changedGuests(since: before) == [101])
        #expect(host.table.changedGuests(since: host.table) == [])
        let between = host.table
        host.add("eno7", on: "vmbr0", native: 1)
        #expect(host.table.changedGuests(since: between).isSuperset(of: [100, 101]))
    }
}
