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

    private static let packagedPath = "/run/pipam-observer/socket"
    private static let idleInterval = Duration.seconds(30)
    private static let retryInterval = Duration.seconds(1)
    /// An empty assignment, since this task reports only its own host's guests.
    private static let assignment = WatchAssignment(
        node: "", others: [], silent: [], isLeader: false)

    /// The state kept between iterations of the loop.
    struct Progress {
        var hadAuthority = false
        /// The guests that Proxmox's files lacked when they were last read.
        var missing: Set<GuestID> = []
        /// The cluster's feature level and pre-restore ID when all guests were last reported. If
        /// either changes, all are reported again: a higher level stores more about each guest, and
        /// a restore adds to what the cluster knows.
        var era: (level: UInt32, former: ClusterID?) = (0, nil)
        /// When to next check that the cluster state places all local guests on this host.
        var nextReview = ContinuousClock.now
        /// The log index at which the VMs to listen to were last chosen.
        var listenedIndex: UInt64?
        /// The log index at which the guests with competing addresses were last reported.
        var changeChecksIndex: UInt64?
        /// Whether the last proposal changed a guest in the cluster state.
        var hasChanged = false
        var endings = EndingWatch()
        var routers = HostRouters()
    }

    /// Reports this host's guests to the cluster until the task is cancelled.
    package func run() async {
        guard let path = expectedPath else { return }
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
        view.bridges.hearRouters(configuration.listensToGuests == true)
        view.bridges.hearAllVLANs(configuration.hearsAllVLANs)
        view.bridges.use(connection)
        defer { view.bridges.use(nil) }
        var progress = Progress()
        var isRepeating = false
        while !Task.isCancelled {
            let isDone = await turn(&progress)
            if isDone { stateStore.failures.clear(.reportingOwnGuests) }
            if let vmids = await vmsToListenTo(&progress) { connection.listen(to: vmids) }
            connection.hold(proposer.orders)
            // A report may have freed the address that another guest of this host waits for.
            isRepeating =
                !isRepeating && isDone && progress.hasChanged
                && !proposer.guestsWithChangeChecks.isEmpty
            if isRepeating { continue }
            await view.signal.wait(until: isDone ? nextTurn(progress) : .now + Self.retryInterval)
        }
        withExtendedLifetime(connection) {}
    }

    /// The path of the observer's socket; `nil` if none is configured and this is not a Proxmox
    /// host.
    package var expectedPath: String? {
        let isProxmox = FileContent.exists(Configuration.Cluster.proxmoxRoot)
        return configuration.observerSocket ?? (isProxmox ? Self.packagedPath : nil)
    }

    private func nextTurn(_ progress: Progress) -> ContinuousClock.Instant {
        let idle = Beat.next(every: Self.idleInterval)
        let ends = progress.hadAuthority ? view.withValues { $0.authorityEnds } : nil
        return min(idle, ends ?? idle)
    }

    /// Reports changes; `false` if the cluster did not accept them.
    func turn(_ progress: inout Progress) async -> Bool {
        let now = ContinuousClock.now
        let others = await guestsToReportAgain(&progress, now)
        let isFirst = !progress.hadAuthority
        let heard = view.withValues { values in
            if isFirst { values.changesPlaces = true }
            return values.drainFindings(
                besides: isFirst ? Set(values.picture.guests.keys) : others, at: now)
        }
        updateStatus(heardAny: heard != nil)
        guard heard != nil || progress.hadAuthority else { return await reportSilence() }
        progress.hadAuthority = heard != nil
        var findings = heard ?? Findings(time: now, hostNews: .silent)
        if await stateStore.lead.isOurs { findings.sdn = view.sdn(at: now) }
        findings.links?.hearing = hearing
        findings.links?.addRouters(progress.routers.current())
        if configuration.listensToGuests == true, let links = findings.links {
            findings.links = await progress.endings.addingPrefixes(to: links, of: self)
        }
        let missing = await missingGuests(by: findings)
        if configuration.proxmox.urls.isEmpty { findings.gone = missing ?? [] }
        do throws(StateStoreError) {
            progress.hasChanged = try await !proposer.propose(findings, assignment: Self.assignment)
                .changed
                .isEmpty
            // Not before the report: the API's proof does not count while the host has the guest.
            if let missing { requestProof(of: missing, &progress) }
            return true
        } catch {
            stateStore.failures.setGuestsNotRecorded(error, by: .reportingOwnGuests)
            logger.debug("cannot report this host's guests to the cluster: \(error), trying again")
            if missing?.isEmpty == false { view.withValues { $0.changesPlaces = true } }
            return false
        }
    }

    /// Returns this host's guests that Proxmox's files no longer list; `nil` if the list is as
    /// before. Without an API they count as gone.
    private func missingGuests(by findings: Findings) async -> [GuestID]? {
        guard case .heard(let node, _, let places?)? = findings.hostNews else { return nil }
        // A replica that is catching up may not have the deleted guest yet, so check again later.
        if !proposer.isCurrent { view.withValues { $0.changesPlaces = true } }
        return await stateStore.read { state in
            state.guests(missingFrom: places) { $0 == node }
        }
    }

    /// Has the API prove that guests are gone, once for each. By itself it would not miss a guest
    /// that came and went between two of its polls.
    private func requestProof(of missing: [GuestID], _ progress: inout Progress) {
        if !progress.missing.isSuperset(of: missing) { view.withValues { $0.missesGuests = true } }
        progress.missing = Set(missing)
    }

    private var hearing: HostLinks.Hearing {
        guard configuration.hearsDevices else { return .off }
        return view.withValues { values in
            if values.silence != nil { return .observerDown }
            if values.picture.listeningProblem != nil { return .failed }
            return configuration.hearsAllVLANs ? .allVLANs : .ownVLANs
        }
    }

    /// If the observer is down, reports that this host cannot discover devices. Returns `false` if
    /// the report failed.
    private func reportSilence() async -> Bool {
        let (isSilent, named) = view.withValues { ($0.silence != nil, $0.picture.node) }
        let node = named.isEmpty ? configuration.cluster.node ?? LocalHost.name() : named
        guard isSilent else { return true }
        // Catch up with the log first: the links are replaced as a whole, so a stale copy would
        // overwrite newer data.
        do { try await proposer.catchUp() } catch { return false }
        guard var links = await stateStore.read({ $0.links[node] }), links.hearing != hearing
        else { return true }
        links.hearing = hearing
        let findings = Findings(time: .now, links: links)
        return (try? await proposer.propose(findings, assignment: Self.assignment)) != nil
    }

    /// Returns the local VMs whose traffic may be captured: those not ignored, hidden or filtered
    /// out. `nil` means that the current selection stays.
    private func vmsToListenTo(_ progress: inout Progress) async -> Set<UInt32>? {
        guard configuration.listensToGuests == true else { return [] }
        let index = await stateStore.read(\.index)
        guard progress.hadAuthority, index != progress.listenedIndex else { return nil }
        progress.listenedIndex = index
        let vms = view.withValues {
            $0.picture.guests.values.filter { $0.kind == .qemu }.map(\.vmid)
        }
        return await stateStore.read { state in Set(vms.filter { state.mayCaptureTraffic(of: $0) })
        }
    }

    /// Returns the guests to report even though the observer saw no change. After a new feature
    /// level or a restore, that is all of them. Otherwise it is those whose addresses may have
    /// ended or are contested and, periodically, those that the state does not place on this host
    /// or that have `needsReview`.
    private func guestsToReportAgain(
        _ progress: inout Progress, _ now: ContinuousClock.Instant
    ) async -> Set<UInt32> {
        let (era, index) = await stateStore.read { (($0.level, $0.formerCluster), $0.index) }
        let isNewEra = era != progress.era
        var vmids = await progress.endings.guestsToReport(of: self, at: index)
        if index != progress.changeChecksIndex { vmids.formUnion(proposer.guestsWithChangeChecks) }
        progress.changeChecksIndex = index
        guard isNewEra || now >= progress.nextReview else { return vmids }
        progress.era = era
        progress.nextReview = now + Self.idleInterval
        let (node, guests) = view.withValues { ($0.picture.node, Set($0.picture.guests.keys)) }
        if isNewEra { return guests }
        return await stateStore.read { state in
            guests.filter { vmid in
                guard let guest = state.guest(numbered: vmid)?.guest else { return true }
                return guest.node != node || guest.needsReview
            }
        }.union(vmids)
    }

    /// Updates the observer's status, and logs changes of it.
    private func updateStatus(heardAny: Bool) {
        let reason = view.problem
        let hasAPI = !parts.current.source.isOff
        let problems = reason.map { [Problem.observerDown(reason: $0, hasAPI: hasAPI)] }
        let isChanged = parts.set(problems ?? [], of: .observer)
        let captureProblem = view.withValues { $0.picture.listeningProblem }
        parts.set(captureProblem.map { [.listeningFailed(reason: $0)] } ?? [], of: .listening)
        parts.set(view.withValues { $0.picture.excesses }, of: .hostLimits)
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

extension HostPicture {
    /// The problems of what the observer has left out.
    var excesses: [Problem] {
        (sdn.layout?.exceedsLimit == true ? [.tooManySubnets] : [])
            + (links?.exceedsLimit == true ? [.tooManyHostAddresses(on: node)] : [])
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
    var needsReview: Bool {
        interfaces.contains { nic in
            nic.heard.contains { $0.evidence > .reply && !nic.has($0.address) }
                || nic.silent.contains { $0.isIPv6 }
                || runState == .stopped && nic.hasIPv6Lease
        }
    }
}
