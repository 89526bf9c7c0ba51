import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Foreman edits a reservation by deleting it and making it again.
@Suite struct EndedReservationTests {
    /// What may come to an address that is reserved, or was.
    enum Use: CaseIterable { case record, guest, host }

    private var lab: StateUnderTest
    private let pool: ClaimPool
    private let address: IPAddress

    init() throws {
        lab = try StateUnderTest()
        pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
        address = try #require(IPAddress("10.0.5.61"))
    }

    private func mac(_ number: UInt64) throws -> MACAddress {
        try #require(MACAddress(bits: 0x5254_0000_0000 + number))
    }

    /// Whether the reservation is made.
    private mutating func reserve(
        _ number: UInt64 = 1, at other: IPAddress? = nil, bondedWith related: UInt64? = nil,
        after seconds: UInt64 = 1
    ) throws -> Bool {
        let reservation = Reservation(
            pool: pool, key: .mac(try mac(number)), address: other ?? address,
            relatedMACs: try related.map { [try mac($0)] } ?? [], requester: "foreman")
        do {
            try lab.apply(.reserveAddress(reservation), after: seconds)
            return true
        } catch ClusterStateError.refused {
            return false
        }
    }

    private mutating func delete(_ subject: ReservationRemoval.Subject? = nil) throws {
        let end = ReservationRemoval(
            try subject ?? .key(.mac(mac(1))), in: pool, outsideHolders: OutsideHolders(["row"]))
        try lab.apply(.freeAddress(end))
    }

    private mutating func add(_ use: Use, _ number: Int = 1) throws {
        switch use {
        case .record:
            let key = try StateUnderTest.key("git\(number).example.com")
            let set = RecordSet(owner: key.owner, type: .a, ttlSeconds: 60, data: [address.octets])
            try lab.apply(.editRecords(RecordEdit([.init(key, set)])))
        case .guest: try lab.apply(.reportGuests([try lab.report(number, nil, "\(address)")]))
        case .host: try lab.apply(.reportHosts([Host(name: "pve\(number)", addresses: [address])]))
        }
    }

    @Test(arguments: Use.allCases)
    mutating func whatWasThereBeforeObjectsOnlyToOthers(use: Use) throws {
        #expect(try reserve())
        try add(use)
        try delete()
        try lab.restart()
        #expect(try !reserve(2))
        #expect(try reserve())
        #expect(lab.state.claim(on: ScopedAddress(address))?.key == .mac(try mac(1)))
    }

    @Test(arguments: Use.allCases, [true, false])
    mutating func whatCameAfterwardsObjects(use: Use, isSecond: Bool) throws {
        #expect(try reserve())
        if isSecond { try add(use) }
        try delete()
        try add(use, 2)
        #expect(try !reserve())
    }

    @Test mutating func anotherHostMayTakeTheAddressAndKeepsIt() throws {
        #expect(try reserve())
        try delete()
        #expect(try reserve(2))
        #expect(try !reserve())
    }

    @Test(arguments: [599, 600] as [UInt64])
    mutating func itLastsTenMinutes(seconds: UInt64) throws {
        #expect(try reserve())
        try add(.record)
        try delete()
        #expect(try reserve(after: seconds) == (seconds < 600))
    }

    @Test mutating func theProposerGoesByItsOwnClockAndSeesTheHolders() throws {
        #expect(try reserve())
        let wanted = try #require(lab.state.reservations.first)
        try delete()
        try lab.restart()
        let ended = lab.state.endedReservation(renewedBy: wanted, atSeconds: lab.time + 599)
        #expect(ended?.outsideHolders == OutsideHolders(["row"]))
        #expect(lab.state.endedReservation(renewedBy: wanted, atSeconds: lab.time + 600) == nil)
    }

    @Test mutating func itLeavesTheSnapshotAfterwards() throws {
        #expect(try reserve())
        try delete()
        try lab.apply(.advance, after: 599)
        let size = lab.state.snapshot().count
        try lab.apply(.advance)
        #expect(lab.state.snapshot().count < size)
    }

    @Test mutating func aMoveCanBeRolledBack() throws {
        #expect(try reserve())
        try add(.record)
        try delete()
        #expect(try reserve(at: IPAddress("10.0.5.62")))
        try delete()
        #expect(try reserve())
    }

    @Test mutating func eitherNICOfABondMayComeBackFirst() throws {
        #expect(try reserve(1, bondedWith: 2) && reserve(2, bondedWith: 1))
        try add(.record)
        try delete(.address(address))
        #expect(try reserve(2, bondedWith: 1) && reserve(1, bondedWith: 2))
    }
}
