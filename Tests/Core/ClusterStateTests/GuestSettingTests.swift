import ClusterState
import Inventory
import Records
import Testing

/// A wish in the notes that is refused costs nothing but itself.
@Suite struct GuestSettingTests {
    private func guest(trusts: Bool, configure: (inout GuestSettings) -> Void) throws
        -> StateUnderTest
    {
        var test = try StateUnderTest { $0.naming.mappings[0].trustsAll = trusts }
        try test.apply(.reportGuests([try test.report(1, "taken"), try test.report(2, "sonarr")]))
        try test.apply(.reportGuests([try test.report(2, "sonarr") { configure(&$0.settings) }]))
        try test.restart()
        return test
    }

    @Test(arguments: [
        (false, "series"), (false, "sonarr"), (true, "no_name"), (true, "tv.elsewhere.org"),
        (true, "taken"), (true, "example.com"),
    ])
    func aRefusedNameLeavesTheUsualOne(trusts: Bool, name: String) throws {
        let test = try guest(trusts: trusts) { $0.name = name }
        #expect(try test.lookUp("sonarr.example.com") == ["10.0.0.3"])
        #expect(try test.lookUp("3.0.0.10.in-addr.arpa", .ptr) == ["sonarr.example.com."])
        #expect(try test.lookUp("taken.example.com") == ["10.0.0.2"] && test.findings(2).count == 1)
    }

    @Test func aNameIsGrantedOnceItIsFree() throws {
        var test = try guest(trusts: true) { $0.name = "taken" }
        try test.destroy(1..<2)
        #expect(try test.lookUp("taken.example.com") == ["10.0.0.3"])
        #expect(try test.lookUp("sonarr.example.com") == [])
    }

    @Test func aPrimaryMACThatNoInterfaceHasIsLeftAside() throws {
        let test = try guest(trusts: true) { $0.primaryMAC = MACAddress(bits: 0x02_00_00_00_00_99) }
        #expect(
            try test.lookUp("sonarr.example.com") == ["10.0.0.3"] && test.findings(2).count == 1)
    }
}
