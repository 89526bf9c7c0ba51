package import Inventory
package import Planning
import Records

/// The status of one provider, collected from the reports of all requests to it.
package struct ProviderStatus: Sendable {
    /// An unresolved difference between the provider's entries and the plan.
    package struct OpenEntry: Hashable, Sendable {
        /// Why the entry stays as it is.
        package enum Cause: Hashable, Sendable, CaseIterable {
            /// Somebody else owns the entry.
            case conflict
            /// The brake holds it back.
            case held
            /// The zone was never approved.
            case unapproved
            /// Somebody else changed the entry after it was written.
            case drifted
        }

        /// The provider's name for the zone; `nil` if it has none.
        package let zone: String?
        /// Why the entry stays as it is.
        package let cause: Cause
        /// The cause in words, with the remedy.
        package let reason: String
        /// Somebody else's entry has the same content, so it can be adopted.
        package var isAdoptable = false
        /// What the provider has, one line each; empty if it has nothing or was not asked.
        package var current: [String] = []
        /// What the provider should have, one line each.
        package var wanted: [String] = []
        /// The guest that an object at an IPAM server belongs to.
        package var guest: GuestID?
    }

    /// The status of one zone at the provider.
    package struct Zone: Hashable, Sendable {
        /// The zone is approved, so pipam may write to it.
        package var isApproved = false
        /// Why the zone cannot be written to.
        package var obstacle: ProviderError?
        package var warnings: [ProviderWarning] = []
        /// How many of our entries the zone has, from the last full comparison and later writes;
        /// `nil` before that comparison.
        package var entries: Int?
        /// Why the brake holds changes back; `nil` if it does not.
        package var brake: Brake.Reason?
        /// Other people's names when the whole zone was last read, by the zone of ours that they
        /// lie in; `nil` before that.
        package var foreignNames: [DomainName: ForeignNames]?

        /// Adjusts the entry count, but not below 0: a removed entry may have been added by
        /// somebody else after the last count.
        fileprivate mutating func grow(by growth: Int) {
            entries = entries.map { max(0, $0 + growth) }
        }
    }

    /// The provider's name in the settings.
    package let name: String
    /// The server's description, such as `NetBox 4.2`; empty until it was reached.
    package private(set) var server = ""
    /// Permissions that the server denies, and without which pipam does less.
    package private(set) var missingPermissions: [String] = []
    /// Whether our names belong into zones of the server that are not listed, and so not read.
    package private(set) var hasUnlistedZones = false
    /// The zones, by the provider's names for them.
    package private(set) var zones: [String: Zone] = [:]
    /// The zones that still have records of ours from an earlier domain or network.
    package private(set) var leftZones: Set<String> = []
    /// Record sets that differ from the plan, and that only a person can correct.
    package private(set) var open: OpenRecordSets
    /// Objects at an IPAM server that differ from the plan, and that only a person can correct.
    package private(set) var openObjects: [IPAMObjectName: OpenEntry] = [:]
    /// Our address records that stand beside somebody else's, each with its zone.
    private(set) var besideForeign: [RecordSetKey: String] = [:]
    /// When a request last succeeded, in seconds since 1970.
    package private(set) var lastSuccessSeconds: UInt64?
    /// Why the last request failed; `nil` if it succeeded.
    package private(set) var failure: ProviderError?
    /// The last request failed although it only had to read.
    private var failsToRead = false
    /// When the next attempt is due after a failure, in seconds since 1970.
    package var nextAttemptSeconds: UInt64?
    /// How many record sets were written or removed since the start.
    package private(set) var written: UInt64 = 0

    package init(name: String) {
        self.name = name
        open = OpenRecordSets(at: name)
    }

    /// What a report changes in `open`; `nil` removes an entry.
    private typealias OpenChanges = [RecordSetKey: OpenEntry?]

    /// Updates the status with a report. Returns the conflicts that are new or have changed.
    @discardableResult
    package mutating func record(
        _ report: PublishingReport, for request: PublishingRequest, atSeconds seconds: UInt64
    ) -> [NamedEntry] {
        written += UInt64(report.written)
        // A cancelled request says nothing about the provider.
        guard report.failure?.kind != .cancelled else { return [] }
        if !report.server.isEmpty {
            server = report.server
            missingPermissions = report.missingPermissions
        }
        // A successful read does not prove that writing works again.
        if report.failure != nil || request.mayWrite || failsToRead {
            failure = report.failure
            failsToRead = failure != nil && !request.mayWrite
        }
        if report.failure == nil { lastSuccessSeconds = seconds }
        // A plan to adopt or remove entries does not show which ones are missing or wrong.
        guard request.comparesWithState else {
            for zone in report.zones { zones[zone.zone]?.grow(by: zone.growth) }
            return []
        }
        let formerObjects = openObjects
        var changes = OpenChanges()
        if request.depth == .everything, request.zone == nil, report.failure == nil {
            zones = [:]
            changes = open.entries.mapValues { _ in nil }
            openObjects = [:]
            besideForeign = [:]
            hasUnlistedZones = report.proposedZones != nil
            leftZones = report.leftZones
        }
        forget(report, &changes)
        for zone in report.zones { record(zone, of: request, &changes) }
        for (key, reason) in report.withoutZone {
            changes[key] = OpenEntry(zone: nil, cause: .conflict, reason: reason)
        }
        return Self.named(
            open.apply(changes),
            openObjects.filter { $1.cause == .conflict && formerObjects[$0] != $1 })
    }

    /// Removes the entries that this report is about, unless their zone was not reached.
    private mutating func forget(_ report: PublishingReport, _ changes: inout OpenChanges) {
        let seen = Set(
            report.zones.filter { $0.plan != nil || $0.obstacle != nil }.map(\.zone))
        for key in report.checked {
            guard let entry = open[key], entry.zone.map(seen.contains) ?? true else { continue }
            changes[key] = .some(nil)
        }
        besideForeign = besideForeign.filter { key, zone in
            !(report.checked.contains(key) && seen.contains(zone))
        }
    }

    private mutating func record(
        _ report: PublishingReport.ZoneReport, of request: PublishingRequest,
        _ changes: inout OpenChanges
    ) {
        var zone = Zone()
        zone.isApproved = report.isApproved
        zone.obstacle = report.obstacle
        zone.warnings = report.warnings
        let holdsStill = open.entries(.held).contains {
            $1.zone == report.zone && changes[$0] == nil
        }
        zone.brake = report.plan?.brake ?? (holdsStill ? zones[report.zone]?.brake : nil)
        zone.foreignNames = report.foreignNames ?? zones[report.zone]?.foreignNames
        zone.entries = zones[report.zone]?.entries
        zone.grow(by: report.growth)
        if request.depth == .everything, let plan = report.plan {
            let others = (plan.groups + plan.held).flatMap(\.steps).count(where: \.isCounted)
            zone.entries = plan.settled.count + others + report.growth
        }
        if let objects = report.objects { record(objects, report, request, &zone) }
        zones[report.zone] = zone
        for key in report.unread where (changes[key] ?? open[key]) == nil {
            changes[key] = OpenEntry(zone: report.zone, cause: .unapproved, reason: Self.unapproved)
        }
        guard let plan = report.plan else { return }
        if request.depth == .everything { leftZones.remove(report.zone) }
        if !report.left.isSubset(of: report.done) { leftZones.insert(report.zone) }
        for key in report.besideForeign { besideForeign[key] = report.zone }
        Self.record(plan, of: report, request, &changes)
    }

    /// Notes the record sets that a plan leaves unresolved, each with its reason.
    private static func record(
        _ plan: RecordPlan, of report: PublishingReport.ZoneReport, _ request: PublishingRequest,
        _ changes: inout OpenChanges
    ) {
        func mark(_ keys: some Sequence<RecordSetKey>, _ cause: OpenEntry.Cause, _ reason: String) {
            for key in keys {
                changes[key] = OpenEntry(zone: report.zone, cause: cause, reason: reason)
            }
        }
        let steps = plan.groups.flatMap(\.steps).map(\.key)
        // Record sets that exist only at the provider are not in `checked`.
        for key in steps { changes[key] = .some(nil) }
        for conflict in plan.conflicts {
            let (current, wanted) = conflict.lines
            changes[conflict.key] = OpenEntry(
                zone: report.zone, cause: .conflict, reason: conflict.reason.description,
                isAdoptable: conflict.reason == .unmarked(isEqual: true), current: current,
                wanted: wanted)
        }
        for (key, reason) in report.refused { mark([key], .conflict, reason) }
        if !report.isApproved {
            mark(steps, .unapproved, unapproved)
        } else if !request.mayWrite {
            mark(report.drifted, .drifted, drifted)
        }
        if let brake = plan.brake {
            mark(plan.held.flatMap(\.steps).map(\.key), .held, "held back by the brake: \(brake)")
        }
    }

    private static let drifted =
        "somebody else changed it there; pipam reconcile corrects it"
    private static let unapproved =
        "the zone was never written to; see pipamctl plan show, then run pipamctl plan apply"
}

// MARK: - IPAM servers

extension ProviderStatus {
    /// Updates the status with the objects of an IPAM server.
    private mutating func record(
        _ objects: PublishingReport.Objects, _ report: PublishingReport.ZoneReport,
        _ request: PublishingRequest, _ zone: inout Zone
    ) {
        zone.brake = objects.brake
        if let guests = objects.checked {
            openObjects = openObjects.filter { !($0.value.guest.map(guests.contains) ?? false) }
        }
        if request.depth == .everything {
            let others = objects.steps.count { $0.action != .create || objects.done.contains($0) }
            zone.entries = objects.settled + others + objects.held.count
        } else {
            zone.entries = zones[report.zone]?.entries
        }
        for step in objects.steps { openObjects[step.object] = nil }
        for conflict in objects.conflicts {
            openObjects[conflict.object] = OpenEntry(
                zone: report.zone, cause: .conflict, reason: conflict.reason,
                isAdoptable: conflict.isAdoptable, current: conflict.current,
                guest: conflict.guest)
        }
        if let brake = objects.brake {
            for step in objects.held {
                openObjects[step.object] = OpenEntry(
                    zone: report.zone, cause: .held, reason: "held back by the brake: \(brake)",
                    guest: step.guest)
            }
        }
        for step in objects.steps where !objects.done.contains(step) {
            let isDrifted = objects.drifted.contains(step.object)
            guard !report.isApproved || isDrifted && !request.mayWrite else { continue }
            openObjects[step.object] = OpenEntry(
                zone: report.zone, cause: report.isApproved ? .drifted : .unapproved,
                reason: report.isApproved ? Self.drifted : Self.unapproved, guest: step.guest)
        }
    }
}

extension ProviderStatus {
    /// An unresolved difference at the provider, with the entry's name and type as text.
    package struct NamedEntry: Sendable {
        /// The name of the record set or object, without its type.
        package let name: String
        /// The record type, or the kind of object.
        package let type: String
        /// Name and type together, as problems show them.
        package let description: String
        /// Why the entry stays as it is.
        package let open: OpenEntry
    }

    /// All unresolved entries with one cause, sorted by zone and name.
    package func entries(_ cause: OpenEntry.Cause) -> [NamedEntry] {
        Self.named(open.entries(cause), openObjects.filter { $0.value.cause == cause })
    }

    private static func named(
        _ sets: [RecordSetKey: OpenEntry], _ objects: [IPAMObjectName: OpenEntry]
    ) -> [NamedEntry] {
        sets.sorted { ($0.value.zone ?? "", $0.key) < ($1.value.zone ?? "", $1.key) }
            .map { key, open in
                NamedEntry(
                    name: key.owner.description, type: key.type.description,
                    description: "\(key)", open: open)
            }
            + objects.sorted { $0.key < $1.key }.map { key, open in
                NamedEntry(name: key.name, type: key.kind, description: "\(key)", open: open)
            }
    }

    /// All causes for which there are unresolved entries.
    package var causes: Set<OpenEntry.Cause> {
        Set(OpenEntry.Cause.allCases.filter { count($0) > 0 })
    }

    /// How many unresolved entries have this cause.
    package func count(_ cause: OpenEntry.Cause) -> Int {
        open.count(cause) + openObjects.values.count { $0.cause == cause }
    }
}
