import ClusterState
import Control
import ControlServing
import Logging
import Nameserver
import Problems
import StateStorage
import Threads
import ZonePublishing

@testable import AgentStatus
@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// An agent of one node that has read Proxmox, answers DNS and has nothing to complain of.
struct SampleAgent {
    let cluster = SampleCluster()
    let now = WallClock.nowSeconds()
    var control: Subjects
    private let alone: AloneKeeper

    init() async throws {
        alone = try await StateStore.alone(nowSeconds: now)
        let feed = EventFeed(logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() })
        let parts = PartStatus(startedSeconds: now) { feed.record($0, of: $1) }
        parts.updateSource { [now] in $0.lastSuccessSeconds = now }
        parts.update { $0.nameserver = .init(endpoints: ["192.0.2.1:53"]) }
        control = Subjects(stateStore: alone.stateStore, parts: parts, host: "pve1")
        control.events = feed.events
    }

    var parts: PartStatus { control.parts }
    var log: ImmediateLog { alone.log }
    var stateStore: StateStore { alone.stateStore }

    func apply(_ bodies: Command.Body..., atSeconds seconds: UInt64? = nil) async throws {
        try await alone.stateStore.propose(bodies, atSeconds: seconds ?? now)
        // However long the last look at the guests took, the next view looks again.
        parts.update { $0.guests = nil }
    }

    var problems: [ReportedProblem] {
        get async throws { try await control.status.status().problems }
    }

    func check(_ name: String) async throws -> HealthAnswer.Check? {
        try await control.health.health().checks.first { $0.name == name }
    }
}
