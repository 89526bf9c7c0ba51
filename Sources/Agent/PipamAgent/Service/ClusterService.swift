import ClusterMembership
import ServiceLifecycle

/// Runs this node's membership among the agent's services.
struct ClusterService: Service {
    let cluster: ClusterRuntime
    let handlers: ClusterHandlers

    func run() async throws {
        try await cluster.run(calling: handlers)
    }
}
