import ClusterMembership
import ConfigurationFiles
import GuardedFiles
import Logging
import NodeEnrolment
import Threads

/// Joins the cluster when the host is enrolled after its agent started. `pipam enroll` may have
/// failed before, because there was no quorum or Proxmox's file system was missing.
struct LateEnrolment {
    let cluster: ClusterRuntime
    let logger: Logger

    func run() async {
        while !Task.isCancelled, cluster.start.decision == nil {
            if let start = Self.enrolledStart(cluster.configuration, as: cluster.identity) {
                logger.notice("this host was enrolled")
                cluster.enter(start)
            }
            await Task.pause(untilBeat: Beat.interval)
        }
    }

    /// What the agent needs to join; `nil` until `pipam enroll` has finished.
    static func enrolledStart(
        _ configuration: Configuration, as identity: NodeIdentity
    ) -> ClusterStart? {
        // `pipam enroll` writes the copy of the cluster's document last.
        guard let data = try? GuardedDirectory(path: configuration.dataDirectory),
            let known = try? NodeIdentity.read(in: data), known.cluster != nil,
            (try? ClusterView.read(in: data)) != nil
        else { return nil }
        return try? ClusterStart.afterJoining(configuration, identity: identity)
    }
}
