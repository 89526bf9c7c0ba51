package import AgentStatus
import ClusterMembership
import ClusterState
package import ConfigurationFiles
import GuardedFiles
import HostNetwork
package import Inventory
package import Logging
import Problems
import Proxmox
import ProxmoxGuests
package import StateStorage
import Threads

/// Proposes reports about this host's guests as soon as something changes. Nothing else proposes
/// them; what the API knows about them is part of these reports.
package struct HostWatch: Sendable {
    let view: HostView
    let configuration: Configuration
    let cluster: ClusterID
    let stateStore: StateStore
    let parts: PartStatus
    let logger: Logger

    /// Does not connect to the observer before `run`.
    package init(
        view: HostView, configuration: Configuration, cluster: ClusterID, stateStore: StateStore,
        parts: PartStatus, logger: Logger
    ) {
        self.view = view
        self.configuration = configuration
        self.cluster = cluster
        self.stateStore = stateStore
        self.parts = parts
        self.logger = logger
    }

    private static let packagedPath = "/run/pipam-observer/socket"
    private static let idleInterval = Duration.seconds(30)
    private static let retryInterval = Duration.seconds(1)
    /// It reports its own guests only.
    private static let duty = WatchDuty(node: "", others: [], silent: [], isLeader: false)

    /// What is kept from one turn to the next.
    struct Progress {
        let notes = GuestNotesReader()
        var gracePeriods = GracePeriods()
        /// Guests whose reports the cluster has not accepted yet.
        var owed: Set<UInt32> = []
        var hadAuthority = false
        /// The cluster's level when all guests were last reported: at a higher level it stores more
        /// of them.
        var level: UInt32 = 0
        /// When to check next whether the state has all of this host's guests on this host.
        var nextReview = ContinuousClock.now
    }

    /// Reports until the task is cancelled.
    package func run() async {
        guard let path = expectedPath else { return }
        if parts.current.host == nil { parts.update { $0.host = .init() } }
        let view = view
        let connection: ObserverConnection
        do throws(HostNetworkError) {
            connection = try ObserverConnection(
                path: path, requests: configuration.takesNeighbours ? [.neighbours] : []
            ) { view.take($0) }
        } catch {
            logger.error("cannot read this host's guests: \(error)")
            return
        }
        var progress = Progress()
        while !Task.isCancelled {
            let isDone = await turn(&progress)
            await view.signal.wait(until: isDone ? nextTurn(progress) : .now + Self.retryInterval)
        }
        withExtendedLifetime(connection) {}
    }

    /// The observer's socket; `nil` on other hosts than those of Proxmox, unless the configuration
    /// names one.
    package var expectedPath: String? {
        let isProxmox = FileContent.exists(Configuration.Cluster.proxmoxRoot)
        return configuration.observerSocket ?? (isProxmox ? Self.packagedPath : nil)
    }

    private func nextTurn(_ progress: Progress) -> ContinuousClock.Instant {
        let idle = ContinuousClock.now + Self.idleInterval
        let ends = progress.hadAuthority ? view.withValues { $0.authorityEnds } : nil
        return [ends, progress.gracePeriods.nextReview].compactMap(\.self).reduce(idle, min)
    }

    /// Reports changes; `false` if the cluster did not accept them.
    func turn(_ progress: inout Progress) async -> Bool {
        let now = ContinuousClock.now
        let due = progress.gracePeriods.due(at: now)
        var others = progress.owed.union(due)
        others.formUnion(await guestsToReportAgain(&progress, now))
        let changes = view.withValues { HostChanges(taking: &$0, besides: others, at: now) }
        // Without a report nothing else ends these periods, and the next turn would come at once.
        progress.gracePeriods.end(of: due.subtracting(changes.guests.map(\.vmid)))
        updateStatus(heardAny: changes.isAuthority)
        guard changes.isAuthority else {
            // From now on the API's reports count, beginning with its last ones.
            defer { progress.hadAuthority = false }
            if await propose(Array(changes.reports.values), gone: []) { return true }
            view.withValues { $0.reports.merge(changes.reports) { newer, _ in newer } }
            return false
        }
        progress.hadAuthority = true
        let reports = await reports(of: changes, &progress, now)
        // If an API is configured, it decides which guests are gone.
        let isAlone = configuration.proxmox.urls.isEmpty
        let gone = await stateStore.read { state in
            guard isAlone, let places = changes.places else { return [GuestID]() }
            return state.guests(missingFrom: places) { $0 == changes.node }
        }
        let hasLinks = await propose(changes.links)
        let isTaken = await propose(reports, gone: gone) && hasLinks
        progress.owed = isTaken ? [] : Set(changes.guests.map(\.vmid))
        if !isTaken, changes.places != nil { view.withValues { $0.changesPlaces = true } }
        return isTaken
    }

    /// Guests to report although nothing changed: all after the level rose, and those that the
    /// state still has on their former host.
    private func guestsToReportAgain(
        _ progress: inout Progress, _ now: ContinuousClock.Instant
    ) async -> Set<UInt32> {
        let level = await stateStore.read(\.level)
        let isNewLevel = level != progress.level
        guard isNewLevel || now >= progress.nextReview else { return [] }
        progress.level = level
        progress.nextReview = now + Self.idleInterval
        let (node, guests) = view.withValues { ($0.picture.node, Set($0.picture.guests.keys)) }
        if isNewLevel { return guests }
        return await stateStore.read { state in
            guests.filter { state.guest(numbered: $0).map { $0.guest.node != node } ?? true }
        }
    }

    private func reports(
        of changes: HostChanges, _ progress: inout Progress, _ now: ContinuousClock.Instant
    ) async -> [GuestReport] {
        let builder = HostReport(
            cluster: cluster, node: changes.node,
            routingDomains: configuration.proxmox.routingDomains, zones: changes.zones,
            takesNeighbours: configuration.takesNeighbours)
        let guests = changes.guests.map { ($0, builder.configuration(of: $0)) }
        let ids = guests.map { builder.id(of: $0, $1) }
        let known = await stateStore.read { state in
            let guests = state.guests
            return ids.map { guests[$0]?.guest }
        }
        return zip(guests, known).map { found, known in
            let (host, configuration) = found
            let told = changes.reports[host.vmid]
            let report = builder.report(of: host, configuration, beside: told, known: known)
            return progress.notes.applied(
                to: progress.gracePeriods.applied(to: report, known: known, at: now))
        }
    }

    private func propose(_ reports: [GuestReport], gone: [GuestID]) async -> Bool {
        guard !reports.isEmpty || !gone.isEmpty else { return true }
        let changes = await stateStore.read { state in
            CollectionChanges(
                Collection(reports: reports, gone: gone), reports: reports, duty: Self.duty,
                keepsNeighbours: configuration.takesNeighbours, state: state)
        }
        do throws(StateStoreError) {
            for portion in changes.portions {
                try await stateStore.propose(
                    portion, atSeconds: WallClock.nowSeconds(), isOrdered: true)
            }
            return true
        } catch {
            logger.debug("cannot report this host's guests to the cluster: \(error), trying again")
            return false
        }
    }

    private func propose(_ links: HostLinks?) async -> Bool {
        guard let links, await stateStore.read({ $0.isChange(links) }) else { return true }
        do throws(StateStoreError) {
            try await stateStore.propose(
                [.reportLinks(links)], atSeconds: WallClock.nowSeconds(), isOrdered: true)
            return true
        } catch {
            logger.debug("telling the cluster of this host's links: \(error), retrying")
            return false
        }
    }

    /// Updates the observer's status, and logs changes of it.
    private func updateStatus(heardAny: Bool) {
        let reason = view.problem
        let rest = parts.current.source.isOff ? "are not read" : "are read through the API alone"
        let problems = reason.map {
            [Problem(.observerDown, .agent, "\($0), so this host's guests \(rest)")]
        }
        let isChanged = parts.set(problems ?? [], of: .observer)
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
