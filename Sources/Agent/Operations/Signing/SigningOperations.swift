import ClusterState
import Control
import ControlServing
import Inventory
import Problems
import Records
import Signing
import StateStorage
import ZonePublishing
import Zones

/// Starts and stops the signing of zones, and replaces their keys. Changes run on the leader.
struct SigningOperations: Sendable {
    /// How often a change is tried again because the leader changed the keys meanwhile.
    private static let attempts = 3
    private static let secretTimeout = Duration.seconds(15)

    let store: ControlStore
    let signing: SigningServices

    var routes: [Route] {
        [
            Route(SigningAPI.list, list),
            Route(SigningAPI.enable, enable),
            Route(SigningAPI.roll, roll),
            Route(SigningAPI.confirmParent, confirmParent),
            Route(SigningAPI.disable, disable),
            Route(SigningAPI.allowUnsigned, allowUnsigned),
        ]
    }

    /// The signed zones in this node's state.
    func list(of zone: String?) async throws(ControlError) -> SigningListAnswer {
        let now = store.clock()
        let results = signing.results.current
        let (index, zones) = await store.read { state in
            let names = state.zones.signed.keys.filter { zone == nil || "\($0)" == zone }
            return (
                state.index,
                names.sorted().map {
                    SigningStatus($0, in: state.zones, result: results[$0], atSeconds: now)
                }
            )
        }
        guard let zone, zones.isEmpty else {
            return SigningListAnswer(index: index, time: now, zones: zones)
        }
        throw .notFound(
            "\(zone) is not signed", remedy: "run pipamctl zone dnssec enable \(zone)")
    }

    func enable(
        _ request: SigningEnableRequest
    ) async throws(ControlError) -> SigningListAnswer {
        try await store.catchUp()
        let apex = try await zone(called: request.zone)
        if await store.read({ $0.zones.signed[apex]?.policy.isLeaving == true }) {
            return try await resume(request)
        }
        try await requireNoSignedCopy(of: apex)
        let policy = SigningPolicy(request)
        if let reason = policy.objection(in: apex) {
            throw .invalid(reason, remedy: "leave --denial out")
        }
        if let refusal = KeySchedule.objection(to: policy) {
            throw .invalid("\(refusal)", remedy: "give another --signature-life or --key-ttl")
        }
        try await waitForSecret()
        let now = store.clock()
        var keys: [ZoneKey] = []
        for role in KeySchedule.firstRoles(policy) {
            keys.append(
                try key(role, policy, of: apex, beside: keys, stage: .active, now))
        }
        let order = SigningRequest(apex, policy: policy, keys: keys, base: 0)
        if let refusal = try await store.submit(.signZone(order)).outcomes.first?.refusal {
            guard refusal.reason == .signingChanged else { throw Self.signingError(refusal) }
            throw .conflict(
                "\(apex) is signed already",
                remedy: "pipamctl zone dnssec roll replaces a key, with --algorithm all keys")
        }
        return try await list(of: request.zone)
    }

    /// Throws if new keys would replace a secondary's copy, whose keys the parent may name.
    private func requireNoSignedCopy(of apex: DomainName) async throws(ControlError) {
        let secondary = await store.read { state in
            let held = SecondaryCopyPolicy(of: apex, among: state.zones, state.transferVerdicts)
                .held
            return held.filter(\.value.isSigned).keys.min()
                ?? state.transferVerdicts.held(among: state.zones)[apex]
        }
        guard let secondary else { return }
        throw .conflict(
            "secondary \(secondary) has a copy of \(apex) that other keys have signed",
            remedy: """
                to keep those keys, restore the backup; for new ones, remove the DS record at the \
                parent, and first run pipamctl zone dnssec allow-unsigned \(apex)
                """)
    }

    /// Takes back the first step of `disable`.
    private func resume(
        _ request: SigningEnableRequest
    ) async throws(ControlError) -> SigningListAnswer {
        var answer = try await change(request.zone) { apex, signed throws(ControlError) in
            guard signed.policy.fits(request) else {
                throw .conflict(
                    "\(apex) is still signed, with other options",
                    remedy: """
                        to keep its keys, give no options; for new ones, first run pipamctl zone \
                        dnssec disable --parent-removed \(apex)
                        """)
            }
            var policy = signed.policy
            policy.isLeaving = false
            return (policy, signed.keys)
        }
        let confirmed = answer.zones.flatMap(\.keys).filter { $0.parentSince != nil }
        let tag = confirmed.max { ($0.parentSince ?? 0) < ($1.parentSince ?? 0) }?.tag
        answer.warnings = [
            "the zone keeps its keys and options; the parent zone was asked to remove its DS "
                + "record: check that it still has "
                + (tag.map { "that of key \($0)" } ?? "it") + ", and add it again if not"
        ]
        return answer
    }

    func roll(
        _ request: SigningRollRequest
    ) async throws(ControlError) -> SigningListAnswer {
        guard request.tag == nil || request.algorithm == nil else {
            throw .invalid("a change of algorithm replaces all keys", remedy: "give no tag")
        }
        try await waitForSecret()
        return try await change(request.zone) { apex, signed throws(ControlError) in
            if let algorithm = request.algorithm {
                return try otherKeys(.init(algorithm), apex, signed)
            }
            let old = try Self.key(request.tag, of: apex, signed) { $0.stage == .active }
            if let refusal = KeySchedule.objection(
                toReplacing: old.role, signed.policy, signed.keys)
            {
                throw Self.keyError(refusal)
            }
            let new = try key(
                old.role, signed.policy, of: apex, beside: signed.keys, stage: .published,
                store.clock())
            return (signed.policy, signed.keys + [new])
        }
    }

    /// The policy and keys that begin to replace all keys by those of another algorithm.
    private func otherKeys(
        _ algorithm: SigningPolicy.Algorithm, _ apex: DomainName, _ signed: Signed
    ) throws(ControlError) -> (SigningPolicy, [ZoneKey]) {
        if let refusal = KeySchedule.objection(to: algorithm, signed.policy, signed.keys) {
            throw Self.keyError(refusal)
        }
        guard signed.isServed else {
            throw .conflict("\(apex) is not served signed yet", remedy: "wait until it is")
        }
        var policy = signed.policy
        policy.algorithm = algorithm
        var keys = signed.keys
        for role in KeySchedule.firstRoles(policy) {
            keys.append(
                try key(
                    role, policy, of: apex, beside: keys, stage: .presigning,
                    store.clock()))
        }
        return (policy, keys)
    }

    private static func keyError(_ refusal: KeyRefusal) -> ControlError {
        .conflict(
            "\(refusal)", remedy: "pipamctl zone dnssec status shows what the zone is waiting for")
    }

    /// Records that the parent zone has published a key's DS record.
    func confirmParent(
        _ request: SigningKeyRequest
    ) async throws(ControlError) -> SigningListAnswer {
        var doubt: Phrase?
        var answer = try await change(request.zone) { apex, signed throws(ControlError) in
            let signers = signed.keys.filter(\.role.signsKeys)
            let open = signers.filter { $0.isForParent && $0.parentSinceSeconds == 0 }
            if request.tag == nil, open.isEmpty,
                let early = signers.first(where: { $0.stage == .presigning })
            {
                throw .conflict(
                    "it is too early to confirm the DS record of key \(early.tag): the "
                        + "parent zone must not have it yet",
                    remedy: "wait until pipamctl zone dnssec status \(apex) asks for it")
            }
            let seen = try Self.key(request.tag, of: apex, signed) { key in
                key.isForParent && (open.isEmpty || open.contains { $0.tag == key.tag })
            }
            guard seen.role.signsKeys else {
                throw .invalid(
                    "key \(seen.tag) is a ZSK, which needs no DS record in the parent zone",
                    remedy: "pipamctl zone dnssec status shows DS records")
            }
            doubt = signed.delegation?.doubt(thatItHas: seen)
            // The key that the parent names would go without another question.
            let isSuccessor = seen.stage == .published && seen.parentSinceSeconds == 0
            if let doubt, isSuccessor, signed.delegation?.isTrusted == true {
                throw .conflict(
                    "validating resolvers would reject \(apex) once its former key is gone",
                    remedy: "\(doubt)")
            }
            let keys = signed.keys.map { key in
                var key = key
                if key.tag == seen.tag, key.parentSinceSeconds == 0 {
                    key.parentSinceSeconds = store.clock()
                }
                return key
            }
            return (signed.policy, keys)
        }
        answer.warnings = doubt.map { ["\($0)"] }
        return answer
    }

    func disable(
        _ request: SigningDisableRequest
    ) async throws(ControlError) -> SigningListAnswer {
        guard request.parentRemoved else {
            return try await change(request.zone, mayBeRemoved: true) { _, signed in
                var policy = signed.policy
                policy.isLeaving = true
                return (policy, signed.keys)
            }
        }
        try await store.catchUp()
        let (apex, signed) = try await signedZone(called: request.zone, mayBeRemoved: true)
        guard signed.policy.isLeaving || !signed.isServed else {
            throw .conflict(
                "the parent of \(apex) was not told to remove its DS records",
                remedy: "run pipamctl zone dnssec disable \(apex); wait until they are gone")
        }
        let doubt = signed.delegation?.doubtThatItHasNone
        // A zone that was removed here may have moved to another server with its keys.
        let isServed = await store.read { $0.zones.signedZone(apex)?.isServed ?? false }
        if let doubt, isServed, signed.delegation?.isTrusted == true {
            throw .conflict("\(apex) has to stay signed for now", remedy: "\(doubt)")
        }
        let receipt = try await store.submit(.unsignZone(apex, base: signed.version))
        if let refusal = receipt.outcomes.first?.refusal { throw Self.signingError(refusal) }
        var answer = try await list(of: nil)
        answer.warnings = doubt.map { ["\($0)"] }
        return answer
    }

    /// Lets a zone replace the copies at secondaries that this cluster did not make.
    func allowUnsigned(_ name: String) async throws(ControlError) -> SigningListAnswer {
        try await store.catchUp()
        let apex = try await zone(called: name)
        let (isSigned, held) = await store.read { state in
            let rules = SecondaryCopyPolicy(of: apex, among: state.zones, state.transferVerdicts)
            return (state.zones.isServedSigned(apex), rules.held.values.map(\.serial))
        }
        guard !isSigned || !held.isEmpty else {
            throw .conflict(
                "\(apex) is signed, and secondaries get it so",
                remedy: "to stop signing it, run pipamctl zone dnssec disable \(apex)")
        }
        // A secondary copies only a later serial than its own.
        let raising = held.map { Command.Body.restoreState(Restoration(serials: [apex: $0])) }
        try await store.propose(
            [.settleTransfers(TransferVerdicts(allowing: [apex]), isApproval: true)] + raising)
        return try await list(of: nil)
    }
}

// MARK: - Changes

extension SigningOperations {
    /// A snapshot of a zone's DNSSEC policy and keys, on which a change is based.
    private struct Signed: Sendable {
        let policy: SigningPolicy
        let keys: [ZoneKey]
        let version: UInt64
        let isServed: Bool
        /// `nil` unless the parent zone is ours.
        let delegation: OwnDelegation?
    }

    /// Changes a zone's policy and keys, on the leader.
    private func change(
        _ zone: String, mayBeRemoved: Bool = false,
        _ make: (DomainName, Signed) throws(ControlError) -> (SigningPolicy, [ZoneKey])
    ) async throws(ControlError) -> SigningListAnswer {
        try await store.catchUp()
        for attempt in 1... {
            let (apex, signed) = try await signedZone(called: zone, mayBeRemoved: mayBeRemoved)
            let (policy, keys) = try make(apex, signed)
            let order = SigningRequest(
                apex, policy: policy, keys: keys, base: signed.version)
            let receipt = try await store.submit(.signZone(order))
            guard let refusal = receipt.outcomes.first?.refusal else { break }
            // The leader may have moved a key to its next stage meanwhile.
            guard refusal.reason == .signingChanged, attempt < Self.attempts else {
                throw Self.signingError(refusal)
            }
        }
        return try await list(of: zone)
    }

    private static func signingError(_ refusal: Refusal) -> ControlError {
        switch refusal.reason {
        case .noSuchZone, .notSigned:
            .notFound("\(refusal)", remedy: "pipamctl zone list shows the zones")
        case .signingChanged:
            .conflict("\(refusal)", remedy: "check pipamctl zone dnssec status; try again")
        default: .invalid("\(refusal)", remedy: "nothing was changed")
        }
    }

    /// - Parameter mayBeRemoved: a zone of which only the keys are left counts too.
    private func zone(called name: String, mayBeRemoved: Bool = false) async throws(ControlError)
        -> DomainName
    {
        guard let apex = DomainName(name),
            await store.read({
                $0.zones.zones[apex] != nil || mayBeRemoved && $0.zones.signed[apex] != nil
            })
        else {
            throw .notFound(
                "there is no zone \(name)", remedy: "pipamctl zone list shows the zones")
        }
        return apex
    }

    private func signedZone(
        called name: String, mayBeRemoved: Bool
    ) async throws(ControlError) -> (DomainName, Signed) {
        let apex = try await zone(called: name, mayBeRemoved: mayBeRemoved)
        let signed = await store.read { state in
            state.zones.signed[apex].map {
                Signed(
                    policy: $0.policy, keys: $0.keys, version: $0.version, isServed: $0.isServed,
                    delegation: OwnDelegation(of: apex, in: state.zones))
            }
        }
        guard let signed else {
            throw .notFound(
                "\(apex) is not signed", remedy: "run pipamctl zone dnssec enable \(apex)")
        }
        return (apex, signed)
    }

    /// The usable key with this tag; without a tag, the newest one that signs keys.
    private static func key(
        _ tag: UInt16?, of apex: DomainName, _ signed: Signed,
        where isUsable: (ZoneKey) -> Bool
    ) throws(ControlError) -> ZoneKey {
        let usable = signed.keys.filter { isUsable($0) && (tag == nil || $0.tag == tag) }
        let found = usable.filter { tag != nil || $0.role.signsKeys }
            .max {
                // Of two keys made in the same second, the one that is not active yet.
                ($0.createdSeconds, $0.stage == .published ? 1 : 0)
                    < ($1.createdSeconds, $1.stage == .published ? 1 : 0)
            }
        guard let found else {
            throw .notFound(
                tag.map { "\(apex) has no key \($0) that this could be done with" }
                    ?? "\(apex) has no key that this could be done with",
                remedy: "pipamctl zone dnssec status \(apex) shows its keys")
        }
        return found
    }

    /// Waits until every host can decrypt the keys. The cluster's secret is made some seconds after
    /// the cluster, and each new host gets it some seconds after it joined. A key that only one
    /// host can decrypt would be lost with that host.
    private func waitForSecret() async throws(ControlError) {
        let end = ContinuousClock.now + Self.secretTimeout
        while true {
            let spread = await store.read { SecretHolders($0) }
            let isKnown = signing.keys.secrets.current != nil
            if isKnown, spread.isEverywhere { return }
            guard ContinuousClock.now < end, !Task.isCancelled else {
                if isKnown, spread.isSafe { return }
                throw .unavailable(
                    """
                    the secret that encrypts keys has reached only \(spread.holders) of \
                    \(spread.members) hosts
                    """,
                    remedy: "pipamctl cluster members shows who is down; try again")
            }
            do { try await Task.sleep(for: .milliseconds(100)) } catch { continue }
        }
    }

    private func key(
        _ role: ZoneKey.Role, _ policy: SigningPolicy, of apex: DomainName,
        beside keys: [ZoneKey], stage: ZoneKey.Stage, _ seconds: UInt64
    ) throws(ControlError) -> ZoneKey {
        do {
            return try signing.keys.make(
                role, policy, of: apex, beside: keys, stage: stage, atSeconds: seconds)
        } catch {
            throw .unavailable("\(error)", remedy: "try again in a few seconds")
        }
    }
}

extension ZoneKey {
    /// Whether the key is published or active, so that the parent zone may have its DS record.
    fileprivate var isForParent: Bool { stage == .published || stage == .active }
}
