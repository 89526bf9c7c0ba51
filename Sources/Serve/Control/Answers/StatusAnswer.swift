/// The answer of `GET /v1/status`: the state of the agent.
package struct StatusAnswer: Codable, Hashable, Sendable {
    /// The agent's version.
    package let version: String
    /// The host's own name, without its domain.
    package let host: String
    /// The cluster's id, 32 hexadecimal digits; missing before the cluster was founded.
    package let cluster: String?
    /// The log index up to which the state was applied.
    package let stateIndex: UInt64
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// How long the agent has been running, in seconds.
    package let uptimeSeconds: UInt64
    /// Nothing is written to providers until `POST /v1/publishing/resume`.
    package let isPublishingPaused: Bool
    /// The sources that guests are read from; empty on a witness.
    package let sources: [Source]
    /// The agent's own name server; missing if it is switched off.
    package let nameServer: NameServer?
    /// The providers, sorted by name. The leader knows their status, so the list is empty if it
    /// does not answer.
    package let providers: [Provider]
    /// The errors of all parts of the agent, the most urgent first; empty if there are none.
    package let problems: [ReportedProblem]
    /// What a person should know, and fails no check, unless it is muted.
    package let notices: [ReportedProblem]
    /// How many running guests have a name; missing while they have not been counted.
    package let guests: GuestCount?
    /// The muted problems that stand now. The errors among them are in `problems` too.
    package let muted: [ReportedProblem]
    /// How many subjects are muted, whether their problems stand or not.
    package let mutes: Int
    /// The watched resolvers; missing if there are none.
    package var resolvers: [ResolverStatus]?
    /// `true` while connecting a resolver is the next step: none is watched, no DNS provider or
    /// secondary is set up, and nobody has dismissed it. Otherwise missing.
    package var needsResolver: Bool?
    /// This host's backups; missing on a witness, and before the host has a cluster.
    package var backup: BackupStatus?

    package init(
        version: String, host: String, cluster: String? = nil, stateIndex: UInt64, time: UInt64,
        uptimeSeconds: UInt64, isPublishingPaused: Bool, sources: [Source] = [],
        nameServer: NameServer? = nil, providers: [Provider] = [], problems: [ReportedProblem] = [],
        notices: [ReportedProblem] = [], guests: GuestCount? = nil,
        muted: [ReportedProblem] = [], mutes: Int = 0
    ) {
        self.version = version
        self.host = host
        self.cluster = cluster
        self.stateIndex = stateIndex
        self.time = time
        self.uptimeSeconds = uptimeSeconds
        self.isPublishingPaused = isPublishingPaused
        self.sources = sources
        self.nameServer = nameServer
        self.providers = providers
        self.problems = problems
        self.notices = notices
        self.guests = guests
        self.muted = muted
        self.mutes = mutes
    }
}

extension StatusAnswer {
    /// How many running guests have a name.
    package struct GuestCount: Codable, Hashable, Sendable {
        /// The guests that run.
        package var running = 0
        /// How many running guests have a name in DNS.
        package var named = 0
        /// How many running guests were deliberately left without a name.
        package var leftOut = 0
        /// The domain of their names, if there is only one.
        package var domain: String?

        package init() {}
    }

    /// An address at which the name server cannot listen, since another program does.
    package struct TakenEndpoint: Codable, Hashable, Sendable {
        /// "10.0.0.1:53", "[2001:db8::1]:53".
        package let endpoint: String
        /// "udp" or "tcp".
        package let transport: String

        package init(endpoint: String, transport: String) {
            self.endpoint = endpoint
            self.transport = transport
        }
    }

    /// Whether guests can be read from a source.
    /// - Name: SourceState
    package enum SourceState: String, Codable, Hashable, Sendable, CaseIterable {
        /// The source was not read completely yet.
        case starting
        /// The last reading succeeded.
        case working
        /// The last reading failed, in whole or in part.
        case failing
    }

    /// A source that guests are read from.
    package struct Source: Codable, Hashable, Sendable {
        /// "proxmox" for the API of Proxmox, "host" for what pipam-observer reports on this host.
        package let name: String
        /// The state of the source.
        package let state: SourceState
        /// When the source was last read, in seconds since 1970; missing if never.
        package let lastSuccessAt: UInt64?
        /// The problem; missing if there is none.
        package let problem: String?
        /// What a person can do about it.
        package let remedy: String?

        package init(
            name: String, state: SourceState, lastSuccessAt: UInt64? = nil, problem: String? = nil,
            remedy: String? = nil
        ) {
            self.name = name
            self.state = state
            self.lastSuccessAt = lastSuccessAt
            self.problem = problem
            self.remedy = remedy
        }
    }

    /// The agent's own name server.
    package struct NameServer: Codable, Hashable, Sendable {
        /// The addresses and ports that it answers at, such as "10.0.0.1:53" and
        /// "[2001:db8::1]:53".
        package let endpoints: [String]
        /// The number of zones that it answers for.
        package let zones: Int
        /// The problem; missing if there is none.
        package let problem: String?
        /// What a person can do about it.
        package let remedy: String?
        /// The endpoint that another program occupies; set only if the agent cannot identify it.
        package let taken: TakenEndpoint?

        package init(
            endpoints: [String] = [], zones: Int, problem: String? = nil, remedy: String? = nil,
            taken: TakenEndpoint? = nil
        ) {
            self.taken = taken
            self.endpoints = endpoints
            self.zones = zones
            self.problem = problem
            self.remedy = remedy
        }
    }

    /// The state of a provider; if several apply, the last one listed.
    /// - Name: ProviderState
    package enum ProviderState: String, Codable, Hashable, Sendable, CaseIterable {
        /// All entries are as they should be.
        case inStep = "in_step"
        /// There are changes to write, and they are being written.
        case behind
        /// A zone waits for its first `POST /v1/plan/apply`.
        case awaitingApproval = "awaiting_approval"
        /// The brake holds changes.
        case braked
        /// The provider does not answer, or refuses.
        case failing
        /// Publishing is paused.
        case paused
    }

    /// An external DNS or IPAM server that pipam writes to.
    package struct Provider: Codable, Hashable, Sendable {
        /// The provider's name in the settings: "powerdns".
        package let name: String
        /// The server's name and version: "PowerDNS 4.7.3"; empty before it answered.
        package let server: String
        /// The state of the provider.
        package let state: ProviderState
        /// The number of entries that differ from pipam's and that pipam can correct.
        package let owedEntries: Int
        /// How many entries only a person can correct.
        package let conflicts: Int
        /// When the provider was last compared or written to, in seconds since 1970; missing if
        /// never.
        package let lastSuccessAt: UInt64?
        /// When the next attempt after a failure is due, in seconds since 1970; missing if the last
        /// attempt succeeded.
        package let nextAttemptAt: UInt64?
        /// The problem; missing if there is none.
        package let problem: String?
        /// What a person can do about it.
        package let remedy: String?
        /// The provider's zones that pipam writes to or would write to, sorted by name.
        package let zones: [ProviderZone]

        package init(
            name: String, server: String, state: ProviderState, owedEntries: Int, conflicts: Int,
            lastSuccessAt: UInt64? = nil, nextAttemptAt: UInt64? = nil, problem: String? = nil,
            remedy: String? = nil, zones: [ProviderZone] = []
        ) {
            self.name = name
            self.server = server
            self.state = state
            self.owedEntries = owedEntries
            self.conflicts = conflicts
            self.lastSuccessAt = lastSuccessAt
            self.nextAttemptAt = nextAttemptAt
            self.problem = problem
            self.remedy = remedy
            self.zones = zones
        }
    }

    /// One zone of a provider.
    package struct ProviderZone: Codable, Hashable, Sendable {
        /// The zone's name as the provider spells it.
        package let name: String
        /// Whether the zone's first plan was approved. Before that, nothing is written to the zone.
        package let isApproved: Bool
        /// The number of pipam's entries in the zone.
        package let entries: Int
        /// `false` while `entries` is 0 only since the zone was not read as a whole yet.
        package let isCounted: Bool?
        /// How many steps the brake holds.
        package let heldSteps: Int
        /// Why the zone cannot be written to, with the remedy; missing if it can.
        package let problem: String?
        /// What should be known although the zone can be written to, with the remedy.
        package let warnings: [String]

        package init(
            name: String, isApproved: Bool, entries: Int, isCounted: Bool? = nil, heldSteps: Int,
            problem: String? = nil,
            warnings: [String] = []
        ) {
            self.name = name
            self.isApproved = isApproved
            self.entries = entries
            self.isCounted = isCounted
            self.heldSteps = heldSteps
            self.problem = problem
            self.warnings = warnings
        }
    }
}
