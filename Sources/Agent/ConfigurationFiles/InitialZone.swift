import FoundationEssentials
import GuardedFiles
package import Inventory

/// The zone that hosts have before anybody wrote a configuration: named after the cluster, below
/// `internal`, which is reserved for private use.
package enum InitialZone {
    private static let maximumOctets = 1 << 20

    /// Returns `<cluster>.internal`, with the cluster's name that `pipam enroll` left in
    /// `dataDirectory`. Without that, the host's name is used.
    package static func name(dataDirectory: String) -> DomainName? {
        struct Cluster: Decodable {
            let name: String
        }
        let file = try? FileContent(
            path: "\(dataDirectory)/cluster.json", maximumOctets: maximumOctets)
        // A damaged file is reported where the cluster is opened.
        let cluster = file.flatMap {
            try? JSONDecoder().decode(Cluster.self, from: Data($0.octets))
        }
        return HostLabel.suggestion(for: cluster?.name ?? LocalHost.name())
            .flatMap { DomainName("\($0).internal") }
    }
}

extension ConfigurationFile.Loaded {
    /// Whether guests are read from this host only, since no API is configured.
    package var isHostAlone: Bool {
        configuration.cluster.role == .full && configuration.proxmox.urls.isEmpty
            && (configuration.observerSocket != nil
                || FileContent.exists(Configuration.Cluster.proxmoxRoot))
    }

    /// Why no guests are read; `nil` if they are.
    package var sourceProblem: String? {
        guard configuration.cluster.role == .full, configuration.proxmox.urls.isEmpty,
            !isHostAlone
        else { return nil }
        return "no guests are read yet, since no Proxmox API is configured; run pipamctl setup, or "
            + "write [proxmox] and [mapping] to \(path), see pipam.toml(5)"
    }
}
