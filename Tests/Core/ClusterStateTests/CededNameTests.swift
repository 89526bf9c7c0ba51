import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// The name of the guest films, beside the guest proxy.
@Suite struct CededNameTests {
    enum Way: CaseIterable { case record, entry, alias }

    private func home(level: UInt32 = DerivationRules.latest.level) throws -> StateUnderTest {
        var home = try StateUnderTest(level: level)
        try home.apply(.reportGuests([try home.report(101, "proxy")]))
        return home
    }

    /// All happens within one second, so that no time tells who came first.
    private func addFilms(to home: inout StateUnderTest, at address: String? = nil) throws {
        try home.apply(.reportGuests([try home.report(102, "films", address)]), after: 0)
    }

    private func takeName(_ way: Way, in home: inout StateUnderTest) throws {
        let name = try StateUnderTest.name("films.example.com")
        let address = try #require(IPAddress("10.0.0.80"))
        let body: Command.Body
        switch way {
        case .record:
            let set = RecordSet(owner: name, type: .a, ttlSeconds: 60, data: [address.octets])
            body = .editRecords(RecordEdit([.init(set.key, set)], takesNames: true))
        case .entry:
            let entry = ManualEntry(ScopedAddress(address), name: name)
            body = .edit(.entries(EntryEdit([.init(from: nil, to: entry)], replaces: true)))
        case .alias:
            var overrides = GuestOverrides()
            overrides.aliases = ["films"]
            let proxy = try home.report(101).guest.id
            body = .edit(.guest(GuestEdit(proxy, from: .init(), to: overrides, replaces: true)))
        }
        try home.apply(body, after: 0)
    }

    private func move(_ home: inout StateUnderTest, to domain: String) throws {
        let zone = try StateUnderTest.name(domain)
        try home.configure { settings in
            let networks = settings.naming.mappings[0].networks
            settings.naming.zones = [zone]
            settings.naming.mappings = [NamingPolicy.Mapping(domain: zone, networks: networks)]
        }
    }

    private func restored(_ lost: ReplicatedState) throws -> ReplicatedState {
        let successor = ClusterID(high: 9, low: 9)
        var backup = lost
        backup.trimForBackup()
        backup.prepareRestore(into: successor, keys: [:])
        var state = ReplicatedState()
        for body in [.found(successor)] + backup.restoringCommands(as: 1) {
            _ = try state.apply(Command(body, atSeconds: lost.clockSeconds))
        }
        return state
    }

    private func cause(in state: ReplicatedState) throws -> MissingName.Cause? {
        state.missingName(of: try #require(state.guest(numbered: 102)).guest.id)?.cause
    }

    @Test(arguments: Way.allCases, [(true, UInt32(6)), (false, 6), (true, 9), (false, 9)])
    func whoCameFirstIsRemembered(way: Way, start: (isGuestFirst: Bool, level: UInt32)) throws {
        var home = try home(level: start.level)
        if start.isGuestFirst { try addFilms(to: &home) }
        try takeName(way, in: &home)
        try addFilms(to: &home)
        let wanted: MissingName.Cause = start.isGuestFirst ? .chosen : .taken
        try home.restart()
        if start.level == 6 {
            // That release did not store them.
            for id in home.state.guests.keys { home.state.guests[id]?.reassignedLabels = [] }
            try home.apply(.raiseLevel(Level.v090))
        }
        #expect(try cause(in: home.state) == wanted)
        // A record stays in its domain.
        try move(&home, to: "example.org")
        #expect(try cause(in: home.state) == (way == .record ? nil : wanted))
        try move(&home, to: "example.com")
        try home.restart()
        #expect(try cause(in: home.state) == wanted)
        #expect(try cause(in: restored(home.state)) == wanted)
    }

    @Test(arguments: Way.allCases) func theChoiceOutlastsAMonthWithoutAnAddress(way: Way) throws {
        var home = try home()
        try addFilms(to: &home)
        try takeName(way, in: &home)
        try addFilms(to: &home, at: "192.0.2.1")
        try home.apply(.advance, after: 30 * 86_400)
        try addFilms(to: &home)
        #expect(try cause(in: home.state) == .chosen)
    }

    @Test(arguments: Way.allCases) func anUndoEndsTheChoice(way: Way) throws {
        var home = try home()
        try addFilms(to: &home)
        try takeName(way, in: &home)
        try home.apply(.edit(.undo(order: try #require(home.state.revisions.last).order)))
        #expect(try cause(in: home.state) == nil)
        try addFilms(to: &home, at: "192.0.2.1")
        try takeName(way, in: &home)
        try addFilms(to: &home)
        #expect(try cause(in: home.state) == .taken)
    }

    @Test func aRecordThatLedToTheGuestGaveNothingAway() throws {
        var home = try home()
        try addFilms(to: &home, at: "10.0.0.80")
        try takeName(.record, in: &home)
        try addFilms(to: &home)
        #expect(try cause(in: home.state) == .taken)
    }
}
