import Inventory
import JSON
import ProxmoxGuests
import Testing

@testable import Proxmox

@Suite struct ConfiguredAddressTests {
    private static func addresses(_ text: String, _ kind: Guest.Kind = .qemu) throws -> [String] {
        let configuration = try #require(
            GuestConfiguration(try Fixture.json(text), kind: kind))
        return configuration.interfaces.flatMap(\.addresses).map(\.description)
    }

    private static func cloudInit(_ value: String, drive: String? = "ide2") throws -> [String] {
        let volume = "local:vm-100-cloudinit,media=cdrom"
        let entry = drive.map { "\"\($0)\": \"\(volume)\"," } ?? ""
        return try addresses(
            "{\(entry) \"digest\": \"1\", \"net0\": \"virtio\", \"ipconfig0\": \"\(value)\"}")
    }

    @Test(arguments: [
        ("ip=10.0.5.10/24,gw=10.0.5.1,ip6=auto", ["10.0.5.10/24 cloudInit"]),
        ("ip=dhcp", []), ("ip6=dhcp", []),
        (
            "ip=10.0.5.10/24,ip6=2001:db8::5/64,gw6=fe80::1",
            ["10.0.5.10/24 cloudInit", "2001:db8::5/64 cloudInit"]
        ),
        ("gw=10.0.5.1,ip6=2001:db8::5/64", []), ("ip=dhcp,gw=10.0.5.1", []),
        ("ip=10.0.5.10/24,ip6=auto,gw6=fe80::1", []), ("ip=10.0.5.10", []),
        ("ip=10.0.5.10/24,ip6=2001:db8::5", []), ("", []), ("ip=2001:db8::5/64", []),
    ])
    func cloudInitIsARequestThatMustBeWellFormed(value: String, expected: [String]) throws {
        #expect(try Self.cloudInit(value) == expected)
    }

    @Test func cloudInitNeedsItsDrive() throws {
        let value = "ip=10.0.5.10/24"
        for drive in ["ide0", "scsi30", "sata5"] {
            #expect(try Self.cloudInit(value, drive: drive) == ["10.0.5.10/24 cloudInit"])
        }
        for drive in ["unused0", "idea", "virtio0", nil] {
            #expect(try Self.cloudInit(value, drive: drive) == [])
        }
    }

    @Test(arguments: [
        ("local-lvm:vm-100-cloudinit,media=cdrom", true), ("local:cloudinit", true),
        ("local:100/vm-100-cloudinit.qcow2,media=cdrom,size=4M", true),
        ("file=ceph:vm-100-cloudinit,media=cdrom", true),
        ("local:iso/cloudinit-tools.iso,media=cdrom", false),
        ("local:iso/cloudinit.iso,media=cdrom", false), ("local:vm-100-disk-0", false),
        ("local:iso/vm-cloudinit.raw", false), ("none,media=cdrom", false),
        ("local:100/vm-x-cloudinit.qcow2", false),
    ])
    func aDiskThatIsCalledCloudInitIsNoCloudInitDrive(volume: String, isDrive: Bool) throws {
        let found = try Self.addresses(
            """
            {"ide2": "\(volume)", "digest": "1", "net0": "virtio",
             "ipconfig0": "ip=10.0.5.10/24"}
            """)
        #expect(found == (isDrive ? ["10.0.5.10/24 cloudInit"] : []))
    }

    @Test func aContainersAddressesAreConfigured() throws {
        let fixture = try Fixture.data("lxc_200_config")
        let configuration = try #require(GuestConfiguration(fixture, kind: .lxc))
        #expect(configuration.interfaces.map(\.guestName) == ["eth0", "eth1"])
        #expect(
            configuration.interfaces.map { $0.addresses.map(\.description) }
                == [["10.0.7.20/24 configured"], []])
        #expect(
            try Self.addresses(
                #"{"digest": "1", "net0": "name=eth0,ip=manual,ip6=2001:db8::7/64"}"#, .lxc)
                == ["2001:db8::7/64 configured"])
    }

    @Test func aVMsInterfacesAreRead() throws {
        let fixture = try Fixture.data("qemu_100_config_current1")
        let configuration = try #require(GuestConfiguration(fixture, kind: .qemu))
        #expect(configuration.incarnation == "0b7f0f2a-6b5c-4e1c-9a67-0123456789ab")
        #expect(configuration.interfaces.map(\.bridge) == ["vmbr0", "vmbr1", "vnet1"])
        #expect(configuration.interfaces.map(\.isLinkDown) == [false, true, false])
        #expect(configuration.interfaces.map(\.vlan) == [VLANID(5), nil, nil])
        #expect(configuration.interfaces.allSatisfy { $0.mac != nil })
        // The fixture has no cloud-init drive.
        #expect(configuration.interfaces.allSatisfy { $0.addresses.isEmpty })
    }

    @Test func withoutUUIDTheCreationTimeDistinguishesGuests() throws {
        let text = #"{"digest": "1", "meta": "creation-qemu=10.0.2,ctime=1750000000"}"#
        let configuration = GuestConfiguration(try Fixture.json(text), kind: .qemu)
        #expect(configuration?.incarnation == "1750000000")
        let bare = GuestConfiguration(try Fixture.json(#"{"digest": "1"}"#), kind: .qemu)
        #expect(bare?.incarnation == "")
    }
}

@Suite struct AddressMatchTests {
    private static func interface(_ key: String, _ mac: String) -> GuestInterface {
        var interface = GuestInterface(key: key)
        interface.mac = MACAddress(mac)
        return interface
    }

    private static func seen(_ name: String, _ mac: String?, _ addresses: String...)
        -> ObservedInterface
    {
        ObservedInterface(
            name: name, mac: mac.flatMap { MACAddress($0) },
            addresses: addresses.compactMap { InterfaceAddress($0) })
    }

    private let net0 = interface("net0", "bc:24:11:00:00:01")
    private let net1 = interface("net1", "bc:24:11:00:00:02")

    @Test func caseAndFormOfTheMACDoNotMatter() {
        let seen = [Self.seen("eth0", "BC-24-11-00-00-01", "10.0.0.1/24")]
        let matched = AddressMatch.attach(seen, to: [net0, net1], origin: .host)
        #expect(matched.map { $0.addresses.count } == [1, 0])
        #expect(matched[0].addresses[0].origin == .host)
    }

    @Test(arguments: [
        "docker0", "br-1a2b3c4d5e6f", "br-1a2b3c", "cni0", "cali123", "virbr0", "tun0", "wg0",
        "veth1a", "lo", "lo0",
        "vEthernet (Default Switch)", "tap0", "flannel.1", "zt0",
    ])
    func anInnerNameCountsOnlyWithTheMACAddressOfANetN(name: String) {
        let inner = [Self.seen(name, "02:42:00:00:00:01", "172.17.0.1/16")]
        #expect(AddressMatch.attach(inner, to: [net0], origin: .agent) == [net0])
        let own = [Self.seen(name, "bc:24:11:00:00:01", "10.0.0.5/24")]
        #expect(AddressMatch.attach(own, to: [net0], origin: .agent)[0].addresses.count == 1)
    }

    @Test func anEmptyListOfInterfacesIsNoAnswer() throws {
        let observation = Observation(agentAnswer: try Fixture.json(#"{"result": []}"#))
        #expect(observation == .unknown(reason: "the guest agent sent no list"))
    }

    @Test func anOldAgentForWindowsKnowsNoPrefix() throws {
        let answer = try Fixture.json(
            #"""
            {"result": [{"name": "Ethernet", "ip-addresses": [
                {"ip-address": "10.0.0.5", "prefix": -1},
                {"ip-address": "fd00::5", "prefix": -1}]}]}
            """#)
        let addresses = ["10.0.0.5/32", "fd00::5/64"].compactMap { InterfaceAddress($0) }
        let nic = ObservedInterface(name: "Ethernet", mac: nil, addresses: addresses)
        #expect(Observation(agentAnswer: answer) == .interfaces([nic]))
    }

    @Test func aPassedThroughNICBecomesAnOtherNIC() {
        let seen = [
            Self.seen("enp1s0", "3c:ec:ef:00:00:01", "10.0.0.5/24"),
            Self.seen("enp2s0", "3c:ec:ef:00:00:02", "fe80::1/64"),
        ]
        let keys = AddressMatch.attach(seen, to: [net0], origin: .agent).map(\.key)
        #expect(keys == ["net0", "other:enp1s0"])
    }

    @Test(arguments: [true: 2, false: 3])
    func temporaryAddressesOfWindowsAreLeftOut(isWindows: Bool, count: Int) {
        let addresses = ["2001:db8::a:b:c:d/64", "2001:db8::1:2:3:4/128", "2001:db8::100/128"]
        let nic = ObservedInterface(
            name: "Ethernet", mac: nil, addresses: addresses.compactMap { InterfaceAddress($0) })
        #expect([nic].withoutTemporaryAddresses(isWindows: isWindows)[0].addresses.count == count)
    }

    @Test(arguments: [
        "br-lan", "br-ex", "br0", "bond0", "ens18.30", "vmbr0", "Ethernet 2", "lan", "local0",
    ])
    func bridgesBondsAndVLANsOfTheGuestCount(name: String) {
        let seen = [Self.seen(name, "bc:24:11:00:00:01", "10.0.0.1/24")]
        let matched = AddressMatch.attach(seen, to: [net0], origin: .agent)
        #expect(matched[0].addresses.map(\.device) == [name])
    }

    @Test func anInterfaceWithoutMACNeverMatches() {
        let seen = [Self.seen("tailscale0", nil, "100.64.0.7/32")]
        #expect(AddressMatch.attach(seen, to: [net0], origin: .agent)[0].addresses == [])
        var bare = GuestInterface(key: "net0")
        bare.mac = nil
        #expect(AddressMatch.attach(seen, to: [bare], origin: .agent)[0].addresses == [])
    }

    /// A configuration written by hand may lack the MAC address, and root in the container may
    /// change it.
    @Test func aContainersInterfaceIsKnownByItsNameToo() {
        var bare = GuestInterface(key: "net0")
        bare.guestName = "eth0"
        var changed = net1
        changed.guestName = "eth1"
        let seen = [
            Self.seen("eth0", "bc:24:11:00:00:77", "10.0.0.1/24"),
            Self.seen("eth1", "bc:24:11:00:00:78", "10.0.1.1/24"),
        ]
        let count = { (origin: GuestAddress.Origin) in
            AddressMatch.attach(seen, to: [bare, changed], origin: origin)
                .filter { !$0.isOtherNIC }.map(\.addresses.count)
        }
        #expect(count(.host) == [1, 1] && count(.agent) == [0, 0])
        // Two interfaces that changed their names inside keep their addresses.
        bare.mac = MACAddress("bc:24:11:00:00:78")
        #expect(count(.host) == [1, 0])
        #expect(
            AddressMatch.attach(seen, to: [bare], origin: .host)[0].addresses.map(\.device)
                == ["eth1"])
    }

    /// systemd gives a bridge a hardware address that it derives from the machine's id.
    @Test func aBridgeOfTheGuestsOwnHasItsAddress() {
        let bridge = Self.seen("br0", "7e:11:22:33:44:55", "10.0.0.5/24", "fe80::1/64")
        let devices = { (seen: [ObservedInterface]) in
            AddressMatch.attach(seen, to: [self.net0, self.net1], origin: .agent)
                .filter { !$0.isOtherNIC }.map { $0.addresses.map(\.description) }
        }
        let first = Self.seen("ens18", "bc:24:11:00:00:01", "fe80::2/64")
        let second = Self.seen("ens19", "bc:24:11:00:00:02", "10.0.1.5/24")
        #expect(
            devices([first, second, bridge]) == [
                ["10.0.0.5/24 agent", "fe80::1/64 agent", "fe80::2/64 agent"],
                ["10.0.1.5/24 agent"],
            ])
        // Either the bridge could belong to several interfaces, or it only joins what is inside the
        // guest.
        let bare = Self.seen("ens19", "bc:24:11:00:00:02")
        #expect(devices([first, bare, bridge])[1] == [])
        #expect(devices([second, bridge]) == [[], ["10.0.1.5/24 agent"]])
        let inner = Self.seen("br-web", "7e:11:22:33:44:56", "172.20.0.1/16")
        #expect(devices([first, second, bridge, inner])[0] == ["fe80::2/64 agent"])
    }

    @Test func aVirtualRouterSitsOnTheInterfaceOfItsNetwork() {
        let virtual = "00:00:5e:00:01:33"
        let seen = [
            Self.seen("vrrp.51", virtual, "10.0.2.100/32"),
            Self.seen("eth0", "bc:24:11:00:00:01", "10.0.1.5/24"),
            Self.seen("eth1", "bc:24:11:00:00:02", "10.0.2.5/24"),
        ]
        let matched = AddressMatch.attach(seen, to: [net0, net1], origin: .agent)
        #expect(matched[0].addresses.map(\.deviceMAC) == [nil])
        #expect(matched[1].addresses.map(\.deviceMAC) == [nil, MACAddress(virtual)])
        #expect(matched[1].addresses.last?.device == "vrrp.51")
    }

    @Test func aVirtualRouterOfNoNetworkIsNobodys() {
        let seen = [Self.seen("vrrp.51", "00:00:5e:00:02:33", "2001:db8::1/128")]
        let matched = AddressMatch.attach(seen, to: [net0, net1], origin: .agent)
        #expect(matched.allSatisfy { $0.addresses.isEmpty })
        let single = AddressMatch.attach(seen, to: [net0], origin: .agent)
        #expect(single[0].addresses.count == 1)
    }

    @Test func whatIsSeenReplacesTheSameRequestedAddress() throws {
        var requested = net0
        requested.addresses = try ["10.0.0.1/24", "10.0.0.2/24"].map {
            GuestAddress(try #require(InterfaceAddress($0)), origin: .cloudInit)
        }
        let seen = [Self.seen("eth0", "bc:24:11:00:00:01", "10.0.0.1/24", "10.0.0.1/24")]
        let matched = AddressMatch.attach(seen, to: [requested], origin: .agent)
        #expect(
            matched[0].addresses.map(\.description) == [
                "10.0.0.1/24 agent", "10.0.0.2/24 cloudInit",
            ])
    }

    /// A guest's own agent may report any number of addresses.
    @Test func ofSixteenThousandAddressesTheFirstCount() throws {
        let addresses = (0..<16_000).map {
            #"{"ip-address": "10.0.\#($0 / 250).\#($0 % 250 + 1)", "prefix": 16}"#
        }
        let answer = { (list: [String]) in
            let item = """
                {"name": "eth0", "hardware-address": "bc:24:11:00:00:01",
                 "ip-addresses": [\(list.joined(separator: ","))]}
                """
            return Observation(agentAnswer: try Fixture.json(#"{"result": [\#(item)]}"#))
        }
        guard case .interfaces(let seen) = try answer(addresses),
            case .interfaces(let reversed) = try answer(addresses.reversed())
        else {
            Issue.record("not read")
            return
        }
        let first = AddressMatch.match(seen, to: [net0, net1], origin: .agent)
        #expect(first.isCrowded)
        #expect(first.interfaces[0].addresses.count == Bounds.guestAddresses)
        #expect(first.interfaces[0].addresses.first?.description == "10.0.0.1/16 agent")
        let second = AddressMatch.match(reversed, to: [net0, net1], origin: .agent)
        #expect(first.interfaces == second.interfaces)
    }

    @Test func asManyAddressesAsAGuestMayHaveAllCount() {
        let addresses = (1...Bounds.guestAddresses).compactMap {
            InterfaceAddress("10.0.\($0 / 250).\($0 % 250 + 1)/16")
        }
        let seen = ObservedInterface(name: "eth0", mac: net0.mac, addresses: addresses)
        let match = AddressMatch.match([seen], to: [net0], origin: .agent)
        #expect(!match.isCrowded)
        #expect(match.interfaces[0].addresses.count == Bounds.guestAddresses)
    }

    @Test(arguments: [
        ("web1", "web1"), (" web1.example.com\\n", "web1.example.com"), ("", nil), ("a b", nil),
        ("a\\u0007b", nil), (String(repeating: "a", count: 256), nil),
    ])
    func aHostNameIsBounded(text: String, expected: String?) throws {
        let data = try Fixture.json(#"{"result": {"host-name": "\#(text)"}}"#)
        #expect(ReportedHostName.read(data) == expected)
    }
}

@Suite struct TopologyTests {
    private static func topology(domains: [String: RoutingDomain] = [:]) throws -> Topology {
        var topology = Topology(routingDomains: domains)
        topology.networks["pve1"] = NodeNetwork(
            try Fixture.json(
                """
                [{"iface": "eno2.50", "type": "vlan", "vlan-raw-device": "eno2"},
                 {"iface": "uplink", "type": "vlan", "vlan-id": "60", "vlan-raw-device": "bond0"},
                 {"iface": "vmbr0", "type": "bridge", "bridge_ports": "eno1"},
                 {"iface": "vmbr1", "type": "bridge", "bridge_ports": "eno2.50"},
                 {"iface": "vmbr2", "type": "bridge", "bridge_ports": "uplink"},
                 {"iface": "vmbr3", "type": "bridge", "bridge_ports": "bond1.70"},
                 {"iface": "vmbr4", "type": "bridge", "bridge_ports": "eno3.1 eno4.2"},
                 {"iface": "vmbr5", "type": "bridge", "bridge_ports": ""}]
                """))
        _ = topology.sdn.updateVNets(
            try Fixture.json(
                """
                [{"vnet": "vnet1", "zone": "vlanz", "tag": 100},
                 {"vnet": "vnet2", "zone": "simplez"},
                 {"vnet": "vnet3", "zone": "evpnz", "tag": "200"}]
                """))
        _ = topology.sdn.updateZones(
            try Fixture.json(
                """
                [{"zone": "vlanz", "type": "vlan"}, {"zone": "simplez", "type": "simple"},
                 {"zone": "evpnz", "type": "evpn"}]
                """))
        return topology
    }

    @Test(arguments: [
        ("vmbr0", nil), ("vmbr1", 50), ("vmbr2", 60), ("vmbr3", 70), ("vmbr4", nil), ("vmbr5", nil),
        ("vnet1", 100), ("vnet2", nil), ("vnet3", nil), ("unknown", nil),
    ])
    func theVLANFollowsFromTheBridge(bridge: String, expected: Int?) throws {
        var interface = GuestInterface(key: "net0")
        interface.bridge = bridge
        let topology = try Self.topology()
        #expect(topology.placed(interface, on: "pve1").vlan == expected.flatMap { VLANID($0) })
        interface.vlan = VLANID(7)
        #expect(topology.placed(interface, on: "pve1").vlan == VLANID(7))
    }

    @Test func theRoutingDomainFollowsFromBridgeVNetAndZone() throws {
        let one = try #require(RoutingDomain("one"))
        let two = try #require(RoutingDomain("two"))
        let topology = try Self.topology(domains: ["vmbr0": one, "evpnz": two, "vnet1": one])
        let domains = ["vmbr0", "vmbr1", "vnet1", "vnet3"].map { bridge in
            var interface = GuestInterface(key: "net0")
            interface.bridge = bridge
            return topology.placed(interface, on: "pve1").routingDomain
        }
        #expect(domains == [one, .global, one, two])
    }

    @Test func hostsHaveBothFamilies() throws {
        var topology = Topology(routingDomains: [:])
        topology.networks["pve1"] = NodeNetwork(try Fixture.data("nodes_network"))
        topology.networks["pve3"] = NodeNetwork(try Fixture.data("nodes_network"))
        let status = try #require(ClusterStatus(try Fixture.data("cluster_status")))
        let hosts = topology.hosts(status)
        #expect(hosts.map(\.name) == ["pve1", "pve2", "pve3"])
        let both = ["10.0.1.11", "2001:db8:1::11"].compactMap { IPAddress($0) }
        #expect(hosts[0].addresses == both)
        #expect(hosts[1].addresses == [IPAddress("10.0.1.12")])
        // The cluster's status has no address of this host, so the interface with the gateway
        // counts.
        #expect(hosts[2].addresses == both)
    }

    /// Without SDN.Audit Proxmox omits the bridge that has the host's addresses, and reports no
    /// error.
    @Test func aHostIsSeenInPartWhereItsBridgeIsHidden() throws {
        var topology = Topology(routingDomains: [:])
        let status = try #require(ClusterStatus(try Fixture.data("cluster_status")))
        #expect(topology.partlySeenHosts(status) == ["pve1", "pve2", "pve3"])
        topology.networks["pve1"] = NodeNetwork(try Fixture.data("nodes_network"))
        #expect(topology.partlySeenHosts(status) == ["pve2", "pve3"])
        topology.networks["pve1"] = NodeNetwork(.array([]))
        #expect(topology.partlySeenHosts(status) == ["pve1", "pve2", "pve3"])
    }

    @Test func whatIsKnownOfAHostSeenInPartStays() throws {
        let four = try #require(IPAddress("10.0.1.11"))
        let six = try #require(IPAddress("fd00::1"))
        let other = try #require(IPAddress("10.0.1.99"))
        var collection = Collection()
        collection.hosts = [Host(name: "pve1", addresses: [four])]
        let known = [Host(name: "pve1", addresses: [four, six])]
        collection.completeHosts(from: known)
        #expect(collection.hosts[0].addresses == [four], "seen as a whole, it has no other")
        collection.partlySeenHosts = ["pve1"]
        collection.completeHosts(from: known)
        #expect(collection.hosts[0].addresses == [four, six])
        collection.hosts = [Host(name: "pve1", addresses: [other])]
        collection.completeHosts(from: known)
        #expect(collection.hosts[0].addresses == [other], "it has another address now")
    }

    @Test func zonesWithADNSPluginAreReported() throws {
        var sdn = SDN()
        #expect(sdn.publishing == nil)
        _ = sdn.updateZones(.null)
        #expect(sdn.publishing == nil, "no answer is not the answer that there are none")
        _ = sdn.updateZones(try Fixture.data("sdn_zones"))
        let zone = try #require(DomainName("lab.example.com"))
        #expect(sdn.publishing == SDNPublishing(zones: [zone], hasReverse: true))
        _ = sdn.updateZones(.array([]))
        #expect(sdn.publishing == SDNPublishing())
    }
}
