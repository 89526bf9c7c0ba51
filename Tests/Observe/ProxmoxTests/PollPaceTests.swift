import Testing

@testable import Proxmox

/// How soon a guest agent is asked again while an address is to be expected.
@Suite struct PollPaceTests {
    private static let list = VM.list(VM.item(uptime: 9_000))
    private var cluster: SimulatedCluster

    init() throws {
        cluster = try VM.cluster()
        _ = try cluster.collect(.full, list: Self.list)
    }

    /// The seconds, from now, at which the agent is asked within some time.
    private mutating func calls(within seconds: Int, list: String = list) throws -> [Int] {
        try (1...seconds).filter { _ in
            cluster.now += .seconds(1)
            _ = try cluster.collect(.changes, list: list)
            return cluster.asked.contains(VM.interfaces)
        }
    }

    @Test mutating func aVMHasIPv6BeforeItsLease() throws {
        let six = VM.seen.replacing("10.0.5.10", with: "2001:db8::5")
        try cluster.answer(VM.interfaces, six)
        let restarted = VM.list(VM.item(uptime: 5))
        #expect(try calls(within: 7, list: restarted) == [1, 3, 5, 7])
        try cluster.answer(VM.interfaces, VM.seen)
        #expect(try calls(within: 200, list: restarted) == [2])
    }

    @Test mutating func aVMThatNeverGetsIPv4IsLeftAloneInTheEnd() throws {
        try cluster.answer(VM.interfaces, VM.seen.replacing("10.0.5.10", with: "fd00::5"))
        _ = try calls(within: 1_200)
        #expect(try calls(within: 600).count == 2)
    }

    @Test mutating func theCloudInitAddressDiffersFromWhatTheAgentSees() throws {
        let more = #""ide2": "local:cloudinit", "ipconfig0": "ip=10.0.5.11/24", "digest": "2""#
        try cluster.answer(
            VM.config, VM.configuration().replacing(#""digest": "1""#, with: more))
        _ = try cluster.collect(.full, list: Self.list)
        #expect(try calls(within: 15) == [5, 10, 15])
        _ = try calls(within: 900)
        #expect(try calls(within: 90).count == 3)
    }

    /// Otherwise `status` could not tell why it has no name.
    @Test func aLockedVMIsReportedBeforeItsAgentIsAsked() throws {
        var cluster = try VM.cluster()
        let locked = VM.list(VM.item(more: #", "lock": "backup""#))
        _ = try cluster.collect(.full, list: locked)
        cluster.collector.guests[100]?.wasReported = false
        #expect(cluster.collector.guests[100]?.isAwaited(now: cluster.now) == false)
    }

    @Test mutating func aLockThatAFailedTaskLeft() throws {
        let locked = VM.list(VM.item(uptime: 5, more: #", "lock": "backup""#))
        #expect(try calls(within: 60, list: locked) == [31])
    }
}
