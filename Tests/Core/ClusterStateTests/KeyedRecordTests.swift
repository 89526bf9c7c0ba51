import ClusterState
import Inventory
import Records
import Testing
import Zones

/// The records that keys write by dynamic updates, beside those of guests.
@Suite struct KeyedRecordTests {
    private var lab: StateUnderTest

    init() throws { try self.init(level: Level.v090) }

    private init(level: UInt32) throws {
        lab = try StateUnderTest(level: level) { $0.providers = ["dns": ProviderSettings()] }
        for name in ["kea", "other"] {
            var key = UpdateKey(name: name)
            key.subtrees = [try StateUnderTest.name("example.com")]
            key.networks = [try #require(CIDR("10.0.0.0/8"))]
            key.types = [.a, .cname, .ptr, .txt, .aaaa, .dhcid]
            try lab.apply(.keyed(.add(key)))
        }
    }

    private func step(
        _ kind: ZoneUpdate.Kind, _ name: String, _ type: RecordType = .a, _ data: [UInt8] = []
    ) throws -> ZoneUpdate.Step {
        ZoneUpdate.Step(kind, try StateUnderTest.key(name, type), data: data)
    }

    /// Why the update was refused.
    @discardableResult
    private mutating func send(
        _ steps: ZoneUpdate.Step..., by key: String = "kea"
    ) throws -> Refusal.Reason? {
        let zone = try #require(lab.state.zones.apex(of: steps[0].key.owner))
        do {
            try lab.apply(.keyed(.update(ZoneUpdate(keyName: key, zone: zone, steps: steps))))
            return nil
        } catch ClusterStateError.refused(let refusal) {
            return refusal.reason
        }
    }

    private func covers(_ name: String) throws -> [String] {
        lab.state.zones.keyedSets(at: try StateUnderTest.name(name)).map {
            $0.cover?.description ?? "nothing"
        }
    }

    @Test mutating func aNewSecretKeepsRecordsAndTheLastSuccess() throws {
        try send(step(.add, "tv.example.com", .a, [10, 9, 9, 9]))
        let seconds = lab.state.clockSeconds
        try send(step(.nameNotInUse, "tv.example.com"), by: "other")
        try lab.apply(.keyed(.replaceSecret("kea", sealed: [1])))
        try lab.apply(.keyed(.reseal("kea", former: [], sealed: [2])))
        try lab.restart()
        #expect(lab.state.updateKeys["kea"]?.sealedSecret == [1])
        #expect(lab.state.keySuccessSeconds == ["kea": seconds])
        #expect(try lab.lookUp("tv.example.com") == ["10.9.9.9"])
    }

    @Test mutating func aGuestThatComesLaterWinsUntilItGoes() throws {
        let name = "web7.example.com"
        let pointer = "8.0.0.10.in-addr.arpa"
        try lab.add(1..<7)
        try send(step(.add, name, .a, [10, 9, 9, 9]))
        try send(step(.add, pointer, .ptr, StateUnderTest.name("ubuntu.example.com").wire))
        #expect(try lab.lookUp(name) == ["10.9.9.9"])
        try lab.add(7..<8)
        for _ in 0..<2 {
            #expect(try lab.lookUp(name) == ["10.0.0.8"])
            #expect(try lab.lookUp(pointer, .ptr) == ["web7.example.com."])
            #expect(try covers(name) + covers(pointer) == ["guest 7", "guest 7"])
            try lab.restart()
        }
        try lab.destroy(7..<8)
        #expect(try lab.lookUp(name) == ["10.9.9.9"])
        #expect(try lab.lookUp(pointer, .ptr) == ["ubuntu.example.com."])
    }

    @Test(arguments: [UInt32(4), 5])
    mutating func aLeaseEndsUnderAGuestFromLevelFive(level: UInt32) throws {
        self = try Self(level: level)
        let name = "web1.example.com"
        let mark = [0, 1, 1] + [UInt8](repeating: 7, count: 32)
        try send(step(.add, name, .a, [10, 0, 0, 2]), step(.add, name, .dhcid, mark))
        try lab.add(1..<2)
        let marked = try step(.setHas, name, .dhcid, mark)
        let bare = try step(.setMissing, name)
        #expect(try send(marked, bare, step(.deleteName, name)) == .recordsExist)
        try send(marked, step(.deleteSet, name))
        #expect(try send(marked, bare, step(.add, name, .a, [10, 9, 9, 9])) == .recordsExist)
        try send(marked, bare, step(.deleteName, name))
        #expect(try covers(name).isEmpty == (level == 5))
        #expect(try lab.lookUp(name) == ["10.0.0.2"])
    }

    @Test(arguments: [UInt32(4), 5])
    mutating func aLeaseBeginsBesideANoteFromLevelFive(level: UInt32) throws {
        self = try Self(level: level)
        let name = "tv.example.com"
        let mark = [0, 1, 1] + [UInt8](repeating: 7, count: 32)
        let note = RecordSet(
            owner: try StateUnderTest.name(name), type: .txt, ttlSeconds: 60, data: [[1, 65]])
        try lab.apply(.editRecords(RecordEdit([.init(note.key, note)])))
        let free = try step(.nameNotInUse, name)
        let address = try step(.add, name, .a, [10, 9, 9, 9])
        #expect(try send(free, address) == .nameInUse)
        #expect(
            try send(free, address, step(.add, name, .dhcid, mark))
                == (level == 5 ? nil : .nameInUse))
        #expect(try (lab.lookUp(name) == ["10.9.9.9"]) == (level == 5))
        #expect(lab.state.zones.set(note.key) == note)
    }

    @Test mutating func aKeyDeletesOnlyItsOwn() throws {
        try lab.add(1..<2)
        try send(step(.add, "app.example.com", .a, [10, 9, 9, 1]), by: "other")
        try send(step(.add, "app.example.com", .a, [10, 9, 9, 2]))
        #expect(try covers("app.example.com") == ["nothing", "key other"])
        try send(step(.deleteName, "web1.example.com"), by: "other")
        #expect(try lab.lookUp("web1.example.com") == ["10.0.0.2"])
        try lab.apply(.keyed(.remove("other")))
        #expect(try lab.lookUp("app.example.com") == ["10.9.9.2"])
    }

    /// The letters of the TXT records at a name, which a restart must not change.
    private mutating func texts(at name: String) throws -> String {
        let key = try StateUnderTest.key(name, .txt)
        let found = try #require(lab.state.zones.set(key))
        try lab.restart()
        #expect(lab.state.zones.set(key) == found)
        return found.presentations.sorted().joined().filter(\.isLetter)
    }

    /// The operator writes "O", then the keys "A" and "B".
    private mutating func writeTexts(at name: String) throws {
        let own = try step(.add, name, .txt, [1, 79]).record
        try lab.apply(.editRecords(RecordEdit([.init(own.key, own)])))
        try send(step(.add, name, .txt, [1, 65]))
        try send(step(.deleteSet, name, .txt), step(.add, name, .txt, [1, 66]), by: "other")
    }

    @Test mutating func challengesStandSideBySide() throws {
        let name = "_acme-challenge.example.com"
        try writeTexts(at: name)
        #expect(try texts(at: name) == "ABO")
        try send(step(.deleteRecord, name, .txt, [1, 66]), step(.deleteName, name))
        #expect(try texts(at: name) == "BO")
    }

    @Test mutating func otherTextsAreSharedByACMEClientsAlone() throws {
        let name = "www.example.com"
        try writeTexts(at: name)
        #expect(try texts(at: name) == "O")
        var key = try #require(lab.state.updateKeys["kea"])
        key.client = "traefik"
        try lab.apply(.keyed(.setRights(key)))
        #expect(try texts(at: name) == "AO")
        try lab.apply(.editRecords(RecordEdit([.init(StateUnderTest.key(name, .txt), nil)])))
        #expect(try texts(at: name) == "AB")
    }

    @Test mutating func aRepeatGetsTheFirstAnswerForAMoment() throws {
        let name = "laptop.example.com"
        let free = try step(.nameNotInUse, name)
        let add = try step(.add, name, .a, [10, 9, 9, 1])
        #expect(try send(free, add) == nil)
        try lab.restart()
        #expect(try send(free, add) == nil)
        #expect(try send(free, add, by: "other") == .nameInUse)
        try send(step(.deleteName, name))
        #expect(try send(free, add) == nil)
        #expect(try lab.lookUp(name) == ["10.9.9.1"])
        try lab.apply(.advance, after: 6)
        #expect(try send(free, add) == .nameInUse)
    }

    @Test mutating func oneBadRecordRefusesAll() throws {
        let good = try step(.add, "good.example.com", .a, [10, 9, 9, 1])
        #expect(try send(good, step(.add, "wpad.example.com", .a, [10, 9, 9, 2])) == .beyondRights)
        #expect(try send(good, step(.deleteSet, "example.com", .ns)) == .beyondRights)
        #expect(try send(good, step(.add, "x.example.com", .a, [10])) == .unusableRecord)
        #expect(try send(good, step(.deleteName, "x.example.net")) == .outsideZone)
        #expect(try lab.lookUp("good.example.com").isEmpty)
    }

    @Test mutating func theBrakeLetsUpdatesPass() throws {
        let names = (1...200).map { "lease\($0).example.com" }
        for name in names { try send(step(.add, name, .a, [10, 9, 9, 1])) }
        for name in names { try send(step(.deleteName, name)) }
        #expect(lab.addressSets == 0 && lab.state.zones.held.isEmpty)
    }

    @Test mutating func aProvidersBrakeCountsGuestsAlone() throws {
        let names = ["web1", "web2", "gone", "renewed"].map { $0 + ".example.com" }
        try lab.add(1..<2)
        for name in names { try send(step(.add, name, .a, [10, 0, 0, 3])) }
        try lab.add(2..<3)
        for name in names { try send(step(.deleteName, name)) }
        try send(step(.add, "renewed.example.com", .a, [10, 9, 9, 1]))
        try lab.destroy(1..<2)
        try lab.restart()
        let exempt = try #require(lab.state.providers["dns"]?.sightings)
        #expect(try names.filter { !exempt.contains(try StateUnderTest.key($0)) } == [names[0]])
    }

    /// Reports twenty guests, each with the alias `shopVMID`.
    private mutating func addGuestsWithAliases() throws {
        let reports = try (0..<20).map { vmid in
            try lab.report(vmid) { $0.settings.aliases = ["shop\(vmid)"] }
        }
        try lab.apply(.reportGuests(reports))
    }

    private func publishedTypes(at name: String) throws -> [RecordType] {
        let owner = try StateUnderTest.name(name)
        return lab.state.zones.contents.filter { $0.key.owner == owner }.map(\.key.type)
    }

    @Test mutating func nothingIsPublishedBesideAHeldAlias() throws {
        let name = "shop1.example.com"
        try addGuestsWithAliases()
        try lab.blank(0..<15)
        try send(step(.add, name, .txt, [1, 65]))
        #expect(try publishedTypes(at: name) == [.cname])
        try lab.restart()
        #expect(try publishedTypes(at: name) == [.cname])
        try lab.configure { $0.zones.times.negative += 1 }
        #expect(try publishedTypes(at: name) == [.cname])
        try lab.apply(.releaseBrake(.zones))
        #expect(try publishedTypes(at: name) == [.txt])
    }

    @Test mutating func anAliasWaitsForAHeldSetOfAKey() throws {
        let name = "blog.example.com"
        try addGuestsWithAliases()
        try send(step(.add, name, .txt, [1, 65]))
        try lab.blank(0..<15)
        let report = try lab.report(30) { $0.settings.aliases = ["blog"] }
        try lab.apply(.reportGuests([report]))
        #expect(try publishedTypes(at: name).count == 1)
        try lab.apply(.releaseBrake(.zones))
        #expect(try publishedTypes(at: name) == [.cname])
    }

    /// Adds a name with a mark, and the PTR record of its address.
    private mutating func lease(_ label: String, _ number: UInt8) throws {
        let name = "\(label).example.com"
        let pointer = "\(number).0.0.10.in-addr.arpa"
        try send(step(.add, name, .a, [10, 0, 0, number]), step(.add, name, .txt, [1, 65]))
        try send(
            step(.deleteName, pointer), step(.add, pointer, .ptr, StateUnderTest.name(name).wire))
    }

    private var keyedLabels: [String] {
        lab.state.zones.provisioned.keyed.all.map { "\("\($0.records.key)".prefix { $0 != "." })" }
            .sorted()
    }

    @Test mutating func ageSparesWhatIsRenewedAndUndoWhatIsRewritten() throws {
        for (label, number) in [("tv", 1), ("radio", 2), ("phone", 3)] {
            try lease(label, UInt8(number))
        }
        try send(step(.add, "tv.example.com", .aaaa, [UInt8](repeating: 0xFD, count: 16)))
        var edit = RecordEdit([])
        edit.keyed = [DynamicRecordRemoval(keyName: "kea")]
        edit.keyed[0].untilSeconds = lab.state.clockSeconds + 86_400
        try lab.apply(.advance, after: 30 * 86_400)
        let serials = lab.state.zones.zones.mapValues(\.serial)
        try send(step(.add, "tv.example.com", .a, [10, 0, 0, 1]))
        #expect(lab.state.zones.zones.mapValues(\.serial) == serials)
        try lab.restart()
        try lab.apply(.editRecords(edit))
        #expect(keyedLabels == ["1", "tv", "tv"])
        try lease("phone", 4)
        try lab.restart()
        try lab.apply(.edit(.undo(order: try #require(lab.state.revisions.last).order)))
        #expect(
            keyedLabels == ["1", "2", "4", "phone", "phone", "radio", "radio", "tv", "tv", "tv"])
        #expect(try lab.lookUp("phone.example.com") == ["10.0.0.4"])
    }

    @Test mutating func aNameTakesOnlyItsOwnPointersAlong() throws {
        for (label, number) in [("tv", 1), ("tv", 2), ("radio", 1)] {
            try lease(label, UInt8(number))
        }
        var edit = RecordEdit([])
        edit.keyed = [DynamicRecordRemoval(keyName: "kea")]
        edit.keyed[0].names = [try StateUnderTest.name("tv.example.com")]
        try lab.apply(.editRecords(edit))
        #expect(keyedLabels == ["1", "radio", "radio"])
    }

    @Test mutating func itsAddressesAreUses() throws {
        let address = ScopedAddress(try #require(IPAddress("10.9.9.1")))
        try send(step(.add, "laptop.example.com", .a, [10, 9, 9, 1]))
        let holder = lab.state.addressTable.entry(of: address).holder
        #expect(holder?.description.hasSuffix("of key kea") == true)
        try lab.apply(.reportGuests([try lab.report(5, "web5", "10.9.9.1")]))
        let entry = lab.state.addressTable.entry(of: address)
        #expect(entry.holder?.guest?.vmid == 5 && !entry.isConflict)
    }
}
