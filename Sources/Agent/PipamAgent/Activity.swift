import Inventory
import AddressAllocation
import GuestObservation
import ServiceLifecycle
import ZonePublishing

/// The tasks that depend on the configuration: reading guests, writing to providers, and proposing
/// settings. A new configuration replaces all of them.
struct Activity: LastingWork {
    let proposer: GuestProposer
    let watch: ClusterWatch?
    let hostWatch: HostWatch
    /// `nil` if Proxmox's API reports the other hosts' guests.
    let otherHosts: OtherHostsWatch?
    /// Proposes the changes to guests that become due as time passes, until the task is cancelled.
    let reviewGuests: @Sendable () async -> Void
    /// Reports the devices on this host's bridges, until the task is cancelled.
    let watchDevices: @Sendable () async -> Void
    /// Keeps the address tags of this host's guests right, until the task is cancelled.
    let watchTags: @Sendable () async -> Void
    let hosts: MemberHostReporter
    let publishing: [ReconcilerLoop]
    /// The IPAM servers, which know addresses that others hold.
    let addressServers: [AddressServers.Entry]
    /// The networks in which views show what others hold there.
    let networks: @Sendable () async -> [ClaimPool]
    /// The cluster whose marks count as ours at these providers and servers.
    let markingCluster: ClusterID
    /// Follows the settings file that hosts share, until the task is cancelled.
    let followSettings: @Sendable () async -> Void

    func resume(from former: Activity) { proposer.resume(from: former.proposer) }

    /// Runs until the task is cancelled.
    func run() async {
        await withTaskGroup { group in
            group.addTask {
                if let watch { await watch.run() } else { await hosts.run() }
            }
            group.addTask { await hostWatch.run() }
            group.addTask { await otherHosts?.run() }
            group.addTask { await reviewGuests() }
            group.addTask { await watchDevices() }
            group.addTask { await watchTags() }
            group.addTask { await followSettings() }
            for server in addressServers {
                group.addTask { await server.keepCopy(of: networks) }
            }
            for loop in publishing {
                group.addTask { await loop.run() }
            }
        }
    }
}

/// Work that runs until its task is cancelled.
protocol LastingWork: Sendable {
    func run() async
    /// Takes over from the work that this replaces, which has ended.
    func resume(from former: Self)
}

/// Runs one activity, and replaces it when the configuration changes.
struct ActivityService<Work: LastingWork>: Service {
    /// Waits until there is a cluster. Returns `false` if the agent is stopped before.
    let isReady: @Sendable () async -> Bool
    /// Makes the first activity; `nil` if the agent is stopped before.
    let first: @Sendable () async -> Work?
    /// The activities for later configurations.
    let replacements: AsyncStream<Work>

    func run() async {
        await cancelWhenGracefulShutdown {
            guard await isReady() else { return }
            var (former, current) = await replacement(of: first)
            while let work = current, !Task.isCancelled {
                if let former { work.resume(from: former) }
                (former, current) = await replacement { work }
            }
        }
    }

    /// Runs an activity until another one replaces it. Returns both; `next` is `nil` at the end.
    ///
    /// One group runs the work and waits for `replacements`. Cancelling that wait ends the
    /// `AsyncStream`, so it is cancelled only after the work has ended.
    private func replacement(of make: @escaping @Sendable () async -> Work?) async
        -> (ended: Work?, next: Work?)
    {
        await withTaskGroup(of: (ended: Work?, next: Work?).self) { group in
            group.addTask {
                let work = await make()
                await work?.run()
                return (work, nil)
            }
            group.addTask { (nil, await replacements.first { _ in true }) }
            let first = await group.next()
            group.cancelAll()
            return (await group.next()?.ended, first?.next)
        }
    }
}
