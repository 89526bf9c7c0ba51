import ClusterState
import Control
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Operations

/// Edits whose result would be wrong are refused. Guest 101, web1, has 10.0.0.1.
@Suite struct RefusedEditTests {
    private let agent: SampleAgent
    private var control: Subjects { agent.control }

    init() async throws {
        agent = try await SampleAgent()
        let report = try agent.cluster.report(101, "web1", ["10.0.0.1/24"])
        try await agent.apply(.configure(try agent.cluster.settings()), .reportGuests([report]))
    }

    private func expectRefusal(_ words: String, _ edit: () async throws -> some Any) async {
        let before = await agent.stateStore.read(\.index)
        let error = await #expect(throws: ControlError.self) { _ = try await edit() }
        #expect(error?.problem.contains(words) == true, "\(String(describing: error))")
        #expect(await agent.stateStore.read(\.index) == before)
    }

    // MARK: Gateways

    private func network(_ prefix: String? = nil, gateway: String? = nil) -> NetworkRequest {
        var request = NetworkRequest(network: "iot")
        request.prefix = prefix
        request.gateways = gateway.map { [$0] }
        return request
    }

    @Test(arguments: [("10.0.7.0", "network's own"), ("10.0.7.255", "broadcast")])
    func anEdgeIsNoGateway(gateway: String, words: String) async throws {
        await expectRefusal(words) {
            try await control.networkEdits.add(network("10.0.7.0/24", gateway: gateway))
        }
        _ = try await control.networkEdits.add(network("10.0.7.0/24"))
        await expectRefusal(words) { try await control.networkEdits.set(network(gateway: gateway)) }
    }

    @Test(arguments: [
        ("10.0.7.0/31", "10.0.7.0"), ("10.0.6.0/23", "10.0.6.255"), ("fd00:7::/64", "fd00:7::"),
        ("10.0.7.0/24", "192.0.2.1"),
    ])
    func otherGatewaysAreAccepted(prefix: String, gateway: String) async throws {
        let answer = try await control.networkEdits.add(network(prefix, gateway: gateway))
        #expect(answer.outcome == .added)
    }

    @Test func aPrefixKeepsItsGatewayUnlessTheCommandGivesOne() async throws {
        let edits = control.networkEdits
        _ = try await edits.add(network("10.0.7.0/24", gateway: "10.0.7.127"))
        await expectRefusal("outside") { try await edits.set(network("10.0.7.128/25")) }
        await expectRefusal("broadcast") { try await edits.set(network("10.0.7.0/25")) }
        #expect(try await edits.set(network("10.0.6.0/23")).outcome == .changed)
        let given = try await edits.set(network("10.0.7.128/25", gateway: "10.0.7.127"))
        #expect(given.outcome == .changed)
        #expect(try await edits.set(network("10.0.7.192/26")).outcome == .changed)
    }

    @Test func aStoredEdgeBlocksNeitherOtherEditsNorUndo() async throws {
        var stored = Network(try #require(CIDR("10.0.7.0/24")))
        stored.name = "iot"
        stored.gateways = [try #require(IPAddress("10.0.7.255"))]
        try await agent.apply(.changeNetwork(NetworkChange(from: nil, to: AddedNetwork(stored))))
        var described = network()
        described.description = "lamps"
        #expect(try await control.networkEdits.set(described).outcome == .changed)
        let mended = try await control.networkEdits.set(network(gateway: "10.0.7.1"))
        _ = try await control.undo.undo(UndoRequest(index: try #require(mended.edit?.undo)))
    }

    // MARK: Words

    @discardableResult
    private func setGuest(name: String? = nil, alias: String? = nil) async throws -> String? {
        var request = GuestSetRequest()
        request.vmid = 101
        request.name = name
        request.aliases = alias.map { [$0] } ?? []
        _ = try await control.guestEdits.set(request)
        return await agent.stateStore.read { $0.guest(numbered: 101)?.guest.overrides.name }
    }

    @Test func noneClearsAGuestsName() async throws {
        #expect(try await setGuest(name: "new-name") == "new-name")
        #expect(try await setGuest(name: "none") == nil)
        #expect(try await setGuest(name: "none.example.com") == "none.example.com")
        await expectRefusal("would become the alias") { try await setGuest(alias: "none") }
    }

    @Test func placeholdersAreRefused() async throws {
        await expectRefusal("placeholder") { try await setGuest(name: "NEW-NAME") }
        await expectRefusal("placeholder") { try await setGuest(name: "NEW-NAME.example.com") }
        await expectRefusal("placeholder") { try await setGuest(alias: "ALIAS") }
        await expectRefusal("placeholder") { try await addEntry(named: "NAME") }
        await expectRefusal("placeholder") { try await setRecord("NEW-TARGET", type: "CNAME") }
        await expectRefusal("placeholder") { try await setRecord("10.0.0.9", name: "NEW-NAME") }
        var request = network("10.0.7.0/24")
        request.domain = "DOMAIN"
        await expectRefusal("placeholder") { try await control.networkEdits.add(request) }
        request.domain = nil
        request.network = "NAME"
        await expectRefusal("placeholder") { try await control.networkEdits.add(request) }
        #expect(try await setGuest(name: "BRIDGE") == "bridge")
        try await setRecord("NAME", type: "TXT")
    }

    // MARK: Undo

    /// Returns the request that undoes it.
    @discardableResult
    private func setRecord(_ data: String, type: String = "A", name: String = "nas") async throws
        -> UndoRequest
    {
        let request = RecordAddRequest(name: "\(name).example.com", type: type, data: [data])
        return UndoRequest(index: try await control.records.set(request).edit?.undo)
    }

    private func addEntry(named name: String) async throws {
        var request = EntryRequest(address: "10.0.0.30")
        request.name = name
        _ = try await control.entries.add(request)
    }

    /// Gives 10.0.0.30 to somebody.
    private func give(to holder: String) async throws {
        switch holder {
        case "claim":
            _ = try await control.claims.claim(
                .init(subnet: "10.0.0.0/24", key: "new", strategy: .exact, address: "10.0.0.30"))
        case "entry": try await addEntry(named: "printer")
        default:
            try await agent.apply(
                .reportGuests([try agent.cluster.report(102, "new", ["10.0.0.30/24"])]))
        }
    }

    @Test(arguments: ["claim", "entry", "guest"])
    func undoLeadsNoNameToANewHolder(holder: String) async throws {
        try await setRecord("10.0.0.30")
        let undo = try await setRecord("10.0.0.200")
        try await give(to: holder)
        await expectRefusal("would lead to 10.0.0.30") { try await control.undo.undo(undo) }
    }

    @Test func aNoteThatKeepsTheAddressIsNoNewHolder() async throws {
        try await setRecord("10.0.0.30")
        let undo = try await setRecord("10.0.0.200")
        _ = try await control.importList("address,note\n10.0.0.30,keep\n")
        #expect(try await control.undo.undo(undo).outcome == .done)
    }

    @Test(arguments: ["claim", "entry", "guest"])
    func undoLeadsANameBackToItsFormerHolder(holder: String) async throws {
        try await give(to: holder)
        try await setRecord("10.0.0.30")
        let undo = try await setRecord("10.0.0.200")
        try await setRecord("10.0.0.30", name: "other")
        #expect(try await control.undo.undo(undo).outcome == .done)
    }

    @Test(arguments: ["nas A 10.0.0.200\n", "other A 10.0.0.200\n"])
    func undoingAnImportLeadsNoNameToANewHolder(file: String) async throws {
        try await setRecord("10.0.0.30")
        var request = ZoneImportRequest()
        request.zone = "example.com"
        request.text = Array(file.utf8)
        let undo = UndoRequest(index: try await control.zoneEdits.importFile(request).edit?.undo)
        try await give(to: "claim")
        await expectRefusal("would lead to 10.0.0.30") { try await control.undo.undo(undo) }
        await expectRefusal("would lead to 10.0.0.30") {
            try await control.zoneEdits.undo(ZoneUndoRequest(zone: "example.com."))
        }
        let insisting = ZoneUndoRequest(zone: "example.com.", replace: true)
        #expect(try await control.zoneEdits.undo(insisting).outcome == .done)
    }

    // MARK: Commands that do no more than they say

    @Test func forceLeavesSettingsWaiting() async throws {
        var settings = try agent.cluster.settings()
        settings.naming.mappings = []
        try await agent.apply(.configure(settings))
        try #require(await agent.stateStore.read { $0.pendingSettings != nil })
        let answer = try await control.plans.apply(.init(force: true))
        #expect(answer.settings == nil && answer.zones.map(\.provider) == ["settings"])
        #expect(await agent.stateStore.read { $0.pendingSettings != nil })
    }

    @Test func commandsChangeOnlyTheCopyOfADryRun() async throws {
        let copy = await StateStore(copy: agent.stateStore.state)
        try await copy.propose([.pausePublishing(true)], atSeconds: agent.now)
        #expect(await copy.read(\.isPublishingPaused))
        #expect(await !agent.stateStore.read(\.isPublishingPaused))
    }

    @Test func anExcessOfSubnetsIsNoticedAndNotStored() async throws {
        let subnets = try (0...Network.limit).map { number in
            SDNLayout.Subnet(
                vnet: "lab", prefix: try #require(CIDR("10.\(number / 256).\(number % 256).0/24")),
                gateway: nil, dhcpRanges: [])
        }
        let vnets = ["lab": SDNLayout.VNet(zone: "zone", vlan: nil)]
        #expect(!SDNLayout(vnets: vnets, subnets: subnets.dropLast()).exceedsLimit)
        let report = SDNReport(layout: SDNLayout(vnets: vnets, subnets: subnets))
        #expect(report.layout?.exceedsLimit == true)
        let changes = { @Sendable (state: ReplicatedState) in
            state.sdn.changes(by: report, at: .lone, routingDomains: [:])
        }
        let first = changes(await agent.stateStore.state)
        #expect(first.map { $0.layout?.exceedsLimit } == [false])
    }
}
