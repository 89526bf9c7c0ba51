import ClusterState
import Inventory
import Problems
import Testing

@testable import AgentTestSupport
@testable import Operations

/// A cluster that stays at level 2, since a member has not been upgraded.
@Suite struct UpgradeProblemTests {
    @Test func aGuestThatWaitsForTheUpgradeIsNotToBeRenamed() throws {
        let cluster = SampleCluster()
        let reports = try [
            cluster.report(100, "ubuntu-24.04", ["10.0.0.1/24"]),
            cluster.report(101, "web_1", ["10.0.0.2/24"]),
        ]
        var state = ReplicatedState(knownLevels: 1...2)
        let bodies: [Command.Body] = [
            .found(cluster.id), .configure(try cluster.settings()), .reportGuests(reports),
        ]
        for body in bodies { _ = try state.apply(Command(body, atSeconds: cluster.seconds)) }
        let notices = NamelessGuests(state).notices
        #expect(
            notices.map(\.message) == [
                "1 without a name until every host is upgraded: 100",
                "1 without a name, no usable name: web_1 (VM 101)",
            ])
        let shown = NamelessGuest(reports[0].guest, in: state, listening: .declined)?.notice
        #expect(shown?.remedy.hasPrefix("upgrade the other hosts") == true)
    }
}
