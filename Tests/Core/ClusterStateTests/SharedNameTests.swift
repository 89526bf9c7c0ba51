import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Static records beside those of a guest.
@Suite struct SharedNameTests {
    private var test: StateUnderTest

    init() throws {
        test = try StateUnderTest { $0.providers["powerdns"] = ProviderSettings() }
        try test.add(1..<3)
    }

    private static let text = RecordType.txt
    private static let fingerprint = RecordType(rawValue: 44)

    private func set(_ owner: String, _ type: RecordType, _ data: [UInt8]) throws -> RecordSet {
        RecordSet(
            owner: try StateUnderTest.name(owner), type: type, ttlSeconds: 300, data: [data])
    }

    private mutating func put(_ set: RecordSet, takesNames: Bool = false) throws {
        try test.apply(.editRecords(RecordEdit([.init(set.key, set)], takesNames: takesNames)))
    }

    private mutating func remove(_ owner: String, _ type: RecordType) throws {
        try test.apply(
            .editRecords(RecordEdit([.init(try StateUnderTest.key(owner, type), nil)])))
    }

    private mutating func expectNameOfGuest(_ set: RecordSet) {
        #expect(throws: ClusterStateError.refused(.nameOfGuest(.guests(vmids: [1])))) {
            try put(set)
        }
    }

    private func holds(_ owner: String, _ type: RecordType) throws -> Bool {
        test.state.zones.set(try StateUnderTest.key(owner, type)) != nil
    }

    @Test mutating func fingerprintsAndTextsStandBesideAGuestsAddress() throws {
        try put(try set("web1.example.com", Self.fingerprint, [4, 2, 0xAB]))
        try put(try set("web1.example.com", Self.text, [1, 0x61]))
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr) == ["web1.example.com."])
        #expect(test.findings(1).isEmpty)
        #expect(try holds("web1.example.com", Self.fingerprint))
        let before = test.state.zones.zones
        try test.restart()
        #expect(test.state.zones.zones == before)
    }

    @Test mutating func aTextStaysWhileItsGuestGoesAndComes() throws {
        try put(try set("web1.example.com", Self.text, [1, 0x61]))
        try test.apply(.reportGuests([try test.report(1, "renamed")]))
        #expect(try test.lookUp("web1.example.com").isEmpty)
        #expect(try test.lookUp("renamed.example.com") == ["10.0.0.2"])
        try test.apply(.reportGuests([try test.report(1)]))
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        try test.destroy(1..<2)
        #expect(try test.lookUp("web1.example.com").isEmpty)
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr).isEmpty)
        #expect(try holds("web1.example.com", Self.text))
        try test.add(1..<2)
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr) == ["web1.example.com."])
    }

    @Test mutating func anAddressOfTheOperatorsTakesTheGuestsOfItsTypeAlone() throws {
        // This address is formed from the MAC address.
        let six = try #require(InterfaceAddress("2001:db8::be24:11ff:fe00:1/64"))
        let report = try test.report(1) { guest in
            guest.interfaces[0].addresses.append(GuestAddress(six, origin: .agent))
        }
        try test.configure { settings in
            settings.naming.mappings[0].networks.append(contentsOf: [six.network])
        }
        try test.apply(.reportGuests([report]))
        #expect(try holds("web1.example.com", .aaaa))
        let address = try set("web1.example.com", .a, [192, 0, 2, 1])
        expectNameOfGuest(address)
        try put(address, takesNames: true)
        #expect(try test.lookUp("web1.example.com") == ["192.0.2.1"])
        #expect(try holds("web1.example.com", .aaaa))
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr).isEmpty)
        #expect(test.findings(1) == [.staticName(try StateUnderTest.name("web1.example.com"))])
        let pending = test.state.providers["powerdns"]?.pending.keys
        #expect(pending?.contains(address.key) == true)
        #expect(test.state.wantedSet(address.key) == address)
        try remove("web1.example.com", .a)
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr) == ["web1.example.com."])
    }

    @Test mutating func aGuestsAliasAndATextExcludeEachOther() throws {
        let report = try test.report(1) { $0.settings.aliases = ["shop"] }
        try test.apply(.reportGuests([report]))
        #expect(try test.lookUp("shop.example.com", .cname) == ["web1.example.com."])
        let text = try set("shop.example.com", Self.text, [1, 0x61])
        expectNameOfGuest(text)
        try put(text, takesNames: true)
        #expect(try test.lookUp("shop.example.com", .cname).isEmpty)
        #expect(test.findings(1) == [.staticName(try StateUnderTest.name("shop.example.com"))])
        try test.restart()
        #expect(try test.lookUp("shop.example.com", .cname).isEmpty)
        try remove("shop.example.com", Self.text)
        #expect(try test.lookUp("shop.example.com", .cname) == ["web1.example.com."])
    }

    @Test mutating func anAliasOrADelegationLeavesAGuestNothing() throws {
        let target = try StateUnderTest.name("elsewhere.test").wire
        for type in [RecordType.cname, .ns] {
            let taken = try set("web1.example.com", type, target)
            expectNameOfGuest(taken)
            try put(taken, takesNames: true)
            #expect(try test.lookUp("web1.example.com").isEmpty)
            #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr).isEmpty)
            try remove("web1.example.com", type)
            #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        }
    }

    @Test mutating func aTextStandsBesideTheNameOfAnAddress() throws {
        try put(try set("2.0.0.10.in-addr.arpa", Self.text, [1, 0x61]))
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr) == ["web1.example.com."])
        let pointer = try set(
            "2.0.0.10.in-addr.arpa", .ptr, try StateUnderTest.name("mail.example.com").wire)
        expectNameOfGuest(pointer)
        try put(pointer, takesNames: true)
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr) == ["mail.example.com."])
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
    }

    /// A static TXT record does not release the guest's address from the brake.
    @Test mutating func aTextLetsNothingThroughThatTheBrakeHolds() throws {
        try test.add(3..<40)
        try test.blank(1..<20)
        let held = test.state.zones.held.flatMap(\.sets).count
        #expect(held > 0)
        try put(try set("web1.example.com", Self.text, [1, 0x61]))
        #expect(test.state.zones.held.flatMap(\.sets).count == held)
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        try remove("web1.example.com", Self.text)
        #expect(test.state.zones.held.flatMap(\.sets).count == held)
        // A static address does.
        try put(try set("web1.example.com", .a, [192, 0, 2, 1]))
        #expect(try test.lookUp("web1.example.com") == ["192.0.2.1"])
    }
}
