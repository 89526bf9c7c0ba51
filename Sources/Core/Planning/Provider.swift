package import Problems

/// A DNS server or service that pipam writes record sets to. A provider reads and writes; `Planner`
/// decides what is written, and the agent when.
package protocol Provider: Sendable {
    /// Identifies an entry.
    associatedtype Key: EntryKey
    /// The content of an entry.
    associatedtype Content: Hashable, Sendable

    /// The name in settings, state and messages: "powerdns".
    var name: String { get }

    /// Finds the zones of the server, and the zone that each entry belongs to. Reads only.
    func survey(_ keys: some Sequence<Key> & Sendable) async throws(ProviderError) -> Survey<Key>

    /// Asks the server now, whatever is remembered of it. Throws if it fails. Reads only.
    func probe() async throws(ProviderError)

    /// The entries as the server would store them, if it does not store them as given. The result
    /// is compared and written. Called before `read`, which reports the entries that cannot exist.
    func adjusted(
        _ wanted: [Key: Content], in zone: String
    ) async throws(ProviderError) -> [Key: Content]

    /// The entries of a zone, whoever owns them, at some places or all. Reads only.
    ///
    /// - Parameter zone: a name from the survey.
    /// - Parameter places: `nil` for the whole zone.
    func read(
        _ zone: String, places: Set<Key.Place>?
    ) async throws(ProviderError) -> Reading<Key, Content>

    /// Carries out a part of a plan, and marks the entries as ours. The groups of a chunk are
    /// written in one transaction, or in several that do not divide a group.
    ///
    /// Throws if the outcome is not known or nothing was done; the zone then has to be read again.
    func apply(
        _ chunk: [Plan<Key, Content>.Group], to zone: String, stamp: FencingStamp
    ) async throws(ProviderError) -> ChunkOutcome<Key>

    /// Called after a plan was carried out, so that the server can notify its secondaries.
    func finish(_ zone: String) async throws(ProviderError)

    /// The maximum size of a chunk passed to `apply`.
    var chunkLimit: ChunkLimit { get }

    /// About how many octets a step takes in a request.
    func octets(of step: Plan<Key, Content>.Step) -> Int
}

extension Provider {
    /// Makes a survey, since that of most providers always asks the server.
    package func probe() async throws(ProviderError) { _ = try await survey([Key]()) }

    /// Returns the entries as given, since most servers store them so.
    package func adjusted(
        _ wanted: [Key: Content], in zone: String
    ) async throws(ProviderError) -> [Key: Content] { wanted }
}

/// The zones of a provider, and the zone that each entry belongs to.
package struct Survey<Key: EntryKey>: Sendable {
    /// What was found out about one zone.
    package struct Zone: Hashable, Sendable {
        /// Why the zone cannot be written to; `nil` if it can.
        package var obstacle: ProviderError?
        /// Problems of the zone that do not prevent writing.
        package var warnings: [ProviderWarning]

        package init(obstacle: ProviderError? = nil, warnings: [ProviderWarning] = []) {
            self.obstacle = obstacle
            self.warnings = warnings
        }
    }

    /// The zones at the server that entries go to, and those that the settings name, by name.
    package var zones: [String: Zone] = [:]
    /// The zone that each entry belongs to. An entry that is neither here nor in `withoutZone`
    /// waits: the server could not determine its zone.
    package var destinations: [Key: String] = [:]
    /// Entries that belong to no zone of the server, with the reason and the remedy.
    package var withoutZone: [Key: String] = [:]
    /// Zones that may hold entries whose zone the server did not report, with the reason. Unless
    /// `zones` has such a zone, it must not be compared: records of these entries would be removed.
    package var doubtful: [String: ProviderError] = [:]
    /// The server's product and version, such as "PowerDNS 4.7.3".
    package var server = ""
    /// The provider's setting `zones` with which more entries would find a zone; `nil` if no other
    /// list would help.
    package var proposedZones: [String]?
    /// Zones of the server that lie in those of the settings, and get no entries.
    package var innerZones: Set<String> = []

    package init() {}
}

/// The entries of a zone, and which entries it cannot have.
package struct Reading<Key: EntryKey, Content: Hashable & Sendable>: Sendable {
    /// Everything at the places that were asked for, whoever owns it.
    package let entries: [Key: FoundEntry<Content>]
    /// Returns why the zone cannot have an entry with this key; `nil` if it can.
    private let objection: @Sendable (Key) -> String?

    /// Wraps the entries that were read. `objection` returns why the zone cannot have an entry that
    /// belongs to it, such as a delegated name, with the remedy; `nil` if it can.
    package init(
        _ entries: [Key: FoundEntry<Content>],
        objection: @escaping @Sendable (Key) -> String? = { _ in nil }
    ) {
        self.entries = entries
        self.objection = objection
    }

    /// The reading without these entries, so that a plan leaves them alone.
    package func without(_ keys: Set<Key>) -> Self {
        Self(entries.filter { !keys.contains($0.key) }, objection: objection)
    }

    /// The keys that the zone cannot have, each with the reason, as input for `Planner`. Only for
    /// keys at the places that were read.
    package func impossible(among keys: some Sequence<Key>) -> [Key: String] {
        var reasons: [Key: String] = [:]
        for key in keys {
            if let reason = objection(key) { reasons[key] = reason }
        }
        return reasons
    }
}

/// The Raft term and log index at which a plan was made, to keep a deposed leader from writing.
package struct FencingStamp: Hashable, Sendable {
    /// The leader's term.
    package let term: UInt64
    /// The log index of the last command that the plan knows of.
    package let index: UInt64

    package init(term: UInt64, index: UInt64) {
        self.term = term
        self.index = index
    }
}

/// The outcome of a chunk. A step that is in neither list was not reached in time: nothing was done
/// about it, and it is in the next plan.
package struct ChunkOutcome<Key: EntryKey>: Hashable, Sendable {
    package var done: [Key]
    /// Entries that the server refused, each with its reason; the others were written all the same.
    package var refused: [Key: String]

    package init(done: [Key] = [], refused: [Key: String] = [:]) {
        self.done = done
        self.refused = refused
    }
}

/// Why a provider could not do something.
package struct ProviderError: Error, Hashable, Sendable, CustomStringConvertible {
    /// What kind of failure it is.
    package enum Kind: Hashable, Sendable {
        /// There was no answer, or a temporary failure: the same request may succeed later.
        case transient
        /// The request will not succeed before a person does something.
        case permanent
        /// The task was cancelled.
        case cancelled
    }

    package let kind: Kind
    /// The request, the server and what went wrong. Holds no secrets.
    package let reason: String
    /// A shorter reason without the request, if there is one.
    package var cause: String?
    /// What a person can do; empty when nothing needs to be done.
    package let remedies: [Remedy]
    /// The server has said that it lacks the zone, so nothing of ours is in it.
    package var isZoneMissing = false

    package init(_ kind: Kind, reason: String, remedies: [Remedy]) {
        self.kind = kind
        self.reason = reason
        self.remedies = remedies
    }

    /// Makes an error whose remedy has no command.
    package init(_ kind: Kind, reason: String, remedy: String = "") {
        self.init(kind, reason: reason, remedies: remedy.isEmpty ? [] : ["\(prose: remedy)"])
    }

    /// Makes a permanent error, which lasts until the operator acts.
    package init(_ reason: String, remedy: String = "") {
        self.init(.permanent, reason: reason, remedy: remedy)
    }

    /// The remedies in one line.
    package var remedy: String { remedies.line }

    /// Whether the same request may succeed later without a person's help.
    package var isTransient: Bool { kind == .transient }

    package var description: String { remedy.isEmpty ? reason : "\(reason); \(remedy)" }
}

/// The maximum number of steps and bytes that a provider writes in one call.
package struct ChunkLimit: Hashable, Sendable {
    package let steps: Int
    /// The maximum size of a chunk on the wire, in bytes.
    package let octets: Int

    package init(steps: Int, octets: Int) {
        self.steps = steps
        self.octets = octets
    }
}

extension Plan {
    /// The groups to be done, in chunks that a provider accepts: creations, changes and removals,
    /// each in chunks of their own, since a provider may refuse one kind and accept the others.
    package func chunks(
        _ limit: ChunkLimit, octets: (Step) -> Int
    ) -> [[Group]] {
        Self.chunks(groups.filter(\.isCreation), limit, octets)
            + Self.chunks(groups.filter { !$0.isCreation && !$0.isRemoval }, limit, octets)
            + Self.chunks(groups.filter(\.isRemoval), limit, octets)
    }

    private static func chunks(
        _ groups: [Group], _ limit: ChunkLimit, _ octets: (Step) -> Int
    ) -> [[Group]] {
        var chunks: [[Group]] = []
        var room = (steps: 0, octets: 0)
        for group in groups {
            let size = group.steps.reduce(0) { $0 + octets($1) }
            if room.steps < group.steps.count || room.octets < size {
                chunks.append([])
                room = (limit.steps, limit.octets)
            }
            chunks[chunks.count - 1].append(group)
            room.steps -= group.steps.count
            room.octets -= size
        }
        return chunks
    }
}
