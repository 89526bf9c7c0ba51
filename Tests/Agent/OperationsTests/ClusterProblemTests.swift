import AgentStatus
import ClusterState
import ConfigurationFiles
import Control
import Foundation
import Inventory
import Logging
import NodeEnrolment
import Problems
import StateStorage
import Synchronization
import TestServers
import Testing

@testable import AgentTestSupport
@testable import ClusterMembership
@testable import Consensus
@testable import Monitor
@testable import Operations

/// The problems of a member. Its runtime is a real one without peers; the test sets the members,
/// the leader and the time.
@Suite final class ClusterProblemTests {
    private static let day: UInt64 = 86_400
    private let directory: TemporaryDirectory
    private let runtime: ClusterRuntime
    private var agent: SampleAgent
    private var running: Task<Void, any Error>?

    init() async throws {
        let directory = try TemporaryDirectory()
        let settings = """
            data_dir = "\(directory.path)/state"
            cluster.node = "pve1"
            cluster.listen = "127.0.0.1:\(try FreePort.choose())"
            """
        let runtime = try await ClusterRuntime(
            configuration: ConfigurationSample().load(settings).configuration, publish: { _ in },
            logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() })
        var agent = try await SampleAgent()
        agent.control.cluster = runtime
        self.directory = directory
        self.runtime = runtime
        self.agent = agent
    }

    deinit { running?.cancel() }

    private func member(_ number: UInt64, level: UInt32 = DerivationRules.latest.level) -> Member {
        Member(
            node: number == 1 ? runtime.identity.node : NodeID(high: 1, low: number),
            replica: number, name: "pve\(number)", addresses: ["192.0.2.\(number):8553"],
            level: level)
    }

    /// Starts the runtime, as the leader of three voters.
    private func start() async throws {
        running = Task { [runtime] in try await runtime.run() }
        try #require(await runtime.isReady())
        for number: UInt64 in 1...3 {
            let context = MembershipContext(timeSeconds: agent.now, member: member(number))
            await agent.log.change(context, voters: Array(1...number))
        }
        try #require(await problems().isEmpty)
    }

    private var facts: ClusterFacts {
        get async { await agent.control.store.read { ClusterFacts($0) } }
    }

    private func problems(at seconds: UInt64? = nil) async -> [Problem] {
        await agent.control.survey.clusterCheck.clusterProblems(
            facts, nowSeconds: seconds ?? agent.now)
    }

    private func codes(at seconds: UInt64? = nil) async -> [ProblemCode] {
        await problems(at: seconds).map(\.code)
    }

    @Test func aHostHasNoClusterUntilItsLogIsOpen() async throws {
        #expect(await codes() == [.noCluster])
        try await start()
    }

    @Test func withoutAQuorumRecoveryIsAdvisedOnlyIfTheOthersAreOff() async throws {
        try await start()
        agent.log.lead = Lead()
        #expect(await codes() == [.noQuorum])
        let off = try #require(await problems().first).remedy
        #expect(off.contains("pve2, pve3") && off.contains("cluster recover"))
        agent.control.onlineHosts = { ["pve2"] }
        let online = try #require(await problems().first).remedy
        #expect(online.contains("192.0.2.2:8553") && !online.contains("recover"))
    }

    @Test func aRefusedJoinIsNotCalledAMissingQuorum() async throws {
        try await start()
        agent.log.lead = Lead()
        runtime.joinObstacle.withLock { $0 = "its certificate is of another cluster" }
        #expect(await codes() == [.joinRefused])
    }

    @Test func aFullDiskIsNotCalledAMissingQuorum() async throws {
        try await start()
        agent.log.lead = Lead()
        runtime.current?.host.outlet.halt(.diskFull(operation: "write", path: "log", reason: ""))
        #expect(await codes() == [.logNotWritable])
    }

    @Test func theCertificateIsReportedInItsLastTwoWeeks() async throws {
        try await start()
        let end = UInt64(try #require(runtime.credentialFiles?.expirySeconds))
        #expect(await codes(at: end - 14 * Self.day) == [])
        #expect(await codes(at: end - 14 * Self.day + 1) == [.memberCertificateEnding])
        #expect(await codes(at: end) == [.memberCertificateEnded])
    }

    @Test func theCAIsReportedInItsLastYear() async throws {
        try await start()
        let end = UInt64(try #require(runtime.credentialFiles?.expiringCA(nowSeconds: 1 << 40)).0)
        #expect(await !codes(at: end - 365 * Self.day).contains(.caEnding))
        let problem = await problems(at: end - 364 * Self.day).first { $0.code == .caEnding }
        // These three share no directory, so `--rotate-ca` would be refused.
        #expect(problem?.remedy.contains("found the cluster anew") == true)
    }

    @Test func aRenewalThatKeepsFailingIsReportedUntilItWorks() async throws {
        let own = "\(directory.path)/state/\(ClusterDirectory.localFolder)"
        let document = URL(fileURLWithPath: "\(own)/\(ClusterDocument.fileName)")
        let intact = try Data(contentsOf: document)
        let renewal = CertificateRenewal(runtime: runtime)
        let lasting = { [runtime] in runtime.stateStore.failures.lasting(atSeconds: .max) }
        try Data("{".utf8).write(to: document)
        #expect(await renewal.perform() < .seconds(OngoingFailures.lastingSeconds))
        #expect(lasting().map { $0.message.contains("cluster.json") } == [true])
        try intact.write(to: document)
        #expect(await renewal.perform() == CertificateRenewal.interval)
        #expect(lasting().isEmpty)
    }

    @Test func aMemberOfAnotherLevelIsReported() async throws {
        try await start()
        let later = member(4, level: DerivationRules.latest.level + 1)
        await agent.log.change(.init(timeSeconds: agent.now, member: later), voters: [1, 2, 3, 4])
        #expect(await codes() == [.versionsDiffer])
    }

    @Test func silenceCountsAfterHalfAMinute() async throws {
        for number: UInt64 in 1...3 {
            let context = MembershipContext(timeSeconds: agent.now, member: member(number))
            await agent.log.change(
                context, voters: Array(1...min(number, 2)), learners: number == 3 ? [3] : [])
        }
        let cases: [(Int, [ProblemCode])] = [(29, []), (30, [.voterDead, .memberSilent])]
        for (seconds, wanted) in cases {
            let silence = Duration.seconds(seconds)
            let silent = [member(2).node: silence, member(3).node: silence]
            runtime.silent.withLock { $0 = silent }
            let found = await agent.control.survey.clusterCheck.silentMembers(
                facts, nowSeconds: agent.now)
            #expect(found.map(\.code) == wanted)
        }
    }

    @Test func aLeaderThatDoesNotAnswerIsNamed() async throws {
        try await start()
        let own = agent.log.lead
        agent.log.lead = Lead(term: 1, leader: ReplicaID(2), isOurs: false, isAlone: false)
        await agent.control.survey.reviewProblems()
        let relayed = agent.parts.current.problems.problems(of: .relayed)
        #expect(relayed.map(\.code) == [.leaderSilent] && relayed.first?.subject == .host("pve2"))
        agent.log.lead = own
        await agent.control.survey.reviewProblems()
        #expect(agent.parts.current.problems.problems(of: .relayed).isEmpty)
    }

    @Test func aCodeThatOnlyTheLeadersVersionKnowsIsPassedOn() async throws {
        agent.control.cluster = nil
        try await agent.apply(.pausePublishing(true))
        let status = try await agent.control.status.status()
        #expect(status.problemsKnownToLeader(named: "pve2").isEmpty)
        let text = String(decoding: try JSONEncoder().encode(status), as: UTF8.self)
            .replacing(#""publishing_paused""#, with: #""of_a_later_version""#)
        let later = try JSONDecoder().decode(StatusAnswer.self, from: Data(text.utf8))
        let relayed = later.problemsKnownToLeader(named: "pve2")
        #expect(relayed.map(\.code) == [.leaderProblem])
        #expect(relayed.map(\.remedy) == ["run pipamctl publish resume"])
    }

    /// The problems after a comparison at index 7; `nil` stands for a member at another index.
    private func compare(_ digests: String?...) -> [Problem] {
        let replies = digests.enumerated().map { offset, digest in
            let text = #"{"index": \#(digest == nil ? 6 : 7), "digest": "\#(digest ?? "c")"}"#
            return (member(UInt64(offset) + 1), PeerJSON.decode(StateDigest.self, Array(text.utf8)))
        }
        _ = agent.control.stateComparison.compare(replies, at: 7)
        return agent.parts.current.problems.problems(of: .digests)
    }

    @Test func statesDifferUntilThatMemberWasComparedAgain() {
        #expect(compare("a", "a", nil).isEmpty)
        #expect(compare("a", "a", "b").map(\.code) == [.statesDiffer])
        #expect(compare("a", "a", nil).map(\.code) == [.statesDiffer])
        #expect(compare(nil, nil, "a").map(\.code) == [.statesDiffer])
        #expect(compare("a", nil, "a").isEmpty)
        #expect(compare("a", "a", "b").map(\.code) == [.statesDiffer])
        // It has left the cluster.
        #expect(compare("a", nil).isEmpty)
    }

    @Test func aHostIsToldToResetOnlyIfMostOthersAgree() throws {
        #expect(try #require(compare("b", "a", "a").first).remedy.contains("pipam reset on pve1;"))
        let tie = try #require(compare("b", "a", nil).first)
        #expect(tie.message.contains("pve1, pve2") && !tie.remedy.contains("pve"))
    }

    @Test func workThatFailsWithoutALeaderIsNoFurtherProblem() async throws {
        let failures = agent.control.store.stateStore.failures
        let failsForLong = { [self] in
            failures.set(
                [.proposalsFailing(.unknown)], of: .proposing, atSeconds: agent.now - 600)
            return await agent.control.survey.overview().errors.contains { $0.code == .workFailing }
        }
        #expect(await failsForLong())
        agent.log.lead = Lead()
        #expect(await !failsForLong())
    }

    @Test(arguments: [false, true])
    func aRemovedHostIsBackWhileItKeepsCalling(isLost: Bool) {
        var returned = ReturnedHosts()
        let start = ContinuousClock.now
        let host = ReturnedHost(name: "pve2", isFenced: false)
        let codes = { (seconds: Int) in
            returned.hosts(at: start + .seconds(seconds)).map(\.problem.code)
        }
        returned.record(host, as: member(2).node, isLost: isLost, at: start)
        // A member that is just leaving calls too.
        #expect(codes(9) == (isLost ? [.removedHostBack] : []))
        returned.record(host, as: member(2).node, isLost: isLost, at: start + .seconds(10))
        #expect(codes(30) == [.removedHostBack])
        #expect(codes(40) == [])
    }

    /// The rule of `providers_differ`.
    @Test func providersMayDifferOnlyInHowAHostReachesThem() throws {
        let digests = { (port: Int, key: String) in
            try ConfigurationSample().load(
                """
                dns.zones = ["example.com."]
                dns.powerdns = { url = "http://127.0.0.1:\(port)", api_key = "\(key)" }
                """
            ).providers
        }
        let own = try digests(8081, "one")
        #expect(try digests(8081, "two").differences(from: own) == [])
        #expect(try digests(8082, "one").differences(from: own) == ["dns.powerdns.url"])
        #expect(ProviderDigests().differences(from: own) == ["dns.powerdns.url"])
    }
}
