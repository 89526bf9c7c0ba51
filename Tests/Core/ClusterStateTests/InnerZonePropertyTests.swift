import ClusterState
import Inventory
import Records
import TestSupport
import Testing
import Zones

/// Invariants of zones inside others.
@Suite struct InnerZonePropertyTests {
    private static let apexes = [
        "example.org", "lab.example.org", "x.lab.example.org", "other.example.org",
    ]

    private func name(_ text: String) -> DomainName {
        guard let name = DomainName(text) else { preconditionFailure("\(text) is a name") }
        return name
    }

    /// The file of a zone: hosts of its own, and perhaps delegations of zones inside it.
    private func file(_ apex: String, _ random: inout RandomInventory) -> [RecordSet] {
        let number = UInt8(random.number(in: 1...200))
        let set = { (owner: String, type: RecordType, data: [UInt8]) in
            RecordSet(owner: self.name(owner), type: type, ttlSeconds: 300, data: [data])
        }
        var sets = (0..<random.number(in: 0...3)).map {
            set("h\($0).\(apex)", .a, [192, 0, 2, number])
        }
        if random.oneIn(2) {
            sets.append(set(apex, .ns, name("ns.\(apex)").wire))
            sets.append(set("ns.\(apex)", .a, [192, 0, 2, number]))
        }
        for inner in Self.apexes where inner.hasSuffix("." + apex) && random.oneIn(2) {
            let isDirect = !Self.apexes.contains {
                $0 != inner && $0.hasSuffix("." + apex) && inner.hasSuffix("." + $0)
            }
            guard isDirect else { continue }
            sets.append(set(inner, .ns, name("ns.\(inner)").wire))
            sets.append(set("ns.\(inner)", .a, [198, 51, 100, number]))
            if random.oneIn(2) { sets.append(set(inner, .ds, [0, 1, 13, 2] + [number])) }
        }
        return sets
    }

    private func contents(_ state: ReplicatedState) -> [DomainName: Set<RecordSet>] {
        state.zones.zones.mapValues { zone in Set(zone.allSets.filter { $0.key.type != .soa }) }
    }

    /// Each zone has the content of its own last file, in whatever order the files came.
    @Test(arguments: seeds(1...30))
    func zonesAreThoseOfTheirFiles(seed: UInt64) throws {
        var random = RandomInventory(seed: seed)
        var test = try StateUnderTest()
        var files: [String: [RecordSet]] = [:]
        var formers: [String: [RecordSet]?] = [:]
        for _ in 0..<25 {
            let apex = Self.apexes[random.number(in: 0...Self.apexes.count - 1)]
            let former = files[apex]
            switch random.number(in: 0...5) {
            case 0 where former != nil:
                try test.apply(.removeZone(ZoneRemoval(name(apex), withRecords: true)))
                files[apex] = nil
            case 1 where formers[apex] != nil:
                try test.apply(.reverseZone(ZoneUndo(name(apex))))
                files[apex] = formers[apex] ?? nil
            default:
                let sets = file(apex, &random)
                guard former != sets else { continue }
                try test.apply(
                    .importZone(ZoneImport(name(apex), sets: sets, zone: StaticZone())))
                files[apex] = sets
            }
            formers[apex] = .some(former)
            var scratch = try StateUnderTest()
            let ordered = files.sorted { $0.key < $1.key }
            for (apex, sets) in random.oneIn(2) ? ordered : ordered.reversed() {
                try scratch.apply(
                    .importZone(ZoneImport(name(apex), sets: sets, zone: StaticZone())))
            }
            #expect(contents(test.state) == contents(scratch.state))
            try test.restart()
            #expect(contents(test.state) == contents(scratch.state))
        }
    }

    /// Whatever happened at level 1, the zones at level 2 equal those that are derived from a
    /// snapshot, then and later.
    @Test(arguments: seeds(1...20))
    func theLevelRisesAtAnyPoint(seed: UInt64) throws {
        var state = ReplicatedState(level: 1)
        let member = ClusterUnderTest.member(1, "pve1", level: 1)
        let rise = Int(seed) * 2
        for (index, command) in RandomCommands.list(seed: seed, count: 60).enumerated() {
            if case .found(let cluster, _) = command.body {
                _ = try state.follow(
                    Command(.found(cluster, founder: member), atSeconds: command.timeSeconds))
                continue
            }
            if index == rise {
                _ = state.lifts(by: .raiseLevel(2))
            }
            _ = try state.follow(command)
            #expect(state.level == (index < rise ? 1 : 2))
            let scratch = try ReplicatedState(anySnapshot: state.snapshot())
            #expect(scratch.zones.zones == state.zones.zones)
            #expect(scratch.digest == state.digest)
        }
    }
}
