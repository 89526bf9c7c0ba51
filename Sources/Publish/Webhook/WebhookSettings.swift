package import Inventory

/// What `WebhookProvider` needs to know of a server.
package struct WebhookSettings: Sendable {
    /// The name in settings, the state and messages: "webhook.cloudflare".
    package var name: String
    /// `http://127.0.0.1:8888`, with a path if the provider is below one.
    package var baseURL: String
    /// Our cluster, whose marks are written.
    package var cluster: ClusterID
    /// The cluster whose marks we wrote before a backup was restored; they stay ours.
    package var interim: ClusterID?
    package var zones: [DomainName]
    /// How long one call of `apply` may go on writing. A new leader waits so long before it writes.
    /// Default 10 s: behind a provider stands an API that takes changes one by one.
    package var writeDeadline: Duration = .seconds(10)
    /// How long one answer may take when nothing is written. Default 30 s.
    package var readDeadline: Duration = .seconds(30)
    /// The pauses between reads after a write, since some hosts show changes late.
    package var retryDelays: [Duration] = [.milliseconds(250), .seconds(1), .seconds(2)]

    /// Uses the defaults for everything else.
    package init(name: String, baseURL: String, cluster: ClusterID, zones: [DomainName]) {
        self.name = name
        self.baseURL = baseURL
        self.cluster = cluster
        self.zones = zones
    }

    /// What messages call the server.
    var place: String { "\(name) at \(baseURL)" }
}
