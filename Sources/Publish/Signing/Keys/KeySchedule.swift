package import Zones

/// Plans the DNSSEC key rollovers of a zone, from its keys and its signing state. Pure.
///
///      made ──> published ──> active ──> retired ──> forgotten
///                   │            ▲
///                   └────────────┘ the one before retires in the same moment
///
/// A key that signs the zone only is published, becomes active when every resolver has it, and is
/// removed when no cache has anything that it signed (pre-publication, RFC 6781 section 4.1.1.1). A
/// key that signs keys does so as soon as it is published, beside the older one. CDS and CDNSKEY
/// then tell the parent. No key is retired before somebody has confirmed the new DS record and no
/// cache has the old ones (double signature, RFC 7583 section 3.3.1).
///
/// Another algorithm signs before its keys are published, and after they are withdrawn, since a
/// resolver that sees an algorithm among the keys may require its signatures over everything (RFC
/// 6781 section 4.1.4, the conservative approach):
///
///      made ──> presigning ──> published ──> active
///                                              │ in the same moment
///               the keys of the old algorithm: └─> fading ──> forgotten
///
/// The new keys sign first. They are published when no cache has anything without their signatures,
/// go on as above, and become active together. The old ones are then withdrawn from the zone's
/// keys, and sign until no cache has them any more.
package enum KeySchedule {
    /// The roles of a zone's first keys, which are active at once.
    package static func firstRoles(_ policy: SigningPolicy) -> [ZoneKey.Role] {
        policy.usesSeparateKeys ? [.keySigning, .zoneSigning] : [.combined]
    }

    /// The steps that are due now, and what keys wait for.
    ///
    /// - Parameter facts: `nil` as long as the zone is not served signed: then no key changes its
    ///   stage.
    package static func plan(
        _ policy: SigningPolicy, _ keys: [ZoneKey], facts: ZoneFacts?, atSeconds seconds: UInt64
    ) -> KeyPlan {
        var plan = KeyPlan()
        guard !keys.isEmpty else {
            plan.steps = firstRoles(policy).map { .create($0, .active) }
            return plan
        }
        guard let facts, facts.areKeysPublished else {
            plan.waits = [.publication]
            return plan
        }
        let moment = Moment(
            policy: policy, keys: keys.sorted { $0.tag < $1.tag }, facts: facts,
            seconds: seconds)
        if !policy.isLeaving { moment.create(&plan) }
        moment.list(&plan)
        let succeeding = moment.advance(&plan)
        moment.remove(&plan, unless: succeeding)
        return plan
    }

    /// Why a key rollover cannot start now; `nil` if it can, by publishing a new key.
    package static func objection(
        toReplacing role: ZoneKey.Role, _ policy: SigningPolicy, _ keys: [ZoneKey]
    ) -> KeyRefusal? {
        if policy.isLeaving { return .leaving }
        guard firstRoles(policy).contains(role) else { return .unusedRole(role) }
        let other = keys.first {
            $0.stage != .active
                && ($0.role.signsKeys && role.signsKeys || $0.role.signsZone && role.signsZone)
        }
        return other.map { .underWay(tag: $0.tag) }
    }

    /// Why an algorithm rollover cannot start now; `nil` if it can, by changing the policy.
    package static func objection(
        to algorithm: SigningPolicy.Algorithm, _ policy: SigningPolicy, _ keys: [ZoneKey]
    ) -> KeyRefusal? {
        if policy.isLeaving { return .leaving }
        if let other = keys.first(where: { $0.stage != .active }) {
            return .underWay(tag: other.tag)
        }
        return policy.algorithm == algorithm ? .sameAlgorithm : nil
    }

    /// Why a zone cannot be signed with a policy; `nil` if it can.
    package static func objection(to policy: SigningPolicy) -> KeyRefusal? {
        guard 86_400...(366 * 86_400) ~= policy.signatureSeconds else { return .signatureLife }
        guard policy.refreshSeconds <= policy.signatureSeconds / 4 * 3 else {
            return .refreshTooEarly
        }
        return policy.keyTTLSeconds <= policy.refreshSeconds ? nil : .keyTTLTooLong
    }
}

/// The inputs of one planning run: policy, keys, the zone's signing state and the time.
private struct Moment {
    let policy: SigningPolicy
    let keys: [ZoneKey]
    let facts: ZoneFacts
    let seconds: UInt64

    private var propagation: UInt64 { UInt64(policy.propagationSeconds) }

    /// Makes missing keys, and successors of keys that are due for replacement.
    func create(_ plan: inout KeyPlan) {
        let stays = keys.filter {
            $0.algorithm == policy.algorithm && $0.stage != .retired && $0.stage != .fading
        }
        let isOtherAlgorithm = keys.contains { $0.algorithm != policy.algorithm }
        for role in KeySchedule.firstRoles(policy) where !stays.contains(where: { $0.role == role })
        {
            plan.steps.append(.create(role, isOtherAlgorithm ? .presigning : .published))
        }
        let zoneKeys = keys.filter { $0.role == .zoneSigning }
        guard policy.zoneKeySeconds > 0, policy.usesSeparateKeys, zoneKeys.count == 1,
            zoneKeys[0].stage == .active
        else { return }
        let until = zoneKeys[0].stageSinceSeconds + UInt64(policy.zoneKeySeconds)
        if until <= seconds {
            plan.steps.append(.create(.zoneSigning, .published))
        } else {
            plan.waits.append(.age(tag: zoneKeys[0].tag, untilSeconds: until))
        }
    }

    /// Publishes the keys of another algorithm once every set that is still cached has their
    /// signatures too.
    func list(_ plan: inout KeyPlan) {
        let newcomers = keys.filter { $0.stage == .presigning }
        let tags = newcomers.map(\.tag)
        let covered = facts.caches.endOfSets { $0.isDisjoint(with: tags) } + propagation
        for key in newcomers {
            if !facts.isSettled {
                plan.waits.append(.coverage(tag: key.tag))
            } else if covered > seconds {
                plan.waits.append(.coverageSpread(tag: key.tag, untilSeconds: covered))
            } else {
                plan.steps.append(.advance(tag: key.tag, to: .published))
            }
        }
    }

    /// Activates the oldest key that has waited long enough, and retires those that it replaces.
    /// Returns the tags of all of them.
    func advance(_ plan: inout KeyPlan) -> Set<UInt16> {
        var moved: Set<UInt16> = []
        for key in keys.filter({ $0.stage == .published }).sorted(by: { $0.isOlder(than: $1) }) {
            // It becomes active together with the key that signs the keys.
            if isNewcomer(key), !key.role.signsKeys { continue }
            if let wait = wait(of: key) {
                plan.waits.append(wait)
                continue
            }
            guard moved.isEmpty else { continue }
            let changes = isNewcomer(key) ? algorithmChanges(to: key.algorithm) : changes(to: key)
            for (tag, stage) in changes {
                plan.steps.append(.advance(tag: tag, to: stage))
                moved.insert(tag)
            }
        }
        return moved
    }

    /// Whether the key introduces a new algorithm: no key of that algorithm is active yet.
    private func isNewcomer(_ key: ZoneKey) -> Bool {
        !keys.contains { $0.stage == .active && $0.algorithm == key.algorithm }
    }

    /// The stage changes, by key tag, that activate `key` and retire the keys that it replaces.
    private func changes(to key: ZoneKey) -> [(UInt16, ZoneKey.Stage)] {
        let succeeded = keys.filter { $0.stage == .active && isSucceeded($0, by: key) }
        return [(key.tag, .active)] + succeeded.map { ($0.tag, .retired) }
    }

    /// The stage changes, by key tag, that activate this algorithm's keys and withdraw all others.
    private func algorithmChanges(
        to algorithm: SigningPolicy.Algorithm
    ) -> [(UInt16, ZoneKey.Stage)] {
        keys.compactMap { key in
            guard key.algorithm == algorithm else {
                return key.stage.isListed ? (key.tag, .fading) : nil
            }
            return key.stage == .published ? (key.tag, .active) : nil
        }
    }

    /// What a published key still has to wait for; `nil`: nothing.
    private func wait(of key: ZoneKey) -> KeyPlan.Wait? {
        let known = facts.caches.knownSeconds(of: key, policy)
        guard known <= seconds else { return .spread(tag: key.tag, untilSeconds: known) }
        guard key.role.signsKeys else { return nil }
        guard key.parentSinceSeconds > 0 else { return .parent(tag: key.tag) }
        let alone = key.parentSinceSeconds + UInt64(policy.parentTTLSeconds) + propagation
        return alone <= seconds ? nil : .parentCaches(tag: key.tag, untilSeconds: alone)
    }

    /// `key` can replace `other`. One that signs both keys and zone stays until another key signs
    /// the zone.
    private func isSucceeded(_ other: ZoneKey, by key: ZoneKey) -> Bool {
        other.role.signsZone ? key.role.signsZone : key.role.signsKeys
    }

    /// Removes keys that nobody needs any more.
    func remove(_ plan: inout KeyPlan, unless moved: Set<UInt16>) {
        for key in keys where key.stage == .retired && !moved.contains(key.tag) {
            if let wait = lastWait(of: key) {
                plan.waits.append(wait)
            } else {
                plan.steps.append(.remove(tag: key.tag))
            }
        }
        for key in keys where key.stage == .fading && !moved.contains(key.tag) {
            let listed = facts.caches.endOfKeySets { $0.contains(key.tag) }
            let until =
                max(key.stageSinceSeconds + UInt64(policy.keyTTLSeconds), listed) + propagation
            if until > seconds {
                plan.waits.append(.caches(tag: key.tag, untilSeconds: until))
            } else {
                plan.steps.append(.remove(tag: key.tag))
            }
        }
    }

    /// What a retired key still has to wait for; `nil`: nothing.
    private func lastWait(of key: ZoneKey) -> KeyPlan.Wait? {
        var until = key.stageSinceSeconds + UInt64(policy.keyTTLSeconds) + propagation
        if key.role.signsZone {
            let count = facts.signatureCounts[key.tag] ?? 0
            guard count == 0 else { return .signatures(tag: key.tag, count: count) }
            // A set that another listed key has signed too does not need this one.
            let others = keys.filter { $0.tag != key.tag && $0.stage.isListed }.map(\.tag)
            let needed = facts.caches.endOfSets {
                $0.contains(key.tag) && $0.isDisjoint(with: others)
            }
            until = max(until, needed + propagation)
        }
        if key.role.signsKeys {
            guard keys.contains(where: { $0.role.signsKeys && $0.stage == .active }) else {
                return .successor(tag: key.tag)
            }
        }
        return until <= seconds ? nil : .caches(tag: key.tag, untilSeconds: until)
    }
}
