package import Inventory
package import NameserverOptions

/// The configuration, read and checked: plain data without files, environment or defaults still to
/// be filled in. `docs/reference/configuration.md` says what each key means.
package struct Configuration: Equatable, Sendable {
    /// What happens to the records of a guest that is stopped.
    package enum StoppedGuests: String, CaseIterable, Equatable, Sendable {
        /// The records stay published.
        case keep
        /// The records are withdrawn until the guest runs again.
        case withdraw
    }

    /// The lowest level that is logged.
    package enum LogLevel: String, CaseIterable, Equatable, Sendable {
        case trace, debug, info, notice, warning, error, critical
    }

    /// The time between two full reads of all guests from Proxmox.
    package var collectInterval = Duration.seconds(30)
    /// The time between two polls of the list of guests, which shows start, stop and creation.
    package var quickInterval = Duration.seconds(2)
    /// The time between two requests to one guest's agent when nothing else happens.
    package var agentInterval = Duration.seconds(300)
    /// How often pipam compares everything with the providers and writes what differs; `nil`:
    /// never.
    package var fullReconcileInterval: Duration?
    /// How often pipam compares everything with the providers and only reports what differs.
    package var driftCheckInterval = Duration.seconds(3_600)
    /// How many days the history is kept.
    package var historyDays = 365
    /// Whether this host gives up its vote when it is shut down and that would end the majority;
    /// `nil`: in a cluster of two.
    package var handsOverVote: Bool?
    /// Where the agent keeps its state: an absolute path.
    package var dataDirectory = "/var/lib/pipam"
    /// The socket of `pipam-observer`, an absolute path; `nil`: that of the package, on a Proxmox
    /// host.
    package var observerSocket: String?
    /// Addresses from hosts' neighbour tables are used for guests without a guest agent.
    package var usesNeighbours = false
    /// Whether hosts learn addresses from the traffic on VMs' ports; `nil` (not set) means no.
    package var listensToGuests: Bool?
    /// Whether a host may check by ARP which of two addresses a VM has; `nil` if not set.
    package var asksGuests: Bool?
    /// Whether hosts listen on their bridges for devices that are neither guests nor hosts.
    package var hearsDevices = false
    /// Whether devices are heard on the uplinks of VLAN-aware bridges too.
    package var hearsAllVLANs = false
    /// Whether problems are sent as mail to root.
    package var sendsMail = false
    /// `true` shows guests' IP addresses as Proxmox tags, and `false` removes those tags; `nil`
    /// leaves all tags alone.
    package var writesAddressTags: Bool?
    /// Which guests get address tags.
    package var addressTagFilter = GuestFilter()
    /// The declared networks, sorted.
    package var networks: [Network] = []
    /// Each network's `probe` setting, where set: whether to check that an address is unused before
    /// allocating it.
    package var networkProbes: [ClaimPool: Bool] = [:]
    /// Addresses in these networks are never published.
    package var skippedNetworks: [CIDR] = []
    /// Which guests are published at all.
    package var guestFilter = GuestFilter()
    /// Address rewrites for publishing; the longest prefix wins. No two have the same `seen`.
    package var addressTranslations: [SelectionRules.Translation] = []
    /// What happens to the records of stopped guests; by default they stay.
    package var stoppedGuests = StoppedGuests.keep
    /// Whether IPv6 addresses outside the mappings get the name of their NIC's IPv4 address; `nil`:
    /// only global ones do.
    package var inheritsIPv4Names: Bool?
    /// VMs are named by the host names that their guest agents report.
    package var usesHostNames = false
    /// Where guests are read from.
    package var proxmox = Proxmox()
    /// The zones, and the records that all of them have.
    package var zones = Zones()
    /// Which addresses get names under which domain; sorted by domain, no domain twice.
    package var mappings: [Mapping] = []
    /// pipam's own name server.
    package var nameserver = Nameserver()
    /// The lowest level that is logged.
    package var logLevel = LogLevel.info
    /// Limits how many records are removed or changed within an hour.
    package var brake = Brake()
    /// The servers that records and guests are written to.
    package var providers = ConfiguredProviders()
    /// This host's part in the cluster of agents.
    package var cluster = Cluster()
    /// The socket for `pipamctl`.
    package var control = Control()
    /// Where metrics are served; `nil`: nowhere.
    package var metrics: Endpoint? = Self.usualMetrics
    /// Whether a provider's `fields` ask for the guests' notes, even if this host lacks its secret;
    /// `nil` without that key.
    package var sendsNotes: Bool?
    /// The settings of the web interface; `nil` if it is off.
    package var web: Web?
    /// The Smart Proxy for Foreman; `nil` if it is off.
    package var smartProxy: SmartProxy?

    /// Everything at its default, with no source and no zone.
    package init() {}
}

extension Configuration {
    /// How the Proxmox API is reached, and the token for it.
    package struct Proxmox: Equatable, Sendable {
        /// Scheme, host and port of each API server, without a path; tried in this order. At least
        /// one in a configuration that was read from a file.
        package var urls: [String] = []
        /// The API token's ID: `user@realm!name`.
        package var tokenID = ""
        /// The token's secret.
        package var tokenSecret: Secret?
        /// PEM file of the CAs to trust; `nil`: the agent chooses them.
        package var caFile: String?
        /// SHA-256 of the only certificates that are accepted, at any URL; 32 octets each.
        package var fingerprints: [[UInt8]] = []
        /// SHA-256 of each certificate that this host's API may present, where pipam tracks them.
        package var hostFingerprints: [[UInt8]] = []
        /// Whether the operator has set `fingerprint`, so that no CA can stand in for it.
        package var isPinned: Bool { !fingerprints.isEmpty && hostFingerprints.isEmpty }
        /// Whether verification of the server's TLS certificate is skipped.
        package var isInsecure = false
        /// The time limit for one request.
        package var timeout = Duration.seconds(10)
        /// The maximum number of concurrent API requests.
        package var concurrency = 8
        /// Routing domain by name of a bridge, vnet or SDN zone; all others are `global`.
        package var routingDomains: [String: RoutingDomain] = [:]
    }

    /// A domain, and the networks whose addresses get names in it.
    package struct Mapping: Equatable, Sendable {
        /// Which guests may choose names in this domain beyond the one they get.
        package enum Trust: String, CaseIterable, Equatable, Sendable {
            /// Guests in a trusted pool or with a trusted tag.
            case none
            case all
        }

        /// The domain, in one of the zones.
        package var domain: DomainName
        /// The networks whose addresses get names, sorted, no duplicates; empty if the domain only
        /// has names that trusted guests request.
        package var networks: [CIDR]
        /// The name that resolves to all guests of a network, keyed by network.
        package var serviceRecords: [CIDR: DomainName] = [:]
        /// Which guests may choose names; with `none`, only `trustedPools` and `trustedTags`.
        package var trust = Trust.none
        /// Pools whose guests may choose names; sorted.
        package var trustedPools: [String] = []
        /// Tags whose guests may choose names; sorted. Proxmox's tags, not those in the notes.
        package var trustedTags: [String] = []
        /// The routing domain that the networks are in.
        package var routingDomain = RoutingDomain.global
        /// PTR records are made. Outside the global routing domain, this has to be switched on.
        package var hasReverse = true
        /// The domain is visible on the Internet, so private addresses are refused in it.
        package var isPublic = false
        /// Names directly below the domain that any guest in it may use for a service; sorted.
        package var services: [String] = []
        /// Which guests get names in the domain.
        package var guestFilter = GuestFilter()
    }

    /// pipam's name server on this host.
    package struct Nameserver: Equatable, Sendable {
        /// Whether the name server runs.
        package var isEnabled = true
        /// The listen addresses for UDP and TCP; `nil`: the node's management address.
        package var listen: [Endpoint]?
        /// The number of threads that answer UDP at each address.
        package var workers = 1
        /// The largest answer over UDP, 512...4,096 octets.
        package var udpSizeOctets = 1_232
        package var tcp = TCPSettings()
        package var answers = AnswerSettings()
        /// Reverse zones of private networks are answered even if none of our zones covers them.
        package var holdsPrivateZones = true
        /// Where queries and responses are logged by dnstap; `nil` if that is off.
        package var dnstap: Dnstap?
        /// The settings of DNS over TLS; `nil` if it is off.
        package var tls: TLS?
        /// Who may transfer whole zones, and who is notified of changes.
        package var transfer = Transfer()
    }

    /// A program that reads queries and answers in dnstap's format.
    package struct Dnstap: Equatable, Sendable {
        /// The kinds of messages.
        package enum Message: String, CaseIterable, Sendable { case query, response }

        /// The collector's unix socket, an absolute path.
        package var socket: String
        /// Every nth query is sent to the collector.
        package var sampleInterval = 1
        /// The kinds of messages that are sent to the collector; at least one.
        package var messages = Set(Message.allCases)

        /// The longest path of a unix socket (unix(7)).
        static let maximumPathOctets = 107
    }

    /// The settings of DNS over TLS.
    package struct TLS: Equatable, Sendable {
        /// PEM file of the server's certificate, an absolute path.
        package var certificateFile: String
        /// PEM file of the server's private key, an absolute path.
        package var keyFile: String
        /// The listen addresses for DNS over TLS; `nil`: those of the name server.
        package var listen: [Endpoint]?
        /// The most connections at one time.
        package var connections = 256
        /// The time limit for a TLS handshake.
        package var handshakeTimeout = Duration.seconds(5)
    }

    /// Where metrics are served unless the configuration says otherwise.
    static let usualMetrics = Endpoint(address: .v4(IPv4Address(bits: 0x7F00_0001)), port: 9_553)

    /// The limits above which mass removals and changes of records are held back.
    package struct Brake: Equatable, Sendable {
        /// The most removals and changes in one zone within an hour.
        package var count = 100
        /// The largest share of a zone that may be removed or changed within an hour, in percent.
        package var percent = 10
    }

    /// The unix socket through which `pipamctl` talks to the agent.
    package struct Control: Equatable, Sendable {
        /// The socket's absolute path.
        package var socket = "/run/pipam/control.sock"
        /// The group that may use the socket; `nil`: the one that the package creates, if it
        /// exists.
        package var group: String?
    }
}

extension Configuration.ZoneName: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        left.description.utf8.lexicographicallyPrecedes(right.description.utf8)
    }
}
