import Inventory
import ProxmoxGuests
import Testing

/// Linux lists temporary IPv6 addresses before the lasting one of their prefix.
@Suite struct LastingAddressTests {
    private func marked(loopback: String, origin: GuestAddress.Origin = .agent) -> [String] {
        var nic = GuestInterface(key: "net0")
        nic.mac = MACAddress("bc:24:11:00:00:01")
        let addresses = [
            "10.0.0.5/24", "10.0.0.6/24", "2001:db8::f:1:2:3/64", "fd00::a:1:2:3/64",
            "2001:db8::a:1:2:3/64", "fd00::f:1:2:3/64", "2001:db8::100/128", "fe80::1/64",
            "fe80::2/64",
        ].compactMap { InterfaceAddress($0) }
        let seen = [
            ObservedInterface(name: loopback, mac: nil, addresses: []),
            ObservedInterface(name: "eth0", mac: nic.mac, addresses: addresses),
        ]
        return AddressMatch.attach(seen, to: [nic], origin: origin).flatMap(\.addresses)
            .filter(\.isListedLast).map { "\($0.address.address)" }
    }

    @Test func theLastOfEachPrefixIsMarked() {
        #expect(marked(loopback: "lo") == ["2001:db8::a:1:2:3", "fd00::f:1:2:3"])
    }

    @Test func theOrderOfBSDWindowsAndContainersSaysNothing() {
        #expect(marked(loopback: "lo0").isEmpty)
        #expect(marked(loopback: "Loopback Pseudo-Interface 1").isEmpty)
        #expect(marked(loopback: "lo", origin: .host).isEmpty)
    }
}
