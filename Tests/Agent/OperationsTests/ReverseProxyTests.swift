import ClusterState
import Control
import ControlText
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// The names of a home with the guests proxy at 10.0.0.1 and films at 10.0.0.2.
@Suite struct ReverseProxyTests {
    private let agent: SampleAgent

    init() async throws {
        agent = try await SampleAgent()
        try await agent.apply(.configure(try agent.cluster.settings()))
        try await add(101, "proxy", at: 1)
        try await add(102, "films", at: 2)
    }

    private func add(_ vmid: UInt32, _ name: String, at host: Int) async throws {
        let report = try agent.cluster.report(vmid, name, ["10.0.0.\(host)/24"])
        try await agent.apply(.reportGuests([report]))
    }

    private func setRecord(_ name: String, _ type: String, _ data: String) async throws {
        var request = RecordAddRequest(name: name, type: type, data: [data])
        request.replace = true
        _ = try await agent.control.records.set(request)
    }

    @discardableResult
    private func setAliases(_ aliases: String..., of vmid: UInt32) async throws -> EditAnswer {
        var request = GuestSetRequest()
        request.vmid = vmid
        request.aliases = aliases
        request.replace = true
        return try await agent.control.guestEdits.set(request)
    }

    private func notices(_ code: String) async throws -> [ReportedProblem] {
        try await agent.control.muting.list().problems.filter { $0.code == code }
    }

    @Test(arguments: [true, false]) func aNameThatWasGivenAwayIsNoProblem(byRecord: Bool)
        async throws
    {
        if byRecord {
            try await setRecord("films.example.com", "CNAME", "proxy.example.com.")
        } else {
            try await setAliases("films", of: 101)
        }
        #expect(try await notices("guest_name_taken").isEmpty)
        let list = try await agent.control.guests.list(.init()).text
        #expect(list.contains("10.0.0.2") && list.contains("leads to proxy.example.com"))
        let guest = try await agent.control.guests.show(.init(102))
        #expect(guest.text.contains("set 102 --name films-") && guest.problem == nil)
    }

    @Test(arguments: [true, false]) func itIsNoneForAGuestWithAnAlias(byRecord: Bool) async throws {
        try await setAliases("movies", of: 102)
        let before = try await agent.control.muting.list().problems.map(\.code)
        if byRecord {
            try await setRecord("films.example.com", "CNAME", "proxy.example.com.")
        } else {
            let warnings = try await setAliases("films", of: 101).warnings
            #expect(warnings.contains { $0.hasPrefix("the aliases of films") })
        }
        #expect(try await agent.control.muting.list().problems.map(\.code) == before)
        #expect(try await agent.control.guests.show(.init(102)).problem == nil)
    }

    @Test func aGuestThatMeetsAnOlderRecordIsReported() async throws {
        try await setRecord("wiki.example.com", "CNAME", "proxy.example.com.")
        try await add(103, "wiki", at: 3)
        #expect(try await notices("guest_name_taken").map(\.subjects) == [["103"]])
        try await setAliases("notes", of: 103)
        #expect(try await notices("guest_name_taken").count == 1)
    }

    @Test(arguments: [
        "10.0.0.1 films.example.com wiki.example.com proxy\n", "10.0.0.1 films\n",
        "10.0.0.1 films\n10.0.0.2 proxy\n",
        "address=/tv.example.com/10.0.0.9\ncname=films.example.com,proxy.example.com\n",
    ])
    func anImportSaysHowToKeepTheListsAnswers(list: String) async throws {
        let differing = try #require(try await agent.control.importList(list).differingNames)
        #expect(differing[0].name == "films.example.com." && differing[0].answered == ["10.0.0.2"])
        for one in differing {
            try await setRecord(one.name, one.records[0].type, one.records[0].data)
        }
        #expect(await agent.control.hosts(of: "films.") == [1])
        #expect(try await agent.control.importList(list).differingNames == nil)
    }

    @Test func namesOutsideOurZonesHaveToStayInTheResolver() async throws {
        let text = try await agent.control.importList("10.0.0.1 shop.example.org\n").text
        #expect(text.hasSuffix("zones:\n  shop.example.org. is 10.0.0.1 in the list\n"))
    }

    @Test(arguments: [(101, 0), (103, 0), (101, 6), (103, 6), (103, 8)] as [(UInt32, UInt64)])
    func aSuccessorIsOfferedTheAliasesForAWeek(vmid: UInt32, days: UInt64) async throws {
        try await setAliases("wiki", "*.apps", of: 101)
        try await agent.apply(.reportGone([try agent.cluster.report(101, "proxy", []).guest.id]))
        try await agent.apply(.advance, atSeconds: agent.now + days * 86_400)
        #expect(try await notices("record_target_missing").isEmpty)
        var report = try agent.cluster.report(vmid, "proxy", ["10.0.0.3/24"])
        report.guest.interfaces[0].mac = MACAddress("00:00:5e:00:53:77")
        try await agent.apply(.reportGuests([report]), atSeconds: agent.now + days * 86_400)
        let remedies = try await notices("record_target_missing").map(\.remedy)
        #expect(remedies.count == (days < 7 ? 1 : 0))
        #expect(remedies.allSatisfy { $0.contains("pipamctl guest move 101 \(vmid)") })
        guard days < 7 else { return }
        _ = try await agent.control.guestEdits.move(.init(vmid: 101, to: VMID(vmid, at: .lone)))
        #expect(try await notices("record_target_missing").isEmpty)
        let aliases = await agent.control.store.read {
            $0.guest(numbered: VMID(vmid, at: .lone))?.guest.overrides.aliases
        }
        #expect(aliases?.sorted() == ["*.apps", "wiki"])
    }
}
