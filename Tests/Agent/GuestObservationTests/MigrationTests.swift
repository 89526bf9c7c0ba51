import ClusterState
import Inventory
import Records
import StateStorage
import Testing
import Zones

@testable import AgentTestSupport
@testable import GuestObservation

/// A virtual machine that moves from host to host while it runs: both have its interface for a
/// while, then the configuration moves, and each host reads of that in its own time.
@Suite struct MigrationTests {
    /// The cluster of `StateStore.alone`.
    private static let id = ClusterID(high: 1, low: 2)
    private let cluster = SampleCluster()

    /// A cluster whose machine 105 runs on pve1, with an address from its guest agent.
    private func start() async throws -> AloneKeeper {
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        let id = GuestID(vmid: 105, incarnation: "")
        var guest = Guest(id: id, kind: .qemu, node: "pve1")
        guest.name = "web"
        guest.runState = .running
        var interface = GuestInterface(key: "net0")
        interface.mac = MACAddress("BC:24:11:00:00:69")
        interface.bridge = "vmbr0"
        interface.addresses = [
            GuestAddress(try #require(InterfaceAddress("10.0.0.5/24")), origin: .agent)
        ]
        guest.interfaces = [interface]
        try await alone.stateStore.propose(
            [
                .configure(try cluster.settings()),
                .reportGuests([GuestReport(guest: guest, addresses: .observed)]),
            ], atSeconds: cluster.seconds)
        return alone
    }

    private func host(
        _ name: String, _ alone: AloneKeeper, _ events: [String] = [], hasAPI: Bool = false
    ) throws -> MovingHost {
        try MovingHost(
            name, alone.stateStore, cluster: Self.id, events: events, hasAPI: hasAPI)
    }

    /// Expects that the guest's record is unchanged.
    private func check(_ alone: AloneKeeper, _ what: Comment) async throws {
        let name = try #require(DomainName("web.example.com"))
        let state = await alone.stateStore.state
        let set = state.zones.set(RecordSetKey(owner: name, type: .a))
        #expect(set?.data == [[10, 0, 0, 5]], what)
        #expect(state.guest(numbered: 105)?.goneAtSeconds == nil, what)
    }

    private func node(_ alone: AloneKeeper) async -> String? {
        await alone.stateStore.state.guest(numbered: 105)?.guest.node
    }

    /// - Parameter lag: how many of its events the target has had when it reads that the guest is
    ///   its own;
    /// `isSourceFirst`: the source reads of the move before the target.
    @Test(arguments: 0...MovingHost.started.count, [true, false])
    func theRecordNeverVanishes(lag: Int, isSourceFirst: Bool) async throws {
        let alone = try await start()
        var source = try host("pve1", alone, MovingHost.stopped)
        var target = try host("pve2", alone, MovingHost.started)
        try await source.have(tap: true)
        try await source.read(owner: "pve1")
        try await target.read(owner: "pve1")
        for _ in 0..<lag {
            _ = try await target.applyEvent()
            try await check(alone, "the target gets the interface")
            #expect(await node(alone) == "pve1")
        }
        if isSourceFirst { try await source.read(owner: "pve2") }
        try await check(alone, "the source has read of the move")
        try await target.read(owner: "pve2")
        try await check(alone, "the target has read of the move")
        if !isSourceFirst { try await source.read(owner: "pve2") }
        #expect(await node(alone) == "pve2")
        while try await target.applyEvent() { try await check(alone, "the target goes on") }
        while try await source.applyEvent() { try await check(alone, "the source lets go") }
        let guest = try #require(await alone.stateStore.state.guest(numbered: 105)?.guest)
        #expect(guest.node == "pve2" && guest.runState == .running)
        #expect(guest.interfaces[0].attachment?.uplinks == ["eno1"])
    }

    /// A source that has not read of the move yet may claim the guest again; that does not last.
    @Test func aSourceThatLagsBehindIsPutRight() async throws {
        let alone = try await start()
        var source = try host("pve1", alone, MovingHost.stopped)
        var target = try host("pve2", alone)
        try await source.have(tap: true)
        try await source.read(owner: "pve1")
        try await target.have(tap: true)
        try await target.read(owner: "pve2")
        #expect(await node(alone) == "pve2")
        _ = try await source.applyEvent()
        _ = try await source.applyEvent()
        try await source.read(owner: "pve2")
        await target.review()
        #expect(await node(alone) == "pve2")
        try await check(alone, "afterwards")
    }

    /// With an API, a guest is gone when the API says so. Without one, it is gone when Proxmox's
    /// files lack it twice.
    @Test(arguments: [true, false])
    func whoSaysThatAGuestIsGone(hasAPI: Bool) async throws {
        let alone = try await start()
        var host = try host("pve1", alone, hasAPI: hasAPI)
        try await host.read(owner: "pve1")
        try await host.read(owner: nil)
        #expect(await alone.stateStore.state.guest(numbered: 105)?.goneAtSeconds == nil)
        try await host.read(owner: nil)
        let entry = try #require(await alone.stateStore.state.guest(numbered: 105))
        #expect((entry.goneAtSeconds == nil) == hasAPI)
    }

    @Test func theAPIIsAskedOnceAboutAGuestThatLeftTheFiles() async throws {
        let alone = try await start()
        defer { withExtendedLifetime(alone) {} }
        var host = try host("pve1", alone, hasAPI: true)
        let view = host.view
        try await host.read(owner: "pve1")
        #expect(!view.drainHasMissingGuests())
        try await host.read(owner: nil)
        try await host.read(owner: nil)
        #expect(view.drainHasMissingGuests())
        view.withValues { $0.haveLocationsChanged = true }
        try await host.read(owner: nil)
        #expect(!view.drainHasMissingGuests())
    }
}
