import Inventory
import Records
import TestSupport
import Testing
import Zones

@testable import ClusterState

/// What looks only at a part of the state gives what going through all of it gives.
@Suite struct ShortcutPropertyTests {
    private static let states = StoredValues(
        ignored: [
            "derivesEverything",
            // How much work was done, and when.
            "zones.lastTouchedCount", "zones.index.visitCount", "guests.derivedAtSeconds",
            "staticIndex.latestNote",
            // Deriving a guest prunes the first, and counts as a use of its addresses.
            "guestIndex.byFormerAddress", "claimStore.ended",
            // The long way also marks guests that have not changed; see `unreportedGuests`.
            "ipamLedgers.pending",
        ],
        unordered: ["zones.index.claimants", "zones.index.places"])

    @Test(arguments: seeds(1...12))
    func theyAgreeWithTheLongWay(seed: UInt64) throws {
        let log = try RandomLog.changingLayouts(seed: seed)
        var before = log.start
        var served = ServedZones()
        for step in log.steps {
            let found =
                try Self.differencesFromDerivingEverything(in: step, after: before)
                + served.differences(after: step) + Self.overlookedGuests(in: step.state)
                + Self.overlookedConflicts(in: step.state) + Self.overlookedRecords(in: step.state)
            let place = "seed \(seed), index \(step.state.index), after \(step.kind)"
            try #require(found == [], "\(place)")
            before = step.state
        }
    }

    @Test func aNewDescriptionDerivesNoGuestAgain() throws {
        var cluster = try ClusterUnderTest()
        let report = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.101")
        try cluster.apply(.reportGuests([report]), by: 1)
        var settings = cluster.state.settings
        settings.networks = [Network(try #require(CIDR("10.0.0.0/24")))]
        settings.networks[0].summary = "the office"
        let reach = SettingsReach(of: settings, in: cluster.state)
        #expect(reach.extent == .affected && reach.guests == [])
    }

    @Test func aGuestThatIsReportedWithoutItsNameIsReachedByIt() throws {
        var cluster = try ClusterUnderTest()
        var report = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.101")
        try cluster.apply(.reportGuests([report]), by: 1)
        report.guest.name = nil
        try cluster.apply(.reportGuests([report]), by: 1)
        var settings = cluster.state.settings
        settings.naming.reservedNames.insert(try StateUnderTest.name("web101.example.com"))
        #expect(SettingsReach(of: settings, in: cluster.state).guests == [report.guest.id])
    }

    private static func differencesFromDerivingEverything(
        in step: RandomLog.Step, after before: ReplicatedState
    ) throws -> [String] {
        var full = before
        full.derivesEverything = true
        let effect = try step.entry.apply(to: &full)
        let outcomes = StoredValues().differences(step.effect.outcomes, effect.outcomes)
        let stored = states.differences(withoutExpired(step.state), withoutExpired(full))
        return Array(stored.values) + outcomes.values
            + unreportedGuests(in: step.state, after: before)
    }

    /// A guest forgets what has expired whenever it is derived.
    private static func withoutExpired(_ state: ReplicatedState) -> ReplicatedState {
        var state = state
        for (id, entry) in state.guests {
            state.guests[id]?.history.expire(
                for: entry.guest, keepsNames: !entry.dormantNames.isEmpty,
                atSeconds: state.clockSeconds)
        }
        return state
    }

    /// The guests that an IPAM server should show differently, and that the step has not marked.
    private static func unreportedGuests(in state: ReplicatedState, after before: ReplicatedState)
        -> [String]
    {
        state.ipamLedgers.flatMap { name, ledger in
            state.guests.keys.filter { id in
                (ledger.pending[id] ?? 0) <= before.index
                    && state.ipamGuest(id) != before.ipamGuest(id)
            }
            .map { "guest \($0.vmid) is not pending at \(name)" }
        }
    }

    /// The guests that lack a name or a record, and that no check for problems would look at.
    private static func overlookedGuests(in state: ReplicatedState) -> [String] {
        let looked = Set(state.guestsThatMayLackRecords.map(\.guest.id))
        return state.guests.filter { !looked.contains($0.key) }.compactMap { id, entry in
            let claims = entry.publication(under: state.settings.naming, state.rules).claims
            let isWhole = state.hasName(id) && state.publicationStatus(of: id)?.published == claims
            return isWhole ? nil : "guest \(id.vmid) lacks a record"
        }
    }

    /// The operator's records that are in no zone or lead astray, and that no check would look at.
    private static func overlookedRecords(in state: ReplicatedState) -> [String] {
        let zones = state.zones
        let statics = zones.statics
        let outside = Set(statics.owners.filter { !zones.holds($0) })
        let astray = statics.sets.filter { set in
            guard set.key.type == .ptr, let address = IPAddress(reverseName: set.key.owner)
            else { return false }
            return set.data.compactMap { DomainName(wire: $0) }.contains { name in
                !statics.sets(at: name).contains { $0.data.contains(address.octets) }
            }
        }
        let others = statics.sets.filter { ![.a, .aaaa, .ptr].contains($0.key.type) }
        return outside.symmetricDifference(zones.staticOwnersOutsideZones).map { "\($0)" }
            + Set(astray).subtracting(statics.pointersInDoubt).map { "\($0)" }
            + Set(others).symmetricDifference(statics.setsBesidesAddresses).map { "\($0)" }
    }

    private static func overlookedConflicts(in state: ReplicatedState) -> [String] {
        let table = state.addressTable
        let all = table.conflicts(at: Set(state.guests.values.flatMap(\.usedAddresses)))
        return Set(all).symmetricDifference(table.conflicts).map { "\($0)" }
    }
}

/// What a name server has that follows the changes of the zones.
private struct ServedZones {
    private var zones: [DomainName: [RecordSetKey: RecordSet]] = [:]
    private var isFilled = false

    /// The unsigned zones that differ from the state after a step's changes.
    mutating func differences(after step: RandomLog.Step) -> [String] {
        let wanted = step.state.zones.zones.mapValues { Self.byKey($0.allSets) }
        defer { (zones, isFilled) = (wanted, true) }
        guard isFilled, case .proposal = step.entry else { return [] }
        for change in step.effect.changes {
            switch change {
            case .replaced(let apex, let sets): zones[apex] = Self.byKey(sets)
            case .removed(let apex): zones[apex] = nil
            case .updated(let difference):
                for key in difference.removed { zones[difference.apex]?[key] = nil }
                for set in difference.changed { zones[difference.apex]?[set.key] = set }
            case .drafted, .signed: break
            }
        }
        return Set(zones.keys).union(wanted.keys)
            .filter { step.state.zones.signed[$0] == nil && zones[$0] != wanted[$0] }
            .map { "a name server has another zone \($0)" }
    }

    private static func byKey(_ sets: [RecordSet]) -> [RecordSetKey: RecordSet] {
        Dictionary(uniqueKeysWithValues: sets.map { ($0.key, $0) })
    }
}
