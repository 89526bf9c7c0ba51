import ClusterMembership
import ClusterState
import Inventory
import Problems
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import GuestObservation

/// The changes of a collection fit into entries of the log, whatever guests say of themselves.
@Suite struct ProposedChangesTests {
    private let sample = SampleCluster()

    private func reports(_ count: UInt32, notes: String) throws -> [GuestReport] {
        try (1...count).map { number in
            var report = try sample.report(100 + number, "web\(number)", ["10.0.0.1/24"])
            report.guest.comment = notes
            return report
        }
    }

    private func changes(_ reports: [GuestReport], gone: [GuestID] = []) -> ProposedChanges {
        ProposedChanges(
            reports, beside: Observations(time: .now, gone: gone), assignment: .everything,
            state: ReplicatedState())
    }

    private func reported(_ changes: ProposedChanges) -> [GuestReport] {
        changes.batches.flatMap(\.self).flatMap { body -> [GuestReport] in
            guard case .reportGuests(let reports) = body else { return [] }
            return reports
        }
    }

    /// The size as `StateStore` counts it.
    private func octets(_ portion: [Command.Body]) -> Int {
        portion.reduce(0) { $0 + Command($1, atSeconds: 1_800_000_000).encodedOctets }
    }

    @Test func longNotesInChineseOnEveryGuest() throws {
        let reports = try reports(200, notes: String(repeating: "\u{7db2}\u{7ad9}", count: 8_000))
        let changes = changes(reports)
        #expect(changes.batches.allSatisfy { octets($0) <= StateStore.maximumOctets })
        #expect(reported(changes) == reports)
        #expect(changes.changed == reports.map(\.guest.id))
        #expect(changes.problems.isEmpty)
    }

    @Test func shortNotesGoInFewPortions() throws {
        let changes = changes(try reports(600, notes: "a web server"))
        #expect(changes.batches.count == 3)
        #expect(changes.batches.allSatisfy { $0.count == 1 })
    }

    @Test func aGuestThatFitsNoEntryHoldsNobodyBack() throws {
        var reports = try reports(3, notes: "")
        reports[1].guest.comment = String(repeating: "x", count: 1 << 20)
        let changes = changes(reports)
        #expect(reported(changes) == [reports[0], reports[2]])
        #expect(changes.changed == [reports[0].guest.id, reports[2].guest.id])
        let problem = try #require(changes.problems.first)
        #expect(problem.subject == .guest(102))
        #expect(problem.message.contains("guest 102") && problem.remedy.contains("notes"))
    }

    @Test func manyGuestsThatAreGoneAtOnce() throws {
        let gone = try reports(300, notes: "").map(\.guest.id)
        let changes = changes([], gone: gone)
        #expect(changes.gone.map(\.id) == gone)
        #expect(changes.batches.allSatisfy { octets($0) <= StateStore.maximumOctets })
    }
}
