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

    private var addresses: [String] { state.devices.addresses.sorted().map { "\($0.address)" } }

    @Test mutating func aKnownDeviceIsNewsOnceADay() throws {
        let report = DeviceReport([try device(5, mac: 5)], in: pool)
        #expect(state.isChange(report, atSeconds: Self.noon))
        try apply(.reportDevices(report))
        #expect(!state.isChange(report, atSeconds: Self.noon + Self.day / 3))
        #expect(state.isChange(report, atSeconds: Self.noon + Self.day / 2))
        let earlier = ReplicatedState(knownLevels: 1...3)
        #expect(!earlier.isChange(report, atSeconds: Self.noon))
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
        #expect(state.devices.overflows(atSeconds: Self.noon + 2).map(\.isFlooded) == [true])
        #expect(!state.isChange(DeviceReport(flood, in: pool), atSeconds: Self.noon + 100))
        try hear([try device(6, mac: 6)], after: 100)
        #expect(addresses == ["10.0.0.5", "10.0.0.6"])
        #expect(state.devices.overflows(atSeconds: Self.noon + 700).isEmpty)
    }

    @Test mutating func aProxyKeepsOnlyItsOwnAddress() throws {
        try hear([try device(1, mac: 1)])
        for last in 10...40 { try hear([try device(last, mac: 1, isReply: true)]) }
        #expect(addresses == ["10.0.0.1"])
        #expect(state.devices.overflows(atSeconds: Self.noon).map(\.proxies.count) == [1])
        try apply(.advance, after: Self.day)
        #expect(state.devices.overflows(atSeconds: Self.noon + Self.day).isEmpty)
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
        try hear(try (10...40).map { try device($0, mac: 99) })
        try hear(try (1...200).map { try device($0, mac: 1_000 + $0) })
        var (writer, octets) = (SnapshotWriter(state), [UInt8]())
        while let chunk = writer.next() { octets += chunk }
        let restored = try ReplicatedState(snapshot: octets)
        #expect(restored.digest == state.digest && state.digest != before)
        let crowded = ScopedAddress(try #require(IPAddress("10.0.0.9")))
        #expect(restored.devices.at(crowded) == state.devices.at(crowded))
        #expect(state.devices.at(crowded).count == 4)
    }
}
