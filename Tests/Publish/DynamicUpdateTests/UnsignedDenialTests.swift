import DNSWire
import Inventory
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import DynamicUpdate

/// Whether an unsigned answer is believed that there is no zone.
@Suite struct UnsignedDenialTests {
    @Test func whatIsDeniedUnsignedMustLieInNoKnownZone() throws {
        let now = ContinuousClock.now
        var finder = ZoneFinder()
        let inside = try Sample.name("x.b.example.net.")
        let outside = try Sample.name("2.0.192.in-addr.arpa.")
        finder.recordZone(outside, zone: nil, now: now, isVerified: false)
        finder.recordZone(inside, zone: nil, now: now, isVerified: false)
        #expect(finder.contradictions.first == nil)
        let apex = try Sample.name("example.net.")
        finder.recordZone(try Sample.name("a.example.net."), zone: apex, now: now)
        #expect(finder.contradictions.first == inside)
        finder.recordZone(inside, zone: nil, now: now)
        #expect(finder.contradictions.first == nil)
    }

    @Test func aZoneMayBeNewerThanADenial() async throws {
        let rig = try await UpdateRig(.knot)
        await rig.provider.noteDenial(of: try Sample.name("x.example.net."))
        let survey = try await rig.provider.survey(try Sample.hosts(1).map(\.key))
        #expect(survey.withoutZone.isEmpty)
    }
}

extension DynamicUpdateProvider {
    /// An unsigned answer said that no zone holds the name.
    fileprivate func noteDenial(of name: DomainName) {
        finder.recordZone(name, zone: nil, now: .now, isVerified: false)
    }
}
