import ClusterMembership
import ConfigurationFiles
import Inventory
import NodeEnrolment
import ServiceLifecycle
import Threads

/// Ends the agent once its host has joined a Proxmox cluster that has a pipam cluster already.
/// Otherwise two clusters would answer for one zone. See `FormerCluster` for what follows.
struct ClusterChangeWatch: Service {
    let cluster: ClusterRuntime

    func run() async throws {
        try await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                try check()
                await Task.pause(untilBeat: Beat.interval)
            }
        }
    }

    /// Throws if Proxmox's file system, and so the settings in it, are another cluster's.
    func check() throws(ClusterChanged) {
        guard let own = cluster.current?.cluster,
            let named = FormerCluster.named(for: cluster.configuration), named != own
        else { return }
        throw ClusterChanged(cluster: named)
    }
}

/// Ends the agent, so that it is enrolled and started again.
struct ClusterChanged: Error, CustomStringConvertible {
    let cluster: ClusterID

    var description: String {
        "this host has joined a Proxmox cluster whose hosts are in the cluster \(cluster); it "
            + "joins them at the next start, after pipam enroll"
    }
}
