import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Consensus
import GuestObservation
import Inventory
import Logging
import Monitor
import Nameserver
import Operations
import ServiceLifecycle
import StateStorage
import Threads

/// The agent's interfaces for operators and their tools: the control API, metrics and mail.
extension Agent {
    /// The control sockets, the metrics, the watches that keep their problems up to date, and mail.
    var controlServices: [any Service] {
        let subjects = subjects
        let configuration = loaded.configuration
        let problems = ProblemWatch(survey: subjects.survey, changed: problemsChanged)
        let units = UnitWatch(parts: parts) { await backupWatch?.advance(isDaily: $0) }
        return listeners(for: subjects, configuration) + [
            BackgroundService { await problems.run() },
            BackgroundService { await units.run() },
            BackgroundService { [watch = subjects.resolverWatch] in await watch.run() },
            BackgroundService { [states = subjects.stateComparison] in await states.run() },
            BackgroundService { [survey = subjects.survey] in
                var notifier = Notifier(survey: survey, members: mail, logger: logger)
                await notifier.run()
            },
        ]
    }

    /// The control API's operations, wired to this agent's parts.
    var subjects: Subjects {
        var subjects = Subjects(stateStore: stateStore, parts: parts, host: LocalHost.name())
        subjects.events = feed.events
        subjects.cluster = cluster
        subjects.files = files
        subjects.environment = environment
        subjects.reconcilers = reconcilers
        subjects.addressServers = addressServers
        subjects.signing = signing
        subjects.comparison = comparison
        subjects.proxyLog = proxyLog
        subjects.backupWatch = backupWatch
        subjects.webLinks = WebLinks { parts.current.page?.url }
        subjects.collectNow = {
            if let problem = files.loaded.sourceProblem { return problem }
            // The observer sends this host's guests by itself.
            return files.loaded.isHostAlone ? nil : await requests.collect()
        }
        subjects.awaitRestore = {
            async let others: Void = cluster.broadcast(.restored, within: .seconds(20))
            await awaitRestoredMarks()
            await others
        }
        subjects.onlineHosts = {
            let site = stateStore.site
            let names = await presence.onlineHosts(files.loaded, at: site)
            return Set(names.map { "\(HostID($0, at: site))" })
        }
        subjects.guestExists = { await presence.exists($0, files.loaded) }
        subjects.counters.statistics = { statistics.server?.statistics }
        subjects.counters.transfers = { statistics.server?.transferStatistics }
        subjects.counters.transports = { statistics.server?.transports }
        subjects.counters.dnstap = { statistics.server?.dnstap }
        subjects.network.probe = loaded.configuration.smartProxy?.probe
        subjects.network.askNeighbour = { await devices.probe($0, in: $1, isFresh: $2) }
        subjects.network.scan = { await devices.scan($0, of: $1) }
        subjects.network.zoneOfVNet = { host.zone(of: $0) }
        subjects.network.asksResolvers = true
        subjects.network.hints = hints
        return subjects
    }

    /// How long the Raft replica may stall before systemd's watchdog is no longer fed. Much longer
    /// than the longest `cluster.heartbeat_interval`.
    private static let replicaTimeout = Duration.seconds(20)

    var readiness: ReadinessService? {
        let cluster = cluster
        let status = subjects.status
        return manager.map { manager in
            ReadinessService(
                manager: manager, parts: parts,
                turn: {
                    // All other parts depend on these two: the state and the replica. A replica
                    // may wait for its disk as long as it takes, since DNS is answered meanwhile.
                    _ = await cluster.stateStore.read(\.index)
                    while !Task.isCancelled,
                        cluster.current?.host.isStalled(longerThan: Self.replicaTimeout) ?? false
                    {
                        await Task.pause(for: .seconds(1))
                    }
                }, statusLine: { await status.statusLine() })
        }
    }
}
