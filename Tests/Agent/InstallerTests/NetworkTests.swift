import Control
import Inventory
import Testing

@testable import Installer

/// Addresses, networks and resolvers as setup reads them.
@Suite struct NetworkTests {
    @Test func networksAreWrittenOneWay() {
        #expect(CIDR("10.0.5.77/23")?.description == "10.0.4.0/23")
        #expect(CIDR("FD00:5:0::1/64")?.description == "fd00:5::/64")
        #expect(CIDR("10.0.0.0/33") == nil && CIDR("10.0.0.0") == nil)
        #expect(CIDR("10.0.0.0/+8") == nil && CIDR("vmbr0/24") == nil)
        #expect(Endpoint(listen: "fd00::1")?.description == "[fd00::1]:53")
        #expect(Endpoint(listen: "10.0.0.1:5353")?.description == "10.0.0.1:5353")
        #expect(Endpoint(listen: "[10.0.0.1]:53") == nil && Endpoint(listen: "10.0.0.1:0") == nil)
    }

    private func entry(_ interface: String, _ network: String) throws -> HostInterfaces.Entry {
        let address = try #require(IPAddress(network.split(separator: "/")[0]))
        return .init(
            interface: interface, address: address, network: try #require(CIDR(network)))
    }

    @Test func networksOnBridgesAreOffered() throws {
        let entries = [
            try entry("eno1", "192.0.2.7/24"), try entry("vmbr0", "10.0.5.2/24"),
            try entry("vmbr0", "10.0.5.3/24"), try entry("vmbr0", "10.0.9.1/32"),
            try entry("docker0", "172.17.0.1/16"),
        ]
        let bridged = HostInterfaces(entries: entries) { $0 == "vmbr0" }
        #expect(bridged.candidates.map(\.network.description) == ["10.0.5.0/24"])
        let others = HostInterfaces(entries: entries) { _ in false }
        #expect(others.candidates.map(\.place) == ["eno1", "vmbr0"])
    }

    @Test func aProvidersPrefixIsOfferedOnlyWithoutIPv4() throws {
        let fixed = try entry("vmbr0", "2001:db8:f::2/64")
        let entries = [
            try entry("vmbr0", "10.0.5.2/24"), try entry("vmbr0", "2001:db8:a::2/64"),
            try entry("vmbr0", "fd00:5::2/64"), fixed, try entry("vmbr1", "2001:db8:b::2/64"),
            try entry("vmbr1.20", "2001:db8:c::2/64"),
        ]
        var tagged = NetworkSummary(prefix: "10.0.20.0/24")
        tagged.bridges = ["vmbr1"]
        tagged.vlan = 20
        let offered = HostInterfaces(entries: entries) { _ in true }
            .lastingCandidates(fixed: [fixed.address], known: [tagged])
        #expect(
            offered.map(\.network.description)
                == ["10.0.5.0/24", "fd00:5::/64", "2001:db8:f::/64", "2001:db8:b::/64"])
    }

    @Test func whatGuestsAreToldShowsNetworksToo() {
        let configuration = """
            # net9: ip=10.9.9.9/24
            net0: name=eth0,bridge=vmbr0,tag=20,ip=10.0.20.5/24,gw=10.0.20.1,ip6=auto
            ipconfig1: ip6=fd00:20::5/64,ip=dhcp
            [before]
            net0: name=eth0,ip=10.8.8.8/24
            """
        #expect(
            GuestNetwork.networks(in: configuration).map(\.description)
                == ["10.0.20.0/24", "fd00:20::/64"])
    }

    @Test func privateNetworksInWhichTheAgentSeesGuestsAreProposed() {
        let addresses = [
            "10.0.30.80", "10.0.31.5", "10.0.40.7", "10.0.50.7", "192.0.2.7", "10.0.60.7",
        ]
        let guests = addresses.enumerated().map { number, address in
            var guest = GuestListAnswer.GuestSummary(
                vmid: VMID(100 + UInt32(number), at: .lone), type: "lxc", node: "pve1",
                status: "running",
                isGone: false, unpublished: 1, code: number == 5 ? nil : "network_unmapped")
            guest.unpublishedAddresses = [address]
            return guest
        }
        var networks = ["10.0.30.0/23", "10.0.50.0/24", "192.0.2.0/24", "10.0.60.0/24"]
            .map { NetworkSummary(prefix: $0) }
        networks[1].noNames = true
        let seen = GuestNetwork.seen(guests, in: networks)
        #expect(
            seen.map { "\($0.network) \($0.place)" } == [
                "10.0.30.0/23 2 guests", "10.0.40.0/24 a guest", "10.0.60.0/24 a guest",
            ])
        let sure = GuestNetwork.seen(guests, in: networks, guesses: false)
        #expect(sure.map { "\($0.network)" } == ["10.0.30.0/23", "10.0.60.0/24"])
    }

    @Test func whatACommandHasDecidedIsNotProposed() {
        var known = (1...4).map { NetworkSummary(prefix: "10.0.\($0).0/24") }
        known[0].isAdded = true
        known[0].guestDomain = "lab.example."
        known[1].isAdded = true
        known[1].noNames = true
        known[2].isAdded = true
        known[3].guestDomain = "file.example."
        let found = (1...5).compactMap { CIDR("10.0.\($0).0/24") }
            .map { GuestNetwork(network: $0, place: "vmbr0") }
        #expect(
            GuestNetwork.undecided(found, in: known).map { "\($0.network)" }
                == ["10.0.3.0/24", "10.0.4.0/24", "10.0.5.0/24"])
    }

    @Test func resolversAreMeantInManyWays() throws {
        let recipes = ResolverRecipes(names: ["adguard-home", "pi-hole", "powerdns", "powerdns-4"])
        #expect(try recipes.name("Pi-hole") == "pi-hole" && recipes.name("pihole") == "pi-hole")
        #expect(try recipes.name("adguard") == "adguard-home")
        #expect(try recipes.name("PowerDNS") == "powerdns")
        for name in ["", "power", "bind"] {
            #expect(throws: ControlError.self) { try recipes.name(name) }
        }
    }
}
