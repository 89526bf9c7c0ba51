import ClusterState
import Control
import Inventory
import Problems
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// Notices about devices begin with what is heard, and end with time.
@Suite struct DeviceProblemTests {
    private let cluster = SampleCluster()
    private let pool: ClaimPool
    private var state = ReplicatedState()

    init() throws {
        pool = ClaimPool(try #require(CIDR("10.0.0.0/24")), in: .global)
        try apply(.found(cluster.id))
        try apply(.configure(try cluster.settings()))
        try apply(.reportGuests([try cluster.report(101, "web1", ["10.0.0.250/24"])]))
    }

    private mutating func apply(_ body: Command.Body) throws {
        _ = try state.apply(Command(body, atSeconds: cluster.seconds))
    }

    private func device(at last: Int) throws -> Device {
        Device(
            try #require(IPAddress("10.0.0.\(last)")),
            mac: try #require(MACAddress(bits: 0x0200_0000_0000 + UInt64(last))), isReply: false)
    }

    private func notices(after seconds: UInt64 = 0) -> [Problem] {
        DeviceProblems(state: state, isListening: true, nowSeconds: cluster.seconds + seconds)
            .notices
    }

    @Test mutating func aDeviceAtAGuestsAddressIsReportedForTenMinutes() throws {
        var twin = try device(at: 250)
        let guest = try #require(MACAddress(bits: 0xBC24_1100_0000 + 101))
        twin.conflict = Device.Conflict(holderMAC: guest, seconds: cluster.seconds)
        try apply(.reportDevices(DeviceReport([try device(at: 7), twin], in: pool)))
        #expect(notices(after: 599).map(\.code) == [.addressUsedByDevice])
        #expect(notices().map(\.subject) == [.guest(101)])
        #expect(notices(after: 600).isEmpty)
    }

    @Test(arguments: [0, 599, 600] as [UInt64])
    mutating func listsMarkADuplicateForAsLongAsItsNoticeLasts(seconds: UInt64) throws {
        var twin = try device(at: 250)
        let guest = try #require(MACAddress(bits: 0xBC24_1100_0000 + 101))
        twin.conflict = Device.Conflict(holderMAC: guest, seconds: cluster.seconds)
        try apply(.reportDevices(DeviceReport([try device(at: 7), twin], in: pool)))
        let conflicts = AddressConflicts(
            in: state, isListening: true, atSeconds: cluster.seconds + seconds)
        let wanted = notices(after: seconds).map { _ in ScopedAddress(twin.address) }
        let used = state.usedAddresses { _ in true }
        var filter = ListFilter()
        filter.state = .conflict
        let selection = ListSelection(filter, pool: nil, among: conflicts)
        #expect(conflicts.addresses() == wanted)
        #expect(used.filter { AddressRow($0, among: conflicts).isConflict } == wanted)
        #expect(used.filter { selection.admits([$0], of: []) } == wanted)
        #expect(state.guests.values.count(where: selection.admits) == wanted.count)
    }

    @Test mutating func theNoticeOfADuplicateHasTheDevicesHints() throws {
        var twin = try device(at: 250)
        let guest = try #require(MACAddress(bits: 0xBC24_1100_0000 + 101))
        twin.conflict = Device.Conflict(holderMAC: guest, seconds: cluster.seconds)
        try apply(.reportDevices(DeviceReport([twin], in: pool)))
        let hints = DeviceHints(registry: { _ in "Brother" })
        hints.names.record("BRN1", of: twin.mac, at: twin.address)
        let hinted = DeviceProblems(
            state: state, isListening: true, nowSeconds: cluster.seconds, hints: hints
        ).notices
        #expect(hinted.map(\.message) == notices().map { $0.message + " (Brother, BRN1)" })
        // A mute outlasts the hints.
        #expect(hinted.map(\.items) == notices().map(\.items))
    }

    @Test mutating func aFloodIsOneNotice() throws {
        for range in [1...100, 101...200] {
            try apply(.reportDevices(DeviceReport(try range.map(device), in: pool)))
        }
        #expect(notices().map(\.code) == [.tooManyDevices])
        #expect(notices(after: 700).isEmpty)
    }
}
