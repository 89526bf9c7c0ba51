import ClusterState
import Control
import Inventory
import Planning
import Problems
import Proxmox
import Records
import Testing

@testable import AgentStatus
@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// The problems and checks that follow from the agent's parts and the replicated state.
@Suite struct HealthTests {
    let agent: SampleAgent

    init() async throws { agent = try await SampleAgent() }

    /// Records a request to PowerDNS that had this result for one zone.
    private func report(_ change: (inout PublishingReport.ZoneReport) throws -> Void) throws {
        var report = PublishingReport(provider: "powerdns")
        var zone = PublishingReport.ZoneReport("example.com.")
        zone.isApproved = true
        try change(&zone)
        report.zones = [zone]
        record(report)
    }

    private func record(_ report: PublishingReport) {
        var status = ProviderStatus(name: "powerdns")
        status.record(report, for: PublishingRequest(.show), atSeconds: agent.now)
        agent.parts.update { [status] in $0.providers["powerdns"] = status }
    }

    private func key(_ label: String) throws -> RecordSetKey {
        RecordSetKey(owner: try #require(DomainName("\(label).example.com")), type: .a)
    }

    private func plan(removing count: Int, byHand: [String] = []) throws -> RecordPlan {
        var found: [RecordSetKey: FoundEntry<RecordSet>] = [:]
        var desired: [RecordSetKey: RecordSet] = [:]
        for index in 0..<count {
            let key = try key("g\(index)")
            let set = RecordSet(owner: key.owner, type: .a, ttlSeconds: 60, data: [[10, 0, 0, 1]])
            found[key] = FoundEntry(set, .ours(isIntact: true))
        }
        for label in byHand {
            let key = try key(label)
            let set = RecordSet(owner: key.owner, type: .a, ttlSeconds: 60, data: [[10, 0, 0, 1]])
            desired[key] = set
            found[key] = FoundEntry(set, .unmarked)
        }
        return Planner(zone: "example.com.", desired: desired, found: found).plan(.init())
    }

    /// The only error, which also has to fail this check and no other.
    func onlyError(failing check: String) async throws -> ReportedProblem {
        let health = try await agent.control.health.health()
        #expect(health.checks.filter { !$0.isHealthy }.map(\.name) == [check])
        let problems = try await agent.problems
        try #require(problems.count == 1, "\(problems)")
        return problems[0]
    }

    // MARK: All is well

    @Test func nothingHasToBeDone() async throws {
        #expect(try await agent.problems.isEmpty)
        let health = try await agent.control.health.health()
        let names = ["cluster", "proxmox", "state", "name_server", "brake", "clock"]
        #expect(health.checks.map(\.name) == names && health.isHealthy)
    }

    @Test func whatIsOffIsNotChecked() async throws {
        agent.parts.update { $0.nameserver = nil }
        let names = try await agent.control.health.health().checks.map(\.name)
        #expect(names == ["cluster", "proxmox", "state", "brake", "clock"])
    }

    @Test func aProviderInStepIsWell() async throws {
        try report { _ in }
        #expect(try await agent.check("powerdns")?.message == "answers, in step")
        #expect(try await agent.problems.isEmpty)
    }

    // MARK: The source

    /// `setup --new-token` replaces only the secret that all hosts share.
    @Test func aRefusedTokenNamesThePlaceOfItsSecret() {
        let refusal = ProxmoxError.tokenRefused(token: "pipam@pve!cluster")
        let own = Problem(failure: refusal, token: .file("/etc/pipam/token", host: "dns1"))
        #expect(own.remedy.contains("put its secret into /etc/pipam/token on dns1"))
        let shared = Problem(failure: refusal, token: .clusterFile("/etc/pve/priv/pipam/t"))
        #expect(shared.remedy.contains("pipamctl setup --new-token"))
    }

    /// Nobody but setup knows the secret of the token that it makes.
    @Test(arguments: [
        ("pipam@pve!agent", "check that pipam@pve!agent exists"),
        ("pipam@pve!cluster", "run pipamctl setup --new-token"),
    ])
    func aSourceThatFailsIsNotWell(token: String, remedy: String) async throws {
        agent.parts.updateSource { $0.failure = Problem(failure: .tokenRefused(token: token)) }
        let problem = try await onlyError(failing: "proxmox")
        #expect(problem.about == "proxmox" && problem.remedy.hasPrefix(remedy))
        #expect(try await agent.control.status.status().sources.map(\.state) == [.failing])
    }

    @Test func aSourceThatWasNeverReadIsNotWell() async throws {
        agent.parts.updateSource { $0.lastSuccessSeconds = nil }
        let problem = try await onlyError(failing: "proxmox")
        #expect(problem.code == "api_not_read_yet" && problem.message.hasSuffix("not read yet"))
    }

    @Test func whatTheSourceCannotSeeIsReported() async throws {
        agent.parts.updateSource {
            $0.problems = [Problem(.proxmoxHostOffline, .host("pve2"), "offline")]
        }
        let problem = try await onlyError(failing: "proxmox")
        #expect(problem.about == "proxmox node pve2" && problem.subject?.host == "pve2")
    }

    @Test func whatAilsManyGuestsAlikeIsReportedOnce() async throws {
        agent.parts.updateSource { source in
            source.problems =
                (100..<130).map {
                    Problem(.guestNotListed, .guest(VMID($0, at: .lone)), "not listed")
                }
                + [Problem(.guestNotListed, .guest(7), "not listed", remedies: ["another"])]
        }
        let abouts = try await agent.problems.map(\.about)
        #expect(abouts == ["proxmox guest 100 and 29 more", "proxmox guest 7"])
    }

    // MARK: The state

    @Test func aHostThatWasNotSetUpIsReported() async throws {
        agent.parts.updateSource { $0.isOff = true }
        // Without guests it is a name server alone.
        #expect(try await agent.problems.isEmpty)
        agent.parts.update { $0.host = .init() }
        #expect(try await onlyError(failing: "guests").remedy == "run pipamctl setup")
        try await agent.apply(.configure(try agent.cluster.settings()))
        #expect(try await agent.problems.isEmpty)
    }

    @Test func aClockThatWentBackIsReported() async throws {
        try await agent.apply(.advance, atSeconds: agent.now + 7_200)
        let problem = try await onlyError(failing: "clock")
        #expect(problem.about == "clock" && problem.message.contains("min behind the cluster's"))
        #expect(problem.code == "clock_off")
    }

    /// Problems that clients notice come first.
    @Test func aNameServerThatDoesNotAnswerComesFirst() async throws {
        agent.parts.updateSource { $0.failure = Problem(failure: .tokenRefused(token: "a@pve!b")) }
        agent.parts.set([Problem(.nameServerDown, .agent, "in use")], of: .nameServer)
        #expect(try await agent.problems.map(\.about) == ["name server", "proxmox"])
        #expect(await agent.control.status.statusLine() == "name server: in use")
    }

    // MARK: Providers

    @Test func aProviderThatDoesNotAnswerIsNotWell() async throws {
        var report = PublishingReport(provider: "powerdns")
        report.failure = ProviderError(.transient, reason: "no answer", remedy: "start it")
        record(report)
        let problem = try await onlyError(failing: "powerdns")
        #expect(
            [problem.about, problem.message, problem.remedy] == [
                "powerdns", "no answer", "start it",
            ])
    }

    @Test func aZoneThatCannotBeWrittenIsNotWell() async throws {
        try report { $0.obstacle = ProviderError("it has no such zone", remedy: "create it there") }
        let problem = try await onlyError(failing: "powerdns")
        #expect(
            problem.about == "powerdns example.com." && problem.message == "it has no such zone")
        #expect(try await agent.check("powerdns")?.remedy == "create it there")
    }

    @Test func waitingForApprovalIsReported() async throws {
        try report { $0.isApproved = false }
        let problem = try await onlyError(failing: "powerdns")
        #expect(problem.remedy == "see pipamctl plan show, then run pipamctl plan apply")
    }

    @Test func whatTheBrakeHoldsIsNotWell() async throws {
        let plan = try plan(removing: 6)
        try report { $0.plan = plan }
        let problem = try await onlyError(failing: "powerdns")
        #expect(problem.remedy.hasSuffix("pipamctl plan apply --force"))
        #expect(problem.message.hasPrefix("6 record sets held back by"))
    }

    /// Conflicts are reported together: a zone made by hand has hundreds of them.
    @Test func conflictsAreReportedInOneLine() async throws {
        let plan = try plan(removing: 0, byHand: ["c", "a", "b"])
        try report { $0.plan = plan }
        let problem = try await onlyError(failing: "powerdns")
        #expect(problem.message.hasPrefix("a.example.com. A (and 2 more) cannot be written"))
        #expect(problem.remedy.hasPrefix("take it over with pipamctl adopt"))
        #expect(problem.remedy.hasSuffix("; pipamctl conflicts lists every conflict"))
    }

    @Test func aDHCPServersRecordIsNotCalledMadeByHand() async throws {
        let address = try key("a")
        let lease = RecordSetKey(owner: address.owner, type: RecordType(rawValue: 49))
        let set = RecordSet(owner: address.owner, type: .a, ttlSeconds: 60, data: [[10, 0, 0, 1]])
        let found = [address: FoundEntry(set, .unmarked), lease: FoundEntry(nil, .unmarked)]
        let plan = Planner(zone: "example.com.", desired: [address: set], found: found).plan(
            .init())
        try report { $0.plan = plan }
        let problem = try await onlyError(failing: "powerdns")
        #expect(
            problem.message.contains("a DHCP server wrote") && !problem.message.contains("delete"))
    }

    @Test func driftIsReported() async throws {
        let drifted: Set = [try key("a"), try key("b")]
        let plan = try plan(removing: 0)
        try report {
            $0.plan = plan
            $0.drifted = drifted
        }
        let problem = try await onlyError(failing: "powerdns")
        #expect(problem.code == "provider_drift")
        #expect(
            problem.message
                == "pipam's entries were changed there by somebody else: "
                + "a.example.com. A and 1 more"
        )
    }

    @Test func aMissingPermissionIsReportedUntilItIsGranted() {
        var status = ProviderStatus(name: "netbox")
        var report = PublishingReport(provider: "netbox")
        report.server = "NetBox 4.7"
        report.missingPermissions = ["ipam.view_vlan"]
        status.record(report, for: PublishingRequest(.show), atSeconds: agent.now)
        #expect(status.problems.map(\.code) == [.providerLacksPermission])
        report.missingPermissions = []
        status.record(report, for: PublishingRequest(.show), atSeconds: agent.now)
        #expect(status.problems.isEmpty)
    }

    @Test func warningsAreReported() async throws {
        try report {
            $0.warnings = [
                .init(key: "serial", ProviderError("its serial stays", remedy: "set soa_edit_api"))
            ]
        }
        let problem = try await onlyError(failing: "powerdns")
        #expect(problem.message == "its serial stays" && problem.remedy == "set soa_edit_api")
    }

    @Test func aPauseIsReported() async throws {
        try await agent.apply(.pausePublishing(true))
        try report { _ in }
        #expect(try await onlyError(failing: "publishing").remedy == "run pipamctl publish resume")
        #expect(try await agent.check("powerdns")?.message == "answers, paused")
    }
}
