import Inventory
import SettingsSchema

/// Decodes the settings of one host in the cluster of agents. Settings that must be the same on all
/// hosts are not in its file.
extension ConfigurationDecoder {
    /// The most addresses in `cluster.listen` or `cluster.advertise`; more than a host needs.
    private static let maximumAddresses = 8

    /// Reads `[cluster]`.
    mutating func decodeCluster(_ section: ConfigurationSection) -> Configuration.Cluster {
        var cluster = Configuration.Cluster()
        cluster.directory = clusterDirectory(section)
        cluster.settingsFile = section.text("settings_file")
        if let path = cluster.settingsFile, !path.isEmpty, !path.hasPrefix("/") {
            report(section, "settings_file", "found \"\(path)\", wanted an absolute path")
        }
        cluster.listen = peerAddresses(section)
        cluster.advertise = advertisedAddresses(section, listen: cluster.listen)
        ConfigurationKey.cluster.read(section, into: &cluster)
        cluster.node = nodeName(section)
        if cluster.electionTimeout < cluster.heartbeatInterval * 4 {
            report(
                section, "election_timeout",
                "is less than four times heartbeat_interval, so one lost message could start an "
                    + "election; make it longer")
        }
        if let voters = cluster.voters, voters.isMultiple(of: 2) {
            report(
                section, "voters",
                "found \(voters), wanted an odd number, since an even one tolerates no more failed "
                    + "hosts")
        }
        return cluster
    }

    private mutating func clusterDirectory(
        _ section: ConfigurationSection
    ) -> Configuration.Cluster.Directory {
        guard let path = section.text("directory") else { return .automatic }
        guard !path.isEmpty else { return .none }
        guard path.hasPrefix("/"), path != "/" else {
            report(section, "directory", "found \"\(path)\", wanted an absolute path")
            return .automatic
        }
        return .path(path)
    }

    private mutating func peerAddresses(_ section: ConfigurationSection) -> [Endpoint]? {
        guard let elements = section.elements("listen") else { return nil }
        let port = Configuration.Cluster.port
        let addresses = listenEndpoints(section, defaultPort: port).map(\.address)
        if elements.isEmpty || elements.count > Self.maximumAddresses {
            report(
                section, "listen",
                "found \(elements.count) addresses, wanted 1...\(Self.maximumAddresses)")
        }
        return addresses
    }

    private mutating func advertisedAddresses(
        _ section: ConfigurationSection, listen: [Endpoint]?
    ) -> [String] {
        var addresses: [String] = []
        let elements = section.elements("advertise") ?? []
        let wanted = "host:port, such as pve1.example.com:8553"
        for address in values(section, "advertise", wanted: wanted, parse: { MemberAddress($0) }) {
            if !addresses.contains(address.text) { addresses.append(address.text) }
        }
        if elements.count > Self.maximumAddresses {
            report(
                section, "advertise",
                "found \(elements.count) addresses, wanted at most \(Self.maximumAddresses)")
        }
        if addresses.isEmpty, listen?.contains(where: \.isWildcard) == true {
            report(
                section, "listen",
                "other hosts cannot use the wildcard address; give the management address, or set "
                    + "advertise")
        }
        return addresses
    }

    private mutating func nodeName(_ section: ConfigurationSection) -> String? {
        guard let name = section.text("node") else { return nil }
        guard HostLabel(name) != nil else {
            report(
                section, "node",
                "found \"\(name)\", wanted a name of letters, digits and hyphens, as Proxmox "
                    + "shows it")
            return nil
        }
        return name
    }
}
