import ClusterState
import Inventory
import Planning
import Records
import TestSupport
import Testing
import Zones

/// Invariants of the brake.
@Suite struct BrakePropertyTests {
    private func contents(_ zones: ZoneSet) -> [RecordSetKey: RecordSet] {
        Dictionary(uniqueKeysWithValues: zones.contents.map { ($0.key, $0) })
    }

    /// Apart from what is held, the zones equal those of a cluster that forces every change.
    @Test(arguments: seeds(1...20))
    func nothingButWhatIsHeldIsOtherwise(seed: UInt64) throws {
        var state = ReplicatedState()
        var forced = ReplicatedState()
        for command in RandomCommands.list(seed: seed, count: 60, isAsked: false) {
            _ = try state.follow(command)
            _ = try forced.follow(command)
            _ = try forced.apply(Command(.releaseBrake(.zones), atSeconds: command.timeSeconds))
            #expect(forced.zones.held.isEmpty && forced.zones.brakes.isEmpty)
            var expected = contents(forced.zones)
            for set in state.zones.held.flatMap(\.sets) {
                #expect(set.current != set.wanted)
                #expect(expected[set.key] == set.wanted)
                expected[set.key] = set.current
            }
            #expect(contents(state.zones) == expected)
            for id in state.guests.keys {
                expectTruth(of: try #require(state.publicationStatus(of: id)), in: state)
            }
        }
    }

    /// The zones contain what a guest's status lists as published.
    private func expectTruth(
        of status: ReplicatedState.PublicationStatus, in state: ReplicatedState
    ) {
        for claim in status.published {
            let type = claim.address?.address.recordType ?? .cname
            let data = claim.address?.address.octets ?? claim.target?.wire ?? []
            let set = state.zones.set(RecordSetKey(owner: claim.name, type: type))
            #expect(set?.data.contains(data) == true, "\(claim.name)")
        }
    }

    /// No zone loses or changes more within an hour than the brake allows, and none loses its last
    /// set. A guest with a new address does not count: its name stays. A guest
    /// that has its name back no longer counts.
    @Test(arguments: seeds(1...20), DerivationRules.knownLevels)
    func noHourTakesMoreThanTheBrakeAllows(seed: UInt64, level: UInt32) throws {
        var random = RandomInventory(seed: seed)
        var test = try StateUnderTest(level: level)
        var steps: [DomainName: [(atSeconds: UInt64, key: RecordSetKey)]] = [:]
        var peaks: [DomainName: Int] = [:]
        for _ in 0..<60 {
            let before = test.state.zones
            let guests = random.number(in: 0...29)
            switch random.number(in: 0...3) {
            case 0:
                let vmids = guests..<guests + random.number(in: 1...25)
                try test.blank(vmids)
            case 1:
                let offset = random.number(in: 0...1) * 1_000
                try test.apply(
                    .reportGuests(
                        try (guests..<guests + 20).map { vmid in
                            let address = "10.\(offset / 1_000).0.\(vmid + 1)"
                            return try test.report(vmid, nil, address)
                        }))
            case 2: try test.restart()
            default: try test.apply(.advance, after: UInt64(random.number(in: 0...2_500)))
            }
            for (apex, zone) in before.zones {
                let after = test.state.zones.zones[apex]
                let lost = zone.keys(differentFrom: after).filter { key in
                    zone.set(key) != nil && !key.type.isAuthority
                        && key.type == .a && after?.set(key) == nil
                }
                steps[apex]?.removeAll { after?.set($0.key) != nil }
                steps[apex, default: []] += lost.map { (test.time, $0) }
                peaks[apex] = max(peaks[apex] ?? 0, zone.count)
                let hour = steps[apex, default: []].count {
                    test.time - $0.atSeconds < Brake.windowSeconds
                }
                #expect(hour <= max(Brake.free, (peaks[apex, default: 0] + hour) / 10))
                // One of the sets is the NS set. One guest may be the last to go.
                let count = test.state.zones.zones[apex]?.count ?? 0
                #expect(zone.count <= 2 || count > 1)
            }
        }
    }
}
