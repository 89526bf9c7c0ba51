package import HTTPClient
package import Inventory
package import ProviderDescriptors

/// The settings for publishing to one PowerDNS server through its API.
package struct PowerDNSSettings: Equatable, Sendable {
    /// The API's URL without a path, such as `http://host:8081`: `dns.powerdns.url`.
    package var baseURL: String
    /// The key that authenticates requests to the API.
    package var apiKey: Secret
    /// The zones that the operator listed, `dns.zones`: forward names go into these only.
    package var zones: [DomainName]
    package var selection: ZoneSelection?
    /// Which TLS certificates of the server are trusted.
    package var trust = HTTPTrust()
    /// The id of the server behind the API. Default "localhost", which is the only one that an
    /// authoritative server has.
    package var server = "localhost"
    /// Whether marks are always TXT records. By default they are comments, which no DNS query
    /// shows, in every zone whose backend keeps those.
    package var forcesRegistry = false
    /// Whether to create those of `zones` that the server lacks, unless it has a zone above or
    /// below them. Default false.
    package var createsZones = false
    /// The name servers of created zones; without any, none is created.
    package var nameservers: [DomainName] = []
    /// How long one call of `apply` may go on writing. A new leader waits this long before it
    /// writes, so it must lie below the election timeout. Default 4 s.
    package var timeout: Duration = .seconds(4)
    /// The timeout of a read request. Default 30 s.
    package var readTimeout: Duration = .seconds(30)

    package var isAutomaticallyApproved = false
    package var delay = Duration.seconds(5)
    package var cluster: ClusterID
    package var former = FormerClusters()

    /// Creates settings from the required values, with defaults for the rest.
    package init(
        baseURL: String, apiKey: Secret, cluster: ClusterID = .placeholder, zones: [DomainName]
    ) {
        self.baseURL = baseURL
        self.apiKey = apiKey
        self.cluster = cluster
        self.zones = zones
    }
}
