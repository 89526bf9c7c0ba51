import Zones
import ClusterState
import Control
import StateStorage
import Testing

@testable import Operations

@testable import AgentTestSupport

/// Edits and their undo lose nothing that they do not list. Guest 101, web1, has 10.0.0.1.
@Suite final class WholeEditTests {
    private let control: Subjects
    private let alone: AloneKeeper

    init() async throws {
        (control, alone) = try await Subjects.sample()
    }

    private func addEntry(_ last: Int, name: String? = nil, note: String? = nil) async throws {
        var request = EntryRequest(address: "10.0.0.\(last)")
        request.name = name
        request.note = note
        _ = try await control.entries.add(request)
    }

    private func setRecord(
        _ name: String, _ type: String, _ data: String, ttl: UInt32? = nil, comment: String? = nil
    ) async throws {
        var request = RecordAddRequest(name: name, type: type, data: [data])
        request.ttl = ttl
        request.comment = comment
        request.replace = true
        _ = try await control.records.set(request)
    }

    @discardableResult
    private func importZone(_ text: String) async throws -> RecordChangeAnswer {
        var request = ZoneImportRequest()
        request.zone = "example.com"
        request.text = Array(text.utf8)
        return try await control.zoneEdits.importFile(request)
    }

    private func undo(_ answer: RecordChangeAnswer) async throws {
        _ = try await control.undo.undo(UndoRequest(index: try #require(answer.edit?.undo)))
    }

    /// The data of the records at a name, each with its TTL and comment.
    private func records(_ name: String) async throws -> [String] {
        try await control.zones.records(.init(name: name)).records.map {
            "\($0.data) \($0.ttl) \($0.comment ?? "-")"
        }
    }

    @Test func undoGivesAnOverrideItsNameBack() async throws {
        try await setRecord("web1.example.com", "A", "10.0.0.80")
        try await undo(try await importZone("other A 10.0.0.99\n"))
        #expect(try await records("web1.example.com.") == ["10.0.0.80 300 -"])
    }

    @Test func undoRestoresWhatFollowedFromAnImport() async throws {
        try await addEntry(30, name: "printer")
        try await setRecord("scan.example.com", "A", "10.0.0.30")
        try await setRecord("10.0.0.30", "PTR", "printer.example.com", ttl: 88, comment: "why")
        let entries = await alone.stateStore.read(\.manualEntries)
        try await undo(try await importZone("laser A 10.0.0.30\n"))
        #expect(await alone.stateStore.read(\.manualEntries) == entries)
        #expect(try await records("30.0.0.10.in-addr.arpa.") == ["printer.example.com. 88 why"])
    }

    @Test func undoLeadsNoNameToAnotherDevice() async throws {
        try await addEntry(30, name: "printer")
        let move = try await importZone("printer A 10.0.0.40\n")
        try await addEntry(30, name: "nas")
        await #expect(throws: ControlError.self) { try await self.undo(move) }
        #expect(try await records("printer.example.com.") == ["10.0.0.40 300 -"])
    }

    @Test func noZoneIsAddedAtAnAlias() async throws {
        try await setRecord("apps.example.com", "CNAME", "web1.example.com.")
        let answer = try? await control.zoneEdits.add(ZoneAddRequest(zone: "apps.example.com"))
        #expect(answer?.outcome != .done)
        #expect(await alone.stateStore.read(\.zones.statics.zones.isEmpty))
    }

    @Test func aNoteAtAGuestLeavesAnotherRecordAlone() async throws {
        try await setRecord("wiki.example.com", "A", "10.0.0.1")
        try await addEntry(1, note: "runs the wiki")
        _ = try await control.entries.remove(EntryRequest(address: "10.0.0.1"))
        #expect(try await records("wiki.example.com.") == ["10.0.0.1 300 -"])
    }

    @Test func namingAnAddressKeepsTheZonesOwnRecord() async throws {
        try await setRecord("example.com", "A", "10.0.0.70")
        try await addEntry(70, name: "proxy")
        #expect(try await records("example.com.").contains("10.0.0.70 300 -"))
        #expect(try await records("proxy.example.com.") == ["10.0.0.70 300 -"])
    }

    @Test func aRenamedEntryKeepsItsTTLAndComment() async throws {
        try await addEntry(30, name: "printer")
        try await setRecord("printer.example.com", "A", "10.0.0.30", ttl: 77, comment: "why")
        var request = EntryRequest(address: "printer")
        request.name = "laser"
        _ = try await control.entries.set(request)
        #expect(try await records("laser.example.com.") == ["10.0.0.30 77 why"])
    }

    @Test func onlyNamingAnEntryAgainBringsARemovedPointerBack() async throws {
        try await addEntry(30, name: "printer")
        _ = try await control.records.remove(RecordRemoveRequest(name: "10.0.0.30", type: "PTR"))
        var request = EntryRequest(address: "printer")
        request.note = "by the door"
        for _ in 1...2 { _ = try await control.entries.set(request) }
        #expect(try await records("30.0.0.10.in-addr.arpa.").isEmpty)
        request.name = "printer"
        _ = try await control.entries.set(request)
        #expect(try await records("30.0.0.10.in-addr.arpa.") == ["printer.example.com. 300 -"])
    }

    @Test func aSecondNameMovesWithItsEntry() async throws {
        try await addEntry(30, name: "printer")
        try await setRecord("10.0.0.30", "PTR", "second.example.com")
        try await setRecord("printer.example.com", "A", "10.0.0.33")
        #expect(try await records("second.example.com.") == ["10.0.0.33 300 -"])
        #expect(try await records("33.0.0.10.in-addr.arpa.") == ["second.example.com. 300 -"])
        #expect(await alone.stateStore.read(\.zones.statics.count) == 3)
    }
}
