import Inventory
import Records
import Signing
import Testing
import Zones

/// A zone whose keys are changed as `KeySchedule` says, its parent, and what caches may hold.
struct RollingZone {
    var rig: SigningRig
    /// Tags in the parent's DS set, and since when.
    private(set) var parents: [(seconds: UInt64, tags: Set<UInt16>)] = []
    /// What was published, and since when.
    private var versions: [Version] = []
    /// Stages and steps as they came, for comparison.
    private(set) var story: [String] = []

    private struct Version {
        let seconds: UInt64
        /// The keys' algorithms, by their tags.
        let keys: [UInt16: UInt8]
        let keySigners: Set<UInt16>
        /// For each CDS or CDNSKEY set, the tags of the keys that signed it.
        let announcers: Set<Set<UInt16>>
        /// The same for all other sets but the keys.
        let signers: Set<Set<UInt16>>
    }

    init(_ policy: SigningPolicy) throws {
        // Verifiers reject signatures from the future.
        rig = try SigningRig(policy, at: presentSeconds() - 2 * 86_400)
        rig.fillWithOddities()
        try rig.settle()
        parents = [(rig.now, Set(rig.keys.filter(\.role.signsKeys).map(\.tag)))]
        remember()
    }

    func plan() throws -> KeyPlan {
        let facts = try rig.signer?.facts ?? rig.makeSigner().facts
        return KeySchedule.plan(rig.policy, rig.keys, facts: facts, atSeconds: rig.now)
    }

    private mutating func remember() {
        let tags = { (set: RecordSet) in
            Set(set.signatures.compactMap { SignatureRecord($0)?.tag })
        }
        let keySet = rig.published[rig.key(rig.apex, .dnskey)]
        let reported = [RecordType.cds, .cdnskey].compactMap {
            rig.published[rig.key(rig.apex, $0)]
        }
        let signed = rig.published.values.filter {
            ![.dnskey, .cds, .cdnskey].contains($0.key.type) && !$0.signatures.isEmpty
        }
        let keys = (keySet?.data ?? []).map { (KeyRecord.tag(of: $0), $0[3]) }
        versions.append(
            Version(
                seconds: rig.now, keys: Dictionary(keys, uniquingKeysWith: { $1 }),
                keySigners: keySet.map(tags) ?? [], announcers: Set(reported.map(tags)),
                signers: Set(signed.map(tags))))
    }

    /// Does what is due now; returns whether there was anything.
    mutating func act() throws -> Bool {
        let steps = try plan().steps
        for step in steps {
            let now = rig.now
            switch step {
            case .create(let role, let stage):
                try rig.addKey(role, stage: stage)
                story.append("create \(role)")
            case .advance(let tag, let stage):
                let index = try #require(rig.keys.firstIndex { $0.tag == tag })
                story.append("\(rig.keys[index].role) \(stage)")
                rig.changeKeys { keys in
                    keys[index].stage = stage
                    keys[index].stageSinceSeconds = now
                }
            case .remove(let tag):
                let key = try #require(rig.keys.first { $0.tag == tag })
                story.append("\(key.role) removed")
                rig.changeKeys { keys in keys.removeAll { $0.tag == tag } }
            }
        }
        // Each step is remembered by itself, since a resolver may have seen it.
        while try rig.step() != nil { remember() }
        return !steps.isEmpty
    }

    /// Moves the clock, does what is due then, and checks the zone.
    mutating func pass(to seconds: UInt64) throws {
        rig.now = seconds
        while try rig.step() != nil { remember() }
        while try act() { check() }
        check()
    }

    /// Lets time pass until a newly signed zone has its CDS records.
    mutating func awaitFirstCDS() throws { try pass(to: rig.nextDueSeconds) }

    /// The parent takes over the CDS records; the signing node learns of it by `confirmParent`.
    mutating func parentFollows() throws {
        let set = try #require(rig.published[rig.key(rig.apex, .cds)])
        let tags = Set(set.data.map { UInt16($0[0]) << 8 | UInt16($0[1]) })
        if parents.last?.tags != tags {
            parents.append((rig.now, tags))
            story.append("parent")
        }
        check()
    }

    mutating func confirmParent() {
        let now = rig.now
        guard let tags = parents.last?.tags else { return }
        rig.changeKeys { keys in
            for index in keys.indices
            where tags.contains(keys[index].tag) && keys[index].parentSinceSeconds == 0 {
                keys[index].parentSinceSeconds = now
            }
        }
    }

    /// Checks that whatever a resolver may have cached fits together: any DS set with any set of
    /// keys, and any set of keys with anything that was signed.
    private func check(sourceLocation: SourceLocation = #_sourceLocation) {
        let late = UInt64(rig.policy.propagationSeconds)
        // Versions that were replaced longer ago than this are in no cache and at no secondary.
        let keySets = held(versions.map(\.seconds), for: UInt64(rig.policy.keyTTLSeconds) + late)
        let sets = held(versions.map(\.seconds), for: 3_600 + late)
        let delegations = held(parents.map(\.seconds), for: UInt64(rig.policy.parentTTLSeconds))
        for keySet in keySets.map({ versions[$0] }) {
            for delegation in delegations.map({ parents[$0].tags }) {
                #expect(
                    !delegation.isDisjoint(with: keySet.keySigners.intersection(keySet.keys.keys)),
                    "DS \(delegation), keys \(keySet)", sourceLocation: sourceLocation)
            }
            // Everything is signed by each algorithm that is among the keys (RFC 4035 section 2.2),
            // whichever versions of the two a resolver has.
            let algorithms = Set(keySet.keys.values)
            // CDS and CDNSKEY sets have the time to live of the keys.
            let announced = keySets.flatMap { versions[$0].announcers }
            for set in announced + sets.flatMap({ versions[$0].signers }) {
                let usable = Set(set.compactMap { keySet.keys[$0] })
                #expect(
                    usable == algorithms, "\(story): signed by \(set), keys \(keySet)",
                    sourceLocation: sourceLocation)
            }
        }
    }

    /// The indices of the versions that a resolver may still have; each version replaced the one
    /// before.
    private func held(_ since: [UInt64], for seconds: UInt64) -> [Int] {
        since.indices.filter { index in
            index + 1 == since.count || since[index + 1] + seconds > rig.now
        }
    }
}

extension RollingZone {
    /// Runs until nothing is left to do, or nothing but to wait for the parent.
    ///
    /// - Parameter changesLeaders: another node leads after each step.
    mutating func run(changesLeaders: Bool = false) throws {
        for _ in 0..<40 {
            if changesLeaders { rig.changeLeader() }
            let before = rig.now
            let plan = try self.plan()
            guard let next = plan.nextSeconds, plan.steps.isEmpty else {
                if plan.steps.isEmpty { return }
                try pass(to: rig.now)
                continue
            }
            // Nothing is due a second earlier.
            try pass(to: max(next - 1, before))
            #expect(try self.plan().steps.isEmpty)
            try pass(to: next)
            try Verifiers.accept(rig, "\(story)")
        }
        Issue.record("the keys do not come to rest: \(story)")
    }
}
