package import ConfigurationFiles
import HTTPClient
package import Inventory
package import NetBox

extension NetBoxSettings {
    /// The settings for NetBox; `nil` if it is not configured.
    package init?(_ configuration: Configuration, cluster: ClusterID) {
        guard let server = configuration.netBox else { return nil }
        self.init(
            baseURL: server.url, token: server.token, cluster: cluster, clusterName: server.cluster)
        fields = Set((server.fields ?? NetBoxFields.usual).compactMap(NetBoxField.Choice.init))
        defaults = NetBoxDefaults(server.defaults)
        trust = HTTPTrust(server.trust)
        writeDeadline = server.timeout
        readDeadline = server.timeout
    }
}

extension HTTPTrust {
    /// Builds the TLS trust from a server's settings in the configuration.
    init(_ trust: Configuration.ServerTrust) {
        guard !trust.isInsecure else {
            self.init(acceptsAnyServer: true)
            return
        }
        self.init(
            caFile: trust.caFile.map { FileCopies.readable($0) },
            includesSystemRoots: trust.caFile == nil && trust.fingerprint == nil,
            fingerprints: trust.fingerprint.map { [$0.hexadecimal] } ?? [],
            needsBoth: trust.caFile != nil && trust.fingerprint != nil)
    }
}
