import ClusterState
import Inventory
import Planning
import Records
import TestSupport
import Testing
import Zones

/// The view of one provider: other names and addresses than another one gets.
@Suite struct ProviderViewTests {
    private static let home = "powerdns"
    private static let outside = "webhook.outside"

    private static func view(
        _ change: (inout ProviderView) throws -> Void = { _ in }
    ) throws -> ProviderView {
        var view = ProviderView(zones: [try StateUnderTest.name("example.com")])
        try change(&view)
        return view
    }

    private func test(_ view: ProviderView) throws -> StateUnderTest {
        try StateUnderTest {
            $0.providers = [
                Self.home: ProviderSettings(),
                Self.outside: ProviderSettings(address: "http://127.0.0.1:8888", view: view),
            ]
        }
    }

    private static func translation(_ seen: String, _ published: String) throws
        -> SelectionRules.Translation
    {
        let seen = CIDR(seen)
        let published = CIDR(published)
        let translation = SelectionRules.Translation(
            seen: try #require(seen), published: try #require(published))
        return try #require(translation)
    }

    private func outside(_ test: StateUnderTest) -> [String] {
        test.state.wantedSets(for: Self.outside).values.sorted { $0.key < $1.key }.map { set in
            "\(set.key.owner) \(set.key.type) \(set.presentations.joined(separator: ","))"
        }
    }

    private func pending(_ test: StateUnderTest) -> [String] {
        (test.state.providers[Self.outside]?.pending.keys.sorted() ?? []).map {
            "\($0.owner) \($0.type)"
        }
    }

    private func pay(_ test: inout StateUnderTest) throws {
        let keys = test.state.providers[Self.outside]?.pending.keys.sorted() ?? []
        try test.apply(
            .recordWrites(
                WriteReport(
                    provider: Self.outside, zone: "example.com.",
                    plannedAtIndex: test.state.index, done: keys, counted: 0)))
    }

    /// Ours is 0.0.10.in-addr.arpa or larger; the server's may be another one that holds the names.
    @Test(arguments: ["in-addr.arpa", "0.0.10.in-addr.arpa"])
    func aListedReverseZoneStandsForTheServers(listed: String) throws {
        let view = ProviderView(zones: [try StateUnderTest.name(listed)])
        let test = try StateUnderTest {
            $0.providers = [Self.home: ProviderSettings(view: view)]
        }
        #expect(test.state.mayHoldOurRecords("10.in-addr.arpa.", at: Self.home))
        #expect(!test.state.mayHoldOurRecords("example.com.", at: Self.home))
    }

    @Test func oneGuestHasTwoAddresses() throws {
        var test = try test(
            try Self.view {
                $0.selection.translations = [
                    try Self.translation("10.0.0.2/32", "203.0.113.2/32")
                ]
            })
        try test.add(1..<3)
        #expect(outside(test) == ["web1.example.com. A 203.0.113.2"])
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        #expect(test.state.wantedSets(for: Self.home).count == 4)
        try test.restart()
        #expect(outside(test) == ["web1.example.com. A 203.0.113.2"])
    }

    /// The PTR record is made if the provider has the reverse zone, whether or not we have it.
    @Test func aTranslatedAddressHasItsNameThere() throws {
        let translation = try Self.translation("10.0.0.0/24", "203.0.113.0/24")
        var test = try test(
            try Self.view {
                $0.zones.insert(try StateUnderTest.name("113.0.203.in-addr.arpa"), at: 0)
                $0.selection.translations = [translation]
            })
        try test.add(1..<2)
        let pointer = "2.113.0.203.in-addr.arpa. PTR"
        #expect(
            outside(test) == ["\(pointer) web1.example.com.", "web1.example.com. A 203.0.113.2"])
        #expect(pending(test) == [pointer, "web1.example.com. A"])
        #expect(test.state.mayHoldOurRecords("113.0.203.in-addr.arpa.", at: Self.outside))
        #expect(!test.state.mayHoldOurRecords("114.0.203.in-addr.arpa.", at: Self.outside))
        try pay(&test)
        try test.apply(.reportGuests([try test.report(1, nil, "10.0.0.77")]))
        let moved = "77.113.0.203.in-addr.arpa. PTR"
        #expect(
            outside(test) == ["\(moved) web1.example.com.", "web1.example.com. A 203.0.113.77"])
        #expect(pending(test) == [pointer, moved, "web1.example.com. A"])
        try pay(&test)

        // The records that follow from the translation go with it.
        try test.configure { $0.providers[Self.outside]?.view?.selection.translations = [] }
        #expect(outside(test).isEmpty)
        #expect(pending(test) == [moved, "web1.example.com. A"])
        try test.configure { $0.graceSeconds += 1 }
        #expect(pending(test) == [moved, "web1.example.com. A"])
    }

    @Test func aClasslessZoneHoldsNamesOfAddressesToo() throws {
        var test = try test(
            try Self.view {
                $0.zones.insert(try StateUnderTest.name("0/29.113.0.203.in-addr.arpa"), at: 0)
                $0.selection.translations = [try Self.translation("10.0.0.0/24", "203.0.113.0/24")]
            })
        try test.add(1..<20)
        #expect(
            outside(test).filter { $0.contains("PTR") }.prefix(2) == [
                "2.0/29.113.0.203.in-addr.arpa. PTR web1.example.com.",
                "3.0/29.113.0.203.in-addr.arpa. PTR web2.example.com.",
            ])
        #expect(outside(test).count { $0.contains("PTR") } == 6)
        #expect(test.state.mayHoldOurRecords("0/29.113.0.203.in-addr.arpa.", at: Self.outside))
    }

    /// The provider gets all zones, changed only by what the view says.
    @Test func aViewWithoutZonesIsForAll() throws {
        var test = try test(try Self.view())
        try test.configure {
            var view = ProviderView(zones: [])
            view.hasPrivateAddresses = true
            view.hasNameServers = true
            $0.providers[Self.outside]?.view = view
        }
        try test.add(1..<4)
        #expect(
            test.state.wantedSets(for: Self.outside) == test.state.wantedSets(for: Self.home))
        try test.restart()
        #expect(
            test.state.wantedSets(for: Self.outside) == test.state.wantedSets(for: Self.home))
    }

    @Test func privateAddressesGoOutOnlyWhenAsked() throws {
        var test = try test(try Self.view())
        try test.add(1..<3)
        #expect(outside(test).isEmpty)
        try test.apply(.reportGuests([try test.report(3, nil, "fd00::3")]))
        #expect(outside(test).isEmpty)
        let everything = try Self.view { $0.hasPrivateAddresses = true }
        try pay(&test)
        try test.configure { $0.providers[Self.outside]?.view = everything }
        #expect(outside(test).count == 2)
        #expect(pending(test) == ["web1.example.com. A", "web2.example.com. A"])
    }

    /// Our own zones do not change, so only the provider's ledger shows the difference.
    @Test func aTagBringsANameOutAndBack() throws {
        var test = try test(
            try Self.view {
                $0.filter = GuestFilter(onlyTags: ["Public"])
                $0.hasPrivateAddresses = true
            })
        try test.add(1..<3)
        try pay(&test)
        #expect(outside(test).isEmpty)
        try test.apply(.reportGuests([try test.report(1) { $0.tags = ["public"] }]))
        #expect(test.changes.isEmpty)
        #expect(outside(test) == ["web1.example.com. A 10.0.0.2"])
        #expect(pending(test) == ["web1.example.com. A"])
        try pay(&test)
        try test.apply(.reportGuests([try test.report(1)]))
        #expect(outside(test).isEmpty)
        #expect(pending(test) == ["web1.example.com. A"])
    }

    @Test func anAliasGoesWithItsName() throws {
        var test = try test(
            try Self.view {
                $0.selection.translations = [
                    try Self.translation("10.0.0.2/32", "203.0.113.2/32")
                ]
            })
        let withAlias = { (guest: inout Guest) in guest.settings.aliases = ["shop\(guest.id.vmid)"]
        }
        try test.apply(
            .reportGuests([
                try test.report(1, change: withAlias), try test.report(2, change: withAlias),
            ]))
        #expect(try test.lookUp("shop2.example.com", .cname) == ["web2.example.com."])
        #expect(
            outside(test) == [
                "shop1.example.com. CNAME web1.example.com.", "web1.example.com. A 203.0.113.2",
            ])
        try pay(&test)
        try test.apply(
            .reportGuests([try test.report(1, nil, "10.0.0.77", change: withAlias)]))
        #expect(outside(test).isEmpty)
        #expect(pending(test) == ["shop1.example.com. CNAME", "web1.example.com. A"])
    }

    @Test func aMappingIsChosenByItsDomain() throws {
        let inner = try StateUnderTest.name("dmz.example.com")
        let network = try #require(CIDR("10.9.0.0/16"))
        var test = try test(
            try Self.view {
                $0.mappings = [inner]
                $0.hasPrivateAddresses = true
            })
        try test.configure {
            $0.naming.mappings.append(
                .init(domain: inner, networks: [network]))
        }
        try test.add(1..<2)
        try test.apply(.reportGuests([try test.report(2, nil, "10.9.0.2")]))
        #expect(outside(test) == ["web2.dmz.example.com. A 10.9.0.2"])
    }

    @Test func marksAreKeptThroughARestartAndADeparture() throws {
        var test = try test(try Self.view())
        let key = try StateUnderTest.key("web1.example.com")
        try test.apply(.keepMarks(provider: Self.outside, [StoredMark(key, text: "\"seal\"")]))
        try pay(&test)
        try test.apply(.approve(provider: Self.outside, zone: "example.com."))
        try test.restart()
        #expect(test.state.marks(for: Self.outside) == [key: "\"seal\""])
        #expect(test.state.abandonedProviders.isEmpty)
        try test.configure { $0.providers[Self.outside] = nil }
        try test.restart()
        #expect(test.state.marks(for: Self.outside) == [key: "\"seal\""])
        #expect(Array(test.state.abandonedProviders.keys) == [Self.outside])
        try test.apply(.keepMarks(provider: Self.outside, [StoredMark(key, text: "")]))
        #expect(test.state.marks(for: Self.outside).isEmpty)
        try test.apply(.forgetProvider(Self.outside))
        #expect(test.state.abandonedProviders.isEmpty)
    }

    /// Every change of a view is owed, also if our own zones do not change.
    @Test(arguments: seeds(1...40))
    func whoeverWritesWhatIsPendingHasItsView(seed: UInt64) throws {
        var state = ReplicatedState()
        var random = RandomInventory(seed: seed + 2_000)
        var backend: [RecordSetKey: RecordSet] = [:]
        for command in RandomCommands.list(seed: seed, count: 60) {
            if case .recordWrites = command.body { continue }
            _ = try state.follow(try withView(command, &random))
            guard let ledger = state.providers[Self.outside] else {
                backend.removeAll()
                continue
            }
            // Records outside the view's zones stay, and are compared when the zone comes back.
            let view = state.settings.providers[Self.outside]?.view
            let translated = try StateUnderTest.name("11.in-addr.arpa")
            backend = backend.filter { key, _ in
                view?.holds(key.owner) ?? false
                    && (state.zones.holds(key.owner) || key.owner.isAtOrBelow(translated))
            }
            let wanted = state.wantedSets(for: Self.outside)
            for key in Set(wanted.keys).union(backend.keys) where ledger.pending[key] == nil {
                #expect(backend[key] == wanted[key], "\(key.owner) \(key.type)")
                #expect(wanted[key] == state.wantedSet(key, for: Self.outside))
            }
            let done = ledger.pending.keys.sorted().filter { _ in random.oneIn(2) }
            for key in done { backend[key] = wanted[key] }
            let report = WriteReport(
                provider: Self.outside, zone: "all", plannedAtIndex: state.index, done: done,
                counted: 1)
            _ = try state.apply(Command(.recordWrites(report), atSeconds: command.timeSeconds))
        }
    }

    /// Adds a provider with a random view to new settings.
    private func withView(
        _ command: Command, _ random: inout RandomInventory
    ) throws -> Command {
        guard case .configure(var settings, let terms) = command.body else { return command }
        let zones =
            settings.naming.zones
            + [
                try StateUnderTest.name("10.in-addr.arpa"),
                try StateUnderTest.name("11.in-addr.arpa"),
            ]
        var view = ProviderView(zones: random.oneIn(3) ? Array(zones.prefix(1)) : zones)
        view.hasPrivateAddresses = !random.oneIn(3)
        if random.oneIn(2) { view.filter = GuestFilter(onlyTags: ["trusted"]) }
        if random.oneIn(3) { view.mappings = Set(settings.naming.mappings.prefix(1).map(\.domain)) }
        if random.oneIn(3) {
            view.selection.translations = [try Self.translation("10.0.0.0/9", "11.0.0.0/9")]
        }
        settings.providers[Self.outside] = ProviderSettings(view: view)
        return Command(.configure(settings, terms), atSeconds: command.timeSeconds)
    }
}
