/// The answer of `GET /v1/plan`: the changes that are due, and what prevents them.
package struct PlanAnswer: Codable, Hashable, Sendable {
    /// The plans, sorted by provider and zone. Zones without changes are included.
    package let plans: [ZonePlan]
    /// Settings that wait for approval; missing if there are none, or if the request names another
    /// provider or a zone.
    package let settings: HeldSettings?
    /// For `seen` of an approval.
    package var fingerprint: Fingerprint?

    package init(plans: [ZonePlan] = [], settings: HeldSettings? = nil) {
        self.plans = plans
        self.settings = settings
    }
}

/// The changes that are due in one zone of one provider. pipam's own name server is the provider
/// "pipam".
package struct ZonePlan: Codable, Hashable, Sendable {
    /// The provider's name.
    package let provider: String
    /// The zone's name at the provider; "-" for entries that the provider has no zone for.
    package let zone: String
    /// Whether the zone's first plan was approved. Before that, nothing is written to the zone.
    package let isApproved: Bool
    /// The changes that are due, in order.
    package let groups: [Group]
    /// The changes that the brake holds, in the same order.
    package let held: [Group]
    /// Why the brake holds steps back; missing if it holds none.
    package let brake: String?
    /// Entries that cannot be written.
    package let conflicts: [Conflict]
    /// The number of pipam's entries that need no change.
    package let settled: Int
    /// Why nothing can be written to the zone, with the remedy.
    package let problem: String?
    /// Warnings about the zone.
    package let warnings: [String]
    /// Notes that explain the plan and need no action; missing if there are none.
    package let notes: [String]?

    package init(
        provider: String, zone: String, isApproved: Bool, groups: [Group] = [], held: [Group] = [],
        brake: String? = nil, conflicts: [Conflict] = [], settled: Int, problem: String? = nil,
        warnings: [String] = [], notes: [String] = []
    ) {
        self.provider = provider
        self.zone = zone
        self.isApproved = isApproved
        self.groups = groups
        self.held = held
        self.brake = brake
        self.conflicts = conflicts
        self.settled = settled
        self.problem = problem
        self.warnings = warnings
        self.notes = notes.isEmpty ? nil : notes
    }
}

extension ZonePlan {
    /// Steps that reach the provider together or not at all.
    /// - Name: StepGroup
    package struct Group: Codable, Hashable, Sendable {
        /// At least one step, removals first.
        package let steps: [Step]

        package init(steps: [Step] = []) {
            self.steps = steps
        }
    }

    /// The change of one entry.
    package struct Step: Codable, Hashable, Sendable {
        /// The kind of change.
        package let action: Action
        /// The name of the entry: the owner of a record set, an address, a VM.
        package let name: String
        /// The record type, or the type of object at an IPAM server.
        package let type: String
        /// The present content, one line each; empty if there is none.
        package let from: [String]
        /// The new content, one line each; empty if there is none.
        package let to: [String]

        package init(
            action: Action, name: String, type: String, from: [String] = [], to: [String] = []
        ) {
            self.action = action
            self.name = name
            self.type = type
            self.from = from
            self.to = to
        }
    }

    /// What a step does to an entry.
    /// - Name: Action
    package enum Action: String, Codable, Hashable, Sendable, CaseIterable {
        /// The entry does not exist yet.
        case create
        /// The entry gets a new content.
        case change
        /// The entry is removed.
        case remove
        /// The entry keeps its content and gets pipam's mark.
        case adopt
        /// An object at an IPAM server stays, and loses pipam's mark.
        case release
    }
}

/// An entry that should be at a provider and cannot be written.
package struct Conflict: Codable, Hashable, Sendable {
    /// The provider's name.
    package let provider: String
    /// The zone's name at the provider; empty or "-" if the provider has no zone for the entry.
    package let zone: String
    /// The entry's name.
    package let name: String
    /// The record type, or the type of object at an IPAM server.
    package let type: String
    /// Why the entry cannot be written, with the remedy.
    package let reason: String
    /// Whether the entry at the provider equals pipam's, so that `POST /v1/adopt` can take it over.
    package let isAdoptable: Bool
    /// The entry's present content at the provider, one item a line; empty if there is none or it
    /// was not read.
    package let standing: [String]
    /// The content that it should have, one line each; empty if there should be none.
    package let wanted: [String]
    /// In the list of conflicts, the guest whose object at an IPAM server it is, such as "100" or
    /// "lab:100".
    package var guest: String?

    package init(
        provider: String, zone: String, name: String, type: String, reason: String,
        isAdoptable: Bool, standing: [String] = [], wanted: [String] = []
    ) {
        self.provider = provider
        self.zone = zone
        self.name = name
        self.type = type
        self.reason = reason
        self.isAdoptable = isAdoptable
        self.standing = standing
        self.wanted = wanted
    }
}
