import Bridging
import Inventory
import Testing

@testable import HostNetwork

/// Where router advertisements are heard. A socket on a port slows every frame to its guest.
@Suite struct RouterPlaceTests {
    /// Each place as "interface: bridge VLAN".
    private func places(_ table: LinkTable) -> Set<String> {
        var model = HostModel()
        _ = model.apply(table)
        return Set(
            model.routerCapturePoints().map { place in
                let name = table[place.index]?.name ?? "?"
                #expect(place.isPort == (name != place.link.bridge))
                return "\(name): \(place.link.bridge) \(place.link.vlan?.number ?? 0)"
            })
    }

    @Test func everyVLANOfTheRecordedHostIsHeard() throws {
        let kernel = RecordedKernel(
            links: try Dump.octets("links"), vlans: try Dump.octets("vlans"))
        let found = places(try LinkTable(askedOf: kernel))
        #expect(
            found.isSuperset(of: ["vmbr0: vmbr0 0", "tap101i0: vmbr0 100", "veth102i0: vmbr0 200"]))
        #expect(!found.contains { $0.hasPrefix("fwbr") })
    }

    @Test func aVLANNeedsTwoPortsAndUntaggedGuestsNone() {
        var host = Layout()
        host.add("vmbr0", .aware, native: 1)
        host.add("eno1", on: "vmbr0", native: 1, tagged: [2...4094])
        host.add("tap100i0", .tap, on: "vmbr0", native: 1)
        #expect(places(host.table) == ["vmbr0: vmbr0 0"])
        for vmid in 101...110 { host.add("tap\(vmid)i0", .tap, on: "vmbr0", native: 5) }
        #expect(places(host.table).count { $0.hasSuffix("vmbr0 5") } == 2)
    }

    @Test func theBridgeThatProxmoxMakesForATagIsEnough() {
        var host = Layout()
        host.add("vmbr1", .plain)
        host.add("eno2", on: "vmbr1")
        host.add("vmbr1v50", .plain)
        host.add("eno2.50", .vlan(id: 50), on: "vmbr1v50", over: "eno2")
        host.add("tap104i0", .tap, on: "vmbr1v50")
        #expect(places(host.table) == ["vmbr1: vmbr1 0", "vmbr1v50: vmbr1v50 0"])
    }

    /// A bridge does not receive what the host itself advertises on it.
    @Test func aBridgeWithoutUplinkIsHeardOnAPortToo() {
        var host = Layout()
        host.add("vnet1", .plain)
        host.add("veth200i0", .veth, on: "vnet1", elsewhere: 4)
        host.add("tap100i0", .tap)
        #expect(places(host.table) == ["vnet1: vnet1 0", "veth200i0: vnet1 0"])
    }
}
