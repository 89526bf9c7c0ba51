import Testing

@testable import Proxmox

/// `pipamctl collect` asks guest agents that are not due.
@Suite struct RequestedPollTests {
    private static let list = VM.list(VM.item(), VM.item(vmid: 101), VM.item(vmid: 102))
    private var cluster: SimulatedCluster

    init() throws {
        cluster = try VM.cluster()
        for path in [VM.config, VM.interfaces, VM.hostName] {
            for vmid in ["101", "102"] {
                cluster.answers[path.replacing("100", with: vmid)] = cluster.answers[path]
            }
        }
        _ = try cluster.collect(.full, list: Self.list)
    }

    private var polled: [Substring] {
        cluster.asked.filter { $0.hasSuffix("interfaces") }.map { $0.split(separator: "/")[3] }
    }

    private mutating func request(list: String = list) throws -> Collection {
        cluster.now += .seconds(1)
        cluster.collector.requestPolls(now: cluster.now)
        return try cluster.collect(.changes, list: list)
    }

    private mutating func end() -> Int { cluster.collector.endRequestedPolls(now: cluster.now) }

    @Test mutating func eachAgentIsAskedOnce() throws {
        #expect(try !request().awaitsGuests)
        #expect(polled == ["100", "101", "102"])
        #expect(end() == 0)
        _ = try cluster.collect(.full, list: Self.list)
        #expect(polled == [])
    }

    @Test mutating func thoseBehindASlowAgentAreCountedAndGoFirstNextTime() throws {
        cluster.held = [VM.interfaces]
        #expect(try request().awaitsGuests)
        #expect(end() == 3)
        cluster.release()
        #expect(polled == ["100"])
        _ = try request()
        #expect(polled == ["101", "102", "100"])
    }

    @Test mutating func aBackupKeepsTheAgentToItself() throws {
        _ = try request(list: VM.list(VM.item(more: #", "lock": "backup""#), VM.item(vmid: 101)))
        #expect(polled == ["101"])
        #expect(end() == 1)
    }
}
