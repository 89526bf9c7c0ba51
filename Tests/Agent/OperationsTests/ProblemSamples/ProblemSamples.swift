import ClusterState
import Control
import Inventory
import Problems
import Testing

@testable import Monitor
@testable import Operations

/// Problems of every code, made by the functions that the agent uses.
enum ProblemSamples {
    /// A problem, and the state in which it is explained.
    struct Sample {
        var problem: Problem
        var explainer = ProblemExplainer(state: ReplicatedState())

        var reported: ReportedProblem { explainer.reported(problem) }
    }

    /// 2027-01-15 08:00 UTC.
    static let now: UInt64 = 1_800_000_000

    /// Sorted by code, and each as a registry has it.
    static func all() throws -> [Sample] {
        let plain = try [
            cluster, stalls, proxmox, servers(), providers(), zones(), updates(), networks(),
            records(),
        ]
        let samples = try plain.joined().map { Sample(problem: $0) } + guests()
        return samples.sorted { $0.problem.code.name < $1.problem.code.name }.map { sample in
            var registry = ProblemRegistry()
            registry.mute(Mutes(), on: "pve1")
            _ = registry.set([sample.problem], of: .state, atSeconds: now)
            return Sample(problem: registry.all[0], explainer: sample.explainer)
        }
    }

    static func name(_ text: String) throws -> DomainName { try #require(DomainName(text)) }

    static func address(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    static func mac() throws -> MACAddress { try #require(MACAddress("02:00:00:00:01:47")) }
}
