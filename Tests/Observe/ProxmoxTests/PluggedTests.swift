import Inventory
import Testing

@testable import Proxmox

/// Changes of a guest that the host reports before the cluster's list does.
@Suite struct PluggedTests {
    private static let list = VM.list(VM.item())

    /// The new interface may get its address late, while other interfaces already have one.
    @Test func anInterfaceThatWasPluggedInIsLookedForAgainAndAgain() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        cluster.collector.expectChanges(of: [100, 999], now: cluster.now)
        _ = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked.contains(VM.config))
        var pauses: [Int] = []
        var pause = 0
        for _ in 0..<500 {
            pause += 1
            cluster.now += .seconds(1)
            _ = try cluster.collect(.changes, list: Self.list)
            guard cluster.asked.contains(VM.interfaces) else { continue }
            pauses.append(pause)
            pause = 0
        }
        #expect(pauses == [2, 5, 15, 60, 300])
    }

    /// The host sees the addresses inside the container.
    @Test func aContainerThatItsHostSeesIsNotAsked() throws {
        var cluster = try SimulatedCluster()
        let list = #"[{"type": "lxc", "vmid": 200, "node": "pve1", "status": "running"}]"#
        let config = "/nodes/pve1/lxc/200/config?current=1"
        let inside = "/nodes/pve1/lxc/200/interfaces"
        try cluster.answer(config, #"{"digest": "1", "hostname": "db"}"#)
        try cluster.answer(inside, "[]")
        cluster.collector.leave([200])
        _ = try cluster.collect(.full, list: list)
        #expect(cluster.asked.contains(config) && !cluster.asked.contains(inside))
        cluster.now += .seconds(100)
        _ = try cluster.collect(.changes, list: list)
        #expect(cluster.asked == [])
        // The host does not report the container any more.
        cluster.collector.leave([])
        _ = try cluster.collect(.changes, list: list)
        #expect(cluster.asked == [inside])
    }

    /// A backup uses the guest agent itself, which serves one client at a time.
    @Test func theAgentOfALockedGuestIsLeftAlone() throws {
        var cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
        let locked = VM.list(VM.item(more: #", "lock": "backup""#))
        cluster.now += .seconds(400)
        _ = try cluster.collect(.changes, list: locked)
        cluster.now += .seconds(29)
        _ = try cluster.collect(.changes, list: locked)
        #expect(cluster.asked == [])
        let collection = try cluster.collect(.changes, list: Self.list)
        #expect(cluster.asked == [VM.config, VM.interfaces, VM.hostName])
        #expect(collection.reports.first?.addresses == .observed)
    }
}
