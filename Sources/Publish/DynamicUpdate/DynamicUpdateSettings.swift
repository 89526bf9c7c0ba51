package import Inventory
package import ProviderDescriptors
package import TSIG

/// The settings for publishing to one DNS server by dynamic update (RFC 2136).
package struct DynamicUpdateSettings: Equatable, Sendable {
    /// The server's IP address or host name.
    package var host: String
    /// The server's TCP port. Default 53.
    package var port: UInt16 = 53
    /// The TSIG key that signs requests and answers; `nil` if they are unsigned.
    package var key: TSIGKey?
    package var keyName: DomainName?
    /// Where the key's secret came from, for remedies.
    package var keyOrigin = SecretOrigin.given
    /// The zones that the operator listed, `dns.zones`: forward names go into these only.
    package var zones: [DomainName]
    package var selection: ZoneSelection?
    /// How long one call of `apply` may go on writing. A new leader waits this long before it
    /// writes, so it must lie below the election timeout. Default 4 s.
    package var timeout: Duration = .seconds(4)
    /// The timeout of one zone transfer or one survey. Default 60 s.
    package var readTimeout: Duration = .seconds(60)

    package var isAutomaticallyApproved = false
    package var delay = Duration.seconds(5)
    package var cluster: ClusterID
    package var former = FormerClusters()

    /// Creates settings from the required values, with defaults for the rest.
    package init(host: String, cluster: ClusterID = .placeholder, zones: [DomainName]) {
        self.host = host
        self.cluster = cluster
        self.zones = zones
    }

    /// The server's name in messages.
    var place: String { Endpoint.text(host: host, port: port) }
}
