import ConfigurationFiles
import DNSWire
import DynamicUpdate
import Inventory
import Planning

extension DynamicUpdateSettings {
    /// The settings for dynamic updates; `nil` if none are configured.
    init?(_ configuration: Configuration, cluster: ClusterID) {
        guard let server = configuration.dynamicUpdate else { return nil }
        self.init(
            host: server.host, cluster: cluster,
            zones: configuration.listedZones(in: server.view))
        port = server.port
        key = server.key.flatMap { name in
            configuration.nameserver.transfer.keys.first { $0.name == name }?.signingKey
        }
        keyOrigin = configuration.secret(ofProvider: ProviderName.dynamicUpdate)?.origin ?? .given
        writeDeadline = server.timeout
    }
}
