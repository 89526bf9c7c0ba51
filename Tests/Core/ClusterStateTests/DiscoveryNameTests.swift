import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Only the operator gives out `wpad` and `isatap`, also where a wildcard would answer for them.
@Suite struct DiscoveryNameTests {
    private var lab: StateUnderTest

    init() throws { try self.init(level: Level.v090) }

    private init(level: UInt32) throws {
        let reserved = try StateUnderTest.name("vpn.example.com")
        lab = try StateUnderTest(level: level) {
            $0.providers = ["dns": ProviderSettings()]
            $0.naming.reservedNames = [reserved]
        }
        var key = UpdateKey(name: "k8s")
        key.subtrees = [try StateUnderTest.name("example.com")]
        key.types = [.a]
        try lab.apply(.keyed(.add(key)))
    }

    private mutating func write(_ name: String, _ kind: ZoneUpdate.Kind = .add) throws {
        let step = ZoneUpdate.Step(
            kind, try StateUnderTest.key(name), data: kind == .add ? [10, 9, 9, 9] : [])
        let zone = try StateUnderTest.name("example.com")
        try lab.apply(.keyed(.update(ZoneUpdate(keyName: "k8s", zone: zone, steps: [step]))))
    }

    private mutating func set(_ vmid: UInt32, _ change: (inout GuestOverrides) -> Void) throws {
        let guest = try #require(lab.state.guest(numbered: VMID(vmid, at: .lone))).guest
        var new = guest.overrides
        change(&new)
        try lab.apply(
            .edit(.guest(GuestEdit(guest.id, from: guest.overrides, to: new, replaces: false))))
    }

    /// The names with a placeholder, which must be the same after a restart and at the provider.
    private mutating func placeholders() throws -> [String] {
        let sets = Set(lab.state.zones.contents)
        try lab.restart()
        #expect(Set(lab.state.zones.contents) == sets)
        let found = sets.filter(\.isPlaceholder)
        #expect(found.isSubset(of: lab.state.wantedSets(for: "dns").values))
        return found.map { "\($0.key.owner)".replacing(".example.com.", with: "") }.sorted()
    }

    @Test(arguments: ["wpad", "ISATAP", "wpad.sub.example.com"])
    mutating func aGuestGetsTheNameOnlyFromTheOperator(name: String) throws {
        let full = try StateUnderTest.name(name.contains(".") ? name : name + ".example.com")
        try lab.apply(.reportGuests([try lab.report(1, name)]))
        #expect(try lab.lookUp("\(full)") == [] && lab.findings(1) == [.discoveryName(full)])
        try set(1) { $0.name = name }
        #expect(try lab.lookUp("\(full)") == ["10.0.0.2"])
    }

    @Test mutating func hostNameAndNotesFallBackToTheNameInProxmox() throws {
        let reports = [
            try lab.report(1) { $0.hostName = "wpad.example.com" },
            try lab.report(2) { $0.settings.name = "wpad" },
            try lab.report(3) { $0.settings.aliases = ["wpad", "isatap.example.com"] },
            try lab.report(4) { $0.settings.service = "isatap" },
            try lab.report(5, "wpad2"),
        ]
        try lab.apply(.reportGuests(reports))
        #expect(!lab.state.zones.contents.contains { $0.key.owner.isDiscoveryName })
        #expect(lab.addressSets == 5)
    }

    @Test mutating func theUpgradeTakesTheNamesFromGuestsAndKeys() throws {
        self = try Self(level: Level.v080)
        try lab.apply(.reportGuests([try lab.report(1, "wpad")]))
        try write("isatap.example.com")
        try write("*.example.com")
        #expect(try lab.lookUp("wpad.example.com") == ["10.0.0.2"])
        #expect(try lab.lookUp("isatap.example.com") == ["10.9.9.9"])
        #expect(try placeholders() == [])
        try lab.apply(.raiseLevel(Level.v090))
        #expect(try lab.lookUp("wpad.example.com") + lab.lookUp("isatap.example.com") == [])
        #expect(try placeholders() == ["isatap", "vpn", "wpad"])
        #expect(throws: ClusterStateError.self) { try write("isatap.sub.example.com") }
    }

    @Test mutating func aKeysWildcardLeavesTheNamesEmptyUntilTheOperatorGivesThem() throws {
        try lab.add(1..<2)
        try write("*.example.com")
        #expect(try lab.lookUp("*.example.com") == ["10.9.9.9"])
        #expect(try placeholders() == ["isatap", "vpn", "wpad"])
        try set(1) { $0.aliases = ["wpad"] }
        #expect(try lab.lookUp("wpad.example.com", .cname) == ["web1.example.com."])
        #expect(try placeholders() == ["isatap", "vpn"])
        try set(1) { $0.aliases = [] }
        lab.settings.naming.reservedNames = []
        try lab.apply(.configure(lab.settings))
        #expect(try placeholders() == ["isatap", "wpad"], "the change waits for no approval")
        try write("*.example.com", .deleteSet)
        #expect(try placeholders() == [])
    }

    @Test mutating func anEqualRecordOfTheOperatorsOutlastsTheWildcard() throws {
        try write("*.example.com")
        let key = try StateUnderTest.key("wpad.example.com", .ptr)
        let set = try #require(lab.state.zones.set(key))
        try lab.apply(.editRecords(RecordEdit([.init(key, set)])))
        try write("*.example.com", .deleteSet)
        #expect(lab.state.zones.set(key) == set)
        try lab.restart()
        #expect(lab.state.zones.set(key) == set)
    }

    @Test mutating func aWildcardInTheNotesDiffersFromTheOperators() throws {
        try lab.apply(.reportGuests([try lab.report(1) { $0.settings.aliases = ["*.apps"] }]))
        #expect(try placeholders() == ["isatap.apps", "wpad.apps"])
        try set(1) { $0.aliases = ["*.apps"] }
        #expect(try placeholders() == [])
        try set(1) { $0.aliases = [] }
        #expect(try placeholders() == ["isatap.apps", "wpad.apps"])
        try lab.destroy(1..<2)
        #expect(try placeholders() == [])
    }
}
