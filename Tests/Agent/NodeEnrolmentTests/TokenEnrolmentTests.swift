import ClusterState
import ConfigurationFiles
import Foundation
import GuardedFiles
import Inventory
import NodeEnrolment
import OpenSSL
import Problems
import Testing

@testable import AgentTestSupport

/// A host founds a cluster in its own data directory, others join it by token.
@Suite struct TokenEnrolmentTests {
    private let lab: EnrolmentLab

    init() throws { lab = try EnrolmentLab() }

    /// What a host without a shared directory does at its start.
    private func ensure(
        _ host: String, directory: Configuration.Cluster.Directory = .none
    ) async throws -> EnrolmentReport? {
        var configuration = Configuration()
        configuration.dataDirectory = lab.data(host)
        configuration.cluster.directory = directory
        configuration.cluster.node = host
        configuration.cluster.advertise = ["\(host).example.com"]
        return try await Enrolment.enrolStandaloneHost(configuration, nowSeconds: lab.now)
    }

    /// Founds a cluster on a host.
    private func found(_ host: String) async throws -> EnrolmentReport {
        var configuration = Configuration()
        configuration.dataDirectory = lab.data(host)
        configuration.cluster.directory = .none
        configuration.cluster.node = host
        configuration.cluster.advertise = ["\(host).example.com"]
        var options = Enrolment.Options()
        options.foundsCluster = true
        let request = try Enrolment.request(
            configuration, options: options, nowSeconds: lab.now)
        return try await Enrolment(request).run()
    }

    private func begin(_ host: String, _ token: JoinToken) throws -> TokenEnrolment.Pending {
        try TokenEnrolment(dataDirectory: lab.data(host)).begin(
            token: token, name: host, role: .full,
            addresses: [try #require(MemberAddress("\(host).example.com"))], nowSeconds: lab.now)
    }

    private func enrolment(_ host: String) -> EnrolmentHandler {
        EnrolmentHandler(dataDirectory: lab.data(host), timing: lab.timing)
    }

    private func token(_ enrolment: EnrolmentHandler) throws -> JoinToken {
        try enrolment.issueToken(
            addresses: [try #require(MemberAddress("a.example.com"))], nowSeconds: lab.now)
    }

    @discardableResult
    private func join(_ host: String, by enrolment: EnrolmentHandler) async throws -> NodeIdentity {
        let pending = try begin(host, try token(enrolment))
        let answer = await enrolment.answer(
            pending.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        return try TokenEnrolment(dataDirectory: lab.data(host)).finish(
            pending, answer: answer.octets, nowSeconds: lab.now)
    }

    @Test func aHostJoinsByToken() async throws {
        let founder = try await found("a")
        #expect(founder.isBootstrapNode)
        let enrolment = enrolment("a")
        let identity = try await join("b", by: enrolment)
        #expect(identity.cluster == founder.view?.cluster)
        #expect(try lab.trusts("a", "b") && lab.trusts("b", "a"))
        let data = try #require(try GuardedDirectory(path: lab.data("b")))
        let view = try #require(try ClusterView.read(in: data))
        #expect(view.bootstrapNode == founder.identity?.node)
        #expect(view.nodes.map(\.name).sorted() == ["a", "b"])
        #expect(!lab.has("b/cluster"))
    }

    @Test func anAnswerThatWasLostIsGivenAgain() async throws {
        _ = try await found("a")
        let enrolment = enrolment("a")
        let pending = try begin("b", try token(enrolment))
        _ = await enrolment.answer(pending.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        let answer = await enrolment.answer(
            pending.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        _ = try TokenEnrolment(dataDirectory: lab.data("b")).finish(
            pending, answer: answer.octets, nowSeconds: lab.now)
        _ = try lab.credentials("b")
    }

    @Test func aUsedTokenLetsNobodyElseIn() async throws {
        _ = try await found("a")
        let enrolment = enrolment("a")
        let token = try token(enrolment)
        let first = try begin("b", token)
        _ = await enrolment.answer(first.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        let second = try begin("c", token)
        let answer = await enrolment.answer(
            second.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        #expect(throws: OperationError.self) {
            try TokenEnrolment(dataDirectory: lab.data("c")).finish(
                second, answer: answer.octets, nowSeconds: lab.now)
        }
        #expect(!lab.has("c/tls"))
    }

    @Test func anAnswerForAnotherNodeIsNotAccepted() async throws {
        _ = try await found("a")
        let enrolment = enrolment("a")
        let first = try begin("b", try token(enrolment))
        let second = try begin("c", try token(enrolment))
        let answer = await enrolment.answer(
            first.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        #expect(throws: OperationError.self) {
            try TokenEnrolment(dataDirectory: lab.data("c")).finish(
                second, answer: answer.octets, nowSeconds: lab.now)
        }
        #expect(!lab.has("c/tls"))
    }

    @Test func anExpiredTokenIsNotSent() async throws {
        _ = try await found("a")
        let token = try token(enrolment("a"))
        lab.now += 900
        #expect(throws: OperationError.self) { try begin("b", token) }
    }

    /// As on a host whose clock begins anew at each start.
    @Test func aTokenStaysValidUntilTheClockIsSet() async throws {
        _ = try await found("a")
        let enrolment = enrolment("a")
        let token = try token(enrolment)
        let host = try TokenEnrolment(dataDirectory: lab.data("b"))
        let pending = try begin("b", token)
        var open: (token: String, pending: TokenEnrolment.Pending)? = (token.text, pending)
        let early = await enrolment.answer(
            pending.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        do throws(OperationError) {
            try host.finish(
                pending, answer: early.octets, nowSeconds: lab.now - 365 * EnrolmentLab.day,
                closing: &open)
            Issue.record("a certificate from the future was taken")
        } catch {
            #expect("\(error)".hasPrefix("the clock of this host"))
        }
        let kept = try #require(open).pending
        let answer = await enrolment.answer(
            kept.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        try host.finish(kept, answer: answer.octets, nowSeconds: lab.now, closing: &open)
        let isOpen = open != nil
        #expect(!isOpen)
        _ = try lab.credentials("b")
    }

    @Test func aMemberRenewsForItselfOnly() async throws {
        let founder = try await found("a")
        let enrolment = enrolment("a")
        let identity = try await join("b", by: enrolment)
        let other = try TokenEnrolment(dataDirectory: lab.data("b"))
        #expect(try other.beginRenewal(nowSeconds: lab.now) == nil)
        lab.now += 61 * EnrolmentLab.day
        let pending = try #require(try other.beginRenewal(nowSeconds: lab.now))
        let before = try lab.credentials("b")
        let unauthenticated = await enrolment.answer(
            pending.peerRequest, from: .unauthenticated, nowSeconds: lab.now)
        #expect(
            unauthenticated
                == .refused(reason: "only a member may make this request", isTransient: false))
        let founderNode = try #require(founder.identity?.node)
        let wrong = await enrolment.answer(
            pending.peerRequest, from: .member(founderNode, .full), nowSeconds: lab.now)
        #expect(throws: OperationError.self) {
            try other.finish(pending, answer: wrong.octets, nowSeconds: lab.now)
        }
        let right = await enrolment.answer(
            pending.peerRequest, from: .member(identity.node, .full), nowSeconds: lab.now)
        _ = try other.finish(pending, answer: right.octets, nowSeconds: lab.now)
        #expect(try lab.credentials("b").key != before.key)
    }

    @Test func aFullMemberIsGivenTheCAAndOthersAreNot() async throws {
        _ = try await found("a")
        let enrolment = enrolment("a")
        let identity = try await join("b", by: enrolment)
        let peerRequest = EnrolmentPeerRequest.authority.octets
        for caller in [EnrolmentHandler.Caller.unauthenticated, .member(identity.node, .witness)] {
            guard
                case .refused = await enrolment.answer(
                    peerRequest, from: caller, nowSeconds: lab.now)
            else {
                Issue.record("\(caller) was given the authority")
                continue
            }
        }
        let answer = await enrolment.answer(
            peerRequest, from: .member(identity.node, .full), nowSeconds: lab.now)
        try TokenEnrolment(dataDirectory: lab.data("b")).storeCA(answer.octets)
        try lab.wipe("a")
        // The founder is gone, and the cluster still grows and renews.
        try await join("c", by: self.enrolment("b"))
        #expect(try lab.trusts("b", "c") && lab.trusts("c", "b"))
        lab.now += 61 * EnrolmentLab.day
        let report = try #require(try await ensure("b"))
        #expect(report.actions.contains { $0.contains("two thirds") })
        #expect(!report.isBootstrapNode)
        await #expect(throws: OperationError.self) {
            var configuration = Configuration()
            configuration.dataDirectory = lab.data("b")
            configuration.cluster.directory = .none
            configuration.cluster.node = "b"
            configuration.cluster.advertise = ["b.example.com"]
            var request = try Enrolment.request(
                configuration, options: Enrolment.Options(), nowSeconds: lab.now)
            request.rotatesCA = true
            _ = try await Enrolment(request).run()
        }
    }

    /// `pipam enroll` renews nothing on a host that joined by token.
    @Test func theRemedyForACertificateFitsItsIssuer() async throws {
        _ = try await found("a")
        try await join("b", by: enrolment("a"))
        func issuer(
            _ host: String, _ directory: Configuration.Cluster.Directory = .none
        ) -> CertificateIssuer {
            var configuration = Configuration()
            configuration.dataDirectory = lab.data(host)
            configuration.cluster.directory = directory
            return CertificateIssuer(configuration)
        }
        #expect(issuer("a") == .agent && issuer("b") == .otherMember)
        #expect(issuer("b", .path(lab.place.path)) == .root)
        #expect([issuer("b").remedy(hasEnded: false)].line.contains("run pipam enroll there"))
        let remedies = [
            [issuer("b").remedy(hasEnded: true)].line, issuer("b").refusalRemedies.line,
        ]
        for remedy in remedies {
            #expect(remedy.contains("pipamctl cluster join") && !remedy.contains("pipam enroll"))
        }
        for other in [issuer("a"), issuer("b", .path(lab.place.path))] {
            #expect([other.remedy(hasEnded: true)].line.hasPrefix("run pipam enroll as root"))
        }
    }

    @Test func whoHasNoCASaysSo() async throws {
        _ = try await found("a")
        try await join("b", by: enrolment("a"))
        #expect(throws: OperationError.self) { try token(enrolment("b")) }
        let answer = await enrolment("b").answer(
            EnrolmentPeerRequest.authority.octets, from: .member(NodeID(high: 1, low: 1), .full),
            nowSeconds: lab.now)
        guard case .refused = answer else {
            Issue.record("an authority from nowhere")
            return
        }
    }

    @Test func aHostThatFoundedAClusterDoesNotJoinAnother() async throws {
        _ = try await found("a")
        _ = try await found("b")
        let token = try token(enrolment("a"))
        #expect(throws: OperationError.self) { try begin("b", token) }
    }

    // MARK: Where only root can sign

    /// Plays both parts: the agent asks, and root answers.
    private func ask(
        _ enrolment: EnrolmentHandler, _ peerRequest: [UInt8], from caller: EnrolmentHandler.Caller,
        rootSigns: Bool = true
    ) async throws -> EnrolmentAnswer {
        let now = lab.now
        async let answer = enrolment.answer(peerRequest, from: caller, nowSeconds: now)
        let request = try lab.request("a")
        let requests = "\(lab.data("a"))/requests"
        let deadline = ContinuousClock.now + .seconds(60)
        while rootSigns, ContinuousClock.now < deadline {
            if try FileManager.default.fileExists(atPath: requests)
                && !FileManager.default.contentsOfDirectory(atPath: requests).isEmpty
            {
                _ = try await Enrolment(request).run()
                break
            }
            try await Task.sleep(for: .milliseconds(5))
        }
        return await answer
    }

    @Test func rootSignsForAWitnessThatAMemberVouchesFor() async throws {
        let founder = try await lab.enroll("a")
        let enrolment = EnrolmentHandler(
            dataDirectory: lab.data("a"), timing: lab.timing, wait: .seconds(60))
        let pending = try begin("w", try token(enrolment))
        let answer = try await ask(enrolment, pending.peerRequest, from: .unauthenticated)
        let witness = try TokenEnrolment(dataDirectory: lab.data("w"))
        let identity = try witness.finish(
            pending, answer: answer.octets, nowSeconds: lab.now)
        #expect(try lab.trusts("a", "w") && lab.trusts("w", "a"))
        let report = try await lab.enroll("b")
        let entry = try #require(report.view?.nodes.first { $0.node == identity.node })
        #expect(entry.admittedBy == founder.identity?.node)

        lab.now += 61 * EnrolmentLab.day
        try await lab.enroll("a")
        let renewal = try #require(try witness.beginRenewal(nowSeconds: lab.now))
        let second = try await ask(
            enrolment, renewal.peerRequest, from: .member(identity.node, .witness))
        let before = try lab.credentials("w")
        _ = try witness.finish(renewal, answer: second.octets, nowSeconds: lab.now)
        #expect(try lab.credentials("w").key != before.key)
    }

    @Test func rootSignsForNobodyThatEnrolsItself() async throws {
        try await lab.enroll("a")
        let other = try #require(try await lab.enroll("b").identity)
        let enrolment = EnrolmentHandler(
            dataDirectory: lab.data("a"), timing: lab.timing, wait: .seconds(60))
        let uri = other.uri(in: try #require(other.cluster))
        let request = try CertificateRequest(key: .generate(), uri: uri)
        let answer = try await ask(
            enrolment, EnrolmentPeerRequest.renewal(request: request.der).octets,
            from: .member(other.node, .full))
        guard case .refused(let reason, _) = answer else {
            Issue.record("another host's certificate was signed")
            return
        }
        #expect(reason.contains("from its own pipam enroll"))
    }

    @Test func withoutRootTheAnswerIsToAskAgain() async throws {
        try await lab.enroll("a")
        let enrolment = EnrolmentHandler(
            dataDirectory: lab.data("a"), timing: lab.timing, wait: .milliseconds(1))
        let pending = try begin("w", try token(enrolment))
        let first = try await ask(
            enrolment, pending.peerRequest, from: .unauthenticated, rootSigns: false)
        guard case .refused(let reason, isTransient: true) = first else {
            Issue.record("\(first)")
            return
        }
        #expect(reason.hasSuffix("run pipam enroll as root on a"))
        try await lab.enroll("a")
        let second = try await ask(
            enrolment, pending.peerRequest, from: .unauthenticated, rootSigns: false)
        _ = try TokenEnrolment(dataDirectory: lab.data("w")).finish(
            pending, answer: second.octets, nowSeconds: lab.now)
        _ = try lab.credentials("w")
    }

    @Test func aDamagedRequestOfTheAgentIsThrownAway() async throws {
        try await lab.enroll("a")
        try FileManager.default.createDirectory(
            atPath: "\(lab.data("a"))/requests", withIntermediateDirectories: false)
        try lab.write("{", to: "a/requests/x.json")
        #expect(try await lab.enroll("a").actions == ["threw away a damaged request of the agent"])
        #expect(try await lab.enroll("a").actions.isEmpty)
    }

    // MARK: Alone

    @Test func anAgentAloneNeedsNoPreparation() async throws {
        let other = ClusterDirectory.configured(.automatic)
        try #require(other == nil, "these tests are not for a Proxmox host")
        let report = try #require(try await ensure("a", directory: .automatic))
        #expect(report.isBootstrapNode)
        _ = try lab.credentials("a")
        #expect(try await ensure("a", directory: .automatic)?.actions == [])
        lab.now += 61 * EnrolmentLab.day
        #expect(try await ensure("a", directory: .automatic)?.actions.isEmpty == false)
        _ = try lab.credentials("a")
    }

    @Test func anAgentThatIsToJoinFoundsNothing() async throws {
        #expect(try await ensure("a") == nil)
        #expect(!lab.has("a/cluster"))
        #expect(!lab.has("a/node.json"))
        _ = try await found("b")
        try await join("a", by: enrolment("b"))
        #expect(try await ensure("a", directory: .automatic) == nil)
        #expect(!lab.has("a/cluster"))
    }
}
