import Inventory
import Testing

/// The days on which an address is in use, although no guest is known to have it.
extension HomeLifeTests {
    private static let settled: [Event] = [
        .guest(100, .isCreated(.vm, nics: 1, configured: nil)), .guest(100, .boots(0)),
        .guest(100, .takes(10, announces: true)), .rest,
    ]
    private static let stopped = settled + [.guest(100, .stops(releases: false)), .seconds(6)]

    /// The events of each day, by the situation that they have to bring about.
    private static let rareDays: [String: [Event]] = [
        "macvlan": settled + [.guest(100, .runsMacvlan), .scan],
        "an imported server": [.guest(100, .isImported)],
        "a VM with a new NIC": stopped + [.guest(100, .getsNewNIC)],
        "a guest in another cluster": stopped + [.guest(100, .emigrates), .days(1)],
        "a VM's next start": [
            .guest(100, .isCreated(.vm, nics: 1, configured: 10)), .guest(100, .boots(0)),
            .guest(100, .changesCloudInit), .rest, .guest(100, .stops(releases: false)),
        ],
        "template": stopped + [.guest(100, .becomesTemplate)] + Story.clone(101, from: 100),
        "failover": Story.failover,
        "freed by a scan": settled + [
            .guest(100, .serves(210)), .guest(100, .stopsServing), .scan,
        ],
    ]

    @Test(arguments: rareDays.keys.sorted())
    func aRareDayIsRight(situation: String) async throws {
        let story = Story(events: try #require(Self.rareDays[situation]) + [.rest])
        try await story.check(situation)
        #expect(try await story.outcome().home.exercised.contains(situation))
    }
}
