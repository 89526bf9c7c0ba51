import Inventory
import Records
import Synchronization
import Testing
import Zones

@testable import Nameserver

/// Secondaries get no notices of zones that are withheld from them.
@Suite struct AnnouncerTests {
    private final class Reported: Sendable {
        let changes = Mutex<[[DomainName: RecordSet?]]>([])

        /// The changes since the last call: the zones that exist, and those that are gone.
        func drain() -> [(there: Set<DomainName>, gone: Set<DomainName>)] {
            changes.withLock { changes in
                defer { changes = [] }
                return changes.map { reported in
                    (
                        Set(reported.filter { $0.value != nil }.keys),
                        Set(reported.filter { $0.value == nil }.keys)
                    )
                }
            }
        }
    }

    @Test func aWithheldZoneIsGoneForTheListener() {
        let one = name("example.com.")
        let other = name("example.net.")
        let reported = Reported()
        var announcer = Announcer()
        announcer.announce([
            .replaced(apex: one, sets: [soa("example.com.")]),
            .replaced(apex: other, sets: [soa("example.net.")]),
        ])
        announcer.withhold([other])
        announcer.begin { changes in reported.changes.withLock { $0.append(changes) } }
        #expect(reported.drain().map(\.there) == [[one]])
        announcer.withhold([one])
        let change = reported.drain()
        #expect(change.map(\.there) == [[other]] && change.map(\.gone) == [[one]])
        announcer.withhold([one])
        #expect(reported.drain().isEmpty)
        // A change meanwhile is announced once the zone is no longer withheld.
        announcer.announce([
            .updated(ZoneDifference(apex: one, removed: [], changed: [soa("example.com.")]))
        ])
        #expect(reported.drain().allSatisfy { $0.there.isEmpty && $0.gone.isEmpty })
        announcer.withhold([])
        #expect(reported.drain().map(\.there) == [[one]])
    }
}
