import ClusterState
import Control
import Inventory
@testable import Nameserver
import Problems
import Records
import StateStorage
import Testing
import Zones

@testable import AgentStatus
@testable import AgentTestSupport
@testable import Monitor
@testable import Operations
@testable import ZonePublishing

// Secondaries, certificates, signing, and the comparison of zones.

extension HealthTests {
    @Test func aSecondaryThatHearsNothingIsReported() throws {
        let address = try #require(IPAddress("192.0.2.53"))
        let zone = try #require(DomainName("example.com"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.unheard[zone] = SecondaryStatus.maximumUnanswered - 1
        #expect(secondary.problem == nil)
        secondary.unheard[zone] = SecondaryStatus.maximumUnanswered
        let problem = try #require(secondary.problem)
        #expect(problem.code == .secondaryBehind && problem.about == "secondary 192.0.2.53:53")
        #expect(problem.message.contains("1 zone") && problem.remedy.contains("key"))
    }

    /// The operator has to see that the secondary answers, and what.
    @Test(arguments: [
        (NotifyRefusal(code: 9), "NOTAUTH", "not a secondary for this zone"),
        (NotifyRefusal(code: 5), "REFUSED", "allow-notify"),
        (NotifyRefusal(code: 9, signatureError: 17), "NOTAUTH (BADKEY)", "key"),
        (NotifyRefusal(code: 9, signatureError: 18), "NOTAUTH (BADTIME)", "NTP"),
    ])
    func aSecondaryThatRefusesNotifyIsNotCalledSilent(
        refusal: NotifyRefusal, answer: String, remedy: String
    ) throws {
        let address = try #require(IPAddress("192.0.2.53"))
        let zone = try #require(DomainName("example.com"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.refusals[zone] = refusal
        // A single refusal may be chance.
        #expect(secondary.problem == nil)
        secondary.refusals[zone]?.count = 2
        let problem = try #require(secondary.problem)
        #expect(problem.message.contains("answers \(answer) to NOTIFY"))
        #expect(problem.message.contains("example.com") && problem.remedy.contains(remedy))
    }

    @Test(arguments: [
        (TransferRefusal.Cause.notAllowed, "no key", "the key xfr"),
        (.signature(.unknownKey), "unknown key", "the key xfr"),
        (.signature(.algorithm), "wrong algorithm", "nameserver.keys"),
        (.signature(.secret), "wrong secret", "nameserver.keys"),
        (.signature(.clock), "clock", "NTP"),
        (.withoutTLS, "TLS", "over TLS"),
        (.certificate, "certificate", "tls_keys"),
        (.busy, "too many", "nameserver.transfer.limit"),
    ])
    func aLagIsAnErrorWithItsReasonOnlyIfWeRefuse(
        cause: TransferRefusal.Cause, reason: String, remedy: String
    ) throws {
        let address = try #require(IPAddress("192.0.2.53"))
        let zone = try #require(DomainName("example.com"))
        var secondary = SecondaryStatus(
            endpoint: Endpoint(address: address, port: 53), key: DomainName("xfr"))
        secondary.lags[zone] = SecondaryStatus.Lag(served: SerialNumber(7))
        let notice = try #require(secondary.problem)
        #expect(notice.code == .secondaryLagging && !notice.isError)
        #expect(notice.code.mailScope == .host && notice.message.contains("serial 7"))
        secondary.lags[zone]?.refusal = TransferRefusal(cause, client: address)
        let error = try #require(secondary.problem)
        #expect(error.code == .secondaryBehind)
        #expect(error.message.contains(reason) && error.remedy.contains(remedy))
    }

    @Test func aNoticeOfLagHidesNoError() throws {
        let address = try #require(IPAddress("192.0.2.53"))
        let zone = try #require(DomainName("example.com"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.lags[zone] = SecondaryStatus.Lag()
        secondary.ahead[try #require(DomainName("example.net"))] = SerialNumber(9)
        #expect(secondary.problem?.code == .secondaryBehind)
    }

    @Test func dnstapThatKeepsLosingMessagesIsReportedAfterTwoMinutes() {
        let failures = OngoingFailures()
        let unread = DnstapStatistics(isRead: false, written: 0, lost: 0, problem: "no such file")
        let slow = DnstapStatistics(isRead: true, written: 5, lost: 9, problem: nil)
        for (seconds, status) in [(now, unread), (now + 60, slow)] {
            let problems = [status.problem(at: "/run/tap", lostBefore: 0)].compactMap(\.self)
            failures.set(problems, of: .sendingDnstap, atSeconds: seconds)
        }
        #expect(failures.lasting(atSeconds: now + 119).isEmpty)
        #expect(failures.lasting(atSeconds: now + 120).map(\.code) == [.dnstapUnread])
        #expect(slow.problem(at: "/run/tap", lostBefore: 9) == nil)
    }

    @Test func aSecondaryOfAFamilyThatWeLackIsReported() throws {
        let address = try #require(IPAddress("2001:db8::53"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.isOutOfReach = true
        #expect(secondary.problem?.message.contains("IPv6") == true)
        #expect(secondary.problem?.remedy.contains("nameserver.listen") == true)
    }

    private var now: UInt64 { agent.now }

    @Test func theCertificateOfDNSOverTLSIsReported() async throws {
        #expect(try await agent.check("dns_over_tls") == nil)
        let serve = { (days: Range<Int64>) in
            let dates = CertificateDates(
                notBeforeSeconds: Int64(now) + days.lowerBound * 86_400,
                notAfterSeconds: Int64(now) + days.upperBound * 86_400 + 3_600)
            agent.parts.update { $0.certificate = .init(dates: dates) }
        }
        serve(-80..<10)
        let ending = try await onlyError(failing: "dns_over_tls")
        #expect(ending.about == "DNS over TLS")
        #expect(ending.message.contains("in 10 days") && ending.remedy.contains("renew"))
        serve(0..<80)
        #expect(try await agent.check("dns_over_tls")?.isHealthy == true)
    }

    /// A zone whose key is encrypted with the first secret, in a cluster of three.
    private func signedZone() throws -> ReplicatedState {
        let sample = SampleCluster()
        let zone = try #require(DomainName("example.com"))
        var state = ReplicatedState()
        let key = ZoneKey(
            tag: 7, role: .combined, algorithm: .ed25519,
            publicKey: Array(repeating: 1, count: 32),
            sealedPrivateKey: [SealedHeader.formatByte, 0, 0, 0, 0, 0, 0, 0, 1, 9, 9],
            createdSeconds: 1,
            stage: .active)
        for body: Command.Body in [
            .found(
                sample.id,
                founder: Member(node: NodeID(high: 1, low: 1), replica: 1, name: "pve1")),
            .configure(try sample.settings()),
            .signZone(SigningRequest(zone, policy: SigningPolicy(), keys: [key], base: 0)),
        ] {
            _ = try state.apply(Command(body, atSeconds: now, term: 1))
        }
        return state
    }

    @Test func keysThatTooFewCanOpenAreReported() throws {
        let state = try signedZone()
        let signingHealth = SigningHealth(state, nowSeconds: now)
        let unsafe = signingHealth.problems(nowSeconds: now)
        #expect(unsafe.map(\.code) == [.keysOnTooFewHosts])
        #expect(unsafe.first?.message.contains("only 0 of 1 hosts") == true)
    }

    @Test func aHostThatCannotOpenKeysSaysSo() throws {
        var signingHealth = SigningHealth(try signedZone(), nowSeconds: now)
        signingHealth.spreads = [:]
        #expect(signingHealth.problems(knows: { $0 == 1 }, nowSeconds: now).isEmpty)
        let problems = signingHealth.problems(knows: { _ in false }, nowSeconds: now)
        #expect(problems.map(\.code) == [.keysNotReadable])
    }

    @Test func zonesThatDifferAreReported() throws {
        let zone = try #require(DomainName("example.com"))
        var result = ComparisonResults.ZoneResult()
        #expect(result.problems(of: zone).isEmpty)
        result.withheldSerial = SerialNumber(7)
        let problem = try #require(result.problems(of: zone).first)
        #expect(problem.about == "zone example.com." && problem.message.contains("serial 7"))
        #expect(problem.code == .zoneWithheld && problem.remedy.contains("systemctl restart pipam"))
        result = ComparisonResults.ZoneResult(
            disputedSerial: SerialNumber(8), divergentNodes: ["pve3"])
        #expect(result.problems(of: zone).map(\.code) == [.zoneDisputed, .zoneDiffersElsewhere])
        let messages = result.problems(of: zone).map(\.message)
        #expect(messages.count == 2 && messages[1].contains("on pve3"))
    }
}
