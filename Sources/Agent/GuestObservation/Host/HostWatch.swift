package import AgentStatus
import ClusterMembership
import ClusterState
package import ConfigurationFiles
import GuardedFiles
import HostNetwork
import Inventory
package import Logging
import Problems
import Proxmox
package import StateStorage
import Threads

/// Receives this host's guests from `pipam-observer`, and proposes each change to the cluster.
package struct HostWatch: Sendable {
    let view: HostView
    let configuration: Configuration
    let proposer: GuestProposer
    let stateStore: StateStore
    let parts: PartStatus
    let logger: Logger

    /// Creates the watch; `run` connects to the observer.
    package init(
        view: HostView, configuration: Configuration, proposer: GuestProposer,
        stateStore: StateStore, parts: PartStatus, logger: Logger
    ) {
        self.view = view
        self.configuration = configuration
        self.proposer = proposer
        self.stateStore = stateStore
        self.parts = parts
        self.logger = logger
    }

    private static let defaultSocketPath = "/run/pipam-observer/socket"
    private static let idleInterval = Duration.seconds(30)
    private static let retryInterval = Duration.seconds(1)
    /// An empty assignment, since this task reports only its own host's guests.
    private static let assignment = WatchAssignment(
        node: "", others: [], silent: [], isLeader: false)

    struct LoopState {
        var wasAuthoritative = false
        /// The guests that Proxmox's files lacked when they were last read.
        var missing: Set<GuestID> = []
        /// The cluster's feature level and pre-restore ID when all guests were last reported. If
        /// either changes, all are reported again: a higher level stores more about each guest, and
        /// a restore adds to what the cluster knows.
        var lastFullReport: (level: UInt32, former: ClusterID?) = (0, nil)
        /// When to next check that the cluster state places all local guests on this host.
        var nextLocationCheck = ContinuousClock.now
        /// The log index at which the VMs to listen to were last chosen.
        var capturedVMsLogIndex: UInt64?
        /// The log index at which the guests with competing addresses were last reported.
        var changeChecksLogIndex: UInt64?
        /// Whether the last proposal changed a guest in the cluster state.
        var hasChanged = false
        var expiryWatch = AddressExpiryWatch()
        var routers = KernelRouterCache()
    }

    /// Reports this host's guests to the cluster until the task is cancelled.
    package func run() async {
        guard let path = socketPath else { return }
        if parts.current.host == nil { parts.update { $0.host = .init() } }
        let view = view
        let connection: ObserverConnection
        do throws(HostNetworkError) {
            connection = try ObserverConnection(
                path: path, requests: configuration.usesNeighbours ? [.neighbours] : []
            ) { view.apply($0) }
        } catch {
            logger.error("cannot read this host's guests: \(error)")
            let hasAPI = !parts.current.source.isOff
            parts.set([.observerDown(reason: "\(error)", hasAPI: hasAPI)], of: .observer)
            return
        }
        view.bridges.setCapturesRouterAdvertisements(configuration.listensToGuests == true)
        view.bridges.setCapturesAllVLANs(configuration.hearsAllVLANs)
        view.bridges.setConnection(connection)
        defer { view.bridges.setConnection(nil) }
        var progress = LoopState()
        var isRepeating = false
        while !Task.isCancelled {
            let isDone = await reportChanges(&progress)
            if isDone { stateStore.failures.clear(.reportingOwnGuests) }
            if let vmids = await vmsToCapture(&progress) { connection.listen(to: vmids) }
            connection.setPortChecks(proposer.portChecks)
            // A report may have freed the address that another guest of this host waits for.
            isRepeating =
                !isRepeating && isDone && progress.hasChanged
                && !proposer.guestsWithChangeChecks.isEmpty
            if isRepeating { continue }
            await view.signal.wait(until: isDone ? nextWakeUp(progress) : .now + Self.retryInterval)
        }
        withExtendedLifetime(connection) {}
    }

    /// The path of the observer's socket; `nil` if none is configured and this is not a Proxmox
    /// host.
    package var socketPath: String? {
        let isProxmox = FileContent.exists(Configuration.Cluster.proxmoxRoot)
        return configuration.observerSocket ?? (isProxmox ? Self.defaultSocketPath : nil)
    }

    /// The VMID of a guest that the observer reports by its number.
    func vmid(_ number: UInt32) -> VMID { VMID(number, at: proposer.site) }

    private func nextWakeUp(_ progress: LoopState) -> ContinuousClock.Instant {
        let idle = Beat.next(every: Self.idleInterval)
        let ends = progress.wasAuthoritative ? view.withValues { $0.authoritativeUntil } : nil
        return min(idle, ends ?? idle)
    }

    /// Reports changes; `false` if the cluster did not accept them.
    func reportChanges(_ progress: inout LoopState) async -> Bool {
        let now = ContinuousClock.now
        let others = await guestsToReportAgain(&progress, now)
        let isFirst = !progress.wasAuthoritative
        let heard = view.withValues { values in
            if isFirst { values.haveLocationsChanged = true }
            return values.drainObservations(
                besides: isFirst ? Set(values.observed.guests.keys) : others, at: now)
        }
        updateStatus(heardAny: heard != nil)
        guard heard != nil || progress.wasAuthoritative else { return await reportObserverDown() }
        progress.wasAuthoritative = heard != nil
        var findings = heard ?? Observations(time: now, observerStatus: .silent)
        if await stateStore.reportsForSite { findings.sdn = view.sdn(at: now) }
        findings.links?.hearing = captureStatus
        findings.links?.addRouters(progress.routers.current())
        if configuration.listensToGuests == true, let links = findings.links {
            findings.links = await progress.expiryWatch.addingPrefixes(to: links, of: self)
        }
        let missing = await missingGuests(by: findings)
        if configuration.proxmox.urls.isEmpty { findings.gone = missing ?? [] }
        do throws(StateStoreError) {
            progress.hasChanged = try await !proposer.propose(findings, assignment: Self.assignment)
                .changed
                .isEmpty
            // Not before the report: the API's proof does not count while the host has the guest.
            if let missing { requestDeletionCheck(of: missing, &progress) }
            return true
        } catch {
            stateStore.failures.setGuestsNotRecorded(error, by: .reportingOwnGuests)
            logger.debug("cannot report this host's guests to the cluster: \(error), trying again")
            if missing?.isEmpty == false { view.withValues { $0.haveLocationsChanged = true } }
            return false
        }
    }

    /// Returns this host's guests that Proxmox's files no longer list; `nil` if the list is as
    /// before. Without an API they count as gone.
    private func missingGuests(by findings: Observations) async -> [GuestID]? {
        guard case .reporting(let node, _, let locations?)? = findings.observerStatus else {
            return nil
        }
        // A replica that is catching up may not have the deleted guest yet, so check again later.
        if !proposer.isCaughtUp { view.withValues { $0.haveLocationsChanged = true } }
        return await stateStore.read { state in
            state.guests(missingFrom: locations, at: proposer.site) { $0 == node }
        }
    }

    /// Has the API prove that guests are gone, once for each. By itself it would not miss a guest
    /// that came and went between two of its polls.
    private func requestDeletionCheck(of missing: [GuestID], _ progress: inout LoopState) {
        if !progress.missing.isSuperset(of: missing) {
            view.withValues { $0.hasMissingGuests = true }
        }
        progress.missing = Set(missing)
    }

    private var captureStatus: HostLinks.Hearing {
        guard configuration.hearsDevices else { return .off }
        return view.withValues { values in
            if values.disconnectReason != nil { return .observerDown }
            if values.observed.listeningProblem != nil { return .failed }
            return configuration.hearsAllVLANs ? .allVLANs : .ownVLANs
        }
    }

    /// If the observer is down, reports that this host cannot discover devices. Returns `false` if
    /// the report failed.
    private func reportObserverDown() async -> Bool {
        let (isSilent, named) = view.withValues { ($0.disconnectReason != nil, $0.observed.node) }
        let node = named.isEmpty ? configuration.cluster.node ?? LocalHost.name() : named
        guard isSilent else { return true }
        // Catch up with the log first: the links are replaced as a whole, so a stale copy would
        // overwrite newer data.
        do { try await proposer.catchUp() } catch { return false }
        guard var links = await stateStore.read({ $0.links[HostID(node, at: proposer.site)] }),
            links.hearing != captureStatus
        else { return true }
        links.hearing = captureStatus
        let findings = Observations(time: .now, links: links)
        return (try? await proposer.propose(findings, assignment: Self.assignment)) != nil
    }

    /// Returns the local VMs whose traffic may be captured: those not ignored, hidden or filtered
    /// out. `nil` means that the current selection stays.
    private func vmsToCapture(_ progress: inout LoopState) async -> Set<UInt32>? {
        guard configuration.listensToGuests == true else { return [] }
        let index = await stateStore.read(\.index)
        guard progress.wasAuthoritative, index != progress.capturedVMsLogIndex else { return nil }
        progress.capturedVMsLogIndex = index
        let vms = view.withValues {
            $0.observed.guests.values.filter { $0.kind == .qemu }.map(\.vmid)
        }
        return await stateStore.read { state in
            Set(vms.filter { state.mayCaptureTraffic(of: vmid($0)) })
        }
    }

    /// Returns the guests to report even though the observer saw no change. After a new feature
    /// level or a restore, that is all of them. Otherwise it is those whose addresses may have
    /// ended or have a change check and, periodically, those that the state does not place on this
    /// host or that have `needsPeriodicCheck`.
    private func guestsToReportAgain(
        _ progress: inout LoopState, _ now: ContinuousClock.Instant
    ) async -> Set<UInt32> {
        let (era, index) = await stateStore.read { (($0.level, $0.formerCluster), $0.index) }
        let isNewEra = era != progress.lastFullReport
        var vmids = await progress.expiryWatch.guestsToReport(of: self, at: index)
        if index != progress.changeChecksLogIndex {
            vmids.formUnion(proposer.guestsWithChangeChecks)
        }
        progress.changeChecksLogIndex = index
        guard isNewEra || now >= progress.nextLocationCheck else { return vmids }
        progress.lastFullReport = era
        progress.nextLocationCheck = now + Self.idleInterval
        let (node, guests) = view.withValues { ($0.observed.node, Set($0.observed.guests.keys)) }
        if isNewEra { return guests }
        return await stateStore.read { state in
            guests.filter { number in
                guard let guest = state.guest(numbered: vmid(number))?.guest else { return true }
                return guest.node != node || guest.needsPeriodicCheck
            }
        }.union(vmids)
    }

    /// Updates the observer's status, and logs changes of it.
    private func updateStatus(heardAny: Bool) {
        let reason = view.problem
        let hasAPI = !parts.current.source.isOff
        let problems = reason.map { [Problem.observerDown(reason: $0, hasAPI: hasAPI)] }
        let isChanged = parts.set(problems ?? [], of: .observer)
        let captureProblem = view.withValues { $0.observed.listeningProblem }
        parts.set(captureProblem.map { [.listeningFailed(reason: $0)] } ?? [], of: .listening)
        parts.set(view.withValues { $0.observed.limitProblems(at: proposer.site) }, of: .hostLimits)
        if let reason {
            guard isChanged else { return }
            logger.warning(
                "pipam-observer does not report this host's guests: \(reason), trying again")
        } else if heardAny {
            if isChanged || parts.current.host?.lastHeardSeconds == nil {
                logger.notice("this host reports its own guests")
            }
            parts.update { $0.host = .init(lastHeardSeconds: WallClock.nowSeconds()) }
        }
    }
}

extension ObservedHost {
    /// The problems of what the observer has left out.
    func limitProblems(at site: SiteID) -> [Problem] {
        (sdn.layout?.exceedsLimit == true ? [.tooManySubnets] : [])
            + (links?.exceedsLimit == true
                ? [.tooManyHostAddresses(on: "\(HostID(node, at: site))")] : [])
    }
}

extension HostLinks {
    /// Sets `routers` to those of the given addresses that are in one of the host's networks.
    fileprivate mutating func addRouters(_ all: @autoclosure () -> [IPAddress]) {
        let networks = links.flatMap(\.addresses).map(\.network)
        guard !networks.isEmpty else { return }
        routers = Array(
            all().filter { router in networks.contains { $0.contains(router) } }.prefix(
                HostLink.maximumAddresses))
    }
}

extension Guest {
    /// Whether the guest's addresses can change without an event from the observer. A heard address
    /// may become free, a silent one may no longer be the guest's last, and a lease that outlasts
    /// its prefix may expire.
    var needsPeriodicCheck: Bool {
        interfaces.contains { nic in
            nic.heard.contains { $0.evidence > .reply && !nic.has($0.address) }
                || nic.silent.contains { $0.isIPv6 }
                || runState == .stopped && nic.hasIPv6Lease
        }
    }
}
