package import DNSWire
package import Inventory

/// The settings for publishing to one DNS server by dynamic update (RFC 2136).
package struct DynamicUpdateSettings: Sendable {
    /// The server's IP address or host name.
    package var host: String
    /// The server's TCP port. Default 53.
    package var port: UInt16 = 53
    /// The TSIG key that signs requests and answers; `nil` if they are unsigned.
    package var key: TSIGKey?
    /// Where the key's secret came from, for remedies.
    package var keyOrigin = SecretOrigin.given
    /// Our cluster's id, as written in ownership marks.
    package var cluster: ClusterID
    /// The cluster id that we used before a backup was restored; its marks still count as ours.
    package var interim: ClusterID?
    /// The zones that the operator listed, `dns.zones`: forward names go into these only.
    package var zones: [DomainName]
    /// How long one call of `apply` may go on writing. A new leader waits this long before it
    /// writes, so it must lie below the election timeout. Default 4 s.
    package var writeDeadline: Duration = .seconds(4)
    /// The timeout of one zone transfer or one survey. Default 60 s.
    package var readDeadline: Duration = .seconds(60)

    /// Creates settings from the required values, with defaults for the rest.
    package init(host: String, cluster: ClusterID, zones: [DomainName]) {
        self.host = host
        self.cluster = cluster
        self.zones = zones
    }

    /// The server's name in messages.
    var place: String { Endpoint.text(host: host, port: port) }
}
