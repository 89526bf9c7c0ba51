import ClusterState
import Control
import Inventory
import Records
import StateStorage
import Testing
import Zones

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// Edits and imports of records after which a name would give a wrong answer.
@Suite struct WrongNameTests {
    private static let lease = """
        pad A 10.0.0.150
        pad DHCID AAEBY2/AuCccgoJbsaxcQc9TUapptP69lOjxfNuVAA2kjEA=

        """

    private let agent: SampleAgent
    private let zone: DomainName

    init() async throws {
        agent = try await SampleAgent()
        zone = try #require(DomainName("example.com"))
        try await agent.apply(.configure(try agent.cluster.settings()))
    }

    @discardableResult
    private func set(_ name: String, _ type: String, _ data: String, replace: Bool = false)
        async throws(ControlError) -> RecordChangeAnswer
    {
        var request = RecordAddRequest(name: "\(name).example.com", type: type, data: [data])
        request.replace = replace
        return try await agent.control.records.set(request)
    }

    @discardableResult
    private func load(_ text: String, key: String? = nil)
        async throws(ControlError) -> RecordChangeAnswer
    {
        var request = ZoneImportRequest(replace: false)
        request.zone = "example.com"
        request.key = key
        request.text = Array("$TTL 300\n\(text)".utf8)
        return try await agent.control.zoneEdits.importFile(request)
    }

    private func answers(_ name: String, _ type: String = "A") async throws -> [String] {
        let key = RecordSetKey(
            owner: try #require(DomainName("\(name).example.com")),
            type: try #require(RecordType(mnemonic: type)))
        return await agent.stateStore.state.zones.set(key)?.presentations ?? []
    }

    private func addKey(
        _ name: String, for client: UpdateClient, in subtree: String = "example.com"
    )
        async throws
    {
        var key = UpdateKey(name: name)
        key.client = client.rawValue
        key.subtrees = [try #require(DomainName(subtree))]
        key.types = [.a, .aaaa, .dhcid]
        try await agent.apply(.keyed(.add(key)))
    }

    /// Gives a name this one address, by an update with the key.
    private func write(_ name: String, _ text: String, by keyName: String) async throws {
        let address = try #require(IPAddress(text))
        let owner = try #require(DomainName("\(name).example.com"))
        let key = RecordSetKey(owner: owner, type: address.recordType)
        let steps: [ZoneUpdate.Step] = [
            .init(.deleteSet, key), .init(.add, key, ttlSeconds: 300, data: address.octets),
        ]
        try await agent.apply(
            .keyed(.update(ZoneUpdate(keyName: keyName, zone: zone, steps: steps))))
    }

    @Test func anAliasCannotLeadBackToItself() async throws {
        try await set("a", "CNAME", "b")
        await #expect(throws: ControlError.self) { try await set("b", "CNAME", "a") }
        await #expect(throws: ControlError.self) { try await set("c", "CNAME", "c", replace: true) }
        #expect(try await answers("b", "CNAME") == [])
    }

    @Test(arguments: ["nas:8080", "10.0.0.40:8080", "nas.example.org:443", "www.example.org/a"])
    func anAliasHasNoPort(target: String) async throws {
        let refusal = await #expect(throws: ControlError.self) {
            try await set("films", "CNAME", target)
        }
        #expect(refusal?.problem.contains("port") == true)
    }

    @Test func norHasAMailServer() async throws {
        await #expect(throws: ControlError.self) { try await set("shop", "MX", "10 mx:25") }
    }

    @Test func anExportsPlaceholdersAreNotImported() async throws {
        #expect(try await load("wpad PTR reserved.invalid.\nnas A 10.0.0.40\n").added == 1)
    }

    @Test func anImportedLoopCanBeMended() async throws {
        #expect(try await load("a CNAME b\nb CNAME a\n").added == 2)
        #expect(try await set("b", "CNAME", "nas").changed == 1)
    }

    @Test(arguments: ["*", "my_nas", "films+music._http._tcp"])
    func anUnusualNameThatClientsAskForIsAdded(name: String) async throws {
        #expect(try await set(name, "CNAME", "nas.example.org.").added == 1)
    }

    @Test(arguments: ["http://www", "www,ftp"])
    func aNameThatNoClientAsksForIsNotAdded(name: String) async throws {
        await #expect(throws: ControlError.self) { try await set(name, "A", "10.0.0.40") }
        try await load("\(name) A 10.0.0.40\n")
        #expect(try await set(name, "A", "10.0.0.41").changed == 1)
    }

    @Test func leasesDoNotCoverTheirDHCPServer() async throws {
        try await addKey("router", for: .kea)
        let refusal = await #expect(throws: ControlError.self) { try await load(Self.lease) }
        #expect(refusal?.remedy.hasSuffix("--key router") == true)
        try await load(Self.lease, key: "router")
        #expect(try await load(Self.lease).outcome == .unchanged)
        try await write("pad", "10.0.0.151", by: "router")
        #expect(try await answers("pad") == ["10.0.0.151"])
    }

    @Test func leasesThatNoDHCPServerMayWriteBecomeTheOperators() async throws {
        try await addKey("script", for: .nsupdate)
        try await addKey("iot", for: .kea, in: "iot.example.com")
        #expect(try await load(Self.lease).added == 2)
        try await addKey("router", for: .kea)
        #expect(try await load(Self.lease + "nas A 10.0.0.40\n").added == 1)
    }

    @Test func anExportedRecordOfAKeyStillFollowsItsClient() async throws {
        try await addKey("k8s", for: .externalDNS)
        try await write("shop", "10.0.0.60", by: "k8s")
        #expect(try await load("shop A 10.0.0.60\nshop TXT mine\n").added == 1)
        try await write("shop", "10.0.0.61", by: "k8s")
        #expect(try await answers("shop") == ["10.0.0.61"])
    }

    @Test func aNameWhoseAddressWasEditedIsImportedWhole() async throws {
        try await addKey("k8s", for: .externalDNS)
        try await write("shop", "10.0.0.60", by: "k8s")
        try await write("shop", "2001:db8::60", by: "k8s")
        #expect(try await load("shop A 10.0.0.70\nshop AAAA 2001:db8::60\n").added == 2)
        #expect(try await answers("shop", "AAAA") == ["2001:db8::60"])
    }
}
