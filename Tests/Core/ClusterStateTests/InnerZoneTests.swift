import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Static zones inside other zones.
@Suite struct InnerZoneTests {
    private var test: StateUnderTest
    private let outer: DomainName
    private let inner: DomainName

    init() throws {
        test = try StateUnderTest()
        outer = try StateUnderTest.name("example.org")
        inner = try StateUnderTest.name("lab.example.org")
    }

    private static let signer: [UInt8] = [0, 1, 13, 2] + [UInt8](repeating: 7, count: 32)

    private func set(_ owner: String, _ type: RecordType, _ data: [UInt8]) throws -> RecordSet {
        RecordSet(
            owner: try StateUnderTest.name(owner), type: type, ttlSeconds: 300, data: [data])
    }

    private func name(_ text: String) throws -> [UInt8] { try StateUnderTest.name(text).wire }

    /// The outer zone's file: a host, and the delegation with an older address.
    private func outerFile() throws -> [RecordSet] {
        [
            try set("www.example.org", .a, [192, 0, 2, 80]),
            try set("lab.example.org", .ns, try name("ns.lab.example.org")),
            try set("lab.example.org", .ds, Self.signer),
            try set("ns.lab.example.org", .a, [192, 0, 2, 1]),
        ]
    }

    private func innerFile() throws -> [RecordSet] {
        [
            try set("lab.example.org", .ns, try name("ns.lab.example.org")),
            try set("ns.lab.example.org", .a, [192, 0, 2, 53]),
            try set("www.lab.example.org", .a, [192, 0, 2, 81]),
        ]
    }

    private mutating func load(_ apex: DomainName, _ sets: [RecordSet]) throws {
        try test.apply(.importZone(ZoneImport(apex, sets: sets, zone: StaticZone())))
    }

    /// Everything in a zone but the SOA record.
    private func content(_ apex: DomainName) -> Set<RecordSet> {
        Set((test.state.zones.zones[apex]?.allSets ?? []).filter { $0.key.type != .soa })
    }

    private func served(_ owner: String, in apex: DomainName) throws -> [UInt8]? {
        test.state.zones.zones[apex]?.set(try StateUnderTest.key(owner))?.data.first
    }

    @Test(arguments: [true, false])
    mutating func eachZoneHasWhatItsOwnFileSays(isOuterFirst: Bool) throws {
        let files = [(outer, try outerFile()), (inner, try innerFile())]
        for (apex, sets) in isOuterFirst ? files : files.reversed() { try load(apex, sets) }
        #expect(try content(outer) == Set(outerFile() + [servers(of: outer)]))
        #expect(try content(inner) == Set(innerFile()))
        // The same files again change nothing.
        for (apex, sets) in files {
            #expect(test.state.difference(of: sets, in: apex).isEmpty)
            try load(apex, sets)
            #expect(test.changes.isEmpty)
        }
        try test.restart()
        #expect(try content(inner) == Set(innerFile()))
    }

    private func servers(of apex: DomainName) throws -> RecordSet {
        try #require(test.state.zones.zones[apex]?.set(.init(owner: apex, type: .ns)))
    }

    @Test mutating func theDelegationStaysWhenTheInnerZoneIsRemoved() throws {
        try load(outer, try outerFile())
        let before = content(outer)
        try load(inner, try innerFile())
        #expect(content(outer) == before)
        try test.apply(.removeZone(ZoneRemoval(inner, withRecords: true)))
        #expect(content(outer) == before)
        #expect(test.state.zones.statics.cuts.isEmpty)
        try load(inner, try innerFile())
        // The outer zone is removed, and the inner one keeps all that it had.
        try test.apply(.removeZone(ZoneRemoval(outer, withRecords: true)))
        #expect(try content(inner) == Set(innerFile()))
        #expect(try Set(test.state.zones.statics.sets) == Set(innerFile()))
    }

    /// A provider has the inner zone's address, and must get that of the outer zone.
    @Test mutating func whatAnInnerZoneLeavesIsPendingForProviders() throws {
        try test.configure { $0.providers["powerdns"] = ProviderSettings() }
        try load(outer, try outerFile())
        try load(inner, try innerFile())
        let key = try StateUnderTest.key("ns.lab.example.org")
        #expect(test.state.wantedSet(key)?.data == [[192, 0, 2, 53]])
        let report = WriteReport(
            provider: "powerdns", zone: "example.org.", plannedAtIndex: test.state.index,
            done: [key], counted: 0)
        try test.apply(.recordWrites(report))
        #expect(test.state.providers["powerdns"]?.pending[key] == nil)
        try test.apply(.removeZone(ZoneRemoval(inner, withRecords: true)))
        #expect(test.state.wantedSet(key)?.data == [[192, 0, 2, 1]])
        #expect(test.state.providers["powerdns"]?.pending[key] != nil)
    }

    @Test mutating func whereNobodyGaveADelegationItFollowsWithItsGlue() throws {
        try load(outer, [])
        try load(inner, try innerFile())
        let key = try StateUnderTest.key("ns.lab.example.org")
        #expect(try served("ns.lab.example.org", in: outer) == [192, 0, 2, 53])
        #expect(try served("www.lab.example.org", in: outer) == nil)
        let moved = try set("ns.lab.example.org", .a, [192, 0, 2, 54])
        try test.apply(.editRecords(RecordEdit([.init(key, moved)])))
        #expect(try served("ns.lab.example.org", in: outer) == [192, 0, 2, 54])
        #expect(test.changes.map(\.apex) == [outer, inner])
        let scratch = try ReplicatedState(snapshot: test.state.snapshot())
        #expect(scratch.zones.zones == test.state.zones.zones)
        // Providers and lists get the record set only once.
        #expect(test.state.zones.contents.count { $0.key == key } == 1)
        try test.apply(.removeZone(ZoneRemoval(inner, withRecords: true)))
        #expect(content(outer).allSatisfy { $0.key.owner == outer })
    }

    @Test mutating func theSignerOfAnInnerZoneIsGivenInTheOuterOne() throws {
        try load(outer, [])
        try load(inner, try innerFile())
        let signer = try set("lab.example.org", .ds, Self.signer)
        try test.apply(.editRecords(RecordEdit([.init(signer.key, signer)])))
        #expect(test.state.zones.zones[outer]?.set(signer.key) == signer)
        #expect(test.state.zones.zones[inner]?.set(signer.key) == nil)
        try load(inner, [])
        #expect(test.state.zones.zones[outer]?.set(signer.key) == signer)
        try test.restart()
        #expect(test.state.zones.zones[outer]?.set(signer.key) == signer)
        try test.apply(.editRecords(RecordEdit([.init(signer.key, nil)])))
        #expect(test.state.zones.zones[outer]?.set(signer.key) == nil)
    }

    @Test mutating func nothingElseOfAnInnerZoneIsGivenInTheOuterOne() throws {
        try load(outer, [])
        try load(inner, try innerFile())
        let text = try set("www.lab.example.org", .txt, [1, 0x61])
        let reason = "www.lab.example.org. TXT: lies in lab.example.org., a zone of its own here"
        #expect {
            try test.apply(.editRecords(RecordEdit([.init(text.key, text)], in: outer)))
        } throws: { error in
            guard case ClusterStateError.refused(let refusal) = error else { return false }
            return refusal.reason == .unusableRecord && "\(refusal)".contains(reason)
        }
    }

    /// Records of the outer zone that belong to the new one are still answered.
    @Test mutating func recordsGoAlongIntoAZoneThatIsAdded() throws {
        let host = try set("www.lab.example.org", .a, [192, 0, 2, 82])
        try load(outer, try outerFile() + [host])
        let sets = test.state.staticSets(movingTo: inner)
        try load(inner, sets)
        #expect(try served("www.lab.example.org", in: inner) == [192, 0, 2, 82])
        #expect(try served("www.lab.example.org", in: outer) == nil)
        #expect(try served("ns.lab.example.org", in: outer) == [192, 0, 2, 1])
        #expect(test.state.zones.zones[outer]?.set(.init(owner: inner, type: .ds)) != nil)
    }

    /// A zone is added to the settings and removed again, with static records around it.
    @Test mutating func aMappingThatLeavesDelegatesNothing() throws {
        try load(outer, [try set("www.example.org", .a, [192, 0, 2, 80])])
        let before = content(outer)
        let inner = inner
        try test.configure { $0.naming.zones.append(inner) }
        let extra = try set("lab.example.org", .ns, try name("ns.elsewhere.test"))
        let host = try set("printer.lab.example.org", .a, [192, 0, 2, 9])
        try test.apply(
            .editRecords(RecordEdit([.init(extra.key, extra), .init(host.key, host)])))
        #expect(try test.lookUp("lab.example.org", .ns).count == 2)
        let served = content(inner)
        try test.configure { $0.naming.zones.removeLast() }
        #expect(content(outer) == before.union([host]))
        try test.restart()
        try test.configure { $0.naming.zones.append(inner) }
        #expect(content(inner) == served)
    }

    // MARK: Levels

    @Test func withTheLevelAnInnerZonesSignerBecomesTheOuterOnes() throws {
        var cluster = try ClusterUnderTest(level: 1)
        let sets = try outerFile()
        try cluster.apply(
            .importZone(ZoneImport(outer, sets: sets, zone: StaticZone())), by: 1)
        cluster.settings.naming.zones.append(inner)
        try cluster.apply(
            .configure(cluster.settings, ConfigureConditions(isApproved: true)), by: 1)
        let signer = RecordSetKey(owner: inner, type: .ds)
        for number in 1...3 {
            let report = MemberReport(
                node: ClusterUnderTest.node(number), version: "2", level: 2, addresses: [])
            try cluster.apply(.reportMember(report), by: number)
        }
        cluster.time += 10
        #expect(try cluster.apply(.raiseLevel(2), by: 1, term: 1) == .done)
        let zones = cluster.state.zones
        #expect(zones.zones[inner]?.set(signer) == nil)
        #expect(zones.zones[outer]?.set(signer) == sets[2])
        #expect(zones.zones[outer]?.set(sets[3].key) == sets[3])
        try cluster.restart()
    }

    @Test mutating func nobodyMakesARootZone() throws {
        #expect(throws: ClusterStateError.self) { try load(.root, []) }
        #expect(test.state.zones.zones[.root] == nil)
        // A root zone from level 1 can be removed.
        test = try StateUnderTest(level: 1)
        try load(.root, try outerFile())
        #expect(test.state.zones.zones[.root] != nil)
        try test.apply(.removeZone(ZoneRemoval(.root, withRecords: true)))
        #expect(test.state.zones.zones[.root] == nil)
    }

    @Test mutating func aZoneAroundThatOfGuestsTakesNothingFromThem() throws {
        try test.add(1..<3)
        let around = try StateUnderTest.name("com")
        #expect(test.state.displacedGuests(byZone: around).isEmpty)
        try load(around, [])
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        let below = try StateUnderTest.name("web1.example.com")
        #expect(test.state.displacedGuests(byZone: below).map(\.vmid) == [1])
    }
}
