import ConfigurationFiles
import GuestObservation
import Inventory
import Proxmox
import Synchronization
import Threads

/// Reports which hosts Proxmox sees online: from its file system, else from its API. It is asked
/// only while members cannot be reached.
final class ProxmoxPresence: Sendable {
    /// The status waits for the API no longer than this.
    private static let timeout = Duration.seconds(1)

    private let last = Mutex<(hosts: Set<String>, end: ContinuousClock.Instant)?>(nil)

    /// The names of the hosts that Proxmox sees online; empty if that cannot be found out.
    func onlineHosts(_ loaded: ConfigurationFile.Loaded, cluster: ClusterID?) async -> Set<String> {
        if let hosts = ProxmoxFileSystem.hosts() { return Set(hosts.filter(\.value).keys) }
        if let last = last.withLock({ $0 }), last.end > .now { return last.hosts }
        guard let cluster, let source = try? loaded.makeSource(cluster: cluster) else { return [] }
        let found = await firstOf(within: Self.timeout) {
            Set((try? await source.onlineHosts()) ?? [])
        }
        return last.withLock { last in
            // A slow answer says nothing new.
            let hosts = found ?? last?.hosts ?? []
            last = (hosts, .now + Beat.interval)
            return hosts
        }
    }
}
