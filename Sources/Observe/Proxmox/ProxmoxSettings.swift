package import HTTPClient
package import Inventory

/// How `ProxmoxSource` reaches a cluster, and how often it may ask.
package struct ProxmoxSettings: Sendable {
    /// The nodes' API, `https://host:8006`, without path. The first that answers is used until it
    /// fails; then the next. At least one.
    package var baseURLs: [String]
    /// Needs the privileges in `RequiredPrivileges`.
    package var token: APIToken
    /// Which certificates of nodes are accepted.
    package var trust = HTTPTrust()
    /// `trust` follows this host's certificate by itself, so that a pin by hand would only harm.
    package var isCertificateFollowed = false
    /// The remedy if no URL is reached, where the cause is known beforehand.
    package var unreachableRemedy: String?

    /// How often changes of the whole cluster are requested, with one call each time. Default 2 s.
    package var quickPoll: Duration = .seconds(2)
    /// How often everything is collected. Default 30 s.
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
    /// By how much the two intervals vary, so that guests started together drift apart: 0.2 is
    /// 20 % either way.
    package var intervalSpread = 0.2
    /// The pause after the first failure of an agent; it doubles with each one. Default 5 s.
    package var firstBackOff: Duration = .seconds(5)
    /// The longest pause after failures. Default 600 s.
    package var maximumBackOff: Duration = .seconds(600)

    /// The most calls a second for guests to which nothing happened. In a cluster with more guests,
    /// the intervals grow. Default 50, enough for some 2,500 guests at the default intervals.
    package var maximumRoutineCalls = 50.0
    /// The most agent calls at one time through one API host; each occupies a worker of it. Default
    /// 4. One node gets only one, since two that hang would occupy two of its three workers.
    package var maximumAgentCalls = 4
    /// Other calls under way. Default 8.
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
    /// Pools that decide something about their guests: the self-test checks whether the token sees
    /// who is in them.
    package var pools: Set<String> = []
    /// Tags whose guests are trusted: the self-test checks who may set them.
    package var trustedTags: Set<String> = []

    /// Everything else has its default.
    package init(baseURLs: [String], token: APIToken) {
        self.baseURLs = baseURLs
        self.token = token
    }
}

/// A Proxmox API token. Prints as its id; the secret shows in no description.
package struct APIToken: Hashable, Sendable {
    /// `user@realm!name`.
    package let id: String
    /// The UUID that Proxmox showed once.
    package let secret: String

    /// `nil` unless the id has the three parts and neither text has white space or control
    /// characters.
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
