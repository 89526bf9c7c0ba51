import ClusterState
import Inventory
import Logging
import Planning
import StateStorage
import Synchronization
import Testing
import Threads

@testable import AddressAllocation
@testable import AgentTestSupport

/// An entry's row at an IPAM server follows it through moves and undo. Everything happens within
/// one second, as in a script.
@Suite struct EntryRowTests {
    private final class Reports: Sendable {
        let servers = Mutex<[String]>([])
    }

    private let cluster = SampleCluster()
    private let server = ModelAddressServer()
    private let servers = AddressServers()
    private let reports = Reports()
    private let alone: AloneKeeper
    private let pool: ClaimPool

    init() async throws {
        alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        pool = ClaimPool(try #require(CIDR("10.0.5.0/25")))
        servers.replace(with: [.init(server, givesIn: [pool.subnet])])
    }

    private func address(_ host: Int) throws -> ScopedAddress {
        ScopedAddress(try #require(IPAddress("10.0.5.\(host)")))
    }

    private func change(
        _ name: String, from: Int? = nil, to: Int? = nil
    ) throws -> EntryEdit.Change {
        EntryEdit.Change(
            from: try from.map(address),
            to: try to.map { ManualEntry(try address($0), name: DomainName("\(name).example.com")) }
        )
    }

    private func submit(_ body: Command.Body) async throws {
        try await alone.stateStore.propose([body], atSeconds: cluster.seconds)
    }

    /// Adds, changes or removes an entry. Returns the order of the revision.
    @discardableResult
    private func edit(_ name: String, from: Int? = nil, to: Int? = nil) async throws -> UInt64 {
        try await submit(.edit(.entries(EntryEdit([try change(name, from: from, to: to)]))))
        return try #require(await alone.stateStore.state.revisions.last).order
    }

    /// Adds an entry with a row, as `address add NETWORK` does.
    private func claim(_ name: String, at host: Int) async throws {
        let key = ClaimKey.token("new entry 1 (\(name))")
        let claims = AddressClaims(
            stateStore: alone.stateStore, servers: servers, clock: { [cluster] in cluster.seconds })
        _ = try await claims.claim(
            ClaimRequest(pool: pool, key: key, strategy: .exactly(try address(host).address)))
        try await submit(.edit(.entries(EntryEdit([try change(name, to: host)], claim: key))))
    }

    private func newLeader() -> AllocationService {
        AllocationService(
            stateStore: alone.stateStore, servers: servers, changed: Signal(),
            logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() },
            clock: { [cluster] in cluster.seconds },
            onConflict: { [reports] name in reports.servers.withLock { $0.append(name) } })
    }

    /// Does a round, by default as a new leader. Returns the last numbers of pipam's rows then.
    private func rows(by leader: AllocationService? = nil) async -> [Int] {
        let service = leader ?? newLeader()
        await service.followEntries()
        while (try? await service.removeSome()) == true {}
        await service.restoreDeleted()
        return await server.entries.filter { $0.number != nil }
            .compactMap { "\($0.address)".split(separator: ".").last.flatMap { Int($0) } }.sorted()
    }

    @Test func undoBringsTheRowBackAgainAndAgain() async throws {
        try await claim("printer", at: 5)
        try await edit("plotter", from: 5, to: 5)
        for _ in 1...3 {
            let removal = try await edit("plotter", from: 5)
            #expect(await rows() == [])
            try await submit(.edit(.undo(order: removal)))
            #expect(await rows() == [5])
        }
        #expect(await alone.stateStore.state.allocations.count == 1)
        #expect(await alone.stateStore.state.claims.isEmpty)
    }

    @Test func theRowFollowsMovesAndTheirUndo() async throws {
        try await claim("printer", at: 5)
        var moves: [UInt64] = []
        for (from, to, expected) in [(5, 6, [6]), (6, 200, []), (200, 7, [7])] {
            moves.append(try await edit("printer", from: from, to: to))
            #expect(await rows() == expected)
        }
        for (order, expected) in zip(moves.reversed(), [[], [6], [5]]) {
            try await submit(.edit(.undo(order: order)))
            #expect(await rows() == expected)
        }
    }

    @Test func movesDuringAPauseAreFollowedAfterIt() async throws {
        try await claim("printer", at: 5)
        try await submit(.pausePublishing(true))
        try await edit("printer", from: 5, to: 6)
        try await edit("plotter", from: 6, to: 7)
        #expect(await rows() == [5])
        try await submit(.pausePublishing(false))
        #expect(await rows() == [7])
    }

    @Test func anotherEntryAtTheAddressGetsNoRow() async throws {
        try await claim("printer", at: 5)
        try await edit("printer", from: 5)
        #expect(await rows() == [])
        try await edit("tv", to: 5)
        #expect(await rows() == [])
        try await submit(.edit(.undo(order: try await edit("tv", from: 5))))
        #expect(await rows() == [])
        try await edit("tv", from: 5, to: 6)
        #expect(await rows() == [])
        try await claim("scanner", at: 5)
        #expect(await rows() == [5])
    }

    @Test func eachEntryOfOneEditIsFollowedByItself() async throws {
        try await claim("printer", at: 5)
        try await edit("tv", to: 6)
        let changes = [try change("printer", from: 5, to: 6), try change("tv", from: 6, to: 7)]
        try await submit(.edit(.entries(EntryEdit(changes))))
        #expect(await rows() == [6])
        #expect(await rows() == [6])
        try await edit("printer", from: 6)
        #expect(await rows() == [])
    }

    @Test func aRowThatSomebodyTookIsAConflict() async throws {
        try await claim("printer", at: 5)
        let removal = try await edit("printer", from: 5)
        #expect(await rows() == [])
        await server.enter(try address(5).address)
        try await submit(.edit(.undo(order: removal)))
        #expect(await rows() == [])
        #expect(reports.servers.withLock { $0 } == ["netbox"])
        let rows = ClaimedRows(
            at: try #require(servers.current?.first), stateStore: alone.stateStore)
        #expect(try await rows.review().conflicts.map(\.object.name) == ["10.0.5.5"])
    }

    @Test(arguments: [true, false], [true, false])
    func anEditedRowIsTakenBack(isDescribedAnew: Bool, namesDevice: Bool) async throws {
        try await claim("printer", at: 5)
        // Only the leader that saw how the row was left can tell such edits from a new holder.
        let leader = isDescribedAnew || namesDevice ? newLeader() : nil
        for round in 1...3 {
            // The row of the first undo is a new one.
            if round == 2 {
                await server.edit { row in
                    row.holder = isDescribedAnew ? nil : row.holder
                    row.namesDevice = namesDevice
                }
            }
            let removal = try await edit("printer", from: 5)
            #expect(await rows(by: leader) == [])
            try await submit(.edit(.undo(order: removal)))
            #expect(await rows(by: leader) == [5])
            #expect(reports.servers.withLock { $0.isEmpty })
        }
    }

    @Test(arguments: [true, false])
    func aRowThatHasGotANewHolderIsNotTakenBack(namesDevice: Bool) async throws {
        try await claim("printer", at: 5)
        await server.edit { _ in }
        let removal = try await edit("printer", from: 5)
        let leader = newLeader()
        #expect(await rows(by: leader) == [])
        await server.edit { row in
            row.holder = namesDevice ? row.holder : nil
            row.namesDevice = namesDevice
        }
        try await submit(.edit(.undo(order: removal)))
        #expect(await rows(by: leader) == [])
        #expect(reports.servers.withLock { !$0.isEmpty })
    }

    @Test(arguments: ["printer", "plotter", "tv"])
    func aRowThatAnEarlierVersionLeftIsKnownByItsDescription(name: String) async throws {
        try await edit("printer", to: 5)
        try await edit("plotter", from: 5, to: 5)
        await server.enter(try address(5).address)
        await server.edit { $0.holder = "new entry 1 (\(name)), room 4" }
        let allocation = Allocation(
            number: 7, server: server.name, pool: pool, key: .token("new entry 7 (plotter)"),
            sinceSeconds: cluster.seconds + 1)
        let row = AllocatedAddress(object: "", address: try address(5).address)
        _ = try await alone.stateStore.submit(
            [.allocate(.begin(allocation)), .allocate(allocation.keeping(row))],
            atSeconds: cluster.seconds)
        #expect(await rows() == (name == "tv" ? [] : [5]))
    }

    @Test func aMarkThatSomebodyEmptiedStaysEmpty() async throws {
        try await claim("printer", at: 5)
        await server.edit { $0.number = nil }
        #expect(await rows() == [])
    }

    /// phpIPAM may have looked up any of these names.
    @Test func theStateKnowsTheNamesOfAnAddress() async throws {
        var settings = try cluster.settings()
        settings.reverseNetworks = [try #require(CIDR("10.0.0.0/16"))]
        settings.ipamServers["phpipam"] = ProviderSettings(address: "https://ipam")
        try await submit(.configure(settings))
        try await submit(.reportGuests([try cluster.report(101, "shop", ["10.0.0.1/24"])]))
        try await claim("printer", at: 5)
        try await edit("plotter", from: 5, to: 5)
        try await edit("tv", to: 6)
        let state = await alone.stateStore.state
        let entry = try #require(state.claimedAddresses(for: state.allocations).first).names
        #expect(entry.current == [try address(5).address: ["plotter.example.com"]])
        #expect(entry.former == ["printer.example.com", "plotter.example.com"])
        let guest = try #require(state.ipamPlanRequest.names.values.first)
        #expect(Array(guest.current.values) == [["shop.example.com"]])
    }

    @Test func anAllocationIsForgottenWithItsRevision() async throws {
        try await claim("printer", at: 5)
        try await edit("printer", from: 5)
        #expect(await rows() == [])
        #expect(await alone.stateStore.state.allocations.count == 1)
        for _ in 1...100 {
            try await edit("tv", to: 6)
            try await edit("tv", from: 6)
        }
        #expect(await rows() == [])
        #expect(await alone.stateStore.state.allocations.isEmpty)
    }
}
