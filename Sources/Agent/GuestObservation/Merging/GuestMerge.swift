import ClusterState
package import ConfigurationFiles
import HostNetwork
package import Inventory
import ProxmoxGuests

/// Merges the data from the observer, the Proxmox API and the guests' configuration files with the
/// cluster state, into one report per guest.
///
///     add(findings) ──> the VMIDs concerned ──> draft(of:known:) for each ──> reports(of:in:)
///
/// It has no clock and does no I/O. It keeps the facts about this host's guests, and those about
/// others only while it may need them again.
package struct GuestMerge: Sendable {
    private var builder: GuestReportBuilder
    private let usesNeighbourTable: Bool
    private let usesCapture: Bool
    private let probesGuests: Bool
    /// Whether this host is configured to export guests' notes to NetBox; `nil` if it does not say.
    let exportsNotes: Bool?
    private var gracePeriods: GracePeriods?
    private let notes = GuestNotesReader()
    private let ownsAddressTags: Bool
    private var histories: [UInt32: GuestHistory] = [:]
    /// Each guest's node according to Proxmox's files; `nil` while the observer is not reporting.
    private var locations: GuestLocations?
    /// The value of `locations` before a configuration reload, kept until the observer reports
    /// again.
    private var locationsBeforeReload: GuestLocations?
    /// The address checks to request from the observer, keyed by VMID.
    private(set) var portChecks: [UInt32: PortChecks] = [:]

    /// Creates an empty merge. `isOnce` is for commands that read the guests once, and cannot wait
    /// for the end of a grace period.
    package init(_ configuration: Configuration, site: SiteID, isOnce: Bool = false) {
        builder = GuestReportBuilder(
            site: site, node: "", routingDomains: configuration.proxmox.routingDomains,
            zones: [:])
        usesNeighbourTable = isOnce || configuration.usesNeighbours
        usesCapture = isOnce || configuration.listensToGuests == true
        probesGuests = configuration.asksGuests == true
        ownsAddressTags = configuration.writesAddressTags != nil
        exportsNotes = configuration.sendsNotes
        gracePeriods = isOnce ? nil : GracePeriods()
    }

    /// Carries boot times over a configuration reload, so that booting VMs keep their grace period.
    mutating func resume(from former: GuestMerge, at now: ContinuousClock.Instant) {
        histories = former.histories.compactMapValues { $0.afterReload(at: now) }
        locationsBeforeReload = former.locations ?? former.locationsBeforeReload
    }

    /// The routing domains of the configuration, by bridge, VLAN, vnet or zone.
    var routingDomains: [String: RoutingDomain] { builder.routingDomains }

    /// The site whose guests are merged. All numbers here are VMIDs at that site.
    var site: SiteID { builder.site }

    /// The guests with competing addresses on a NIC. The outcome depends on other guests'
    /// addresses.
    var guestsWithChangeChecks: Set<UInt32> {
        Set(portChecks.filter { !$0.value.changeChecks.isEmpty }.keys)
    }

    /// When the next grace period ends, which may change a report; `nil` if none is running.
    var nextExpiry: ContinuousClock.Instant? { gracePeriods?.nextExpiry }

    /// Returns the guests to report again because a grace period has ended.
    func due(at now: ContinuousClock.Instant) -> Set<UInt32> { gracePeriods?.due(at: now) ?? [] }

    /// Stores the facts. Returns the guests to report, and those that count as gone.
    mutating func add(_ findings: Observations) -> (vmids: [UInt32], gone: [GuestID]) {
        var vmids: Set<UInt32> = []
        let hasListed = locations != nil
        let locationsBeforeReload = locationsBeforeReload
        if findings.observerStatus != nil { self.locationsBeforeReload = nil }
        switch findings.observerStatus {
        case .reporting(let node, let zones, let new)?:
            builder.node = node
            builder.zones = zones
            locations = new ?? locations
        case .silent?:
            vmids = dropObserverData()
        case nil: break
        }
        for fact in findings.facts where !isOutdated(fact) {
            let isNew =
                hasListed || locationsBeforeReload.map { $0.nodes[fact.vmid] == nil } ?? false
            histories[fact.vmid, default: GuestHistory(isNewOnHost: isNew)].record(
                fact, at: findings.time)
            vmids.insert(fact.vmid)
        }
        let gone = findings.gone.filter { histories[$0.vmid.number]?.host == nil }
        for id in gone where !vmids.contains(id.vmid.number) { forget(id.vmid.number) }
        return (vmids.sorted(), gone)
    }

    /// Whether this is a stale API report, which places a guest on this host although Proxmox's
    /// files place it on another.
    private func isOutdated(_ fact: GuestFact) -> Bool {
        guard case .api(let report, _) = fact, report.guest.node == builder.node,
            histories[fact.vmid]?.host == nil
        else { return false }
        return locations?.nodes[fact.vmid].map { $0 != builder.node } ?? false
    }

    /// Drops the observer's data and falls back to the API. Returns the VMIDs whose data was
    /// dropped.
    private mutating func dropObserverData() -> Set<UInt32> {
        locations = nil
        let own = histories.filter { $0.value.host != nil }
        for (vmid, history) in own {
            forget(vmid)
            guard let api = history.api else { continue }
            histories[vmid, default: GuestHistory()]
                .record(.api(api.report, polledAt: api.polledAt), at: api.time)
        }
        return Set(own.keys)
    }

    /// Handles reports that did not reach the cluster, and returns the local guests to retry. Facts
    /// about other hosts' guests are dropped, since they may be stale by the next attempt.
    mutating func recordFailedProposal(_ vmids: some Sequence<UInt32>) -> [UInt32] {
        vmids.filter { vmid in
            if histories[vmid]?.host == nil { forget(vmid) }
            return histories[vmid] != nil
        }
    }

    private mutating func forget(_ vmid: UInt32) {
        histories[vmid] = nil
        portChecks[vmid] = nil
        gracePeriods?.end(of: vmid)
    }

    /// Builds a guest's report and collects the evidence from which its addresses will be chosen.
    /// Returns `nil` if the cluster's record should be left as it is.
    ///
    /// - Parameter known: the guest that the cluster has under the VMID.
    /// - Parameter isGone: that guest was destroyed.
    mutating func draft(
        of vmid: UInt32, known: Guest?, isGone: Bool, at moment: Moment
    ) -> AddressFacts? {
        let now = moment.instant
        guard var history = histories[vmid],
            var report = combinedReport(history, known, isGone: isGone)
        else {
            forget(vmid)
            return nil
        }
        let before = known?.id == report.guest.id ? known : nil
        // After a migration the new host reports the guest, even if this one still has facts.
        let hasLeft =
            history.wasOnReportedNode && before.map { $0.node != report.guest.node } ?? false
        if hasLeft, history.host != nil, report.guest.lock == "migrate" { return nil }
        let phase = history.phase(of: report, after: known, isGone: isGone)
        if phase == .gone || hasLeft && history.host == nil && history.isMerged {
            if history.host == nil { forget(vmid) }
            return nil
        }
        if phase == .restoring, let known { report = known.restored(under: report.guest) }
        if ownsAddressTags { report = report.withoutAddressTags }
        if phase == .stoppedDuringBackup {
            report.guest.runState = .stopped
            report.addresses = .unknown(reason: .stopped)
        }
        gracePeriods?.apply(to: &report, in: phase, known: before, at: now)
        history.wasOnReportedNode = before?.node == report.guest.node
        history.isMerged = true
        // Assume that the guest agent answered just now: traffic captured before pipam's agent
        // started may be older than its last answer.
        if before?.hasBeenObserved ?? false { history.agentSeenAt = history.agentSeenAt ?? now }
        history.updateBootTime(of: report.guest, after: before, on: builder.node, at: now)
        histories[vmid] = history
        return facts(of: report, known: before, history, at: moment)
    }

    private func facts(
        of report: GuestReport, known: Guest?, _ history: GuestHistory, at now: Moment
    )
        -> AddressFacts
    {
        let age = history.agentSeenAt.map {
            UInt64(clamping: (now.instant - $0).components.seconds)
        }
        return AddressFacts(
            report: notes.applied(to: report), stored: known,
            agentSeenSeconds: age.map { now.seconds - min($0, now.seconds) } ?? 0,
            overdueFamilies: gracePeriods?.overdueAddresses(
                of: report.guest.id.vmid.number, at: now.instant)
                ?? [],
            ports: usesCapture ? history.host?.heard ?? [:] : nil,
            neighbourAddresses: usesNeighbourTable ? history.host?.neighbours ?? [:] : nil,
            mayProbe: probesGuests, nowSeconds: now.seconds,
            boot: gracePeriods == nil ? .finished : history.boot(at: now.instant))
    }

    /// Chooses the addresses of the drafts, and returns the finished reports. It is separate from
    /// `draft` because only this step needs to hold the replicated state.
    mutating func reports(
        of drafts: [AddressFacts], in state: borrowing ReplicatedState,
        at now: ContinuousClock.Instant
    ) -> [GuestReport] {
        var validator = HeardAddressValidator(copy state)
        var reports: [GuestReport] = []
        for var facts in drafts {
            // A one-shot command cannot wait out a grace period, so it ignores earlier addresses.
            if gracePeriods == nil, facts.report.addresses == .observed { facts.stored = nil }
            let choice = GuestAddressSelection(facts, validator: &validator)
            reports.append(choice.report)
            updateTimersAndChecks(choice, of: choice.report.guest.id.vmid.number, at: now)
        }
        return reports
    }

    private mutating func updateTimersAndChecks(
        _ choice: GuestAddressSelection, of vmid: UInt32, at now: ContinuousClock.Instant
    ) {
        guard let history = histories[vmid] else { return }
        gracePeriods?.updateFamilies(missing: choice.missingFamilies, of: vmid, at: now)
        let guest = choice.report.guest
        let awaitsBoot = guest.isBooting || usesCapture && !guest.hasBeenObserved
        gracePeriods?.scheduleEndOfBoot(
            bootSince: awaitsBoot ? history.bootedAt : nil, of: vmid, at: now)
        portChecks[vmid] =
            choice.portChecks.count == 0 || history.host == nil ? nil : choice.portChecks
        let isNeeded =
            history.host != nil || history.ranBeforeBackup
            || gracePeriods?.isRunning(for: vmid) ?? false
        // Keep the entry if a fact has arrived since the draft and still has to be merged.
        if !isNeeded, history.isMerged { histories[vmid] = nil }
    }

    /// Combines the facts into one report, taking each part from its most reliable source. The
    /// caller still has to allow for backups, restores and grace periods.
    private func combinedReport(_ history: GuestHistory, _ known: Guest?, isGone: Bool)
        -> GuestReport?
    {
        // A configuration without an incarnation ID is taken to be the known guest, not a new one.
        let identity = { (id: GuestID, kind: Guest.Kind) -> GuestID in
            guard id.incarnation.isEmpty, !isGone, let known, known.kind == kind else { return id }
            return known.id
        }
        var reported = history.currentAPIReport
        if let guest = reported?.guest, !guest.isStub {
            reported?.guest.id = identity(guest.id, guest.kind)
        }
        guard let host = history.host ?? history.file?.guest else { return reported }
        var builder = builder
        if history.host == nil, let node = history.file?.node { builder.node = node }
        let configuration = builder.configuration(of: host)
        var id = builder.id(of: host, configuration)
        if configuration.name != nil || !configuration.interfaces.isEmpty {
            id = identity(id, host.kind)
        }
        let before = known?.id == id ? known : nil
        return history.host == nil
            ? builder.configurationOnlyReport(host, as: id, configuration, known: before)
            : builder.report(of: host, as: id, configuration, beside: reported, known: before)
    }
}

extension Guest {
    /// Returns the report to use during a restore: the guest as it was known, on the stub's node,
    /// with a lock that keeps the cluster from changing anything else.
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
