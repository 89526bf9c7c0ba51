import ClusterState
import Inventory
import Records
import TestSupport
import Testing
import Zones

/// What the operator sets goes before everything else, and can be undone.
@Suite struct EditTests {
    private var cluster: StateUnderTest

    init() throws {
        cluster = try StateUnderTest { $0.naming.mappings[0].trustsAll = false }
        try cluster.add(100..<104)
    }

    private mutating func set(
        _ vmid: UInt32, replaces: Bool = false, _ change: (inout GuestOverrides) throws -> Void
    ) throws {
        let guest = try #require(cluster.state.guest(numbered: VMID(vmid, at: .lone))).guest
        var new = guest.overrides
        try change(&new)
        try cluster.apply(
            .edit(.guest(GuestEdit(guest.id, from: guest.overrides, to: new, replaces: replaces))))
        try cluster.restart()
    }

    private func address(_ text: String) throws -> GuestOverrides.Address {
        GuestOverrides.Address(try #require(InterfaceAddress("\(text)/8")), on: "net0")
    }

    private mutating func undo() throws {
        try cluster.apply(.edit(.undo(order: try #require(cluster.state.revisions.last).order)))
    }

    @Test mutating func aSetNameStaysWithAStoppedGuest() throws {
        try set(100) { $0.name = "shop" }
        let stopped = try cluster.report(100) {
            $0.runState = .stopped
            $0.settings.name = "notes"
        }
        try cluster.apply(.reportGuests([stopped]))
        try cluster.apply(.reportGuests([try cluster.report(200, "shop")]), after: 3_600)
        #expect(try cluster.lookUp("shop.example.com") == ["10.0.0.101"])
        #expect(!cluster.state.isChange(stopped))
    }

    @Test mutating func aSetAddressIsTakenFromAnotherGuestOnlyIfThatIsSaid() throws {
        let taken = try address("10.0.0.102")
        let error = #expect(throws: ClusterStateError.self) {
            try set(100) { $0.addresses = [taken] }
        }
        #expect(error?.refusal?.reason == .heldByOther)
        #expect(error?.description == "10.0.0.102 belongs to guest 101")
        try set(100, replaces: true) { $0.addresses = [taken] }
        #expect(try cluster.lookUp("web100.example.com") == ["10.0.0.102"])
        #expect(try cluster.lookUp("102.0.0.10.in-addr.arpa", .ptr) == ["web100.example.com."])
        try set(101, replaces: true) { $0.name = "web100" }
        try set(102, replaces: true) { $0.name = "web100" }
        #expect(try cluster.lookUp("web100.example.com") == ["10.0.0.103"])
        #expect(cluster.state.guest(numbered: 101)?.guest.overrides.isEmpty == true)
    }

    @Test(arguments: [("web100", true), ("other", false)])
    mutating func whatIsSetFollowsARestoreAndEndsWithItsGuest(name: String, goesOn: Bool) throws {
        try set(100) { $0.aliases = ["shop"] }
        let next = try cluster.report(100, name) {
            $0.id = GuestID(vmid: 100, incarnation: "next")
        }
        try cluster.apply(.reportGuests([next]))
        #expect(try cluster.lookUp("shop.example.com", .cname).isEmpty != goesOn)
    }

    @Test mutating func anUndoLeavesANameToItsNewHolder() throws {
        try set(100) { $0.name = "shop" }
        try cluster.apply(.reportGuests([try cluster.report(200, "web100")]))
        let error = #expect(throws: ClusterStateError.self) {
            try undo()
        }
        #expect(error?.refusal?.reason == .heldSince)
        #expect(error?.description == "web100.example.com. is a name of guest 200 by now")
        try cluster.destroy(200..<201)
        try undo()
        try undo()
        #expect(try cluster.lookUp("web100.example.com") == ["10.0.0.101"])
    }

    @Test(arguments: UInt64(1)...8) mutating func anyChangeAndItsUndoLeaveAllAsItWas(seed: UInt64)
        throws
    {
        var random = SeededRandom(seed: seed)
        var undone = 0
        for _ in 0..<80 {
            let before = content
            let last = cluster.state.revisions.last?.order
            let body = try change(&random)
            guard (try? cluster.apply(body)) != nil, cluster.state.revisions.last?.order != last
            else {
                #expect(content == before, "\(body)")
                continue
            }
            // Half of the changes stay, so that later ones meet something.
            guard random.oneIn(2) else { continue }
            if random.oneIn(5) { try cluster.restart() }
            try undo()
            #expect(content == before, "\(body)")
            undone += 1
        }
        #expect(undone > 8)
    }

    @Test(arguments: UInt64(1)...8) mutating func allChangesAreUndoneInARow(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var made: [(order: UInt64, body: Command.Body, before: [String])] = []
        for _ in 0..<40 {
            let before = content
            let body = try change(&random)
            guard (try? cluster.apply(body)) != nil,
                let order = cluster.state.revisions.last?.order, order != made.last?.order
            else { continue }
            made.append((order, body, before))
        }
        #expect(made.count > 8)
        for (order, body, before) in made.reversed() {
            if random.oneIn(5) { try cluster.restart() }
            try cluster.apply(.edit(.undo(order: order)))
            try #require(content == before, "\(body)")
        }
    }

    @Test mutating func anEntryThatChangedSinceItsEditWasPlannedIsNotOverwritten() throws {
        let place = ScopedAddress(try #require(IPAddress("10.0.0.30")))
        try cluster.apply(.edit(.entries(EntryEdit([.init(from: nil, to: ManualEntry(place))]))))
        let edits = ["first", "second"].map { note in
            EntryEdit([.init(from: place, to: ManualEntry(place, note: note))]).expecting(
                cluster.state)
        }
        try cluster.apply(.edit(.entries(edits[0])))
        let error = #expect(throws: ClusterStateError.self) {
            try cluster.apply(.edit(.entries(edits[1])))
        }
        #expect(error?.refusal == .changedSince(.entry(place)))
        #expect(cluster.state.manualEntry(at: place)?.note == "first")
    }

    /// The zones, the networks, and the holders of all addresses, as texts.
    private var content: [String] {
        let state = cluster.state
        let rows = state.usedAddresses { _ in true }.map(state.addressTable.entry).map { row in
            "\(row.address) \(row.holder?.entry?.phrases ?? []) "
                + "\(([row.holder].compactMap(\.self) + row.others).map(\.description))"
        }
        return state.zones.contents.map { "\($0.key) \($0.ttlSeconds) \($0.presentations)" }
            .sorted() + rows
            + state.settings.networks.map { "\($0)" }
    }

    private func change(_ random: inout SeededRandom) throws -> Command.Body {
        let label = random.pick(["web100", "web101", "shop", "printer", "nas"])
        let name = try StateUnderTest.name("\(label).example.com")
        let places = try (0..<2).map { _ in
            try address("10.0.0.\(Int.random(in: 99...108, using: &random))")
        }
        let scoped = places.map { ScopedAddress($0.address.address) }
        let guest = try #require(
            cluster.state.guest(
                numbered: VMID(UInt32.random(in: 100...103, using: &random), at: .lone))
        ).guest
        switch Int.random(in: 0..<10, using: &random) {
        case 0...2:
            var new = GuestOverrides()
            new.name = random.oneIn(2) ? label : nil
            new.aliases = random.oneIn(3) ? [random.pick(["*.apps", "nas", "www"])] : []
            new.addresses = random.oneIn(3) ? [places[0]] : []
            return .edit(
                .guest(
                    GuestEdit(guest.id, from: guest.overrides, to: new, replaces: random.oneIn(2))))
        case 3...6:
            let former = cluster.state.editableEntry(at: scoped[0])?.address
            var new = ManualEntry(
                random.pick(scoped), name: random.oneIn(3) ? nil : name, note: label)
            new.aliases = random.oneIn(3) ? [try StateUnderTest.name("nas.example.com")] : []
            let change = EntryEdit.Change(
                from: former, to: former != nil && random.oneIn(3) ? nil : new)
            return .edit(.entries(EntryEdit([change], replaces: random.oneIn(2))))
        case 7:
            let set = RecordSet(
                owner: name, type: .a, ttlSeconds: 77, data: [scoped[0].address.octets])
            return .editRecords(
                RecordEdit([.init(set.key, random.oneIn(3) ? nil : set)], takesNames: true))
        case 8: return .hideGuest(GuestHiding(guest.id, isHidden: random.oneIn(3)))
        default:
            var network = Network(try #require(CIDR("192.168.7.0/24")))
            network.name = "dmz"
            let added = AddedNetwork(
                network, names: .inDomain(try StateUnderTest.name("dmz.example")))
            let former = cluster.state.configuredSettings.addedNetworks.first
            return .changeNetwork(NetworkChange(from: former, to: former == nil ? added : nil))
        }
    }
}

extension ClusterStateError {
    fileprivate var refusal: Refusal? {
        if case .refused(let refusal) = self { refusal } else { nil }
    }
}
