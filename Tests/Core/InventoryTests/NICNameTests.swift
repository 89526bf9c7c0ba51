import Inventory
import Testing

@Suite struct NICNameTests {
    @Test func vlansAreKnownByADotOrTheWord() {
        let vlans = ["eth0.5", "vlan5", "VLAN", "eth0_vlan"]
        #expect((vlans + ["", "eth0", "vla", "veth-lan"]).filter(NICName.isVLAN) == vlans)
    }
}
