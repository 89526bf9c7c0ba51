/// The operations that plan and make changes at DNS and IPAM providers.
package enum ProviderAPI {
    /// The changes that are due, and what prevents them.
    package static let plan = ControlOperation<PlanQuery, PlanAnswer>(
        .get("/v1/plan", remote: .readOnly, membersMayAsk: true, answeredBy: .leader, isLong: true),
        defaults: .init(),
        fields: [
            Field("provider", \.provider, .provider),
            Field("zone", \.zone, .domainName),
        ])

    /// Conflicts that only a person can solve.
    package static let conflicts = ControlOperation<Void, ConflictListAnswer>(
        .get("/v1/conflicts", remote: .readOnly, membersMayAsk: true, answeredBy: .leader))

    /// Approve plans and have them carried out.
    package static let apply = ControlOperation<ApplyRequest, ApplyAnswer>(
        .post("/v1/plan/apply", remote: .changing, membersMayAsk: true, answeredBy: .leader),
        defaults: .init(),
        fields: [
            Field("force", \.force, .flag),
            Field("seen", \.seen, .number),
            Field("provider", \.provider, .provider),
            Field("zone", \.zone, .domainName),
        ])

    /// Put our mark on entries that people made and that equal ours.
    package static let adopt = ControlOperation<AdoptRequest, AdoptAnswer>(
        .post("/v1/adopt", membersMayAsk: true, answeredBy: .leader), defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(remedy: "name the zone to adopt"),
            Field("dry_run", \.dryRun, .flag),
            Field("undo", \.undo, .flag),
        ])

    /// Stop writing to providers until publishing is resumed.
    package static let pause = ControlOperation<Void, PublishingAnswer>(
        .post("/v1/publishing/pause", membersMayAsk: true))

    /// Write to providers again.
    package static let resume = ControlOperation<Void, PublishingAnswer>(
        .post("/v1/publishing/resume", membersMayAsk: true))

    /// Compare all zones with the providers and correct them.
    package static let reconcile = ControlOperation<ReconcileRequest, ReconcileAnswer>(
        .post("/v1/reconcile", membersMayAsk: true, answeredBy: .leader), defaults: .init(),
        fields: [
            Field("dry_run", \.dryRun, .flag),
            Field("approve", \.approve, .flag),
            Field("force", \.force, .flag),
        ])

    /// Remove all entries of ours from the providers.
    package static let clean = ControlOperation<CleanRequest, CleanAnswer>(
        .post("/v1/clean", membersMayAsk: true, answeredBy: .leader), defaults: .init(),
        fields: [
            Field("collect", \.collect, .flag),
            Field("dry_run", \.dryRun, .flag),
            Field("provider", \.provider, .provider),
            Field("forget", \.forget, .flag),
            Field("purge", \.purge, .flag),
        ])
}

/// Selects plans; a missing field selects all.
package struct PlanQuery: Hashable, Sendable {
    /// The provider name for settings that wait. They belong to no zone, so a query that names a
    /// zone leaves them out.
    package static let settingsProvider = "settings"
    /// The name for our own zones where a provider is expected.
    package static let ownProvider = "pipam"

    /// A provider's name; "pipam" for our own zones, "settings" for settings that wait.
    package var provider: String?
    /// The zone, with the dot at the end.
    package var zone: String?

    package init(provider: String? = nil, zone: String? = nil) {
        self.provider = provider
        self.zone = zone
    }
}

/// The body of `POST /v1/plan/apply`: an approval.
package struct ApplyRequest: Hashable, Sendable {
    /// Also let through what the brake holds, once.
    package var force: Bool
    /// Only this provider's zones, or "settings" for only the settings that wait; `nil` for
    /// everything.
    package var provider: String?
    /// Only this zone, with the dot at the end.
    package var zone: String?
    /// The `fingerprint` of the plans that the user saw.
    package var seen: UInt32?

    package init(force: Bool = false, provider: String? = nil, zone: String? = nil) {
        self.force = force
        self.provider = provider
        self.zone = zone
    }
}

/// The body of `POST /v1/adopt`.
package struct AdoptRequest: Hashable, Sendable {
    /// The zone, with the dot at the end.
    package var zone: String
    package var dryRun: Bool
    /// Release what was adopted at an IPAM server.
    package var undo: Bool

    package init(zone: String, dryRun: Bool = false, undo: Bool = false) {
        self.undo = undo
        self.zone = zone
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/reconcile`.
package struct ReconcileRequest: Hashable, Sendable {
    package var dryRun: Bool
    /// Approve zones that were never written to.
    package var approve: Bool
    /// Also let through what the brake holds, once; includes `approve`.
    package var force: Bool

    package init(dryRun: Bool = false, approve: Bool = false, force: Bool = false) {
        self.dryRun = dryRun
        self.approve = approve
        self.force = force
    }
}

/// The body of `POST /v1/clean`.
package struct CleanRequest: Hashable, Sendable {
    /// Read all guests of the cluster first.
    package var collect: Bool
    package var dryRun: Bool
    /// Only this provider, which need not be in the settings any more; `nil` for all.
    package var provider: String?
    /// Remove nothing, and stop reporting a provider that is no longer in the settings.
    package var forget: Bool
    /// Also delete what would be released at IPAM servers.
    package var purge: Bool

    package init(
        collect: Bool = false, dryRun: Bool = false, provider: String? = nil, forget: Bool = false,
        purge: Bool = false
    ) {
        self.collect = collect
        self.dryRun = dryRun
        self.provider = provider
        self.forget = forget
        self.purge = purge
    }
}
