/// The answer of `GET /v1/plan`: the changes that are due, and what prevents them.
package struct PlanAnswer: Codable, Hashable, Sendable {
    /// Sorted by provider and zone, those without changes included.
    package let plans: [ZonePlan]
    /// Settings that wait for approval, which count as the provider "settings"; missing if there
    /// are none, or if the query selects others.
    package let settings: HeldSettings?
    /// For `ApplyRequest.seen`; missing from an agent before 0.5.0.
    package var fingerprint: UInt32?

    package init(plans: [ZonePlan] = [], settings: HeldSettings? = nil) {
        self.plans = plans
        self.settings = settings
    }
}

/// The plan for one zone of one provider. Our own name server is the provider "pipam".
package struct ZonePlan: Codable, Hashable, Sendable {
    package let provider: String
    /// The zone's name as the provider spells it.
    package let zone: String
    /// The first plan was approved; before that, nothing is written.
    package let isApproved: Bool
    /// The changes that are due, in order.
    package let groups: [Group]
    /// The changes that the brake holds, in the same order.
    package let held: [Group]
    /// Why the brake holds them; missing if it holds none.
    package let brake: String?
    /// Entries that cannot be written.
    package let conflicts: [Conflict]
    /// How many entries of ours are as they should be.
    package let settled: Int
    /// Why the zone cannot be written to, with the remedy.
    package let problem: String?
    /// Warnings about the zone.
    package let warnings: [String]
    /// Explanations that need no action; missing if there are none.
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
    package struct Group: Codable, Hashable, Sendable {
        /// At least one step, removals first.
        package let steps: [Step]

        package init(steps: [Step] = []) {
            self.steps = steps
        }
    }

    /// The change of one entry.
    package struct Step: Codable, Hashable, Sendable {
        package let action: Action
        /// The name of the entry: the owner of a record set, an address, a VM.
        package let name: String
        /// A record type, or the kind of the object.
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
    package enum Action: String, Codable, Hashable, Sendable, CaseIterable {
        /// The entry does not exist yet.
        case create
        /// The entry gets a new content.
        case change
        /// The entry is removed.
        case remove
        /// The entry keeps its content and gets our mark.
        case adopt
        /// An object at an IPAM server stays, and loses our mark.
        case release
    }
}

/// An entry that should be at a provider and cannot be written.
package struct Conflict: Codable, Hashable, Sendable {
    package let provider: String
    /// The zone's name as the provider spells it.
    package let zone: String
    /// The entry's name.
    package let name: String
    /// A record type, or the kind of the object.
    package let type: String
    /// What prevents it, with the remedy.
    package let reason: String
    /// The existing entry equals ours, so `POST /v1/adopt` can take it over.
    package let isAdoptable: Bool
    /// The present content, one line each; empty if there is none.
    package let standing: [String]
    /// The content that it should have, one line each; empty if there should be none.
    package let wanted: [String]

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
