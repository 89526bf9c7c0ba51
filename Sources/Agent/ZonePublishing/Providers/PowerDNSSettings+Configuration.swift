import ClusterState
import ConfigurationFiles
import HTTPClient
import Inventory
import Planning
import PowerDNS
import Records
import Zones

extension PowerDNSSettings {
    /// The settings for PowerDNS; `nil` if it is not configured.
    init?(_ configuration: Configuration, cluster: ClusterID) {
        guard let server = configuration.powerDNS, let key = server.key else { return nil }
        self.init(
            baseURL: server.url, apiKey: key, cluster: cluster,
            zones: configuration.listedZones(in: server.view))
        trust = HTTPTrust(server.trust)
        self.server = server.serverID
        createsZones = server.createsZones
        nameservers = configuration.zones.nameServers.compactMap { nameServer in
            configuration.zones.apexes.first.flatMap { nameServer.name.name(in: $0) }
        }
        writeDeadline = server.timeout
    }
}

extension Configuration {
    /// The forward zones that a provider with this view gets.
    func listedZones(in view: ZoneView?) -> [DomainName] {
        guard let view, !view.zones.isEmpty else { return zones.apexes }
        return view.zones.filter { !$0.isReverse }
    }
}
