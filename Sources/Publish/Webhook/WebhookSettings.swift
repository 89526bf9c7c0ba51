package import Inventory
package import ProviderDescriptors

/// The settings for publishing through one external-dns webhook provider.
package struct WebhookSettings: Equatable, Sendable {
    /// The name in settings, the state and messages: "webhook.cloudflare".
    package var name: String
    /// The webhook's URL, such as `http://127.0.0.1:8888`; it may include a path.
    package var baseURL: String
    /// The zones that records are written to.
    package var zones: [DomainName]
    package var selection: ZoneSelection?
    package var listsZones = false
    /// How long one call of `apply` may go on writing. A new leader waits this long before it
    /// writes. Default 10 s: behind a provider stands an API that applies changes one by one.
    package var timeout: Duration = .seconds(10)
    /// The timeout of a read request. Default 30 s.
    package var readTimeout: Duration = .seconds(30)
    /// The pauses between reads after a write, since some hosts show changes late.
    package var retryDelays: [Duration] = [.milliseconds(250), .seconds(1), .seconds(2)]
    /// How long a survey waits for a probe's list of records: half of what `pipam health` allows.
    package var probeTimeout: Duration = .seconds(5)

    package var isAutomaticallyApproved = false
    package var delay = Duration.seconds(5)
    package var cluster: ClusterID
    package var former = FormerClusters()

    /// Creates settings from the required values, with defaults for the rest.
    package init(
        name: String, baseURL: String, cluster: ClusterID = .placeholder, zones: [DomainName]
    ) {
        self.name = name
        self.baseURL = baseURL
        self.cluster = cluster
        self.zones = zones
    }

    /// What messages call the server.
    var place: String { "\(name) at \(baseURL)" }
}
