/// The operations that plan and make changes at DNS and IPAM providers.
/// - Group: providers
package enum ProviderAPI {
    /// List the providers, and which members can use each.
    ///
    /// Every member asks the servers of its own settings, which can take ten seconds.
    /// - ID: listProviders
    package static let list = ControlOperation<ProviderQuery, ProviderListAnswer>(
        .get("/v1/providers", membersMayAsk: true), defaults: .init(),
        fields: [Field("probe", \.probes, .flag)])

    /// Get the changes that are due at the providers, and conflicts.
    /// - ID: getPlan
    /// - Example: {provider: powerdns, zone: example.com.}
    package static let plan = ControlOperation<PlanQuery, PlanAnswer>(
        .get("/v1/plan", remote: .readOnly, membersMayAsk: true, answeredBy: .leader, isLong: true),
        defaults: .init(),
        fields: [
            Field("provider", \.provider, .provider),
            Field("zone", \.zone, .domainName),
        ])

    /// List conflicts at the providers, and addresses that are in conflict.
    /// - ID: listConflicts
    package static let conflicts = ControlOperation<Void, ConflictListAnswer>(
        .get("/v1/conflicts", remote: .readOnly, membersMayAsk: true, answeredBy: .leader))

    /// Approve the plans and carry them out.
    /// - ID: applyPlan
    /// - Example: {provider: powerdns, zone: example.com.}
    package static let apply = ControlOperation<ApplyRequest, ApplyAnswer>(
        .post("/v1/plan/apply", remote: .changing, membersMayAsk: true, answeredBy: .leader),
        defaults: .init(),
        fields: [
            Field("force", \.force, .flag),
            Field("seen", \.seen, .number),
            Field("provider", \.provider, .provider),
            Field("zone", \.zone, .domainName),
        ])

    /// Take over records made by hand that equal pipam's.
    /// - ID: adopt
    /// - Example: {zone: example.com., dry_run: true}
    package static let adopt = ControlOperation<AdoptRequest, AdoptAnswer>(
        .post("/v1/adopt", membersMayAsk: true, answeredBy: .leader), defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(remedy: "name the zone to adopt"),
            Field("dry_run", \.dryRun, .flag),
            Field("undo", \.undo, .flag),
        ])

    /// Stop writing to providers until publishing is resumed.
    /// - ID: pausePublishing
    package static let pause = ControlOperation<Void, PublishingAnswer>(
        .post("/v1/publishing/pause", membersMayAsk: true))

    /// Write to providers again.
    /// - ID: resumePublishing
    package static let resume = ControlOperation<Void, PublishingAnswer>(
        .post("/v1/publishing/resume", membersMayAsk: true))

    /// Compare all records at the providers, and correct them.
    /// - ID: reconcile
    /// - Example: {dry_run: true}
    package static let reconcile = ControlOperation<ReconcileRequest, ReconcileAnswer>(
        .post("/v1/reconcile", membersMayAsk: true, answeredBy: .leader), defaults: .init(),
        fields: [
            Field("dry_run", \.dryRun, .flag),
            Field("approve", \.approve, .flag),
            Field("force", \.force, .flag),
        ])

    /// Remove all of pipam's records from the providers.
    /// - ID: clean
    /// - Example: {collect: true, dry_run: true}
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

/// The parameters of `GET /v1/providers`.
package struct ProviderQuery: Hashable, Sendable {
    /// Whether the members ask the servers. If not, they only say which settings they have.
    package var probes: Bool

    package init(probes: Bool = true) {
        self.probes = probes
    }
}

/// Selects plans; a missing field selects all.
package struct PlanQuery: Hashable, Sendable {
    /// The provider name for settings that wait. They belong to no zone, so a query that names a
    /// zone leaves them out.
    package static let settingsProvider = "settings"
    /// The name for our own zones where a provider is expected.
    package static let ownProvider = "pipam"

    /// Only this provider; "pipam" for pipam's own zones, "settings" for settings that wait for
    /// approval.
    package var provider: String?
    /// The name of the zone; the dot at the end may be left out.
    package var zone: String?

    package init(provider: String? = nil, zone: String? = nil) {
        self.provider = provider
        self.zone = zone
    }
}

/// The body of `POST /v1/plan/apply`: an approval.
package struct ApplyRequest: Hashable, Sendable {
    /// Carry out the steps that the brake holds back now, and approve neither first plans nor
    /// settings. Later changes are held back as before. If the brake holds back changes in several
    /// of pipam's own zones, they can be released only together, without `zone`.
    package var force: Bool
    /// Only this provider's zones; "pipam" for pipam's own zones, "settings" for settings that wait
    /// for approval; missing for everything.
    package var provider: String?
    /// Only this zone, with the dot at the end.
    package var zone: String?
    /// The `fingerprint` of the plans that the user saw.
    package var seen: Fingerprint?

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
    /// Show what would be taken over, and write nothing.
    package var dryRun: Bool
    /// At an IPAM server, release what was taken over. Nothing is deleted.
    package var undo: Bool

    package init(zone: String, dryRun: Bool = false, undo: Bool = false) {
        self.undo = undo
        self.zone = zone
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/reconcile`.
package struct ReconcileRequest: Hashable, Sendable {
    /// Show what would be written, and write nothing.
    package var dryRun: Bool
    /// Approve zones that were never written to.
    package var approve: Bool
    /// Approve zones that were never written to, and also carry out the steps that the brake holds
    /// back now, in pipam's own zones and at the providers.
    package var force: Bool

    package init(dryRun: Bool = false, approve: Bool = false, force: Bool = false) {
        self.dryRun = dryRun
        self.approve = approve
        self.force = force
    }
}

/// The body of `POST /v1/clean`.
package struct CleanRequest: Hashable, Sendable {
    /// Read the guests first, and remove only their present records.
    package var collect: Bool
    /// Show what would be removed, and remove nothing.
    package var dryRun: Bool
    /// Only this provider, which need not be in the settings any more; `nil` for all.
    package var provider: String?
    /// Remove nothing, and stop reporting a provider that is no longer in the settings.
    package var forget: Bool
    /// At IPAM servers, also delete what would be released, with all that people added to it.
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
