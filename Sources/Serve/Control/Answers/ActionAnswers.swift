/// The result of an approval.
package struct ApplyAnswer: Codable, Hashable, Sendable {
    /// The zones that the approval concerned, sorted by provider and zone.
    package let zones: [AppliedZone]
    /// Settings that were approved; missing if there were none.
    package let settings: AppliedSettings?

    package init(zones: [AppliedZone] = [], settings: AppliedSettings? = nil) {
        self.zones = zones
        self.settings = settings
    }
}

extension ApplyAnswer {
    /// One zone after an approval.
    package struct AppliedZone: Codable, Hashable, Sendable {
        /// The provider's name.
        package let provider: String
        /// The zone's name at the provider; "-" for entries that the provider has no zone for, and
        /// for a provider that did not answer.
        package let zone: String
        /// Whether this request approved the zone's first plan.
        package let isNewlyApproved: Bool
        /// True if the zone's first plan is not approved, as `force` leaves it; otherwise missing.
        package var awaitsApproval: Bool?
        /// Steps that were carried out.
        package let done: Int
        /// How many entries still differ, including conflicts and those that the brake holds.
        package let left: Int
        /// What prevents the rest; missing if nothing does.
        package let problem: String?
        /// What a person can do about it.
        package let remedy: String?

        package init(
            provider: String, zone: String, isNewlyApproved: Bool, done: Int, left: Int,
            problem: String? = nil, remedy: String? = nil
        ) {
            self.provider = provider
            self.zone = zone
            self.isNewlyApproved = isNewlyApproved
            self.done = done
            self.left = left
            self.problem = problem
            self.remedy = remedy
        }
    }
}

/// The answer of `POST /v1/adopt`: what was taken over, or would be in a dry run.
package struct AdoptAnswer: Codable, Hashable, Sendable {
    /// The zone, with the dot at the end.
    package let zone: String
    /// Whether it was a dry run, which writes nothing.
    package let isDryRun: Bool
    /// The entries that were taken over; with `dry_run`, those that would be.
    package let adopted: [EntryItem]
    /// With `undo`, the objects that lost pipam's mark, or would.
    package var released: [EntryItem]?
    /// Entries that cannot be taken over, since they differ from pipam's.
    package let conflicts: [Conflict]
    /// Providers that could not be asked, or not about everything; missing if there are none.
    package let problems: [ReportedProblem]?

    package init(
        zone: String, isDryRun: Bool, adopted: [EntryItem] = [], conflicts: [Conflict] = [],
        problems: [ReportedProblem] = []
    ) {
        self.zone = zone
        self.isDryRun = isDryRun
        self.adopted = adopted
        self.conflicts = conflicts
        self.problems = problems.isEmpty ? nil : problems
    }
}

/// An entry at a provider.
package struct EntryItem: Codable, Hashable, Sendable {
    /// The provider's name.
    package let provider: String
    /// The zone's name as the provider spells it.
    package let zone: String
    /// The entry's name.
    package let name: String
    /// The record type, or the type of object at an IPAM server.
    package let type: String
    /// The entry's content, one item a line.
    package let data: [String]

    package init(provider: String, zone: String, name: String, type: String, data: [String] = []) {
        self.provider = provider
        self.zone = zone
        self.name = name
        self.type = type
        self.data = data
    }
}

/// The answer of `GET /v1/conflicts`.
package struct ConflictListAnswer: Codable, Hashable, Sendable {
    /// Sorted by provider, zone and name.
    package let conflicts: [Conflict]
    /// The first 500 addresses whose uses exclude each other, sorted, without the keys of claims.
    package let addresses: [AddressRow]

    package init(conflicts: [Conflict] = [], addresses: [AddressRow] = []) {
        self.conflicts = conflicts
        self.addresses = addresses
    }
}

/// The answer of `POST /v1/collect`: the result of reading all guests.
package struct CollectAnswer: Codable, Hashable, Sendable {
    /// The number of guests that are known now.
    package let guests: Int
    /// Guests that changed since the last collection.
    package let changedGuests: Int
    /// What could not be read.
    package let problems: [ReportedProblem]
    /// The running guests that were not asked for their addresses, or are still being asked;
    /// missing if there are none.
    package var unaskedGuests: Int?
    /// The guests that were not asked since other hosts read them; missing if there are none.
    package var guestsElsewhere: Int?

    package init(guests: Int, changedGuests: Int, problems: [ReportedProblem] = []) {
        self.guests = guests
        self.changedGuests = changedGuests
        self.problems = problems
    }
}

/// The answer of `POST /v1/publishing/pause` and `.../resume`.
package struct PublishingAnswer: Codable, Hashable, Sendable {
    /// Whether publishing is paused, so that nothing is written to providers.
    package let isPaused: Bool

    package init(isPaused: Bool) {
        self.isPaused = isPaused
    }
}

/// The answer of `POST /v1/reconcile`.
package struct ReconcileAnswer: Codable, Hashable, Sendable {
    /// Whether it was a dry run, which writes nothing.
    package let isDryRun: Bool
    /// The plans of all zones, grouped by provider, beginning with pipam's own zones. Unless it was
    /// a dry run, the steps in `groups` were carried out, except where `problems` gives a reason.
    package let plans: [ZonePlan]
    /// How many entries were written or removed.
    package let written: Int
    /// What could not be compared or corrected.
    package let problems: [ReportedProblem]

    package init(
        isDryRun: Bool, plans: [ZonePlan] = [], written: Int = 0, problems: [ReportedProblem] = []
    ) {
        self.isDryRun = isDryRun
        self.plans = plans
        self.written = written
        self.problems = problems
    }
}

/// The answer of `POST /v1/clean`. The request pauses publishing, unless it is a dry run or names a
/// provider that is no longer in the settings.
package struct CleanAnswer: Codable, Hashable, Sendable {
    /// Whether it was a dry run, which writes nothing.
    package let isDryRun: Bool
    /// Whether publishing is paused, so that nothing is written to providers.
    package let isPaused: Bool
    /// pipam's entries that were removed; with `dry_run`, those that would be.
    package let removed: [EntryItem]
    /// Objects at IPAM servers that stay without pipam's mark, since people made them or added to
    /// them; missing if there are none.
    package var released: [EntryItem]?
    /// Entries and zones that could not be cleaned, and why.
    package let problems: [ReportedProblem]

    package init(
        isDryRun: Bool, isPaused: Bool, removed: [EntryItem] = [], problems: [ReportedProblem] = []
    ) {
        self.isDryRun = isDryRun
        self.isPaused = isPaused
        self.removed = removed
        self.problems = problems
    }
}
