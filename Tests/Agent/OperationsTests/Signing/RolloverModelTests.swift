import ClusterState
import Control
import Inventory
import Records
import TestSupport
import Testing

@testable import AgentTestSupport
@testable import Operations
@testable import StateStorage
@testable import Zones

/// An owner replaces keys, changes TTLs, stops signing and takes that back, while agents restart.
/// The owner does at the parent only what `zone dnssec status` says, and at once.
@Suite struct RolloverModelTests {
    private final class World {
        static let zone = "example.com."
        static let day: UInt64 = 86_400

        let agent: SteppedSigning
        let request: SigningEnableRequest
        var random: SeededRandom
        var cache: ValidatingCache
        var story: [String] = []
        /// The shortest TTL that the owner sets.
        var shortestTTL: UInt32 = 30

        init(seed: UInt64) async throws {
            random = SeededRandom(seed: seed)
            agent = try await SteppedSigning()
            let isSeparate = Bool.random(using: &random)
            request = SigningEnableRequest(
                zone: Self.zone, separateKeys: isSeparate,
                zoneKeyDays: isSeparate && seed % 3 == 0 ? 20 : 0,
                parentTTL: seed % 2 == 0 ? 300 : 86_400, propagation: seed % 5 == 0 ? 0 : 3_600,
                keyTTL: seed % 4 == 1 ? 86_400 : 600)
            cache = ValidatingCache(lagSeconds: UInt64(request.propagation))
        }

        func any<Value>(_ values: Value...) -> Value {
            values[Int.random(in: values.indices, using: &random)]
        }

        func begin() async throws {
            try await put("mail", ttl: 2 * 86_400)
            _ = try await agent.control.dnssec.enable(request)
            try await work()
        }

        func put(_ label: String, ttl: UInt32) async throws {
            let owner = try #require(DomainName("\(label).\(Self.zone)"))
            let text = [UInt8.random(in: 97...122, using: &random)]
            let set = RecordSet(owner: owner, type: .txt, ttlSeconds: ttl, data: [[1] + text])
            try await agent.propose(.editRecords(RecordEdit([.init(set.key, set)])))
            story.append("\(label) TTL \(ttl)")
            await look()
        }

        /// Shows the caches what is served now, and checks them.
        private func look() async {
            let zones = await agent.state.zones
            let plain = zones.zones[agent.apex]?.allSets ?? []
            let signed = zones.isServedSigned(agent.apex) ? zones.signed[agent.apex]?.allSets : nil
            cache.serve(signed ?? plain, atSeconds: agent.now)
            let fault = cache.fault(atSeconds: agent.now)
            #expect(fault == nil, "\(story)")
        }

        /// The agent and the owner do what is due. Returns when there is more to do.
        @discardableResult
        func work() async throws -> UInt64 {
            while true {
                let next = try await agent.step(agent.apex)
                await look()
                guard let next else { continue }
                let status = try await agent.status()
                let asked = status.keys.first { status.task?.contains("key \($0.tag) ") == true }
                guard let asked else {
                    return min(next, status.keys.compactMap(\.dsReadyAt).min() ?? .max)
                }
                try await delegate(to: asked.tag)
                _ = try await agent.control.dnssec.confirmParent(
                    .init(zone: Self.zone, tag: asked.tag))
            }
        }

        private func delegate(to tag: UInt16?) async throws {
            story.append("DS \(tag.map { "\($0)" } ?? "gone")")
            cache.delegate(to: tag, ttlSeconds: request.parentTTL, atSeconds: agent.now)
            await look()
        }

        /// Lets time pass, and stops at each moment at which something is due.
        func run(for seconds: UInt64) async throws {
            story.append("\(seconds) s")
            let end = agent.now + seconds
            while agent.now < end {
                let next = try await work()
                try await agent.pass(min(max(next, agent.now + 1), end) - agent.now)
            }
            try await work()
        }

        /// One thing that the owner does, or that happens.
        func event() async throws {
            switch Int.random(in: 0..<10, using: &random) {
            case 0, 1: try await roll()
            case 2, 3:
                try await put(any("mail", "www"), ttl: max(shortestTTL, any(30, 86_400, 259_200)))
            case 4: try await disableOrEnable()
            case 5:
                // The agent gets no further than one step, and stays down for a while.
                story.append("crash")
                try await roll()
                if Bool.random(using: &random) { _ = try await agent.step(agent.apex) }
                await look()
                agent.restart()
                try await agent.pass(any(60, 7_200, Self.day))
            case 6:
                story.append("restart")
                agent.restart()
            default: break
            }
            try await run(for: any(1, 900, 5_000, 40_000, 2 * Self.day))
        }

        /// Begins a rollover, unless the agent refuses that now.
        func roll() async throws {
            let status = try await agent.status()
            let key = status.keys.sorted { $0.role.rawValue < $1.role.rawValue }
                .filter { $0.stage == .active }.randomElement(using: &random)
            let other: SigningAlgorithm = status.algorithm == .ed25519 ? .ecdsap256sha256 : .ed25519
            let request = any(
                SigningRollRequest(zone: Self.zone, tag: key?.tag),
                .init(zone: Self.zone, tag: key?.tag),
                .init(zone: Self.zone, algorithm: other))
            guard (try? await agent.control.dnssec.roll(request)) != nil else { return }
            story.append("roll \(request.algorithm?.rawValue ?? key?.role.rawValue ?? "")")
        }

        private func disableOrEnable() async throws {
            guard try await agent.status().state != .leaving else { return try await enable() }
            story.append("disable")
            _ = try await agent.control.dnssec.disable(.init(zone: Self.zone))
            if Bool.random(using: &random) { try await delegate(to: nil) }
        }

        /// Takes `disable` back, and gives the parent the DS record that the warning names.
        private func enable() async throws {
            story.append("enable")
            let answer = try await agent.control.dnssec.enable(.init(zone: Self.zone))
            let warning = try #require(answer.warnings?.first)
            let named = answer.zones[0].keys.first { warning.contains("key \($0.tag),") }
            if cache.delegation == nil, let named { try await delegate(to: named.tag) }
        }

        /// Every rollover ends, although the agent restarts and the zone changes every day.
        func finish() async throws {
            if try await agent.status().state == .leaving { try await enable() }
            for day in 0..<12 {
                agent.restart()
                try await put("day\(day)", ttl: 86_400)
                try await run(for: Self.day)
                let keys = try await agent.status().keys
                guard keys.allSatisfy({ $0.stage == .active }), cache.delegation != nil else {
                    continue
                }
                #expect(keys.count == (request.separateKeys ? 2 : 1))
                return
            }
            Issue.record("the keys do not come to rest: \(story)")
        }
    }

    @Test(arguments: seeds(1...40)) func whatCachesHoldValidates(seed: UInt64) async throws {
        let world = try await World(seed: seed)
        try await world.begin()
        for _ in 0..<25 { try await world.event() }
        try await world.finish()
    }

    /// A state from before 0.8.0 has no times, and a TTL that was lowered long ago is not known.
    @Test(arguments: seeds(1...16)) func aRolloverOfAnEarlierLevelEnds(seed: UInt64) async throws {
        let world = try await World(seed: seed)
        world.shortestTTL = 2 * 86_400
        try await world.begin()
        try await world.run(for: 3 * World.day)
        try await world.roll()
        try await world.run(for: world.any(1, 5_000, World.day, 3 * World.day))
        await world.agent.alone.stateStore.forgetCacheTimes()
        world.agent.restart()
        try await world.put("mail", ttl: 30)
        try await world.finish()
    }
}

extension StateStore {
    fileprivate func forgetCacheTimes() {
        for apex in state.zones.signed.keys { state.zones.signed[apex]?.caches = nil }
    }
}
