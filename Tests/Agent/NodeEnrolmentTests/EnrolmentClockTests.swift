import NodeEnrolment
import OpenSSL
import Testing

@testable import AgentTestSupport

/// Hosts whose clocks are wrong when they are enrolled.
@Suite struct EnrolmentClockTests {
    private let lab: EnrolmentLab
    private static let year = 365 * EnrolmentLab.day

    init() throws { lab = try EnrolmentLab() }

    /// Other hosts refuse a certificate that begins in the future.
    private func holds(_ host: String) throws -> Bool {
        let certificate = try lab.credentials(host).certificate
        return certificate.notBeforeSeconds <= lab.now
    }

    @Test func aHostWhoseClockWasAheadIsLetIn() async throws {
        try await lab.enroll("a")
        lab.now += 40 * EnrolmentLab.day
        try await lab.enroll("b")
        lab.now -= 40 * EnrolmentLab.day
        #expect(try holds("b"))
        #expect(try lab.trusts("a", "b"))
    }

    @Test func aFounderWhoseClockWasAheadKeepsNobodyOut() async throws {
        lab.now += 40 * EnrolmentLab.day
        try await lab.enroll("a")
        lab.now -= 40 * EnrolmentLab.day
        try await lab.enroll("b")
        #expect(try holds("a") && holds("b"))
        #expect(
            try lab.credentials("a").caCertificates.allSatisfy { $0.notBeforeSeconds <= lab.now })
    }

    /// After a power cut the clocks are wrong until NTP sets them, which needs DNS.
    @Test func hostsFindEachOtherWithClocksThatAreYearsBehind() async throws {
        try await lab.enroll("a")
        try await lab.enroll("b")
        // The first host learns of the second one, for which clocks do not matter.
        try await lab.enroll("a")
        lab.now -= 6 * Self.year
        #expect(try holds("a") && holds("b"))
        #expect(try await lab.enroll("a").actions.isEmpty)
        // A certificate that is made meanwhile is valid when the clocks are right again.
        try await lab.enroll("c")
        lab.now += 6 * Self.year
        #expect(try holds("c"))
    }

    /// Without DNS, NTP might never set the clock right.
    @Test func aClockBeyondTheEndOfTheCAStopsNoHost() async throws {
        try await lab.enroll("a")
        lab.now += 12 * Self.year
        try await lab.enroll("a")
        #expect(try await lab.enroll("a").actions.isEmpty)
        lab.now -= 12 * Self.year
        #expect(try holds("a"))
        #expect(try await lab.enroll("a").actions.isEmpty)
    }

    /// A new certificate would end no later, and be due again at once.
    @Test func nothingIsRenewedInVainNearTheEndOfTheCA() async throws {
        let short = { (request: inout EnrolmentRequest) in request.policy.caDays = 100 }
        try await lab.enroll("a", short)
        lab.now += 61 * EnrolmentLab.day
        #expect(try await lab.enroll("a", short).actions.first?.contains("two thirds") == true)
        lab.now += 20 * EnrolmentLab.day
        #expect(try await lab.enroll("a", short).actions.isEmpty)
    }
}
