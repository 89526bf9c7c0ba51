import AgentStatus
import ClusterMembership
import ClusterState
import Control
import Inventory
import Monitor
import Problems
import Records
import ResolverSetup
import StateStorage
import Threads
import Zones

/// Repeats the check of the watched resolvers while this host leads. Only which zones have passed
/// goes into the log; a new leader finds the rest again.
package struct ResolverWatch: Sendable {
    let operations: ResolverOperations

    private var store: ControlStore { operations.store }
    private var parts: PartStatus { operations.parts }

    /// Runs until the task is cancelled.
    package func run() async {
        var courses: [Endpoint: ResolverCourse] = [:]
        while true {
            await Task.pause(untilBeat: Beat.interval)
            guard !Task.isCancelled else { return }
            let resolvers = await watched
            guard !resolvers.isEmpty || !courses.isEmpty else { continue }
            courses = courses.filter { resolvers.map(\.endpoint).contains($0.key) }
            await check(resolvers, &courses)
            await report(courses)
        }
    }

    /// The resolvers that this host has to check now.
    private var watched: [WatchedResolver] {
        get async {
            guard await store.lead.isOurs, !operations.peers.isWitness else { return [] }
            return await store.read(\.resolvers.all)
        }
    }

    /// Checks those that are due.
    private func check(_ resolvers: [WatchedResolver], _ courses: inout [Endpoint: ResolverCourse])
        async
    {
        let zones = await store.read { Set($0.zones.zones.keys.filter { !$0.isReverse }) }
        let now = store.clock()
        let due = resolvers.filter {
            courses[$0.endpoint]?.isDue($0, zones: zones, atSeconds: now) ?? true
        }
        guard !due.isEmpty else { return }
        let check = ResolverCheck(await operations.forwarding()) {
            (try? await operations.firewall($0.address).commands) ?? []
        }
        let results = await due.concurrentMap { await check.run(at: $0.server) }
        guard !Task.isCancelled else { return }
        for (resolver, steps) in zip(due, results) {
            courses[resolver.endpoint, default: .init()].record(steps, zones: zones, atSeconds: now)
        }
    }

    private func report(_ courses: [Endpoint: ResolverCourse]) async {
        let all = await watched.compactMap { one in courses[one.endpoint].map { (one, $0) } }
        let mutes = await store.read(\.mutes)
        parts.set(all.flatMap { $1.problems(of: $0, mutes: mutes) }, of: .resolvers)
        parts.update { $0.resolvers = all.map { $1.status(of: $0) } }
        for (resolver, course) in all where !course.passed.isSubset(of: resolver.zones) {
            // After a failure, the next round proposes it again.
            try? await store.propose([
                .reportResolver(.init(resolver.endpoint, zones: course.passed))
            ])
        }
    }
}
