import ClusterState
import Inventory
import Planning
import SmartProxy
import StateStorage
import Testing
import Threads

@testable import AddressAllocation
@testable import AgentTestSupport
@testable import Provisioning

/// Foreman deletes a reservation and makes it again, while an IPAM server has rows of its address.
@Suite struct RenewalTests {
    private let server = OneAddressServer()
    private let servers = AddressServers()
    private let alone: AloneKeeper
    private var network: HostNetwork
    private let address: IPAddress
    private var serverTimeout = Duration.seconds(10)

    init() async throws {
        alone = try await StateStore.alone(nowSeconds: WallClock.nowSeconds())
        network = HostNetwork(try #require(CIDR("10.0.5.0/24")))
        address = try #require(IPAddress("10.0.5.61"))
        servers.replace(with: [.init(server)])
    }

    /// A new one for each call, so that only the state can remember anything.
    private var service: HostProvisioning {
        var service = HostProvisioning(
            claims: AddressClaims(stateStore: alone.stateStore, servers: servers),
            stateStore: alone.stateStore, configured: [], leases: DHCPLeaseFiles([]), probe: nil,
            routers: { [] })
        service.serverTimeout = serverTimeout
        return service
    }

    /// Whether the reservation is made; `false` if the address is taken.
    private func reserve(_ number: UInt64 = 1) async throws -> Bool {
        let mac = try #require(MACAddress(bits: 0x5254_0000_0000 + number))
        do {
            try await service.reserve(
                HostReservation(mac: mac, address: address, options: [:]), in: network, for: "f")
        } catch {
            guard case .taken = error else { throw error }
            #expect(await alone.stateStore.read { $0.reservations.isEmpty })
            return false
        }
        return true
    }

    private func delete() async throws {
        try await service.free(.address(address), in: network, for: "f")
    }

    /// Reserves the address in a network whose rows pipam makes.
    private func reserveWithRow() async throws {
        servers.replace(with: [.init(server, givesIn: [network.network])])
        #expect(try await reserve())
        #expect(await server.own != nil)
    }

    /// Does one of the leader's two steps in removing a row.
    private func removeRow(_ step: ([UInt64]) -> AllocationStep, _ number: UInt64) async throws {
        try await alone.stateStore.propose(
            [.allocate(step([number]))], atSeconds: WallClock.nowSeconds(), underTerm: 1)
    }

    private func removeOwnRow() async throws {
        let number = try #require(await server.own)
        try await removeRow(AllocationStep.end, number)
        _ = await server.remove(number)
        try await removeRow(AllocationStep.forget, number)
    }

    @Test func anEarlierRowObjectsOnlyToOthers() async throws {
        #expect(try await reserve())
        await server.add(address)
        try await delete()
        #expect(try await !reserve(2))
        #expect(try await reserve())
        #expect(try await reserve())
    }

    @Test(arguments: [true, false])
    func aLaterRowObjects(isSecond: Bool) async throws {
        #expect(try await reserve())
        if isSecond { await server.add(address) }
        try await delete()
        await server.add(address)
        #expect(try await !reserve())
    }

    @Test func aHostIsDeletedWhileTheServerIsDown() async throws {
        #expect(try await reserve())
        await server.set(isDown: true)
        try await delete()
        await server.set(isDown: false)
        await server.add(address)
        #expect(try await !reserve())
    }

    @Test func ourEditedRowDoesNotObjectOnceItIsReleased() async throws {
        try await reserveWithRow()
        await server.edit(address)
        try await delete()
        try await removeOwnRow()
        #expect(await server.others == [address])
        #expect(try await reserve())
    }

    @Test func aRowInThePlaceOfOursObjects() async throws {
        try await reserveWithRow()
        try await delete()
        try await removeOwnRow()
        await server.add(address)
        #expect(try await !reserve())
    }

    @Test func theClaimOfALeaseGetsItsRow() async throws {
        try await reserveWithRow()
        try await delete()
        try await removeOwnRow()
        let mac = try #require(MACAddress(bits: 0x5254_0000_0001))
        let lease = ClaimRequest(pool: network.pool, key: .mac(mac), strategy: .exactly(address))
        try await alone.stateStore.propose([.claim(lease)], atSeconds: WallClock.nowSeconds())
        #expect(try await reserve())
        #expect(await server.own != nil)
    }

    @Test func aRowThatIsBeingRemovedIsMadeAgain() async throws {
        try await reserveWithRow()
        let number = try #require(await server.own)
        try await delete()
        try await removeRow(AllocationStep.end, number)
        async let isReserved = reserve()
        #expect(await alone.stateStore.wait(within: .seconds(10)) { !$0.reservations.isEmpty })
        _ = await server.remove(number)
        try await removeRow(AllocationStep.forget, number)
        let isBack = try await isReserved
        #expect(isBack)
        #expect(await (server.own ?? number) != number)
    }

    /// Adds an entry with a row, and removes both. Its allocation stays, since `undo` needs it.
    private func addAndRemoveAnEntry() async throws {
        servers.replace(with: [.init(server, givesIn: [network.network])])
        let key = ClaimKey.token("new entry 1")
        _ = try await service.claims.claim(
            ClaimRequest(pool: network.pool, key: key, strategy: .exactly(address)))
        let entry = ManualEntry(ScopedAddress(address), mac: MACAddress(bits: 0x5254_0000_0009))
        let edits = [
            EntryEdit([.init(from: nil, to: entry)], claim: key),
            EntryEdit([.init(from: entry.address, to: nil)]),
        ]
        for edit in edits {
            #expect(try await service.submit(.edit(.entries(edit))).refusal == nil)
        }
        let number = try #require(await server.own)
        try await removeRow(AllocationStep.end, number)
        _ = await server.remove(number)
        #expect(await service.claims.allocationsKeptForUndo(of: entry.address) == [number])
    }

    @Test(.timeLimit(.minutes(5)))
    mutating func theAllocationOfARemovedEntryIsNotWaitedFor() async throws {
        serverTimeout = .seconds(3_600)
        try await addAndRemoveAnEntry()
        try await reserveWithRow()
        try await delete()
        try await removeOwnRow()
        #expect(try await reserve())
        #expect(await server.own != nil)
    }

    @Test(arguments: [true, false])
    mutating func aRouterMayComeBackIfItWasOne(wasRouter: Bool) async throws {
        #expect(try await reserve())
        if wasRouter { network.routers = [address] }
        try await delete()
        network.routers = [address]
        #expect(try await reserve() == wasRouter)
    }
}

/// An IPAM server for the rows of a single address.
private actor OneAddressServer: AddressServer {
    nonisolated let name = "netbox"
    private(set) var others: [IPAddress] = []
    /// The allocation number of pipam's row.
    private(set) var own: UInt64?
    private var edited: [KeptAddress] = []
    private var isDown = false

    func add(_ address: IPAddress) { others.append(address) }
    func edit(_ address: IPAddress) { edited = [KeptAddress(address, since: "it was edited")] }
    func set(isDown: Bool) { self.isDown = isDown }

    func held(in pool: ClaimPool) throws(ProviderError) -> [ClosedRange<IPAddress>] {
        if isDown { throw ProviderError(.transient, reason: "no answer", remedy: "wait") }
        return others.map { $0...$0 }
    }

    func allocate(
        _ address: IPAddress?, in pool: ClaimPool, as label: AddressLabel
    ) -> AllocatedAddress? {
        guard let address, own == nil, others.isEmpty else { return nil }
        own = label.number
        return AllocatedAddress(object: "1", address: address)
    }

    func remove(_ number: UInt64) -> [KeptAddress] {
        own = nil
        others += edited.map(\.address)
        return edited
    }

    func kept(_ number: UInt64) -> [KeptAddress] { edited }
    func unmarkedRows(at claim: ClaimedAddress) -> [UnmarkedRow] { [] }
    func takeBack(_ row: UnmarkedRow, in pool: ClaimPool, as label: AddressLabel) -> Bool { false }
    func holdings(in pools: [ClaimPool]) -> [ClaimPool: [Holding]] { [:] }
    func find(_ number: UInt64) -> AllocatedAddress? { nil }
    func rows(of claims: [ClaimedAddress]) -> [UInt64: [ClaimRow]] { [:] }
}
