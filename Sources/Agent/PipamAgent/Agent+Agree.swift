import AddressAllocation
import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import ControlServing
import GuestObservation
import Logging
import Monitor
import Nameserver
import Operations
import Problems
import ServiceLifecycle
import StateStorage
import Threads
import ZonePublishing

/// The agent as a member of its cluster.
extension Agent {
    /// The replicated log, and what lets this host join it.
    var clusterServices: [any Service] {
        let former = FormerRecords(
            dataDirectory: loaded.configuration.dataDirectory, stateStore: stateStore, parts: parts,
            logger: logger)
        return [
            ClusterService(cluster: cluster, handlers: clusterHandlers),
            BackgroundService { await LateEnrolment(cluster: cluster, logger: logger).run() },
            ClusterChangeWatch(cluster: cluster, parts: parts),
            updateNotices,
            BackgroundService { if await cluster.awaitFencing() { store.markOutdated() } },
            BackgroundService { await former.run() },
        ]
    }

    private var clusterHandlers: ClusterHandlers {
        var handlers = ClusterHandlers()
        handlers.applied = { follow($0) }
        handlers.leadChanged = {
            wakePublishing()
            problemsChanged.send()
            // Claims may have ended while no leader could remove their rows.
            claimsEnded.send()
        }
        handlers.listRead = { requests.record($0) }
        handlers.answerForwarded = { [router = subjects.router] in
            await ControlForwarding.answer(to: $0, by: router)
        }
        handlers.answerSite = { [admissions = subjects.siteAdmissions] in
            await admissions.answer($0)
        }
        handlers.answerClaim = { [subjects] in await subjects.answer(forwardedClaim: $0) }
        handlers.refusals = { await updateNotices.receive($0) }
        handlers.answerMail = { await mail.answer($0) }
        handlers.handsOverVote = { files.loaded.configuration.handsOverVote }
        handlers.providers = { files.loaded.providers }
        handlers.installation = { await files.loaded.installation(site: stateStore.site) }
        handlers.listHosts = { await files.loaded.hostList(site: stateStore.site) }
        handlers.adoptRestore = { await awaitRestoredMarks() }
        return handlers
    }

    /// Passes applied commands to the parts that follow them.
    private func follow(_ applied: StateStore.AppliedChanges) {
        feed.record(applied.commands)
        for command in applied.commands {
            logger.log(command.changes)
            signing.results.count(command.body)
            if command.body.adoptsOwnershipMarks { activityOutdated.send() }
            if command.body.mayEndClaims { claimsEnded.send() }
        }
        // A host that catches up by a snapshot does not see the restore in it.
        if applied.hasFormerCluster { activityOutdated.send() }
        if observedSite.differs(from: stateStore.site) { activityOutdated.send() }
        let isBraked = parts.current.problems.all.contains { $0.code == .zoneBrake }
        if applied.commands.contains(where: { $0.held.isEmpty == isBraked }) {
            problemsChanged.send()
        }
        wakePublishing()
        stateChanged.send()
        if applied.changesReservations {
            reservationsChanged.forFiles.send()
            reservationsChanged.forLeases.send()
        }
    }

    private func wakePublishing() {
        reconcilers.wake()
        signing.signal.send()
        copyGuard.wake()
    }
}
