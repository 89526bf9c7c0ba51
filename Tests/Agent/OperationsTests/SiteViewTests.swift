import AddressAllocation
import ClusterState
import Control
import ControlText
import Inventory
import Synchronization
import Testing
import Threads

@testable import AgentTestSupport
@testable import Operations
@testable import StateStorage

/// Requests at a host of office. Both office and lab have a guest 101, web1, on a host pve1.
@Suite final class SiteViewTests {
    private let control: Subjects
    private let alone: AloneKeeper
    private let labs: VMID

    init() async throws {
        (control, alone) = try await Subjects.sample()
        let lab = try #require(SiteID("lab"))
        let addition = SiteAddition(lab, beside: try #require(SiteID("office")))
        try await alone.stateStore.propose([.addSite(addition)], atSeconds: WallClock.nowSeconds())
        labs = VMID(101, at: lab)
        var report = try SampleCluster().report(201, "web1", ["10.0.0.2/24"])
        report.guest.id = GuestID(vmid: labs, incarnation: "")
        await alone.stateStore.store(fromAnotherSite: report)
    }

    @Test func aBareNumberMeansThisHostsSite() async throws {
        let own = try await control.guests.show(.init(101))
        let other = try await control.guests.show(.init(labs))
        #expect(own.site == "office" && own.names.map(\.value) == ["web1.example.com."])
        #expect(other.site == "lab" && other.names.map(\.value) == ["web1-lab.example.com."])
        let hidden = try await control.guestEdits.hide(.init(vmid: 101))
        #expect(hidden.text.contains("Guest office:101 is hidden"))
        #expect(try await control.guests.show(.init(labs)).isHidden == nil)
    }

    @Test func onlyHomeClaimsForForemanWhileThereIsAnIPAMServer() async throws {
        var settings = await control.store.read(\.fileSettings)
        settings.ipamServers = ["netbox": ProviderSettings(address: "https://netbox.example")]
        try await alone.stateStore.propose(
            [.configure(settings)], atSeconds: WallClock.nowSeconds())
        let claims = AddressClaims(stateStore: alone.stateStore, servers: AddressServers())
        #expect(await claims.canAskServers)
        alone.stateStore.ownSite.withLock { [labs] in $0 = labs.site }
        #expect(await !claims.canAskServers)
    }

    @Test func anEditReachesTheSiteThatItNames() async throws {
        var request = GuestSetRequest()
        request.refer(to: labs)
        request.name = "trial"
        _ = try await control.guestEdits.set(request)
        let list = try await control.guests.list(GuestQuery())
        #expect(list.guests.flatMap(\.names) == ["trial.example.com.", "web1.example.com."])
    }

    @Test func anUnknownSiteIsNoOtherOne() async throws {
        var query = GuestQuery()
        query.filter.site = "branch"
        let error = ControlError.notFound(
            "there is no site branch", remedy: "give one of these: lab office")
        await #expect(throws: error) { try await self.control.guests.list(query) }
        await #expect(throws: error) {
            try await self.control.guestEdits.hide(.init(vmid: #require(VMID("branch:101"))))
        }
    }

    @Test(
        arguments: [
            (nil, nil, ["lab:101", "office:101"]), ("Lab", nil, ["lab:101"]),
            (nil, "pve1", ["lab:101", "office:101"]), (nil, "office:pve1", ["office:101"]),
            ("lab", "office:pve1", []),
        ] as [(String?, String?, [String])])
    func aListIsFilteredBySiteAndHost(site: String?, host: String?, found: [String]) async throws {
        var query = GuestQuery()
        query.filter.site = site
        query.filter.host = host
        #expect(try await control.guests.list(query).guests.map(\.id.description) == found)
    }

    @Test func onlySeveralSitesGiveAListAColumn() async throws {
        let list = try await control.guests.list(GuestQuery())
        #expect(list.text.hasPrefix("SITE ") && list.text.contains("\nlab     101 "))
        #expect(list.csv(nil).hasPrefix("site,vmid,"))
        let (lone, keeper) = try await Subjects.sample()
        let plain = try await lone.guests.list(GuestQuery())
        #expect(plain.text.hasPrefix("VMID ") && plain.csv(nil).hasPrefix("vmid,"))
        withExtendedLifetime(keeper) {}
    }

    @Test func ansibleGetsAGroupAndPrometheusALabel() async throws {
        var choice = GuestAPI.inventory.defaults
        let octets = try JSONText.encode(try await control.guests.inventory(choice))
        let inventory = String(decoding: octets, as: UTF8.self)
        #expect(inventory.contains(#""site_lab":{"hosts":["web1-lab.example.com"]}"#))
        choice.site = "office"
        let targets = try await control.guests.targets(choice)
        #expect(targets.map { $0.labels["__meta_pipam_site"] } == ["office"])
    }

    @Test func aClaimTakesTheAddressOfItsOwnSitesGuest() async throws {
        var found: [String] = []
        for site in [nil, "lab"] {
            var request = AddressClaimRequest(subnet: "10.0.0.0/24", key: "at \(site ?? "home")")
            request.vmid = 101
            request.site = site
            found.append(try await control.claims.claim(request).claim.address)
        }
        #expect(found == ["10.0.0.1", "10.0.0.2"])
    }
}

extension StateStore {
    /// Stores what a member of another site would have proposed.
    fileprivate func store(fromAnotherSite report: GuestReport) {
        _ = state.execute(Command(.reportGuests([report]), atSeconds: state.clockSeconds), by: nil)
    }
}
