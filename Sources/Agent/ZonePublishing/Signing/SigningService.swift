import ClusterState
import Inventory
package import Logging
import ServiceLifecycle
import Signing
package import StateStorage
import Threads
import Zones

/// On the leader: signs changes in signed zones, renews signatures before they expire, and replaces
/// keys.
package struct SigningService: Service {
    /// The pause after an error.
    private static let retry = Duration.seconds(5)
    /// The longest time between two checks of all zones.
    private static let longestWait = Duration.seconds(60)
    /// How many steps one zone may take before the others get their turn.
    private static let stepsInTurn = 8
    /// How far this host's clock may be ahead of the replicated time. Signatures have a validity
    /// period, so a node with a wrong clock must not make them.
    private static let clockLagSeconds =
        ReplicatedState.advanceIntervalSeconds + ReplicatedState.clockLeadSeconds

    let stateStore: StateStore
    let signing: SigningServices
    let logger: Logger
    /// The present time, in seconds since 1970.
    var clock: @Sendable () -> UInt64 = { WallClock.nowSeconds() }

    /// Creates the service; `run` starts signing. `clock` gives seconds since 1970.
    package init(
        stateStore: StateStore, signing: SigningServices, logger: Logger,
        clock: @escaping @Sendable () -> UInt64 = { WallClock.nowSeconds() }
    ) {
        self.stateStore = stateStore
        self.signing = signing
        self.logger = logger
        self.clock = clock
    }

    private var results: SigningResults { signing.results }

    package func run() async throws {
        await cancelWhenGracefulShutdown { await work() }
    }

    private func work() async {
        var signers: [DomainName: CachedZoneSigner] = [:]
        var term: UInt64 = 0
        while !Task.isCancelled {
            let lead = await stateStore.lead
            if !lead.isOurs || lead.term != term {
                signers = [:]
                term = lead.term
            }
            let apexes = lead.isOurs ? await stateStore.read { $0.zones.presentSigned } : []
            results.keep(only: Set(apexes))
            signers = signers.filter { apexes.contains($0.key) }
            var wait = Self.longestWait
            for apex in apexes {
                wait = min(wait, await sign(apex, &signers, under: term))
            }
            await signing.signal.wait(until: .now + wait)
        }
    }

    /// Signs what is due in one zone. Returns after how long to check it again.
    private func sign(
        _ apex: DomainName, _ signers: inout [DomainName: CachedZoneSigner], under term: UInt64
    ) async -> Duration {
        let former = results.current[apex]
        let before = await stateStore.read { SigningView(apex, $0) }
        do {
            for _ in 0..<Self.stepsInTurn {
                guard let step = try await step(of: apex, &signers, under: term) else { continue }
                results.put(step, of: apex)
                let now = clock()
                return .seconds(Int(clamping: max(step.nextSeconds ?? now, now) - now))
            }
            let after = await stateStore.read { SigningView(apex, $0) }
            guard after?.round != before?.round || after?.version != before?.version else {
                throw SigningProblem.refused
            }
            return .zero
        } catch {
            signers[apex] = nil
            var result = former ?? .init()
            let since = result.failingSince ?? .now
            result.failingSince = since
            // A node that was down learns the cluster's time and secrets only a moment later.
            let mayPass = error is SigningProblem || error is SecretError
            let isReported = !mayPass || ContinuousClock.now - since >= Self.retry
            result.problem = isReported ? "\(error)" : former?.problem
            results.put(result, of: apex)
            if isReported, former?.problem == nil {
                logger.error("a zone cannot be signed: \(error)", metadata: ["zone": "\(apex)"])
            }
            return Self.retry
        }
    }

    /// Does the zone's next task: re-encrypts keys, advances a rollover or signs a batch. Returns
    /// the zone's status if nothing was due, or `nil` if another step may follow at once.
    func step(
        of apex: DomainName, _ signers: inout [DomainName: CachedZoneSigner], under term: UInt64
    ) async throws -> SigningResults.ZoneResult? {
        guard let view = await stateStore.read({ SigningView(apex, $0) }) else { return .init() }
        let now = try agreedSeconds(view)
        let signer = try await signer(of: apex, view, &signers, atSeconds: now)
        if try await sealAnew(apex, view, under: term, atSeconds: now) { return nil }
        let plan = KeySchedule.plan(
            view.policy, view.keys, facts: view.isServed ? signer.facts : nil,
            atSeconds: now)
        if try await commitDueSteps(plan, apex, view, under: term, atSeconds: now) { return nil }
        let found = await stateStore.read { state in
            let zones = state.zones
            return signer.publication(of: apex, in: zones, atSeconds: now)
        }
        guard let publication = try found.get() else {
            return SigningResults.ZoneResult(
                expiresSeconds: signer.firstExpirySeconds,
                nextSeconds: min(signer.nextDueSeconds, plan.nextSeconds ?? .max))
        }
        try await publish(publication, signer, &signers, under: term, atSeconds: now)
        return nil
    }

    /// The present time. Throws if this host's clock differs too much from the voters'.
    private func agreedSeconds(_ view: SigningView) throws -> UInt64 {
        let now = clock()
        guard now <= view.advancedSeconds + Self.clockLagSeconds,
            view.advancedSeconds <= now + ReplicatedState.clockLeadSeconds
        else {
            throw SigningProblem.clock(
                aheadSeconds: Int64(clamping: now) - Int64(clamping: view.advancedSeconds))
        }
        return now
    }

    /// The signer for the zone's present keys and policy.
    private func signer(
        of apex: DomainName, _ view: SigningView, _ signers: inout [DomainName: CachedZoneSigner],
        atSeconds seconds: UInt64
    ) async throws -> CachedZoneSigner {
        if let signer = signers[apex], signer.version == view.version, signer.round == view.round {
            return signer
        }
        signers[apex] = nil
        let opened = try signing.keys.open(view.keys, of: apex)
        let (published, journal) = await stateStore.read {
            ($0.zones.signed[apex]?.sets ?? RecordSetTable(), $0.zones.journals[apex])
        }
        // The horizon knows only what was replaced while the zone was signed, from level 8 on.
        let isKnown = view.caches != nil && view.isServed
        let formerTTL = isKnown ? nil : journal?.longestFormerTTLSeconds
        let zoneSigner = try ZoneSigner(
            apex: apex, policy: view.policy, keys: view.keys, opened: opened,
            published: published.byKey, caches: view.caches, formerTTLSeconds: formerTTL ?? 0,
            atSeconds: seconds)
        let signer = CachedZoneSigner(zoneSigner, version: view.version, round: view.round)
        signers[apex] = signer
        return signer
    }

    private func publish(
        _ publication: ZonePublication, _ signer: CachedZoneSigner,
        _ signers: inout [DomainName: CachedZoneSigner], under term: UInt64,
        atSeconds seconds: UInt64
    ) async throws {
        let receipt = try await stateStore.submit(
            [.publishZone(publication)], atSeconds: seconds, underTerm: term)
        if receipt.outcomes.first?.refusal == nil {
            signer.advance()
        } else {
            // Another publication came first. The next step makes a new signer from the state.
            signers[publication.apex] = nil
        }
    }

    /// Seals the keys with the cluster's latest secret. Returns `false` if they already are.
    private func sealAnew(
        _ apex: DomainName, _ view: SigningView, under term: UInt64, atSeconds seconds: UInt64
    ) async throws -> Bool {
        guard let sealed = try signing.keys.sealedAnew(view.keys, of: apex) else { return false }
        let order = SigningRequest(apex, policy: view.policy, keys: sealed, base: view.version)
        try await stateStore.submit([.signZone(order)], atSeconds: seconds, underTerm: term)
        return true
    }

    /// Commits the key rollover steps that are due. Returns `false` if there are none.
    private func commitDueSteps(
        _ plan: KeyPlan, _ apex: DomainName, _ view: SigningView, under term: UInt64,
        atSeconds seconds: UInt64
    ) async throws -> Bool {
        guard !plan.steps.isEmpty else { return false }
        let changed = try signing.keys.changed(
            view.keys, by: plan.steps, view.policy, of: apex, atSeconds: seconds)
        let order = SigningRequest(apex, policy: view.policy, keys: changed, base: view.version)
        let receipt = try await stateStore.submit(
            [.signZone(order)], atSeconds: seconds, underTerm: term)
        // It is refused if a person changed the keys meanwhile; the next step uses the new ones.
        guard receipt.outcomes.first?.refusal == nil else { return true }
        for step in plan.steps {
            logger.notice("\(step.sentence)", metadata: ["zone": "\(apex)"])
        }
        return true
    }
}

/// What a signing step needs to know about a zone.
struct SigningView: Sendable {
    let policy: SigningPolicy
    let keys: [ZoneKey]
    /// The version of the zone's policy and keys.
    let version: UInt64
    /// How many signed batches (publications) the zone has had.
    let round: UInt64
    /// Whether the name server already answers from the signed version of the zone.
    let isServed: Bool
    let caches: CacheHorizon?
    /// The replicated state's time, in seconds since 1970.
    let advancedSeconds: UInt64

    /// `nil` if the zone does not exist or is not to be signed.
    init?(_ apex: DomainName, _ state: borrowing ReplicatedState) {
        guard let signed = state.zones.signedZone(apex) else { return nil }
        policy = signed.policy
        keys = signed.keys
        version = signed.version
        round = signed.round
        isServed = signed.isServed
        caches = signed.caches
        advancedSeconds = state.leaderClockSeconds
    }
}

extension ZoneSet {
    /// The existing zones that are to be signed, sorted.
    fileprivate var presentSigned: [DomainName] {
        signed.keys.filter { zones[$0] != nil }.sorted()
    }
}

/// Why this node does not sign.
enum SigningProblem: Error, Hashable, CustomStringConvertible {
    /// This host's clock differs from most voters'.
    case clock(aheadSeconds: Int64)
    /// No step of a whole turn has changed the zone.
    case refused

    var description: String {
        switch self {
        case .clock(let seconds):
            "this host's clock is \(abs(seconds)) s \(seconds > 0 ? "ahead of" : "behind") what "
                + "most voters say; set it by NTP"
        case .refused: "the cluster refuses this host's signatures; restart pipam here"
        }
    }
}

extension KeyPlan.Step {
    fileprivate var sentence: String {
        switch self {
        case .create(let role, _): "a new key was made, \(role)"
        case .advance(let tag, let stage): "key \(tag) is \(stage)"
        case .remove(let tag): "key \(tag) was forgotten"
        }
    }
}
