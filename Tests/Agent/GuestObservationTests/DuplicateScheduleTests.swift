import ClusterState
import Inventory
import Testing

@testable import GuestObservation

/// When one of two hosts asks about two devices that were heard at one address.
@Suite struct DuplicateScheduleTests {
    private static let start: UInt64 = 1_700_000_000
    private let pool: ClaimPool
    private let address: ScopedAddress
    private let devices: [Device]
    private var state = ReplicatedState()
    private var schedule = DuplicateSchedule()

    init() throws {
        let shared = try #require(IPAddress("10.0.0.5"))
        pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        address = ScopedAddress(shared)
        devices = [1, 2].compactMap { MACAddress(bits: $0) }
            .map { Device(shared, mac: $0, isReply: false) }
        try apply(.found(ClusterID(high: 1, low: 2)))
        for number in 1...2 {
            var link = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: false))
            link.addresses = [try #require(InterfaceAddress("10.0.0.\(number)/24"))]
            let links = HostLinks(node: "pve\(number)", links: [link], hasPendingChanges: false)
            try apply(.reportLinks(links))
        }
        try apply(.reportDevices(DeviceReport(devices, in: pool)))
    }

    private mutating func apply(_ body: Command.Body) throws {
        _ = try state.apply(Command(body, atSeconds: Self.start))
        schedule.update(state.possibleDuplicateIPs(for: "pve1"))
    }

    /// The seconds at which a round is due, if the first so many devices answer each time.
    private mutating func rounds(in seconds: Range<UInt64>, answering: Int) -> [UInt64] {
        let answers = Set(devices.prefix(answering).map(\.key))
        return seconds.filter { second in
            let now = Self.start + second
            guard let suspect = schedule.due(atSeconds: now).first else { return false }
            schedule.recordOutcome(answers, about: suspect, atSeconds: now)
            return true
        }
    }

    @Test mutating func pausesGrowUntilTheSilentDeviceIsHeard() {
        #expect(rounds(in: 0..<1_000, answering: 1) == [0, 10, 50, 210, 850])
        schedule.resetBackoff(devices[0].mac, lastMessageAt: address)
        #expect(rounds(in: 1_000..<1_010, answering: 1).isEmpty)
        schedule.resetBackoff(devices[1].mac, lastMessageAt: address)
        #expect(rounds(in: 1_010..<1_020, answering: 1) == [1_010])
    }

    @Test(arguments: [(2, 300), (0, 540)] as [(Int, UInt64)])
    mutating func theFinderOfADuplicateAsksAgainFirst(answering: Int, due: UInt64) throws {
        #expect(rounds(in: 0..<1, answering: answering) == [0])
        let suspect = try #require(PossibleDuplicateIP(at: address, in: state))
        let found = suspect.outcome(of: Set(devices.map(\.key)), atSeconds: Self.start)
        try apply(.reportDevices(DeviceReport(found.map(\.device), in: pool, wasAsked: true)))
        #expect(rounds(in: 1..<600, answering: answering) == [due])
    }
}
