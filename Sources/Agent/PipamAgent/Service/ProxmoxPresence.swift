import ConfigurationFiles
import GuestObservation
import Inventory
import Proxmox
import Synchronization
import Threads

/// Asks Proxmox what the replicated state may not know yet: which hosts are online while members
/// cannot be reached, and whether a guest still exists before a claim is refused for it.
final class ProxmoxPresence: Sendable {
    /// A request waits for the API no longer than this.
    private static let timeout = Duration.seconds(1)

    private let last = Mutex<(hosts: Set<String>, end: ContinuousClock.Instant)?>(nil)

    /// Whether the host of a guest at this site still has its configuration; `nil` if that cannot
    /// be found out.
    func exists(_ guest: Guest, _ loaded: ConfigurationFile.Loaded) async -> Bool? {
        guard let source = try? loaded.makeSource(site: guest.id.site) else { return nil }
        return await firstOf(within: Self.timeout) { await source.exists(GuestPlace(guest)) }
            .flatMap(\.self)
    }

    /// The names of the hosts that Proxmox sees online; empty if that cannot be found out.
    func onlineHosts(_ loaded: ConfigurationFile.Loaded, at site: SiteID) async -> Set<String> {
        if let hosts = ProxmoxFileSystem.hosts() { return Set(hosts.filter(\.value).keys) }
        if let last = last.withLock({ $0 }), last.end > .now { return last.hosts }
        guard let source = try? loaded.makeSource(site: site) else { return [] }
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
