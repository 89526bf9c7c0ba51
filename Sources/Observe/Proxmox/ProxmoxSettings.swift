package import HTTPClient
package import Inventory
package import Problems

/// How `ProxmoxSource` reaches a cluster, and how often it may ask.
package struct ProxmoxSettings: Sendable {
    /// The nodes' API, `https://host:8006`, without path. The first that answers is used until it
    /// fails or loses its quorum; then the next. At least one.
    package var baseURLs: [String]
    /// The API token, which needs the privileges in `RequiredPrivileges`.
    package var token: APIToken
    /// Which certificates of nodes are accepted.
    package var trust = HTTPTrust()
    /// Whether `trust` tracks this host's certificate automatically, so errors advise no pinning.
    package var isCertificateFollowed = false
    /// The remedy to show if no URL can be reached, where the caller knows the likely cause.
    package var unreachableRemedy: Remedy?

    /// How often a full collection reads hosts, networks and guests. Default 30 s.
    package var collectInterval: Duration = .seconds(30)
    /// How long a change may go unnoticed that the cluster's list does not show (a netN, the
    /// notes). Each full collection reads a share of the configurations again, so that none is
    /// older than this. If this equals `collectInterval`, all are read each time. Default 120 s.
    package var configurationInterval: Duration = .seconds(120)
    /// At least so many configurations are read again by each full collection, so that a small
    /// cluster is read whole. Default 100.
    package var minimumConfigurations = 100
    /// How often a guest agent is asked when nothing happens. Default 300 s.
    package var agentInterval: Duration = .seconds(300)
    /// How often a container's interfaces are read when nothing happens. Default 60 s.
    package var containerInterval: Duration = .seconds(60)
    /// The jitter of `agentInterval` and `containerInterval`, so that guests started together drift
    /// apart: 0.2 is 20 % either way.
    package var intervalSpread = 0.2
    /// The pause after a guest agent's first failure; it doubles with each one. Default 5 s.
    package var firstBackOff: Duration = .seconds(5)
    /// The longest pause after a guest agent's failures. Default 600 s.
    package var maximumBackOff: Duration = .seconds(600)

    /// The most calls a second for guests to which nothing happened. In a cluster with more guests,
    /// the intervals grow. Default 50, enough for some 2,500 guests at the default intervals.
    package var maximumRoutineCalls = 50.0
    /// The most agent calls at one time through one API host; each occupies a worker of it. Default
    /// 4. One node gets only one, since two that hang would occupy two of its three workers.
    package var maximumAgentCalls = 4
    /// The most concurrent API calls, besides those to guest agents. Default 8.
    package var maximumCalls = 8
    /// The deadline of one call. Default 10 s: a refused token is answered after 3 s.
    package var callTimeout: Duration = .seconds(10)
    /// The deadline of one agent call, which may take 8 s on the node. Default 15 s.
    package var agentCallTimeout: Duration = .seconds(15)
    /// How long one collection may take; whatever is missing then becomes a problem. Default 60 s.
    package var cycleTimeout: Duration = .seconds(60)
    /// How long a collection waits for guest agents once everything else has been read. Later
    /// answers are in the next collection. The first full collection waits for all. Default 1 s.
    package var agentTimeout: Duration = .seconds(1)
    /// How often a call is tried, over all base URLs, if there is no connection. Default 3.
    package var attempts = 3
    /// The pause before the second try, doubled for the third, varied by half. Default 200 ms.
    package var retryDelay: Duration = .milliseconds(200)

    /// Routing domains, by the name of a bridge, an SDN vnet or an SDN zone; the vnet's own entry
    /// wins over its zone's. Whatever is not named is in `global`.
    package var routingDomains: [String: RoutingDomain] = [:]
    /// The resource pools that pipam's settings refer to: the self-test checks whether the token
    /// sees who is in them.
    package var pools: Set<String> = []
    /// Tags whose guests are trusted: the self-test checks who may set them.
    package var trustedTags: Set<String> = []

    /// Creates settings with the default intervals, timeouts and limits.
    package init(baseURLs: [String], token: APIToken) {
        self.baseURLs = baseURLs
        self.token = token
    }
}

/// A Proxmox API token. Prints as its id; the secret shows in no description.
package struct APIToken: Hashable, Sendable {
    /// The token's ID: `user@realm!name`.
    package let id: String
    /// The token's secret: the UUID that Proxmox shows once, at its creation.
    package let secret: String

    /// Creates a token; `nil` unless the ID is `user@realm!name`, and ID and secret are printable
    /// ASCII without spaces.
    package init?(id: String, secret: String) {
        let parts = id.split(separator: "!", omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[1].isEmpty, Self.isUser(parts[0]), !secret.isEmpty,
            (id + secret).utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        else { return nil }
        self.id = id
        self.secret = secret
    }

    private static func isUser(_ text: Substring) -> Bool {
        guard let at = text.lastIndex(of: "@") else { return false }
        return at > text.startIndex && text.index(after: at) < text.endIndex
    }
}

extension APIToken: CustomStringConvertible, CustomDebugStringConvertible {
    package var description: String { id }
    package var debugDescription: String { id }
}
