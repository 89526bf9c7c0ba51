import Control
import Inventory
import StateStorage
import Testing
import Threads

@testable import AgentTestSupport
@testable import ClusterState
@testable import Operations

/// Claims in 10.0.0.0/24, which has no ranges. Guest 101, `web1`, runs at 10.0.0.1.
@Suite final class RefusedClaimTests {
    private var control: Subjects
    private let alone: AloneKeeper
    private let cluster = SampleCluster()

    init() async throws {
        (control, alone) = try await Subjects.sample()
        control.network.routers = { [] }
    }

    private func apply(_ body: Command.Body) async throws {
        try await alone.stateStore.propose([body], atSeconds: WallClock.nowSeconds())
    }

    /// Starts guest 102 with `ip=dhcp`.
    private func lease(_ address: String) async throws {
        var report = try cluster.report(102, "phone", ["\(address)/24"])
        report.guest.interfaces[0].usesDHCP = true
        try await apply(.reportGuests([report]))
    }

    /// The address, or the error's remedy.
    private func claim(
        _ key: String, in subnet: String = "10.0.0.0/24",
        _ change: (inout AddressClaimRequest) -> Void = { _ in }
    ) async -> String {
        var request = AddressClaimRequest(subnet: subnet, key: key)
        change(&request)
        do { return try await control.claims.claim(request).claim.address } catch {
            return error.remedy
        }
    }

    @Test func aLeaseStopsNewAddressesUntilThePoolIsDeclared() async throws {
        #expect(await claim("held") == "10.0.0.2")
        #expect(await claim("back") == "10.0.0.3")
        _ = try await control.claims.release(.init(subnet: "10.0.0.0/24", key: "back"))
        try await lease("10.0.0.50")
        #expect(await claim("new").hasSuffix("pipamctl network set 10.0.0.0/24 --dhcp FIRST-LAST"))
        #expect(await claim("held") == "10.0.0.2")
        #expect(await claim("back") == "10.0.0.3")
        #expect(await claim("own") { $0.vmid = 101 } == "10.0.0.1")
        #expect(
            await claim("ranged") { $0.range = .init(first: "10.0.0.200", last: "10.0.0.209") }
                == "10.0.0.200")
        #expect(await claim("elsewhere", in: "10.0.1.0/24") == "10.0.1.2")
        var request = NetworkRequest(network: "10.0.0.0/24")
        request.dhcp = ["10.0.0.2-10.0.0.99"]
        _ = try await control.networkEdits.set(request)
        #expect(await claim("new") == "10.0.0.100")
    }

    @Test func aLeaseForAReservationIsNoSignOfAPool() async throws {
        _ = try await control.importList("address,name,mac\n10.0.0.50,phone,bc:24:11:00:00:66\n")
        try await lease("10.0.0.50")
        #expect(await claim("new") == "10.0.0.2")
    }

    @Test(arguments: [true, false])
    func aClaimIsAReservationOnlyIfTheLeaseFollowsIt(isFirst: Bool) async throws {
        if !isFirst { try await lease("10.0.0.2") }
        #expect(await claim("bc:24:11:00:00:66") == "10.0.0.2")
        try await lease("10.0.0.2")
        #expect(await claim("new").hasSuffix(isFirst ? "10.0.0.3" : "--dhcp FIRST-LAST"))
    }

    @Test(arguments: [true, false]) func aZoneWithDHCPNeedsARangeInProxmox(hasDHCP: Bool)
        async throws
    {
        let subnets = try ["10.0.5.0/24", "fd00::/64"].map {
            SDNLayout.Subnet(
                vnet: "vnet1", prefix: try #require(CIDR($0)), gateway: nil, dhcpRanges: [])
        }
        let vnet = SDNLayout.VNet(zone: "lab", vlan: nil, lacksDHCP: !hasDHCP)
        try await apply(
            .changeSDN(SDNChange(layout: SDNLayout(vnets: ["vnet1": vnet], subnets: subnets))))
        let expected = hasDHCP ? "/cluster/sdn/vnets/vnet1/subnets/lab-10.0.5.0-24" : "10.0.5.2"
        #expect(await claim("a", in: "10.0.5.0/24").contains(expected))
        #expect(await claim("a", in: "fd00::/64").hasPrefix("fd00::"))
    }

    @Test func aDestroyedGuestsAddressGoesLast() async throws {
        let report = try cluster.report(102, "old", ["10.0.0.10/24"])
        try await apply(.reportGuests([report]))
        try await apply(.reportGone([report.guest.id]))
        let narrow = { (request: inout AddressClaimRequest) in
            request.range = .init(first: "10.0.0.10", last: "10.0.0.11")
        }
        #expect(await claim("a", narrow) == "10.0.0.11")
        #expect(await claim("b", narrow) == "10.0.0.10")
    }

    @Test(arguments: [true, false]) func aGuestInTheWayIsLookedUpFirst(exists: Bool) async throws {
        let id = try cluster.report(101, "web1", []).guest.id
        control.guestExists = { _ in exists }
        control.collectNow = { [store = alone.stateStore] in
            try? await store.propose([.reportGone([id])], atSeconds: WallClock.nowSeconds())
            return nil
        }
        let answer = await claim("") { $0.name = "web1" }
        #expect(answer.hasSuffix(exists ? "--vmid 101" : "10.0.0.2"))
    }

    @Test(arguments: [true, false]) func soIsOneAtTheAddressOfANewEntry(exists: Bool) async throws {
        let id = try cluster.report(101, "web1", []).guest.id
        control.guestExists = { _ in exists }
        control.collectNow = { [store = alone.stateStore] in
            try? await store.propose([.reportGone([id])], atSeconds: WallClock.nowSeconds())
            return nil
        }
        var request = EntryRequest(address: "10.0.0.1")
        request.name = "printer"
        #expect((try? await control.entries.add(request))?.address == (exists ? nil : "10.0.0.1"))
    }

    @Test func soIsAStoppedGuestAtTheLastAddress() async throws {
        var guest = try cluster.report(102, "old", ["10.0.0.10/24"]).guest
        try await apply(.reportGuests([GuestReport(guest: guest, addresses: .observed)]))
        guest.runState = .stopped
        try await apply(
            .reportGuests([GuestReport(guest: guest, addresses: .unknown(reason: .stopped))]))
        control.collectNow = { [store = alone.stateStore, id = guest.id] in
            try? await store.propose([.reportGone([id])], atSeconds: WallClock.nowSeconds())
            return nil
        }
        for exists in [true, false] {
            control.guestExists = { _ in exists }
            let answer = await claim("a") {
                $0.range = .init(first: "10.0.0.10", last: "10.0.0.10")
            }
            #expect((answer == "10.0.0.10") == !exists)
        }
    }

    /// Proxmox would move bond0.5, and with it the host's address, to a new bridge.
    @Test(arguments: ["pve1", "pve2"]) func aDeclaredTagMayCutOffThisHost(host: String) async throws
    {
        for node in ["pve1", "pve2"] {
            var links = [
                HostLink(name: "vmbr0", kind: .bridge(hasVLANs: false)),
                HostLink(name: "bond0", kind: .nic, master: "vmbr0"),
            ]
            if node == host {
                links.append(
                    HostLink(name: "bond0.5", kind: .vlan(try #require(VLANID(5))), below: "bond0"))
                links[2].addresses = [try #require(InterfaceAddress("10.0.5.2/24"))]
            }
            for place in links.indices { links[place].forwarding = LinkForwarding() }
            try await apply(
                .reportLinks(HostLinks(node: node, links: links, hasPendingChanges: false)))
        }
        var request = NetworkRequest(network: "five")
        request.prefix = "10.0.5.0/24"
        request.bridges = ["vmbr0"]
        request.vlan = 5
        _ = try await control.networkEdits.add(request)
        let guest = try await control.claims.claim(.init(subnet: "five", key: "a")).guest
        #expect(
            guest?.warning?.contains("on \(host), a guest on vmbr0 with tag 5 would cut") == true)
        #expect(guest?.cutsOffHost == (host == "pve1" ? true : nil))
    }

    @Test func aRestoreRefusesToDropAConfirmedClaimForAnUnusedOne() async throws {
        #expect(await claim("balancer") == "10.0.0.2")
        _ = try await control.claims.confirm(.init(subnet: "10.0.0.0/24", key: "balancer"))
        let backup = RestoreRequest(text: Array(try await control.backups.backup(.init()).utf8))
        let fresh = try await RefusedClaimTests()
        #expect(await fresh.claim("script") == "10.0.0.2")
        let error = await #expect(throws: ControlError.self) {
            try await fresh.control.restores.restore(backup)
        }
        #expect(error?.problem.contains("10.0.0.2 for balancer") == true)
        #expect(error?.remedy.hasSuffix("address release 10.0.0.0/24 --key script") == true)
        _ = try await fresh.control.claims.release(.init(subnet: "10.0.0.0/24", key: "script"))
        _ = try await fresh.control.restores.restore(backup)
        #expect(await fresh.claim("balancer") { $0.strategy = .heldOnly } == "10.0.0.2")
        #expect(await fresh.claim("script") == "10.0.0.3")
    }
}
