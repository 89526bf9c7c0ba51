import ClusterState
package import ConfigurationFiles
import HostNetwork
package import Inventory
import ProxmoxGuests

/// Decides what is known of each guest, from the facts of all sources and from what was known.
///
///     add(findings) ──> the VMIDs concerned ──> draft(of:known:) for each ──> reports(of:in:)
///
/// It has no clock and does no I/O. It keeps the facts about this host's guests, and those about
/// others only while it may need them again.
package struct GuestMerge: Sendable {
    private var builder: HostReport
    private let keepsNeighbours: Bool
    /// What was heard on guests' ports counts.
    private let keepsHeard: Bool
    private let asksGuests: Bool
    /// This host's configuration has NetBox show the guests' notes; `nil` if it has no NetBox.
    let showsNotes: Bool?
    private var gracePeriods: GracePeriods?
    private let notes = GuestNotesReader()
    private let ownsAddressTags: Bool
    private var courses: [UInt32: GuestCourse] = [:]
    /// Where Proxmox's files have the guests; `nil` while the host is silent.
    private var places: GuestPlaces?
    /// Where they had them before a reload, until the host reports again.
    private var formerPlaces: GuestPlaces?
    /// What the observer has to find out, by VMID.
    private(set) var orders: [UInt32: PortOrders] = [:]

    /// Creates an empty merge. `isOnce` is for commands that read the guests once, and cannot wait
    /// for the end of a grace period.
    package init(_ configuration: Configuration, cluster: ClusterID, isOnce: Bool = false) {
        builder = HostReport(
            cluster: cluster, node: "", routingDomains: configuration.proxmox.routingDomains,
            zones: [:])
        keepsNeighbours = isOnce || configuration.usesNeighbours
        keepsHeard = isOnce || configuration.listensToGuests == true
        asksGuests = configuration.asksGuests == true
        ownsAddressTags = configuration.writesAddressTags != nil
        showsNotes = configuration.netBox.map { $0.fields?.contains("comments") ?? true }
        gracePeriods = isOnce ? nil : GracePeriods()
    }

    /// Goes on from the merge of an earlier configuration, so that VMs keep their time to boot.
    mutating func resume(from former: GuestMerge, at now: ContinuousClock.Instant) {
        courses = former.courses.compactMapValues { $0.afterReload(at: now) }
        formerPlaces = former.places ?? former.formerPlaces
    }

    /// The routing domains of the configuration, by bridge, VLAN, vnet or zone.
    var routingDomains: [String: RoutingDomain] { builder.routingDomains }

    /// The guests with contests, whose addresses depend on those of others.
    var contested: Set<UInt32> { Set(orders.filter { !$0.value.contests.isEmpty }.keys) }

    /// When time alone may change a report; `nil` if it cannot.
    var nextReview: ContinuousClock.Instant? { gracePeriods?.nextReview }

    /// The guests whose reports time alone may have changed.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> { gracePeriods?.due(at: now) ?? [] }

    /// Stores the facts. Returns the guests to report, and those that count as gone.
    mutating func add(_ findings: Findings) -> (vmids: [UInt32], gone: [GuestID]) {
        var vmids: Set<UInt32> = []
        let hasListed = places != nil
        let formerPlaces = formerPlaces
        if findings.hostNews != nil { self.formerPlaces = nil }
        switch findings.hostNews {
        case .heard(let node, let zones, let new)?:
            builder.node = node
            builder.zones = zones
            places = new ?? places
        case .silent?:
            vmids = dropObserverData()
        case nil: break
        }
        for fact in findings.facts where !isOutdated(fact) {
            let isNew = hasListed || formerPlaces.map { $0.nodes[fact.vmid] == nil } ?? false
            courses[fact.vmid, default: GuestCourse(isNewOnHost: isNew)].record(
                fact, at: findings.time)
            vmids.insert(fact.vmid)
        }
        let gone = findings.gone.filter { courses[$0.vmid]?.host == nil }
        for id in gone where !vmids.contains(id.vmid) { forget(id.vmid) }
        return (vmids.sorted(), gone)
    }

    /// The API still has a guest on this host that Proxmox's files have on another.
    private func isOutdated(_ fact: GuestFact) -> Bool {
        guard case .api(let report, _) = fact, report.guest.node == builder.node,
            courses[fact.vmid]?.host == nil
        else { return false }
        return places?.nodes[fact.vmid].map { $0 != builder.node } ?? false
    }

    /// From now on the API's facts count alone. Returns the guests that have such facts.
    private mutating func dropObserverData() -> Set<UInt32> {
        places = nil
        let own = courses.filter { $0.value.host != nil }
        for (vmid, course) in own {
            forget(vmid)
            guard let api = course.api else { continue }
            courses[vmid, default: GuestCourse()]
                .record(.api(api.report, polledAt: api.polledAt), at: api.time)
        }
        return Set(own.keys)
    }

    /// The reports of these guests did not reach the cluster. Returns those of this host. Facts
    /// about others are dropped, since they may be out of date by the next attempt.
    mutating func abandon(_ vmids: some Sequence<UInt32>) -> [UInt32] {
        vmids.filter { vmid in
            if courses[vmid]?.host == nil { forget(vmid) }
            return courses[vmid] != nil
        }
    }

    private mutating func forget(_ vmid: UInt32) {
        courses[vmid] = nil
        orders[vmid] = nil
        gracePeriods?.end(of: vmid)
    }

    /// What the cluster should know of a guest, before its addresses are chosen; `nil` if nothing
    /// speaks against what it knows.
    ///
    /// - `known`: the guest that the cluster has under the VMID.
    /// - `isGone`: that guest was destroyed.
    mutating func draft(
        of vmid: UInt32, known: Guest?, isGone: Bool, at moment: Moment
    ) -> AddressFacts? {
        let now = moment.instant
        guard var course = courses[vmid],
            var report = literalReport(course, known, isGone: isGone)
        else {
            forget(vmid)
            return nil
        }
        let before = known?.id == report.guest.id ? known : nil
        // The host that a guest has moved to reports it, although this one still has facts.
        let hasLeft = course.wasHere && before.map { $0.node != report.guest.node } ?? false
        if hasLeft, course.host != nil, report.guest.lock == "migrate" { return nil }
        let phase = course.phase(of: report, after: known, isGone: isGone)
        if phase == .gone || hasLeft && course.host == nil && course.isMerged {
            if course.host == nil { forget(vmid) }
            return nil
        }
        if phase == .restored, let known { report = known.restored(under: report.guest) }
        if ownsAddressTags { report = report.withoutAddressTags }
        if phase == .backedUp {
            report.guest.runState = .stopped
            report.addresses = .unknown(reason: .stopped)
        }
        gracePeriods?.apply(to: &report, in: phase, known: before, at: now)
        course.wasHere = before?.node == report.guest.node
        course.isMerged = true
        // What was heard before this agent started may be older than the guest agent's last answer.
        if before?.hasBeenObserved ?? false { course.seenAt = course.seenAt ?? now }
        course.noteBoot(of: report.guest, after: before, on: builder.node, at: now)
        courses[vmid] = course
        return facts(of: report, known: before, course, at: moment)
    }

    private func facts(of report: GuestReport, known: Guest?, _ course: GuestCourse, at now: Moment)
        -> AddressFacts
    {
        let age = course.seenAt.map { UInt64(clamping: (now.instant - $0).components.seconds) }
        return AddressFacts(
            report: notes.applied(to: report), known: known,
            seenSeconds: age.map { now.seconds - min($0, now.seconds) } ?? 0,
            overdue: gracePeriods?.overdueAddresses(of: report.guest.id.vmid, at: now.instant)
                ?? [],
            ports: keepsHeard ? course.host?.heard ?? [:] : nil,
            hints: keepsNeighbours ? course.host?.neighbours ?? [:] : nil,
            mayAsk: asksGuests, nowSeconds: now.seconds,
            boot: gracePeriods == nil ? .over : course.boot(at: now.instant))
    }

    /// Chooses the addresses of the drafts. This is apart from `draft`, since it holds the state.
    mutating func reports(
        of drafts: [AddressFacts], in state: borrowing ReplicatedState,
        at now: ContinuousClock.Instant
    ) -> [GuestReport] {
        var judge = HearingJudge(copy state)
        var reports: [GuestReport] = []
        for var facts in drafts {
            // A command that reads the guests once cannot wait for what is missing.
            if gracePeriods == nil, facts.report.addresses == .observed { facts.known = nil }
            let choice = AddressChoice(facts, judge: &judge)
            reports.append(choice.report)
            remember(choice, of: choice.report.guest.id.vmid, at: now)
        }
        return reports
    }

    private mutating func remember(
        _ choice: AddressChoice, of vmid: UInt32, at now: ContinuousClock.Instant
    ) {
        guard let course = courses[vmid] else { return }
        gracePeriods?.note(missing: choice.missing, of: vmid, at: now)
        let guest = choice.report.guest
        let awaitsBoot = guest.isBooting || keepsHeard && !guest.hasBeenObserved
        gracePeriods?.note(bootSince: awaitsBoot ? course.bootedAt : nil, of: vmid, at: now)
        orders[vmid] = choice.orders.count == 0 || course.host == nil ? nil : choice.orders
        let isNeeded =
            course.host != nil || course.ranBeforeBackup || gracePeriods?.runs(for: vmid) ?? false
        // A fact that has come since the draft is still to be merged.
        if !isNeeded, course.isMerged { courses[vmid] = nil }
    }

    /// The facts in one report, each part from the source that knows it best.
    private func literalReport(_ course: GuestCourse, _ known: Guest?, isGone: Bool) -> GuestReport?
    {
        // A configuration without an identity is no other guest.
        let identity = { (id: GuestID, kind: Guest.Kind) -> GuestID in
            guard id.incarnation.isEmpty, !isGone, let known, known.kind == kind else { return id }
            return known.id
        }
        var reported = course.reported
        if let guest = reported?.guest, !guest.isStub {
            reported?.guest.id = identity(guest.id, guest.kind)
        }
        guard let host = course.host ?? course.file?.guest else { return reported }
        var builder = builder
        if course.host == nil, let node = course.file?.node { builder.node = node }
        let configuration = builder.configuration(of: host)
        var id = builder.id(of: host, configuration)
        if configuration.name != nil || !configuration.interfaces.isEmpty {
            id = identity(id, host.kind)
        }
        let before = known?.id == id ? known : nil
        return course.host == nil
            ? builder.configured(host, as: id, configuration, known: before)
            : builder.report(of: host, as: id, configuration, beside: reported, known: before)
    }
}

extension Guest {
    /// This guest as it was, with a lock under which the cluster changes nothing else.
    fileprivate func restored(under stub: Guest) -> GuestReport {
        var guest = self
        guest.lock = stub.isInTransition ? stub.lock : "create"
        guest.node = stub.node
        return GuestReport(guest: guest, addresses: .unknown(reason: .locked))
    }
}

extension GuestReport {
    /// The report without pipam's own tags, which must not select, trust or change a guest.
    package var withoutAddressTags: GuestReport {
        var report = self
        report.guest.tags.removeAll { AddressTag(tag: $0) != nil }
        return report
    }
}

extension GuestNotesReader {
    /// The report with the settings from the guest's notes.
    package func applied(to report: GuestReport) -> GuestReport {
        let reading = read(report.guest.comment)
        var report = report
        report.guest.settings = reading.settings
        report.guest.settingsProblem = reading.problem
        return report
    }
}
