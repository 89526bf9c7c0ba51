import Inventory
import Planning
import TestSupport
import Testing

@testable import DynamicUpdate

/// Which zones wait while a server does not tell the zone of some names.
@Suite struct ZoneDoubtsTests {
    private let failure = ProviderError(.transient, reason: "SERVFAIL", remedy: "")

    /// The record may lie in any zone around it, and would be removed there.
    @Test func theZonesAroundANameWaitAndNoOther() throws {
        let probe = try Sample.name("5.1.10.in-addr.arpa.")
        var doubts = ZoneDoubts([probe: failure])
        let isInDoubt = doubts.concern(try Sample.name("9.5.1.10.in-addr.arpa."), probe: probe)
        #expect(isInDoubt)
        for zone in ["9.5.1.10.in-addr.arpa.", "5.1.10.in-addr.arpa.", "10.in-addr.arpa."] {
            #expect(doubts.waiting[try Sample.name(zone)] == failure)
        }
        let other = try Sample.name("6.1.10.in-addr.arpa.")
        let isOtherInDoubt = doubts.concern(try Sample.name("9.6.1.10.in-addr.arpa."), probe: other)
        #expect(!isOtherInDoubt)
        #expect(doubts.waiting[other] == nil)
    }

    /// `lab.example.net.` may be a zone of its own, which only names below it would show.
    @Test func aFailureBelowTheNameThatWasAskedForCounts() throws {
        var doubts = ZoneDoubts([try Sample.name("lab.example.net."): failure])
        let apex = try Sample.name("example.net.")
        let isInDoubt = doubts.concern(try Sample.name("lab.example.net."), probe: apex)
        #expect(isInDoubt)
        #expect(doubts.waiting[apex] == failure)
    }
}
