import AgentStatus
import ClusterState
import Control
import ControlText
import Inventory
import Problems
import TerminalText
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// Every running guest without a name is told of, unless somebody chose that.
@Suite struct NamelessGuestTests {
    private let agent: SampleAgent

    init() async throws {
        agent = try await SampleAgent()
        let web = try agent.cluster.report(100, "web", ["10.0.0.1/24"])
        try await agent.apply(.configure(try agent.cluster.settings()), .reportGuests([web]))
    }

    private func silent(_ vmid: UInt32, _ reason: AddressSilence) throws -> GuestReport {
        var report = try agent.cluster.report(vmid, "g\(vmid)", [])
        report.addresses = .unknown(reason: reason)
        return report
    }

    @Test func eachReasonIsOneNoticeWithItsRemedy() async throws {
        let reports = try [
            silent(101, .agentDisabled), silent(102, .agentDisabled), silent(103, .agentNotRunning),
            silent(104, .locked), silent(105, .starting),
            agent.cluster.report(106, "web_1", ["10.0.0.6/24"]),
            agent.cluster.report(107, "web", ["10.0.0.7/24"]),
        ]
        try await agent.apply(.reportGuests(reports))
        let status = try await agent.control.status.status()
        #expect(status.text.hasPrefix("1 of 8 running guests have a name.\n"))
        #expect(!status.needsAttention && !status.text.contains("Nothing needs to be done"))
        let notices = status.notices
        #expect(
            notices.map(\.code) == [
                "guest_no_agent", "guest_agent_not_running", "guest_locked", "guest_no_address",
                "guest_no_usable_name", "guest_name_taken",
            ])
        #expect(
            notices[0].message == "2 without a name, no guest agent: g101 (VM 101), g102 (VM 102)")
        for (notice, vmid) in zip(notices, [101, 103, 104, 105, 106, 107]) {
            #expect(notice.remedy.hasSuffix("pipamctl guest hide \(vmid)"))
        }
        #expect(
            try await agent.control.guests.show(.init(104)).text.hasSuffix(
                "pipamctl guest hide 104\n"))
        #expect(try await agent.control.guests.show(.init(104)).text.contains("qm unlock 104"))
        #expect(
            try await agent.control.guests.list(GuestQuery()).text.contains("  no guest agent\n"))
    }

    @Test func aListStaysOneProblemWhenItsFirstGuestLeaves() async throws {
        var registry = ProblemRegistry()
        try await agent.apply(
            .reportGuests([silent(101, .agentDisabled), silent(102, .agentDisabled)]))
        _ = try await agent.control.status.status()
        _ = registry.set(agent.parts.current.problems.all, of: .guests, atSeconds: 1)
        try await agent.apply(.reportGuests([agent.cluster.report(101, "g101", ["10.0.0.9/24"])]))
        _ = try await agent.control.status.status()
        let changes = registry.set(agent.parts.current.problems.all, of: .guests, atSeconds: 2)
        #expect(changes.raised.isEmpty && changes.cleared.isEmpty)
        #expect(registry.all.map(\.guests) == [[102]])
    }

    @Test func aTerminalNamesEachGuestAndOneRemedy() async throws {
        let copy = try agent.cluster.report(107, "web", ["10.0.0.7/24"])
        try await agent.apply(
            .edit(.resolver(.dismissStep(true))),
            .reportGuests([silent(101, .agentNotRunning), silent(102, .agentNotRunning), copy]))
        let status = try await agent.control.status.status()
        let text = TableLayout.$current.withValue(TableLayout(width: 70, isTerminal: true)) {
            status.text
        }
        #expect(
            text == """
                1 of 4 running guests have a name in example.com.

                g101 (VM 101) has no name: no guest agent tells pipam its address.
                g102 (VM 102) has no name: no guest agent tells pipam its address.
                  Install and start qemu-guest-agent in it.
                  More: pipamctl guest show g101

                web (VM 107) has no name: web (VM 100) already has web.example.com.
                  Rename it in Proxmox.
                  Or run pipamctl guest set 107 --name NEW-NAME
                  More: pipamctl guest show 107

                Other remedies, and muting: pipamctl problem list
                Details: pipamctl status --all

                """)
    }

    @Test func aDuplicateAddressIsShownWithBothGuestsAndHasNoButton() async throws {
        var copy = try agent.cluster.report(101, "copy", ["10.0.0.1/24"])
        copy.guest.runState = .stopped
        try await agent.apply(.reportGuests([copy]))
        _ = try await agent.control.status.status()
        let shown = try await agent.control.guests.show(.init(101))
        let advice = [
            "Give copy (VM 101) another address inside the VM, at its console in Proxmox."
        ]
        #expect(shown.problem?.explanations?.first?.advice == advice)
        #expect(shown.problem?.action == nil && shown.otherProblems == nil)
        #expect(
            try await agent.control.guests.show(.init(100)).otherProblems?.map(\.code) == [
                "address_contested"
            ])
    }

    @Test(arguments: [
        (AddressSilence.notAskedYet, "pipam has not asked for its address yet"),
        (.locked, "Proxmox has locked it"),
        ("got timeout", "pipam does not know its address (got timeout)"),
    ])
    func anUnknownAddressIsOneSentence(silence: AddressSilence, words: String) async throws {
        try await agent.apply(.reportGuests([silent(101, silence)]))
        let explanations = try await agent.control.status.status().notices.first?.explanations
        #expect(explanations?.map(\.summary) == ["g101 (VM 101) has no name: \(words)."])
    }

    @Test func whatSomebodyChoseIsNoNotice() async throws {
        var ignored = try silent(101, .agentDisabled)
        var stopped = try silent(102, .stopped)
        ignored.guest.settings.isIgnored = true
        stopped.guest.runState = .stopped
        let hidden = try silent(103, .agentDisabled)
        let outside = try agent.cluster.report(104, "no_name", ["192.0.2.4/24", "2001:db8::4/64"])
        var settings = try agent.cluster.settings()
        settings.naming.selection.skipped = [try #require(CIDR("192.0.2.0/24"))]
        try await agent.apply(
            .configure(settings),
            .reportGuests([ignored, stopped, hidden, outside]),
            .hideGuest(GuestHiding(hidden.guest.id, isHidden: true)),
            .edit(.resolver(.dismissStep(true))))
        let text = try await agent.control.status.status().text
        #expect(text.hasPrefix("1 of 4 running guests have a name; 3 are left out on purpose.\n"))
        #expect(text.hasSuffix("Nothing needs to be done.\n"))
    }

    /// A notice comes only after the third failure.
    @Test(arguments: [false, true])
    func aResolversFirstFailureIsSomethingToDo(isTerminal: Bool) async throws {
        try await agent.apply(.edit(.resolver(.dismissStep(true))))
        var status = try await agent.control.status.status()
        for state in [ResolverZone.State.answers, .failing] {
            status.resolvers = [
                .init(address: "10.0.0.53", zones: [.init(name: "a.test.", state: state)])
            ]
            let text = TableLayout.$current.withValue(.init(isTerminal: isTerminal)) { status.text }
            #expect(text.contains("Nothing needs to be done") == (state == .answers))
            #expect(text.contains("resolver check --server 10.0.0.53") == (state == .failing))
        }
    }

    @Test func tenThousandFitAScreen() async throws {
        try await agent.apply(.edit(.resolver(.dismissStep(true))))
        let reasons: [AddressSilence] = [.agentDisabled, .agentNotRunning, .locked, .notAskedYet]
        for start in stride(from: UInt32(1_000), to: 11_000, by: 2_000) {
            let reports = try (start..<start + 2_000).map { try silent($0, reasons[Int($0 % 4)]) }
            try await agent.apply(.reportGuests(reports))
        }
        let status = try await agent.control.status.status()
        let screen = TableLayout(width: 80, isTerminal: true)
        let text = TableLayout.$current.withValue(screen) { status.text }
        #expect(text.hasPrefix("1 of 10001 running guests have a name in example.com."))
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.map { max(1, ($0.count + 79) / 80) }.reduce(0, +) <= 24, "\(text)")
    }

    @Test func aNarrowListCutsNoNameAndNoAddress() async throws {
        let name = String(repeating: "n", count: 60)
        try await agent.apply(
            .reportGuests([try agent.cluster.report(101, name, ["10.200.200.200/8"])]))
        let answer = try await agent.control.guests.list(GuestQuery())
        let text = TableLayout.$current.withValue(TableLayout(width: 60)) { answer.text }
        #expect(text.contains("\(name).example.com.") && text.contains(" 10.200.200.200\n"))
    }

    @Test func aliasesWhoseNameAnotherGuestHasAreANotice() async throws {
        var overrides = GuestOverrides()
        overrides.aliases = ["*.apps"]
        let old = try agent.cluster.report(101, "proxy", ["10.0.0.2/24"])
        let edit = GuestEdit(old.guest.id, from: .init(), to: overrides, replaces: false)
        try await agent.apply(.reportGuests([old]), .edit(.guest(edit)))
        try await agent.apply(.reportGuests([agent.cluster.report(101, "web", ["10.0.0.2/24"])]))
        let text = try await agent.control.status.status().text
        #expect(text.contains("pipamctl guest move 101 100"))
    }
}
