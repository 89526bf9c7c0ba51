import ClusterState
import Control
import Inventory
import Nameserver
import Records
import Testing
import Zones

@testable import AgentStatus
@testable import AgentTestSupport
@testable import ControlAnswers
@testable import ZonePublishing

// Secondaries, certificates, signing, and the comparison of zones.

extension HealthTests {
    @Test func aSecondaryThatHearsNothingIsTold() throws {
        let address = try #require(IPAddress("192.0.2.53"))
        let zone = try #require(DomainName("example.com"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.unheard[zone] = SecondaryStatus.patience - 1
        let report = { (secondary: SecondaryStatus) in
            HealthReport(parts, view, secondaries: [secondary], nowSeconds: now).checks
                .first { $0.name == "secondaries" }
        }
        #expect(report(secondary)?.isHealthy == true)
        #expect(check("secondaries") == nil)
        secondary.unheard[zone] = SecondaryStatus.patience
        #expect(report(secondary)?.isHealthy == false)
        let problems = ProblemList(parts, view, secondaries: [secondary], nowSeconds: now).all
        let problem = try #require(problems.first { $0.about == "secondary 192.0.2.53:53" })
        #expect(problem.message.contains("1 zone") && problem.remedy.contains("key"))
    }

    /// The operator has to see that the secondary answers, and what.
    @Test(arguments: [
        (NoticeRefusal(code: 9), "NOTAUTH", "not a secondary for this zone"),
        (NoticeRefusal(code: 5), "REFUSED", "allow-notify"),
        (NoticeRefusal(code: 9, signatureError: 17), "NOTAUTH (BADKEY)", "key"),
        (NoticeRefusal(code: 9, signatureError: 18), "NOTAUTH (BADTIME)", "NTP"),
    ])
    func aSecondaryThatRefusesNoticesIsNotCalledSilent(
        refusal: NoticeRefusal, answer: String, remedy: String
    ) throws {
        let address = try #require(IPAddress("192.0.2.53"))
        let zone = try #require(DomainName("example.com"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.refusals[zone] = refusal
        // A single refusal may be chance.
        #expect(secondary.problem == nil)
        secondary.refusals[zone]?.count = 2
        let report = HealthReport(parts, view, secondaries: [secondary], nowSeconds: now)
        let check = try #require(report.checks.first { $0.name == "secondaries" })
        #expect(!check.isHealthy && check.message.contains("answers \(answer) to notices"))
        #expect(check.remedy?.contains(remedy) == true)
        let problems = ProblemList(parts, view, secondaries: [secondary], nowSeconds: now).all
        let problem = try #require(problems.first { $0.about == "secondary 192.0.2.53:53" })
        #expect(problem.message.contains("example.com") && problem.remedy.contains(remedy))
    }

    @Test func aSecondaryOfAFamilyThatWeLackIsTold() throws {
        let address = try #require(IPAddress("2001:db8::53"))
        var secondary = SecondaryStatus(endpoint: Endpoint(address: address, port: 53))
        secondary.isOutOfReach = true
        #expect(secondary.problem?.message.contains("IPv6") == true)
        #expect(secondary.problem?.remedy.contains("nameserver.listen") == true)
    }

    @Test mutating func theCertificateOfDNSOverTLSIsTold() throws {
        #expect(check("dns_over_tls") == nil)
        let dates = CertificateDates(
            notBeforeSeconds: Int64(now) - 80 * 86_400, notAfterSeconds: Int64(now) + 10 * 86_400)
        parts.certificate = .init(dates: dates)
        let ending = try #require(problems.first { $0.about == "DNS over TLS" })
        #expect(ending.message.contains("in 10 days") && ending.remedy.contains("renew"))
        #expect(check("dns_over_tls")?.isHealthy == false)
        parts.certificate = .init(
            dates: CertificateDates(
                notBeforeSeconds: Int64(now), notAfterSeconds: Int64(now) + 80 * 86_400))
        #expect(check("dns_over_tls")?.isHealthy == true)
        #expect(!problems.contains { $0.about == "DNS over TLS" })
        parts.certificate?.problem = "x.key is open; chmod"
        let kept = try #require(problems.first { $0.about == "DNS over TLS" })
        #expect(kept.message == "the previous certificate is still used: x.key is open")
        parts.certificate = .init(problem: "x.key is open; chmod")
        #expect(problems.contains { $0.message == "not served: x.key is open" })
    }

    @Test func aZoneThatCannotBeSignedIsTold() throws {
        let zone = try #require(DomainName("example.com"))
        let zones = ZoneProblems(
            SigningHealth(), told: ["\(zone)": "the clock"], nowSeconds: now)
        let check = HealthReport(parts, view, zones: zones, nowSeconds: now).checks
            .first { $0.name == "signing" }
        #expect(check?.isHealthy == false)
        #expect(self.check("signing") == nil)
        let problems = ProblemList(parts, view, zones: zones, nowSeconds: now).all
        #expect(problems.map(\.about) == ["zone example.com."])
        #expect(problems[0].message.contains("the clock"))
    }

    /// A zone whose key is encrypted with the first secret, in a cluster of three.
    private func signedZone() throws -> ReplicatedState {
        let sample = SampleCluster()
        let zone = try #require(DomainName("example.com"))
        var state = ReplicatedState()
        let key = ZoneKey(
            tag: 7, role: .combined, algorithm: .ed25519,
            publicKey: Array(repeating: 1, count: 32),
            sealedPrivateKey: [SealedForm.number, 0, 0, 0, 0, 0, 0, 0, 1, 9, 9], createdSeconds: 1,
            stage: .active)
        for body: Command.Body in [
            .found(
                sample.id,
                founder: Member(node: NodeID(high: 1, low: 1), replica: 1, name: "pve1")),
            .configure(try sample.settings()),
            .signZone(SigningOrder(zone, policy: SigningPolicy(), keys: [key], base: 0)),
        ] {
            _ = try state.apply(Command(body, atSeconds: now, term: 1))
        }
        return state
    }

    @Test func keysThatTooFewCanOpenAreTold() throws {
        let state = try signedZone()
        let signingHealth = SigningHealth(state, nowSeconds: now)
        let unsafe = ZoneProblems(signingHealth, nowSeconds: now).signing
        #expect(unsafe.count == 1)
        #expect(unsafe.first?.report.message.contains("on 0 of 1 hosts") == true)
        let zones = ZoneProblems(signingHealth, nowSeconds: now)
        let check = HealthReport(parts, view, zones: zones, nowSeconds: now).checks
            .first { $0.name == "signing" }
        #expect(check?.isHealthy == false && check?.remedy?.contains("cluster members") == true)
    }

    @Test func aHostThatCannotOpenKeysSaysSo() throws {
        let signingHealth = SigningHealth(
            zones: SigningHealth(try signedZone(), nowSeconds: now).zones, spreads: [:])
        #expect(ZoneProblems(signingHealth, knows: { $0 == 1 }, nowSeconds: now).signing.isEmpty)
        let problems = ZoneProblems(signingHealth, knows: { _ in false }, nowSeconds: now).signing
        #expect(problems.first?.report.message.contains("this host cannot") == true)
    }

    @Test func zonesThatDifferAreTold() throws {
        let zone = try #require(DomainName("example.com"))
        var result = ComparisonResults.ZoneResult()
        let zones = { (result: ComparisonResults.ZoneResult) in
            ZoneProblems(SigningHealth(), comparison: [zone: result], nowSeconds: now)
        }
        #expect(zones(result).comparison.isEmpty)
        result.withheldSerial = SerialNumber(7)
        let check = HealthReport(parts, view, zones: zones(result), nowSeconds: now).checks
            .first { $0.name == "zones" }
        #expect(check?.isHealthy == false)
        let problem = try #require(
            ProblemList(parts, view, zones: zones(result), nowSeconds: now).all.first)
        #expect(problem.about == "zone example.com." && problem.message.contains("serial 7"))
        #expect(problem.remedy.contains("restart the agent"))
        result = ComparisonResults.ZoneResult(
            disputedSerial: SerialNumber(8), strangers: ["pve3"])
        let messages = zones(result).comparison.map(\.report.message)
        #expect(messages.count == 2 && messages[1].contains("on pve3"))
    }
}
