import Bridging
import Inventory
import Testing

@testable import HostNetwork

/// Links on links, as people make them. A real kernel sent the frames to the expected places.
@Suite struct StackedLinkTests {
    private static let all: ClosedRange<UInt16> = 2...4094

    /// `bond-slaves eno1.100 eno2.100`
    @Test func aBondOfVLANsIsInTheirVLAN() throws {
        var host = Layout()
        host.add("eno1")
        host.add("eno2")
        host.add("vmbr3", .plain)
        host.add("bond3", .bond, on: "vmbr3")
        host.add("eno1.100", .vlan(id: 100), on: "bond3", over: "eno1")
        host.add("eno2.100", .vlan(id: 100), on: "bond3", over: "eno2")
        host.add("tap100i0", .tap, on: "vmbr3")
        #expect(try host.place(of: "tap100i0") == "VLAN 100 on vmbr3 over bond3")
    }

    /// A macvlan or MACsec link is no uplink itself; the link below it may be a VLAN.
    @Test func aMacvlanLeavesByWhatItLiesOn() throws {
        var host = Layout()
        host.add("eno2")
        host.add("storage", .vlan(id: 44), over: "eno2")
        host.add("lan", .plain)
        host.add("mv1", .upper, on: "lan", over: "storage")
        host.add("tap101i0", .tap, on: "lan")
        #expect(try host.place(of: "tap101i0") == "VLAN 44 on lan over eno2")
        #expect(host.table.hostLinks.map(\.name) == ["eno2", "lan", "mv1", "storage"])
    }

    /// The host takes VLAN 100 of `vmbr0` to another bridge, which has the card.
    @Test func aBridgeMayBeReachedThroughAVLANOfAnother() throws {
        var host = Layout()
        host.add("vmbr0", .aware, native: 1, tagged: [100...100])
        host.add("br-wan", .plain)
        host.add("eno2", on: "br-wan")
        host.add("vmbr0.100", .vlan(id: 100), on: "br-wan", over: "vmbr0")
        host.add("tap100i0", .tap, on: "vmbr0", native: 100)
        host.add("tap101i0", .tap, on: "vmbr0", native: 101)
        host.add("tap102i0", .tap, on: "br-wan")
        #expect(try host.place(of: "tap100i0") == "VLAN 100 on vmbr0 over eno2")
        #expect(try host.place(of: "tap101i0") == "VLAN 101 on vmbr0")
        #expect(try host.place(of: "tap102i0") == "untagged on br-wan over eno2")
    }

    /// A pair joins two VLANs of one bridge, and the card carries only one of them.
    @Test func aBridgeMayBePassedTwice() throws {
        var host = Layout()
        host.add("vmbr0", .aware, native: 1)
        host.add("eno1", on: "vmbr0", tagged: [10...10])
        host.add("tap100i0", .tap, on: "vmbr0", native: 5)
        host.add("tap101i0", .tap, on: "vmbr0", native: 10)
        host.addPair("xa", on: "vmbr0", "xb", on: "vmbr0", native: 10)
        host.setVLANs(of: "xa", native: 5)
        #expect(try host.place(of: "tap100i0") == "VLAN 5 on vmbr0 over eno1")
        #expect(try host.place(of: "tap101i0") == "VLAN 10 on vmbr0 over eno1")
    }

    /// Containers of Docker and systemd-nspawn on a guest's bridge are no uplinks. A pair with
    /// another name, whose other end is in another namespace, is one.
    @Test func othersContainersAreNoUplinks() throws {
        var host = Layout()
        host.add("vmbr0", .plain)
        for name in ["veth12ab34c", "vb-web", "eno1", "vethuplink"] {
            host.add(name, .veth, on: "vmbr0", elsewhere: 4)
        }
        host.add("tap100i0", .tap, on: "vmbr0")
        #expect(try host.place(of: "tap100i0") == "untagged on vmbr0 over eno1 and vethuplink")
        #expect(host.table.hostLinks.map(\.name) == ["eno1", "vethuplink", "vmbr0"])
    }
}
