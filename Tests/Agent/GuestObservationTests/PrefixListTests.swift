import HostNetwork
import Inventory
import Testing

@testable import GuestObservation

/// When a link's prefixes end, with the advertisements that real routers send.
@Suite struct PrefixListTests {
    private let old = "2001:db8:1::/64"
    private let new = "2001:db8:2::/64"
    private let local = "fd00:1::/64"
    private let link = LinkPrefix.Link(bridge: "vmbr0")
    private let links = HostLinks(
        node: "pve1", links: [HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true))],
        hasPendingChanges: false)
    private var now = ContinuousClock.now
    private var host: HostPrefixes
    /// How often the cluster would have been told.
    private var reports = 0

    init() { host = HostPrefixes([:], at: now) }

    /// In the order of the prefixes: old, new, local.
    private var statuses: [LinkPrefix.Status] { host.reported[link]?.map(\.status) ?? [] }

    /// Preferred prefixes have radvd's default times; `valid` is that of the deprecated ones.
    private mutating func hear(
        _ preferred: [String], deprecated: [String] = [], valid: UInt32 = 7_200,
        from router: Int = 1, withoutA: [String] = [],
        isDefault: Bool = true, vlan: Int = 0, thenWait seconds: Int = 60
    ) throws {
        let prefixes = try (preferred + deprecated).map { text in
            RouterAdvertisement.Prefix(
                try #require(CIDR(text)), validSeconds: preferred.contains(text) ? 86_400 : valid,
                preferredSeconds: preferred.contains(text) ? 14_400 : 0,
                isAutonomous: !withoutA.contains(text))
        }
        let advertisement = RouterAdvertisement(
            router: try #require(IPAddress("fe80::\(router)")), isDefault: isDefault,
            prefixes: prefixes)
        record([.init(bridge: "vmbr0", vlan: VLANID(vlan)): [advertisement]])
        wait(seconds)
    }

    private mutating func record(_ heard: HostPrefixes.Advertisements) {
        if host.record(heard, on: links, at: now) { reports += 1 }
    }

    private mutating func wait(_ seconds: Int) {
        now += .seconds(seconds)
        record([:])
    }

    private mutating func restart() { host = HostPrefixes(host.reported, at: now) }

    // MARK: The A flag

    @Test(arguments: [false, true], [false, true])
    mutating func onlyAPrefixWithTheSameFlagIsASuccessor(oldHasA: Bool, newHasA: Bool) throws {
        let withoutA = (oldHasA ? [] : [old]) + (newHasA ? [] : [new])
        try hear([old], withoutA: withoutA)
        try hear([new], deprecated: [old], withoutA: withoutA)
        #expect(statuses == [oldHasA == newHasA ? .ended : .deprecated, .preferred])
    }

    @Test mutating func aRouterWithoutTheFlagDoesNotDeprecateAnothersPrefix() throws {
        try hear([old])
        try hear([], deprecated: [old], from: 2, withoutA: [old])
        #expect(statuses == [.preferred])
    }

    // MARK: A new prefix

    @Test(arguments: [false, true])
    mutating func radvdLeavesTheOldPrefixOut(restarts: Bool) throws {
        try hear([old, local])
        if restarts { restart() }
        try hear([new, local], thenWait: 9)
        #expect(statuses == [.preferred, .preferred, .preferred])
        wait(1)
        #expect(statuses == [.ended, .preferred, .preferred])
        try hear([old, local])
        #expect(statuses == [.preferred, .ended, .preferred])
    }

    @Test mutating func bothPrefixesMayBeAdvertisedForAWhile() throws {
        for prefixes in [[old], [old, new], [old, new]] { try hear(prefixes) }
        #expect(statuses == [.preferred, .preferred])
        try hear([new])
        #expect(statuses == [.ended, .preferred])
    }

    @Test mutating func opnsenseDeprecatesOnceBeforeTheNewPrefix() throws {
        try hear([old])
        try hear([], deprecated: [old], isDefault: false, thenWait: 1)
        try hear([new], thenWait: 0)
        #expect(statuses == [.ended, .preferred])
    }

    /// dnsmasq gives it two hours, odhcpd none (RFC 9096).
    @Test(arguments: [UInt32(7_200), 0])
    mutating func theOldPrefixIsDeprecatedBesideTheNewOne(valid: UInt32) throws {
        try hear([old])
        for _ in 0..<30 { try hear([new], deprecated: [old], valid: valid, thenWait: 600) }
        #expect(statuses == [.ended, .preferred] && reports == 2)
    }

    @Test mutating func anotherRouterSucceedsAfterThePreferredTime() throws {
        try hear([old], thenWait: 0)
        for _ in 0..<23 { try hear([new], from: 2, thenWait: 600) }
        #expect(statuses == [.preferred, .preferred])
        for _ in 0..<2 { try hear([new], from: 2, thenWait: 600) }
        #expect(statuses == [.ended, .preferred])
    }

    // MARK: No new prefix

    /// The ULA of odhcpd stays with router lifetime 0; that of a FRITZ!Box appears only now.
    @Test(arguments: [UInt32(7_200), 0], [false, true])
    mutating func tenMinutesWithoutWANEndNothing(valid: UInt32, isDefault: Bool) throws {
        try hear([old])
        try hear([local], deprecated: [old], valid: valid, isDefault: isDefault, thenWait: 600)
        #expect(statuses == [.deprecated, .preferred])
        try hear([old])
        #expect(statuses == [.preferred, .preferred])
    }

    @Test(arguments: [0: 7_200, 7_200: 7_200, 10_000: 10_000])
    mutating func withoutSuccessorItLastsItsValidTimeOrTwoHours(valid: Int, end: Int) throws {
        try hear([old])
        try hear([], deprecated: [old], valid: UInt32(valid), thenWait: end - 1)
        #expect(statuses == [.deprecated])
        wait(2)
        #expect(statuses == [.withdrawn])
        try hear([old])
        #expect(statuses == [.preferred])
    }

    @Test mutating func aPrefixThatIsNeverPreferredStays() throws {
        for _ in 0..<30 { try hear([], deprecated: [old], thenWait: 600) }
        #expect(statuses == [.deprecated] && reports == 1)
    }

    @Test mutating func oneRouterOfAPairStops() throws {
        for router in [1, 2, 1, 2] { try hear([old], from: router) }
        #expect(reports == 1)
        try hear([], deprecated: [old], isDefault: false, thenWait: 600)
        #expect(statuses == [.deprecated])
        try hear([old], from: 2, thenWait: 10_000)
        #expect(statuses == [.preferred])
    }

    @Test mutating func aThreadBorderRouterSucceedsNobody() throws {
        try hear([local])
        try hear([], deprecated: [local])
        try hear(["fd00:2::/64"], from: 2, isDefault: false, thenWait: 600)
        #expect(statuses == [.deprecated, .preferred])
    }

    @Test mutating func aPrefixThatIsNoLongerAdvertisedLastsItsValidTime() throws {
        try hear([old], thenWait: 86_399)
        #expect(statuses == [.preferred])
        wait(1)
        #expect(statuses == [.expired])
        try hear([new], from: 2)
        #expect(statuses == [.ended, .preferred])
    }

    @Test(arguments: [false, true])
    mutating func timeWithoutListeningProvesNothing(restarts: Bool) throws {
        try hear([old], thenWait: 0)
        now += .seconds(200_000)
        if restarts { restart() } else { host.restartLifetimes(outside: [], at: now) }
        wait(86_399)
        host.restartLifetimes(outside: [link], at: now)
        #expect(statuses == [.preferred])
        wait(1)
        #expect(statuses == [.expired])
    }

    @Test mutating func otherVLANsEndNothing() throws {
        try hear([old])
        try hear([new], from: 2, thenWait: 14_370)
        try hear([new], deprecated: [old], vlan: 5, thenWait: 60_000)
        #expect(statuses == [.preferred, .preferred])
    }

    /// radvd splits a long list, and odhcpd can send its ULA at other times.
    @Test mutating func prefixesMayComeInSeveralAdvertisements() throws {
        for round in 0..<4 {
            if round == 2 { restart() }
            try hear([old], thenWait: 2)
            try hear([new], thenWait: 300)
            try hear([local], thenWait: 300)
        }
        #expect(statuses == [.preferred, .preferred, .preferred] && reports == 3)
    }

    /// A prefix that is back has not appeared for the first time.
    @Test mutating func prefixesThatTakeTurnsSettle() throws {
        for turn in 0..<10 { try hear([turn.isMultiple(of: 2) ? old : new]) }
        #expect(statuses == [.preferred, .preferred])
    }

    @Test mutating func aRestartChangesNothing() throws {
        try hear([new], deprecated: [old, local])
        restart()
        wait(1_800)
        try hear([new], deprecated: [old])
        #expect(statuses == [.ended, .preferred, .deprecated] && reports == 1)
        wait(7_200)
        #expect(statuses == [.ended, .preferred, .withdrawn])
    }

    // MARK: Bounds

    @Test mutating func nightlyChangesGoOnWhenTheListIsFull() throws {
        try hear(["2001:db8:100::/64", local])
        for night in 101...140 {
            try hear(["2001:db8:\(night)::/64", local])
            #expect(statuses.suffix(3) == [.ended, .preferred, .preferred])
            wait(86_400)
        }
        #expect(statuses.count == PrefixList.limit)
    }

    @Test mutating func aFloodIsBoundedAndLeavesTheRoutersPrefix() throws {
        try hear([old])
        for number in 1_000..<1_600 {
            try hear(["2001:db8:\(number)::/64"], from: number, thenWait: number % 10 == 0 ? 1 : 0)
        }
        #expect(statuses.count <= PrefixList.limit && reports <= 20)
        #expect(host.reported[link]?.first?.prefix == CIDR(old) && statuses.first == .preferred)
        try hear([new])
        #expect(statuses.prefix(2) == [.ended, .preferred])
    }

    @Test mutating func theLinksAreBounded() throws {
        for vlan in 0..<300 { try hear([old], vlan: vlan, thenWait: 0) }
        wait(60)
        #expect(host.reported.count == 256 && statuses == [.preferred])
    }
}
