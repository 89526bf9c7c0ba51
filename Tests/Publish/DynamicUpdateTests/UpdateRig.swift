import Inventory
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import DynamicUpdate

typealias UpdatePlan = Plan<RecordSetKey, RecordSet>

/// A server, a provider for it, and the agent's work between the two.
struct UpdateRig {
    static let stamp = FencingStamp(term: 1, index: 1)

    let server: UpdateServer
    let provider: DynamicUpdateProvider

    init(server: UpdateServer, provider: DynamicUpdateProvider) {
        self.server = server
        self.provider = provider
    }

    init(
        _ kind: UpdateServer.Kind, _ options: UpdateServer.Options = .init(),
        adjust: (inout DynamicUpdateSettings) -> Void = { _ in }
    ) async throws {
        server = try await UpdateServer(kind, options)
        provider = try Self.provider(server, adjust: adjust)
    }

    static func provider(
        _ server: UpdateServer, cluster: ClusterID = Sample.cluster,
        adjust: (inout DynamicUpdateSettings) -> Void = { _ in }
    ) throws -> DynamicUpdateProvider {
        var settings = DynamicUpdateSettings(
            host: "127.0.0.1", cluster: cluster, zones: [try Sample.name(HandMade.forward)])
        settings.port = server.port
        settings.key = SharedKey.key()
        // A machine that is busy with other tests must not end a write halfway.
        settings.timeout = .seconds(300)
        adjust(&settings)
        return DynamicUpdateProvider(settings)
    }

    // MARK: The agent's part

    struct Cycle {
        var plans: [UpdatePlan] = []
        var done: [RecordSetKey] = []
        var refused: [RecordSetKey: String] = [:]
        var survey = Survey<RecordSetKey>()
        /// Whether nothing is left to do.
        var isSettled: Bool { plans.allSatisfy(\.isEmpty) && survey.withoutZone.isEmpty }
        var steps: [UpdatePlan.Step] { plans.flatMap(\.groups).flatMap(\.steps) }
        var conflicts: [UpdatePlan.Conflict] { plans.flatMap(\.conflicts) }
        var settled: [RecordSetKey] { plans.flatMap(\.settled) }
    }

    /// Surveys, reads, plans and writes, in all zones that were surveyed. `places` limits it to
    /// these names; `between` runs when all is read and nothing is written.
    @discardableResult
    func cycle(
        _ desired: [RecordSet], places: [String]? = nil, adopts: Bool = false,
        with other: DynamicUpdateProvider? = nil, between: () throws -> Void = {}
    ) async throws -> Cycle {
        let provider = other ?? provider
        let narrowed = try places.map { Set(try $0.map(Sample.name)) }
        var cycle = Cycle()
        cycle.survey = try await provider.survey(desired.map(\.key))
        for zone in cycle.survey.zones.keys.sorted()
        where cycle.survey.zones[zone]?.obstacle == nil {
            let wanted = desired.filter { cycle.survey.destinations[$0.key] == zone }
                .filter { narrowed?.contains($0.key.owner) ?? true }
            let places = narrowed.map { $0.filter { "\($0)".hasSuffix(zone) } }
            if places?.isEmpty == true { continue }
            let reading = try await provider.read(zone, places: places)
            var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
            context.isForced = true
            context.adopts = adopts
            let plan = Planner(
                zone: zone, desired: Dictionary(uniqueKeysWithValues: wanted.map { ($0.key, $0) }),
                found: reading.entries, impossible: reading.impossible(among: wanted.map(\.key))
            )
            .plan(context)
            cycle.plans.append(plan)
        }
        try between()
        for plan in cycle.plans {
            for chunk in plan.chunks(provider.chunkLimit, octets: provider.octets) {
                let outcome = try await provider.apply(chunk, to: plan.zone, stamp: Self.stamp)
                cycle.done += outcome.done
                cycle.refused.merge(outcome.refused) { $1 }
            }
        }
        return cycle
    }

    /// Repeats the cycle until nothing is left to do. Returns the number of rounds.
    @discardableResult
    func converge(_ desired: [RecordSet], limit: Int = 8) async throws -> Int {
        for round in 1...limit {
            do {
                if try await cycle(desired).isSettled { return round }
            } catch let error as ProviderError where error.isTransient {
                // The next round tries again.
            }
        }
        throw TestServer.Failure(description: "not settled after \(limit) rounds")
    }

    /// The records at the server without our marks.
    func plainRecords(_ zone: String = HandMade.forward) throws -> [String] {
        try server.records(zone).filter { !$0.contains("_pipam.") }
    }
}
