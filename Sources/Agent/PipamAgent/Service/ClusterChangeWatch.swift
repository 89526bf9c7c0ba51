import AgentStatus
import ClusterMembership
import ConfigurationFiles
import Inventory
import Monitor
import NodeEnrolment
import Problems
import ServiceLifecycle
import StateStorage
import Threads

/// Ends the agent once its host has joined a Proxmox cluster that has a pipam cluster already,
/// or its site has joined or left a cluster.
/// Otherwise two clusters would answer for one zone. See `FormerCluster` for what follows. A host
/// that stays with its fellow members reports a problem instead.
struct ClusterChangeWatch: Service {
    let cluster: ClusterRuntime
    let parts: PartStatus

    func run() async throws {
        try await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                try check()
                await Task.pause(untilBeat: Beat.interval)
            }
        }
    }

    /// Throws if this host has come to another cluster's file system, and so to its settings.
    func check() throws(ClusterChanged) {
        let configuration = cluster.configuration
        if let own = cluster.current?.cluster,
            let place = ClusterDirectory.configured(configuration.cluster.directory),
            let next = FormerCluster.successor(of: own, in: place)
        {
            throw ClusterChanged(cluster: next, isBySite: true)
        }
        if cluster.stateStore.site != .lone, let own = cluster.current?.cluster,
            let place = ClusterDirectory.configured(configuration.cluster.directory),
            let data = try? DataDirectory.open(configuration.dataDirectory),
            let site = FormerCluster.otherSite(of: data, in: place)
        {
            throw ClusterChanged(cluster: own, otherSite: site)
        }
        guard let own = cluster.current?.cluster,
            let named = FormerCluster.sharedClusterID(for: configuration), named != own,
            let place = ClusterDirectory.configured(configuration.cluster.directory)
        else {
            parts.set([], of: .sharedDirectory)
            return
        }
        guard let data = try? DataDirectory.open(configuration.dataDirectory),
            FormerCluster.staysInLocalCluster(cluster.identity.node, in: data, at: place)
        else { throw ClusterChanged(cluster: named) }
        parts.set([.twoClusters(directory: place.path, of: "\(named)")], of: .sharedDirectory)
    }
}

/// Ends the agent, so that it is enrolled and started again.
struct ClusterChanged: Error, CustomStringConvertible {
    let cluster: ClusterID
    var isBySite = false
    /// The site of the same cluster that the host has come to.
    var otherSite: String?

    var description: String {
        if let otherSite {
            return "this host has joined the Proxmox cluster of the site \(otherSite); it becomes "
                + "a member there at the next start, after pipam enroll"
        }
        return isBySite
            ? """
            this site has changed to the cluster \(cluster); the agent ends, and joins that \
            when it is started again
            """
            : "this host has joined a Proxmox cluster whose hosts are in the cluster \(cluster)"
                + "; it joins them at the next start, after pipam enroll"
    }
}
