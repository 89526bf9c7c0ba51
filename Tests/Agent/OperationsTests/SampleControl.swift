import AgentStatus
import ClusterState
import ControlServing
import StateStorage
import ZonePublishing

@testable import Operations

@testable import AgentTestSupport

extension Subjects {
    /// An agent of one node with `example.com` and guest 101 in it, `web1` with 10.0.0.1, as far as
    /// requests about records need it. It works as long as the state store is held.
    static func sample(level: UInt32? = nil) async throws -> (
        control: Subjects, stateStore: AloneKeeper
    ) {
        let cluster = SampleCluster()
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds, level: level)
        let report = try cluster.report(101, "web1", ["10.0.0.1/24"])
        try await alone.stateStore.propose(
            [.configure(try cluster.settings()), .reportGuests([report])],
            atSeconds: cluster.seconds)
        let control = Subjects(
            stateStore: alone.stateStore, parts: PartStatus(startedSeconds: cluster.seconds),
            host: "pve1")
        return (control, alone)
    }
}
