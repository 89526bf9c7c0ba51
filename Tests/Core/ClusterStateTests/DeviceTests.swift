import ClusterState
import Inventory
import Testing

/// Devices that are no guests: how long they are kept, and their bounds.
@Suite struct DeviceTests {
    private static let day: UInt64 = 86_400
    private static let noon = 20_000 * day + day / 2
    private let pool: ClaimPool
    private var state = ReplicatedState()

    init() throws {
        var network = Network(try #require(CIDR("10.0.0.0/24")))
        network.dhcpRanges = [try #require(AddressRange(text: "10.0.0.200-10.0.0.250"))]
        network.name = "lan"
        pool = network.pool
        try apply(.found(ClusterID(high: 1, low: 2)))
        try apply(.changeNetwork(NetworkChange(from: nil, to: AddedNetwork(network))))
    }

    private mutating func apply(_ body: Command.Body, after seconds: UInt64 = 0) throws {
        _ = try state.apply(Command(body, atSeconds: Self.noon + seconds))
    }

    private func device(_ last: Int, mac: Int, isReply: Bool = false) throws -> Device {
        Device(
            try #require(IPAddress("10.0.0.\(last)")),
            mac: try #require(MACAddress(bits: 0x0200_0000_0000 + UInt64(mac))), isReply: isReply)
    }

    private mutating func hear(_ devices: [Device], after seconds: UInt64 = 0) throws {
        try apply(.reportDevices(DeviceReport(devices, in: pool)), after: seconds)
    }

    private func restored() throws -> ReplicatedState {
        var writer = SnapshotWriter(state)
        var octets: [UInt8] = []
        while let chunk = writer.next() { octets += chunk }
        return try ReplicatedState(anySnapshot: octets)
    }

    private var addresses: [String] {
        state.deviceStore.devices.addresses.sorted().map { "\($0.address)" }
    }

    @Test mutating func aKnownDeviceIsNewsOnceADay() throws {
        let report = DeviceReport([try device(5, mac: 5)], in: pool)
        #expect(state.isChange(report, atSeconds: Self.noon))
        try apply(.reportDevices(report))
        #expect(!state.isChange(report, atSeconds: Self.noon + Self.day / 3))
        #expect(state.isChange(report, atSeconds: Self.noon + Self.day / 2))
    }

    @Test mutating func phonesAreForgottenBeforePrinters() throws {
        try hear([try device(5, mac: 5), try device(6, mac: 6), try device(200, mac: 7)])
        try apply(.advance, after: Self.day)
        #expect(addresses.count == 3)
        try apply(.advance, after: 2 * Self.day)
        #expect(addresses == ["10.0.0.5", "10.0.0.6"])
        try hear([try device(6, mac: 6)], after: 3 * Self.day)
        try apply(.advance, after: 31 * Self.day)
        #expect(addresses == ["10.0.0.6"])
    }

    @Test mutating func aFloodTakesItsBeginningAlongAndThenWritesNothing() throws {
        try hear([try device(5, mac: 5)])
        let flood = try (1...200).map { try device($0, mac: 1_000 + $0) }
        try hear(Array(flood.prefix(100)))
        try hear(Array(flood.suffix(100)), after: 2)
        #expect(addresses == ["10.0.0.5"])
        #expect(
            state.deviceStore.devices.overflows(atSeconds: Self.noon + 2).map(\.isFlooded) == [true]
        )
        #expect(!state.isChange(DeviceReport(flood, in: pool), atSeconds: Self.noon + 100))
        try hear([try device(6, mac: 6)], after: 100)
        #expect(addresses == ["10.0.0.5", "10.0.0.6"])
        #expect(state.deviceStore.devices.overflows(atSeconds: Self.noon + 700).isEmpty)
    }

    @Test(arguments: [(2, 0), (60, 1)] as [(UInt64, Int)])
    mutating func theFirstFramesOfAFloodAreNoDuplicate(untilFlood: UInt64, left: Int) throws {
        let holder = try device(5, mac: 5)
        let request = ClaimRequest(
            pool: pool, key: .mac(holder.mac), strategy: .exactly(holder.address))
        try apply(.claim(request))
        var first = try device(5, mac: 999)
        first.conflict = .init(holderMAC: holder.mac, seconds: Self.noon)
        try hear([first])
        #expect(conflicts(after: 0) == 1)
        try hear((1...200).map { try device($0, mac: 1_000 + $0) }, after: untilFlood)
        #expect([untilFlood, 599].map(conflicts) == [left, left])
    }

    @Test mutating func aProxyKeepsOnlyItsOwnAddress() throws {
        try hear([try device(1, mac: 1)])
        for last in 10...40 { try hear([try device(last, mac: 1, isReply: true)]) }
        #expect(addresses == ["10.0.0.1"])
        #expect(
            state.deviceStore.devices.overflows(atSeconds: Self.noon).map(\.proxies.count) == [1])
        try apply(.advance, after: Self.day)
        #expect(state.deviceStore.devices.overflows(atSeconds: Self.noon + Self.day).isEmpty)
    }

    @Test(arguments: [false, true])
    mutating func aRepeaterKeepsTheAddressesOfItsClients(isReply: Bool) throws {
        for last in 10..<40 {
            let seconds = UInt64(last - 10) * Self.day / 4
            try hear([try device(last, mac: 1, isReply: isReply)], after: seconds)
        }
        #expect(addresses.count == 30)
        #expect(state.deviceStore.devices.overflows(atSeconds: state.clockSeconds).isEmpty)
    }

    @Test(arguments: [4, 5] as [UInt32])
    mutating func aProxyKeepsEverySenderFromLevelFive(level: UInt32) throws {
        state = ReplicatedState(level: level)
        try apply(.found(ClusterID(high: 1, low: 2)))
        try hear([try device(1, mac: 1), try device(2, mac: 1)])
        try hear(try (10...40).map { try device($0, mac: 1, isReply: true) })
        try hear([try device(3, mac: 1)])
        #expect(addresses == (level == 4 ? ["10.0.0.1"] : ["10.0.0.1", "10.0.0.2", "10.0.0.3"]))
    }

    @Test(arguments: [4, 5] as [UInt32])
    mutating func aDestroyedGuestIsADeviceUntilItIsBack(level: UInt32) throws {
        state = ReplicatedState(level: level)
        try apply(.found(ClusterID(high: 1, low: 2)))
        let moved = try device(5, mac: 5)
        let report = try StateUnderTest().report(100) { $0.interfaces[0].mac = moved.mac }
        try apply(.reportGuests([report]))
        try hear([moved])
        #expect(addresses.isEmpty)
        try apply(.reportGone([report.guest.id]))
        try hear([moved])
        state = try restored()
        #expect(addresses == (level == 4 ? [] : ["10.0.0.5"]))
        try apply(.reportGuests([report]))
        #expect(addresses.isEmpty)
    }

    /// Its last frames are reported only after its stop.
    @Test(arguments: [(3, []), (4, ["10.0.0.5"])] as [(UInt64, [String])])
    mutating func aStoppedGuestThatIsHeardRunsElsewhere(seconds: UInt64, kept: [String]) throws {
        let moved = try device(5, mac: 5)
        var report = try StateUnderTest().report(100) { $0.interfaces[0].mac = moved.mac }
        report.guest.interfaces[0].addresses = [
            GuestAddress(try #require(InterfaceAddress("10.0.0.5/24")), origin: .agent)
        ]
        try apply(.reportGuests([report]))
        report.guest.runState = .stopped
        try apply(.reportGuests([report]))
        try hear([moved], after: seconds)
        #expect(state.addressTable.entry(of: ScopedAddress(moved.address)).others.isEmpty)
        try apply(.reportGone([report.guest.id]), after: seconds)
        #expect(addresses == kept)
    }

    /// Reports a round of questions about 10.0.0.5, which these devices answer.
    private mutating func ask(_ answering: [Device], after seconds: UInt64 = 0) throws {
        let address = ScopedAddress(try device(5, mac: 1).address)
        let suspect = try #require(PossibleDuplicateIP(at: address, in: state))
        let answers = Set(answering.map(\.key))
        let found = suspect.outcome(of: answers, atSeconds: Self.noon + seconds).map(\.device)
        try apply(.reportDevices(DeviceReport(found, in: pool, wasAsked: true)), after: seconds)
    }

    private func conflicts(after seconds: UInt64) -> Int {
        state.deviceConflicts(isListening: true, atSeconds: Self.noon + seconds).count
    }

    @Test mutating func aConfirmedConflictLastsWhileAHostCanAsk() throws {
        let both = [try device(5, mac: 1), try device(5, mac: 2)]
        try hear(both)
        #expect(conflicts(after: 0) == 0)
        try ask(both)
        #expect([599, 600].map(conflicts) == [1, 0])
        var link = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: false))
        link.addresses = [try #require(InterfaceAddress("10.0.0.2/24"))]
        try apply(.reportLinks(HostLinks(node: "pve1", links: [link], hasPendingChanges: false)))
        state = try restored()
        #expect([600, Self.day].map(conflicts) == [1, 0])
        try ask([], after: Self.day - 1)
        #expect(conflicts(after: Self.day - 1) == 0)
        let seen = state.deviceStore.devices.at(ScopedAddress(both[0].address)).map(\.lastSeconds)
        #expect(seen == [Self.noon, Self.noon])
    }

    @Test mutating func twoNICsAlsoAnswerForAnotherAddress() throws {
        let heard = [try device(5, mac: 1), try device(5, mac: 2), try device(6, mac: 2)]
        try hear(heard)
        try ask(heard)
        #expect(conflicts(after: 0) == 1)
        try ask(heard + [try device(6, mac: 1)])
        #expect(conflicts(after: 0) == 0)
    }

    @Test mutating func aClaimGetsTheAddressOfADeviceLast() throws {
        try hear([try device(5, mac: 5)])
        let range = AddressRange(text: "10.0.0.5-10.0.0.6")
        for (key, wanted) in [("a", "10.0.0.6"), ("b", "10.0.0.5")] {
            let request = ClaimRequest(
                pool: pool, key: .token(key), range: range, strategy: .sequential)
            try apply(.claim(request))
            #expect(state.claim(of: .token(key), in: pool)?.address == IPAddress(wanted))
        }
    }

    @Test mutating func devicesAreInSnapshotAndDigest() throws {
        let before = state.digest
        var twin = try device(5, mac: 5)
        twin.conflict = .init(holderMAC: twin.mac, seconds: Self.noon)
        try hear([twin] + (try (1...6).map { try device(9, mac: $0) }))
        try hear(try (10...40).map { try device($0, mac: 99, isReply: true) })
        try hear(try (1...200).map { try device($0, mac: 1_000 + $0) })
        let restored = try restored()
        #expect(restored.digest == state.digest && state.digest != before)
        let crowded = ScopedAddress(try #require(IPAddress("10.0.0.9")))
        #expect(restored.deviceStore.devices.at(crowded) == state.deviceStore.devices.at(crowded))
        #expect(state.deviceStore.devices.at(crowded).count == 4)
    }
}
