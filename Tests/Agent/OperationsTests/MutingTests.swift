import ClusterState
import Control
import ControlText
import Inventory
import Problems
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// A mute hides what the operator has seen, and nothing else.
@Suite struct MutingTests {
    private let agent: SampleAgent

    init() async throws {
        agent = try await SampleAgent()
        try await agent.apply(.configure(try agent.cluster.settings()))
    }

    private func addSilent(_ vmid: UInt32, _ name: String) async throws {
        var report = try agent.cluster.report(vmid, name, [])
        report.addresses = .unknown(reason: .agentDisabled)
        try await agent.apply(.reportGuests([report]))
    }

    private func mute(_ code: String, _ subjects: String...) async throws {
        _ = try await agent.control.muting.mute(MuteRequest(code: code, subjects: subjects))
    }

    private func open(_ code: String) async throws -> [ReportedProblem] {
        try await agent.control.muting.list().problems.filter {
            $0.code == code && $0.isMuted != true
        }
    }

    @Test func aListIsMutedGuestByGuest() async throws {
        for vmid: UInt32 in 101...105 { try await addSilent(vmid, "g\(vmid)") }
        try await mute("guest_no_agent")
        #expect(try await agent.control.status.status().notices == [])
        try await addSilent(106, "further")
        let gone = try agent.cluster.report(101, "g101", []).guest.id
        try await agent.apply(.reportGone([gone]))
        try await addSilent(101, "other")
        #expect(
            try await open("guest_no_agent").map(\.message)
                == ["2 without a name, no guest agent: other (VM 101), further (VM 106)"])
        #expect(try await agent.control.status.status().text.contains("Muted: 4 subjects"))
    }

    @Test func conflictsHasMutedAddressesToo() async throws {
        #expect(await agent.control.plans.conflicts().text == "No conflicts.\n")
        let reports = try [100, 101].map { (vmid: UInt32) in
            try agent.cluster.report(vmid, "g\(vmid)", ["10.0.0.50/24"])
        }
        try await agent.apply(.reportGuests(reports))
        try await mute("address_in_use_twice")
        let answer = await agent.control.plans.conflicts()
        #expect(answer.addresses.map(\.address) == ["10.0.0.50"] && !answer.needsAttention)
        #expect(answer.text.contains("10.0.0.50") && !answer.text.contains("No conflicts"))
    }

    @Test func oneDuplicateDoesNotHideTheNext() async throws {
        let reports = try (100..<142).map { (vmid: UInt32) in
            try agent.cluster.report(vmid, "g\(vmid)", ["10.0.0.\(vmid / 2)/24"])
        }
        try await agent.apply(.reportGuests(reports))
        try await mute("address_in_use_twice", "g100")
        let left = try await open("address_in_use_twice")
        #expect(left.count == 20 && left.last?.subjects == ["140,10.0.0.70", "141,10.0.0.70"])
        try await mute("address_in_use_twice")
        #expect(try await open("address_in_use_twice") == [])
        #expect(try await agent.control.status.status().needsAttention)
    }

    @Test(arguments: [
        ("no_such_code", ""), ("two_hosts", "pve1"), ("guest_no_agent", "999"), ("voter_dead", ""),
        ("voter_dead", "pve9"), ("entry_moved", "10.0.0.1"),
    ])
    func whatMeansNothingIsRefused(code: String, subject: String) async throws {
        await #expect(throws: ControlError.self) { try await mute(code, subject) }
    }

    @Test func aMuteIsForOneHost() {
        var mutes = Mutes()
        var registry = ProblemRegistry()
        for code in [ProblemCode.clockOff, .voterDead] { mutes[ProblemKey(code, "pve2")] = true }
        let problems = [
            Problem(.clockOff, .agent, ""),
            Problem(.noQuorum, .agent, "", absentHosts: ["pve2", "pve3"]),
            Problem(.proxmoxNoQuorum, .api, "", absentHosts: ["pve2"]),
        ]
        _ = registry.set(problems, of: .state, atSeconds: 1)
        for host in ["pve2", "pve1"] {
            registry.mute(mutes, on: host)
            #expect(registry.all.map(\.isMuted) == [host == "pve2", false, true])
        }
    }
}
