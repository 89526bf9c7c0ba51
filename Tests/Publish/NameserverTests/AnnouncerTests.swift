import Inventory
import Records
import Synchronization
import Testing
import Zones

@testable import Nameserver

/// Secondaries get no notices of zones that are withheld from them.
@Suite struct AnnouncerTests {
    private final class Told: Sendable {
        let changes = Mutex<[[DomainName: RecordSet?]]>([])

        /// The changes since the last call: the zones that exist, and those that are gone.
        func take() -> [(there: Set<DomainName>, gone: Set<DomainName>)] {
            changes.withLock { changes in
                defer { changes = [] }
                return changes.map { told in
                    (
                        Set(told.filter { $0.value != nil }.keys),
                        Set(told.filter { $0.value == nil }.keys)
                    )
                }
            }
        }
    }

    @Test func aWithheldZoneIsGoneForTheListener() {
        let (one, other) = (name("example.com."), name("example.net."))
        let told = Told()
        var announcer = Announcer()
        announcer.take([
            .replaced(apex: one, sets: [soa("example.com.")]),
            .replaced(apex: other, sets: [soa("example.net.")]),
        ])
        announcer.withhold([other])
        announcer.begin { changes in told.changes.withLock { $0.append(changes) } }
        #expect(told.take().map(\.there) == [[one]])
        announcer.withhold([one])
        let change = told.take()
        #expect(change.map(\.there) == [[other]] && change.map(\.gone) == [[one]])
        announcer.withhold([one])
        #expect(told.take().isEmpty)
        // A change meanwhile is announced once the zone is no longer withheld.
        announcer.take([
            .updated(ZoneDifference(apex: one, removed: [], changed: [soa("example.com.")]))
        ])
        #expect(told.take().allSatisfy { $0.there.isEmpty && $0.gone.isEmpty })
        announcer.withhold([])
        #expect(told.take().map(\.there) == [[one]])
    }
}
