import ClusterState
import Testing
import Zones

/// Stories that every version has to get right, whatever the seeds meet.
extension HomeLifeTests {
    private static let containers: [UInt32] = Array(100..<108)

    @Test(arguments: [Machine.Kind.vm, .quietVM], [Machine.IPv6.random, .leased, .off])
    func aRebootFromInsideLeavesNoDeadAddress(kind: Machine.Kind, way: Machine.IPv6) async throws {
        try await live(kind, [.days(1), .guest(100, .reboots(with: way))])
    }

    @Test(arguments: Machine.Kind.allCases, [[], [Story.Habit.hostsDoNotAsk]])
    func aMoveOrAnExpiredPrefixLeavesNoDeadAddress(kind: Machine.Kind, habits: [Story.Habit])
        async throws
    {
        let move: [Event] = [.guest(100, .moves), .rest]
        let expiry: [Event] = [.router(.dropsIPv6), .days(1)]
        try await live(kind, habits: habits, [.rest] + move + move + expiry)
    }

    @Test func aRestoreBringsNoAddressOfAFormerBridge() async throws {
        try await live(
            .vm, [.pipam(.isBackedUp), .guest(100, .moves), .pipam(.isRestored(afterSeconds: 50))])
    }

    @Test func containersThatMoveTripNoBrake() async throws {
        var home = try await homeOfContainers()
        for vmid in Self.containers {
            for event in [GuestEvent.stops(releases: false), .moves, .boots(0)] {
                try await home.perform(.guest(vmid, event))
            }
        }
        #expect(await home.pipam.answers().records("AAAA").isEmpty)
        #expect(home.pipam.state.zones.brakes.isEmpty)
    }

    /// They start five seconds apart, and so do their leases come.
    @Test func aPowerCutWithALateRouterTakesNoName() async throws {
        var home = try await homeOfContainers()
        let before = await home.pipam.answers().dns.filter { $0.key.hasSuffix(" A") }
        for event in [GuestEvent.stops(releases: false), .bootsAlone, .findsRouter] {
            for vmid in Self.containers {
                try await home.perform(.guest(vmid, event))
                try await home.perform(.seconds(4))
                let now = await home.pipam.answers().dns.filter { $0.key.hasSuffix(" A") }
                #expect(now == before, "after \(vmid) \(event)")
            }
            try await home.perform(.seconds(90))
        }
        #expect(before.count > Self.containers.count && home.pipam.state.zones.brakes.isEmpty)
    }

    private func homeOfContainers() async throws -> Home {
        var home = try Home(habits: [])
        try await home.live(Self.containers.flatMap { boot($0, .container) } + [.rest])
        #expect(await home.pipam.answers().records("AAAA").count == Self.containers.count)
        return home
    }
}
