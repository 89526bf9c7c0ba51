import ClusterState
import Control
import ControlServing
import Inventory
import StateStorage
import Testing
import Threads

@testable import AgentTestSupport
@testable import Operations

/// Claims beside guests that exist. Guest 101, `web1`, runs at 10.0.0.1.
@Suite final class GuestClaimTests {
    private let control: Subjects
    private let alone: AloneKeeper

    init() async throws {
        (control, alone) = try await Subjects.sample()
        var network = Network(try #require(CIDR("10.0.0.0/24")))
        network.ranges = [try #require(AddressRange(text: "10.0.0.50-10.0.0.99"))]
        network.dhcpRanges = [try #require(AddressRange(text: "10.0.0.100-10.0.0.199"))]
        network.bridges = ["vmbr0"]
        var settings = try SampleCluster().settings()
        settings.networks = [network]
        try await alone.stateStore.propose(
            [.configure(settings)], atSeconds: WallClock.nowSeconds())
    }

    private func start(_ vmid: UInt32, _ name: String, at address: String) async throws {
        let report = try SampleCluster().report(vmid, name, ["\(address)/24"])
        try await alone.stateStore.propose(
            [.reportGuests([report])], atSeconds: WallClock.nowSeconds())
    }

    @discardableResult
    private func claim(
        key: String = "", name: String? = nil, vmid: UInt32? = nil, at address: String? = nil,
        _ change: (inout AddressClaimRequest) -> Void = { _ in }
    ) async throws -> AddressAnswer {
        var request = AddressClaimRequest(
            subnet: "10.0.0.0/24", key: key, strategy: address == nil ? .sequential : .exact,
            address: address)
        request.name = name
        request.vmid = vmid
        change(&request)
        return try await control.claims.claim(request)
    }

    private func refusal(of body: () async throws -> AddressAnswer) async throws -> AddressConflict?
    {
        do { _ = try await body() } catch ControlError.addressConflict(_, _, let conflict) {
            return conflict
        }
        return nil
    }

    @Test(
        arguments: [
            ("wiki", nil, nil, false), ("web1", "wiki", nil, false), ("web1", nil, 102, false),
            ("copy", nil, nil, false), ("k", nil, 103, false),
            ("WEB1", nil, nil, true), ("k", "web1.example.com", nil, true), ("k", nil, 101, true),
        ] as [(String, String?, UInt32?, Bool)])
    func aNumberNeedsTheNameOfItsHolder(key: String, name: String?, vmid: UInt32?, isGiven: Bool)
        async throws
    {
        try await start(103, "copy", at: "10.0.0.1")
        let refusal = try await refusal {
            try await claim(key: key, name: name, vmid: vmid, at: "10.0.0.1")
        }
        #expect(refusal?.reason == (isGiven ? nil : .inUse))
    }

    @Test(arguments: [
        ("10.0.0.1", "10.0.0.50", "belongs to guest 101"),
        ("10.0.0.120", "10.0.0.50", "in the DHCP range"),
        ("10.0.0.8", "10.0.0.50", "the claim of db"),
        ("10.0.0.7", "10.0.0.7", "the claim is for that guest"),
    ])
    func aVMIDKeepsOnlyTheGuestsOwnAddress(present: String, given: String, warning: String)
        async throws
    {
        try await claim(name: "db", at: "10.0.0.8")
        try await start(103, "copy", at: present)
        let answer = try await claim(key: "copy", vmid: 103)
        #expect(answer.claim.address == given)
        #expect(answer.warning?.contains(warning) == true)
        #expect(try await claim(key: "copy", vmid: 103).claim.address == given)
        #expect(try await claim(key: "web1", vmid: 101).claim.address == "10.0.0.1")
    }

    @Test func aRunningNamesakeIsToldAndCanStillKeepItsAddress() async throws {
        let namesake = Namesake(name: "web1", vmid: 101, address: "10.0.0.1")
        #expect(try await claim(key: "k", name: "web1") { $0.dryRun = true }.namesake == namesake)
        let first = try await claim(key: "web1", name: "web1")
        #expect(first.claim.address == "10.0.0.50" && first.namesake == namesake)
        #expect(first.warning?.hasPrefix("a guest called web1 already runs at 10.0.0.1") == true)
        let mistyped = try await claim(key: "web1", name: "web", vmid: 101)
        #expect(mistyped.warning?.contains("is not called web") == true)
        let tried = try await claim(key: "web1", name: "web1", vmid: 101) { $0.dryRun = true }
        let kept = try await claim(key: "web1", name: "web1", vmid: 101)
        #expect(kept.claim.address == "10.0.0.1" && kept.namesake == nil)
        #expect(tried.guest == kept.guest && tried.warning == kept.warning && tried.namesake == nil)
        let colleague = try await refusal { try await claim(key: "other", vmid: 101) }
        #expect(colleague?.reason == .held && colleague?.guestSettings == kept.guest)
    }

    @Test func aSecondGuestOfOneNameEndsTheWarning() async throws {
        try await start(102, "web1", at: try await claim(key: "k", name: "web1").claim.address)
        #expect(try await claim(key: "k", name: "web1").namesake == nil)
    }

    @Test func aTokenThatMayNotReadLearnsNeitherVMIDNorAddress() async throws {
        let user = RemoteUser(
            "ci@pve", right: .nothing, hasToken: true, granted: ["/sdn/zones/localnetwork/vmbr0"])
        let answer = try await RemoteCaller.$current.withValue(RemoteCaller(user)) {
            try await claim(key: "web1")
        }
        #expect(answer.namesake == Namesake(name: "web1", vmid: nil, address: nil))
        #expect(answer.warning?.contains("101") == false)
    }

    @Test func aNameAloneIsRefusedOnceAGuestUsesItsAddress() async throws {
        for _ in 0..<2 { #expect(try await claim(name: "wiki").claim.address == "10.0.0.50") }
        for name in ["wiki", "renamed"] {
            try await start(102, name, at: "10.0.0.50")
            #expect(try await refusal { try await claim(name: "wiki") }?.vmid == 102)
            #expect(try await refusal { try await claim(name: "wiki", vmid: 104) }?.vmid == 102)
        }
        #expect(try await claim(name: "wiki", vmid: 102).claim.address == "10.0.0.50")
        #expect(try await refusal { try await claim(name: "web1") }?.vmid == 101)
        #expect(try await claim(name: "web1", vmid: 101).claim.address == "10.0.0.1")
    }

    @Test func aKeyThatIsUsedForAnotherVMIDWarns() async throws {
        try await claim(key: "web", vmid: 101)
        #expect(
            try await claim(key: "web", vmid: 104).warning?.contains("guest 101 still has") == true)
    }

    @Test func aClaimByIDCanBecomeOneForNoGuest() async throws {
        let id = String(repeating: "i", count: 16)
        try await start(102, "node1", at: try await claim(name: "api") { $0.id = id }.claim.address)
        #expect(try await refusal { try await claim { $0.id = id } }?.vmid == 102)
        let untied = try await claim {
            $0.id = id
            $0.followGuest = false
        }
        #expect(untied.claim.address == "10.0.0.50" && untied.claim.name == nil)
    }
}
