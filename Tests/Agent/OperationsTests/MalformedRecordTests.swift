import ClusterState
import Control
import Inventory
import Records
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations
@testable import ZonePublishing

/// Records that BIND refuses: new ones are refused, and those of an earlier version stay.
@Suite struct MalformedRecordTests {
    private let agent: SampleAgent
    private let zone: DomainName
    private let key: RecordSetKey
    private let short: [UInt8] = [4, 2, 0x0A, 0x1B]
    private let whole = "4 2 " + String(repeating: "ab", count: 32)
    private let reason = "a fingerprint of type 2 must have 64 digits, not 4"

    init() async throws {
        agent = try await SampleAgent()
        zone = try #require(DomainName("example.com"))
        key = RecordSetKey(
            owner: try #require(DomainName("ssh.example.com")), type: RecordType(rawValue: 44))
        var client = UpdateKey(name: "client")
        client.subtrees = [zone]
        client.types = [key.type]
        try await agent.apply(.configure(try agent.cluster.settings()), .keyed(.add(client)))
    }

    /// Stores the short fingerprint with the command that 0.7.0 made of it.
    private func store(byKey: Bool) async throws {
        let set = RecordSet(owner: key.owner, type: key.type, ttlSeconds: 300, data: [short])
        try await agent.apply(
            byKey
                ? .keyed(.update(update([.init(.add, key, ttlSeconds: 300, data: short)])))
                : .editRecords(RecordEdit([.init(key, set)])))
    }

    private func update(_ steps: [ZoneUpdate.Step]) -> ZoneUpdate {
        ZoneUpdate(keyName: "client", zone: zone, steps: steps)
    }

    private func send(_ steps: ZoneUpdate.Step...) async throws -> Refusal? {
        try await update(steps).submit(to: agent.stateStore)
    }

    private func request(_ data: String) -> RecordAddRequest {
        RecordAddRequest(name: "ssh.example.com", type: "SSHFP", data: [data])
    }

    private func importFile(_ text: String) async throws -> RecordChangeAnswer {
        try await agent.control.zoneEdits.importFile(
            .init(text: Array(text.utf8), zone: "example.com."))
    }

    private var notices: [ReportedProblem] {
        get async throws {
            try await agent.control.muting.list().problems.filter { $0.code == "record_malformed" }
        }
    }

    // MARK: New data

    @Test(arguments: ["4 2 0a1b", "\\# 4 04020a1b"]) func aNewRecordIsRefused(data: String)
        async throws
    {
        let refusal = await #expect(throws: ControlError.self) {
            try await agent.control.records.add(request(data))
        }
        #expect(refusal?.status == 400)
        #expect(refusal?.problem == "ssh.example.com. SSHFP: \(reason)")
        #expect(refusal?.remedy.contains("ssh-keygen -r") == true)
        await #expect(throws: ControlError.self) {
            try await agent.control.records.set(request(data))
        }
    }

    @Test(arguments: [
        "www A 10.0.0.7\nssh SSHFP 4 3 0a\nssh SSHFP 4 2 0a1b\n",
        "Name,Type,Value\nwww,A,10.0.0.7\nssh,SSHFP,4 2 0a1b\n",
    ])
    func aFileIsRefusedWithTheLine(text: String) async throws {
        let answer = try await importFile(text)
        let errors = answer.findings.filter { $0.severity == .error }
        #expect(answer.outcome == .refused && answer.added == 0)
        #expect(errors.map(\.line) == [3])
        #expect(errors.first?.message.contains(reason) == true)
    }

    @Test func anUpdateIsRefused() async throws {
        #expect(
            try await send(.init(.add, key, data: short)) == .unusableRecord(.malformedData(key)))
        #expect(try await notices.isEmpty)
    }

    // MARK: Stored data

    @Test(arguments: [false, true]) func aStoredRecordIsReportedUntilItIsRemoved(byKey: Bool)
        async throws
    {
        try await store(byKey: byKey)
        let found = try await notices
        let command = "pipamctl record remove ssh.example.com. SSHFP '4 2 0a1b'"
        #expect(found.count == 1)
        #expect(found.first?.remedy.contains(command + (byKey ? " --key client" : "")) == true)
        var removal = RecordRemoveRequest(
            name: "ssh.example.com.", type: "SSHFP", data: ["4 2 0a1b"])
        removal.key = byKey ? "client" : nil
        #expect(try await agent.control.records.remove(removal).removed == 1)
        #expect(try await notices.isEmpty)
    }

    @Test func aStoredRecordBlocksNoEditOfItsSet() async throws {
        try await store(byKey: false)
        #expect(try await agent.control.records.add(request(whole)).outcome == .done)
        var edit = request("4 2 0a1b")
        edit.old = edit.data
        edit.ttl = 60
        edit.comment = "old"
        #expect(try await agent.control.records.set(edit).outcome == .done)
        let listed = try await agent.control.zones.records(.init(name: "ssh.example.com.")).records
        #expect(listed.map(\.data) == ["4 2 0a1b", whole])
        #expect(listed.allSatisfy { $0.ttl == 60 && $0.comment == "old" })
        await #expect(throws: ControlError.self) {
            try await agent.control.records.add(request("4 2 0a1c"))
        }
    }

    @Test(arguments: [false, true]) func theExportCanBeImported(byKey: Bool) async throws {
        try await store(byKey: byKey)
        let export = try await agent.control.zones.file("example.com.")
        #expect(export.contains("4 2 0a1b"))
        #expect(try await importFile(export + "www 300 A 10.0.0.7\n").outcome == .done)
        let copy = "other.example.com. 300 SSHFP 4 2 0a1b\n"
        #expect(try await importFile(export + copy).outcome == .refused)
    }

    @Test func aStoredRecordBlocksNoUpdate() async throws {
        try await store(byKey: true)
        #expect(try await send(.init(.add, key, data: [4, 3, 0x0A])) == nil)
        #expect(try await send(.init(.deleteSet, key), .init(.add, key, data: short)) == nil)
        #expect(try await send(.init(.deleteRecord, key, data: short)) == nil)
        #expect(try await send(.init(.add, key, data: short)) != nil)
    }
}
