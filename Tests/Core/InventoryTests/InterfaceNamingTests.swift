import Inventory
import Testing

/// Unplugged NICs and inherited IPv6 names.
@Suite struct InterfaceNamingTests {
    private var policy = NamingPolicy()
    private var guest = Guest(
        id: GuestID(vmid: 107, incarnation: ""), kind: .qemu,
        node: "pve1")

    init() throws {
        for (name, network) in [("iot.example", "10.2.0.0/16"), ("lan.example", "10.1.0.0/16")] {
            var mapping = NamingPolicy.Mapping(
                domain: try #require(DomainName(name)), networks: [try #require(CIDR(network))])
            mapping.trustsAll = true
            policy.zones.append(mapping.domain)
            policy.mappings.append(mapping)
        }
        guest.name = "fw"
        guest.runState = .running
        guest.interfaces = (0...1).map { number in
            var nic = GuestInterface(key: "net\(number)")
            nic.bridge = "vmbr0"
            nic.mac = MACAddress("bc:24:11:00:00:0\(number)")
            return nic
        }
    }

    private mutating func give(
        _ device: String, _ addresses: String..., nic: Int = 0, origin: GuestAddress.Origin = .agent
    ) throws {
        guest.interfaces[nic].addresses += try addresses.map {
            GuestAddress(try #require(InterfaceAddress($0)), origin: origin, device: device)
        }
    }

    private mutating func set(_ address: String) throws {
        var overrides = GuestOverrides()
        overrides.addresses = [.init(try #require(InterfaceAddress(address)), on: "net0")]
        guest = guest.applying(overrides)
    }

    private func publication() -> Publication {
        Naming.publication(
            of: guest, under: policy, nowSeconds: 0,
            firstSeen: { _ in 0 })
    }

    private func addresses(in zone: String = "lan") -> Set<String> {
        let claims = publication().claims.filter {
            "\($0.name)" == "fw.\(zone).example."
        }
        return Set(claims.compactMap(\.address?.description))
    }

    // MARK: link_down

    @Test mutating func anUnpluggedNICLeavesTheNameUnlessItsAddressIsSet() throws {
        try give("eth0", "10.1.0.1/24", "2001:db8:1::1/64")
        try give("eth1", "10.1.0.2/24", nic: 1)
        guest.interfaces[0].isLinkDown = true
        #expect(addresses() == ["10.1.0.2"])
        #expect(publication().findings.map(\.reason) == [.linkDown, .linkDown])
        try give("eth1", "10.2.0.2/24", nic: 1)
        try set("10.1.0.9/24")
        #expect(addresses().contains("10.1.0.9"))
    }

    @Test(arguments: ["fe80::2/64": false, "192.0.2.2/24": false, "10.1.0.2/24": true])
    mutating func itStaysWithoutAnotherAddress(other: String, isDown: Bool) throws {
        try give("eth0", "10.1.0.1/24")
        try give("eth1", other, nic: 1)
        guest.interfaces[0].isLinkDown = true
        guest.interfaces[1].isLinkDown = isDown
        #expect(addresses().contains("10.1.0.1"))
    }

    // MARK: IPv6 follows IPv4

    @Test(arguments: ["vlan0", "vtnet0_vlan", "eth0."])
    mutating func eachVLANOfAFirewallFollowsItsOwnIPv4(stem: String) throws {
        try give(stem + "1", "10.1.0.1/24", "2001:db8:1::1/64")
        try give(stem + "2", "10.2.0.1/24", "2001:db8:2::1/64")
        try give(stem + "3", "192.0.2.1/24", "2001:db8:3::1/64")
        try give(stem + "4", "2001:db8:4::1/64")
        #expect(addresses() == ["10.1.0.1", "2001:db8:1::1"])
        #expect(addresses(in: "iot") == ["10.2.0.1", "2001:db8:2::1"])
    }

    @Test(
        arguments: ["vtnet0": "vlan01", "vlan01": "vtnet0"], ["label", "full name", "set address"])
    mutating func theWANGetsNoName(devices: (key: String, value: String), manner: String) throws {
        try give(devices.key, "10.1.0.1/24", "2001:db8:1::1/64")
        try give(devices.value, "192.0.2.1/24", "2001:db8:3::1/64")
        if manner == "full name" { guest.name = "fw.lan.example" }
        if manner == "set address" { try set("10.1.0.1/24") }
        #expect(addresses() == ["10.1.0.1", "2001:db8:1::1"])
    }

    @Test(arguments: ["br0", "eth0:1", "eth0", ""])
    mutating func aNICSharesTheNameOfItsBridgeOrAlias(device: String) throws {
        try give(device, "10.1.0.1/24")
        try give("eth0", "2001:db8:1::1/64", "fd00::1/64")
        try give("eth1", "2001:db8:2::1/64", nic: 1)
        #expect(addresses() == ["10.1.0.1", "2001:db8:1::1"])
        policy.inheritsIPv4Names = true
        #expect(addresses() == ["10.1.0.1", "2001:db8:1::1", "fd00::1"])
    }

    @Test mutating func ipv6FollowsASetAddressInAnotherNetwork() throws {
        try give("eth0", "192.0.2.1/24", "2001:db8:1::1/64")
        try set("10.1.0.9/24")
        #expect(addresses() == ["10.1.0.9", "2001:db8:1::1"])
    }

    @Test mutating func aFullNameNeedsNoIPv4() throws {
        guest.name = "fw.lan.example"
        try give("eth0", "2001:db8:1::1/64")
        #expect(addresses() == ["2001:db8:1::1"])
    }

    @Test mutating func aHeardAddressFollowsOutOfTheMappedPrefix() throws {
        policy.mappings[1].networks.append(try #require(CIDR("2001:db8:1::/64")))
        try give("", "10.1.0.1/24", "2001:db8:2:0:be24:11ff:fe00:0/64", origin: .heard)
        #expect(addresses().count == 2)
    }

    @Test mutating func theLastingAddressOfLinuxDoesNotWait() throws {
        try give(
            "eth0", "10.1.0.1/24", "2001:db8:1:0:a1b2:c3d4:e5f6:1/64", "2001:db8:1:0:bbb2:1:2:3/64")
        #expect(addresses() == ["10.1.0.1"])
        guest.interfaces[0].addresses[2].isListedLast = true
        #expect(addresses() == ["10.1.0.1", "2001:db8:1:0:bbb2:1:2:3"])
    }
}
