import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Names and addresses as people have them, by the rules of level 3.
@Suite struct EverydayNameTests {
    private var test: StateUnderTest

    init() throws { test = try StateUnderTest() }

    private mutating func report(
        _ vmid: Int, _ name: String, _ address: String? = nil,
        change: (inout Guest) -> Void = { _ in }
    ) throws {
        try test.apply(.reportGuests([try test.report(vmid, name, address, change: change)]))
    }

    private static func nic(_ addresses: String...) -> GuestInterface {
        var nic = GuestInterface(key: "other:enp1s0")
        nic.addresses = seen(addresses)
        return nic
    }

    private static func seen(_ addresses: [String]) -> [GuestAddress] {
        addresses.compactMap { InterfaceAddress($0) }.map { GuestAddress($0, origin: .agent) }
    }

    // MARK: Dotted names

    @Test(arguments: [
        "haos-16.3": "haos-16-3", "Ubuntu-24.04": "ubuntu-24-04", "plex.local": "plex",
        "nas.home.lan": "nas-home", "db.localdomain": "db", "www.example.com": "www",
    ])
    mutating func aNameWithDotsOutsideTheZones(name: String, label: String) throws {
        try report(1, name)
        #expect(try test.lookUp("\(label).example.com") == ["10.0.0.2"])
        #expect(test.findings(1).count == (label == "www" ? 0 : 1))
    }

    @Test mutating func aDerivedNameDisplacesNoStoppedHolder() throws {
        try report(1, "plex") { $0.runState = .stopped }
        try report(2, "plex.local")
        #expect(try test.lookUp("plex.example.com") == ["10.0.0.2"])
        try test.destroy(1..<2)
        #expect(try test.lookUp("plex.example.com") == ["10.0.0.3"])
    }

    // MARK: Host names from inside

    @Test(arguments: [[1, 2], [2, 1]])
    mutating func aCloneWithItsOriginalsHostName(vmids: [Int]) throws {
        let reports = try zip(vmids, ["web1", "web2"]).map { vmid, name in
            try test.report(vmid, name, "10.0.0.\(name.suffix(1))") { guest in
                guest.hostName = "web1.example.com"
                guest.settings.aliases = ["www-\(name)"]
            }
        }
        try test.apply(.reportGuests(reports.sorted { $0.guest.id < $1.guest.id }))
        try test.restart()
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.1"])
        #expect(try test.lookUp("web2.example.com") == ["10.0.0.2"])
        #expect(try test.lookUp("www-web2.example.com", .cname) == ["web2.example.com."])
        #expect(try test.lookUp("2.0.0.10.in-addr.arpa", .ptr) == ["web2.example.com."])
        try test.destroy(vmids[0]..<vmids[0] + 1)
        #expect(try test.lookUp("web1.example.com") == ["10.0.0.2"])
        #expect(try test.lookUp("web2.example.com") == [])
    }

    @Test mutating func aHostNameThatIsReservedFallsBack() throws {
        let reserved = try StateUnderTest.name("mail.example.com")
        try test.configure { $0.naming.reservedNames = [reserved] }
        try report(1, "web") { $0.hostName = "mail.example.com" }
        #expect(try test.lookUp("web.example.com") == ["10.0.0.2"])
    }

    @Test mutating func aStorageAddressIsNotPublishedBesideThatOfTheLAN() throws {
        let storage = Self.seen(["192.168.99.11/24"])
        try report(1, "nas.example.com") { $0.interfaces[0].addresses += storage }
        #expect(try test.lookUp("nas.example.com") == ["10.0.0.2"])
        try report(1, "nas.example.com") { $0.interfaces[0].addresses = storage }
        #expect(try test.lookUp("nas.example.com") == ["192.168.99.11"])
    }

    @Test(arguments: [true, false]) mutating func aWildcardForAReverseProxy(isTrusted: Bool) throws
    {
        try test.configure { $0.naming.mappings[0].trustsAll = isTrusted }
        try report(1, "proxy") { $0.settings.aliases = ["*.apps", "*.example.com", "*", "a.*.b"] }
        let aliases = test.state.zones.contents.filter { $0.key.type == .cname }
        #expect(aliases.map(\.key.owner.description) == (isTrusted ? ["*.apps.example.com."] : []))
    }

    // MARK: Other cards

    @Test mutating func aPassedThroughNIC() throws {
        try report(1, "nas") { $0.interfaces = [Self.nic("10.0.0.9/24", "172.30.0.1/24")] }
        #expect(try test.lookUp("nas.example.com") == ["10.0.0.9"])
        #expect(test.findings(1) == [.otherNICUnmapped])
        try report(1, "nas") { $0.interfaces.append(Self.nic("10.0.0.9/24")) }
        #expect(try test.lookUp("nas.example.com") == ["10.0.0.2"])
    }

    @Test mutating func anOtherNICTakesNoAddressFromAStoppedGuest() throws {
        try report(1, "db", "10.0.0.9") { $0.runState = .stopped }
        try report(2, "nas") { $0.interfaces = [Self.nic("10.0.0.9/24")] }
        #expect(try test.lookUp("db.example.com") == ["10.0.0.9"])
        #expect(try test.lookUp("nas.example.com") == [])
    }

    // MARK: IPv6

    private mutating func published(of identifiers: String...) throws -> [String] {
        let addresses = Self.seen(identifiers.map { "2001:db8::\($0):1:1:1/64" })
        try report(1, "web") { $0.interfaces[0].addresses += addresses }
        let set = test.state.zones.set(try StateUnderTest.key("web.example.com", .aaaa))
        return (set?.data ?? []).compactMap { IPAddress(octets: $0)?.description }
    }

    @Test mutating func theOnlyAddressOfAPrefixIsLastingAndStaysSo() throws {
        #expect(try published(of: "b") == ["2001:db8::b:1:1:1"])
        #expect(try published(of: "a", "b") == ["2001:db8::b:1:1:1"])
    }

    @Test mutating func ofTwoThatCameTogetherTheOneThatOutlivesTheOther() throws {
        #expect(try published(of: "a", "b") == [])
        try test.apply(.advance, after: 2 * 86_400)
        #expect(try published(of: "a", "b", "c") == [])
        #expect(try published(of: "b", "c") == ["2001:db8::b:1:1:1"])
    }

    // MARK: The upgrade

    @Test func namesThatTheUpgradeAddsWaitAtProviders() throws {
        var cluster = try ClusterUnderTest(["pve1"], level: 2)
        cluster.settings.providers = ["powerdns": ProviderSettings()]
        try cluster.apply(.configure(cluster.settings), by: 1)
        try cluster.apply(.approve(provider: "powerdns", zone: "example.com."), by: 1)
        let silent = try test.report(3, "nas") { $0.interfaces = [] }
        let reports = [try test.report(1, "web"), try test.report(2, "haos-16.3"), silent]
        try cluster.apply(.reportGuests(reports), by: 1)
        let member = MemberReport(
            node: ClusterUnderTest.node(1), version: "3", level: 3, addresses: [])
        try cluster.apply(.reportMember(member), by: 1)
        #expect(try cluster.apply(.raiseLevel(3), by: 1, term: 1) == .done)
        let nic = try test.report(3, "nas") { $0.interfaces = [Self.nic("10.0.0.9/24")] }
        try cluster.apply(.reportGuests([nic, try test.report(4, "plex.local")]), by: 1)
        try cluster.restart()
        let added = try ["web", "haos-16-3", "nas", "plex"].filter { label in
            cluster.state.isAddedByUpgrade(try StateUnderTest.name("\(label).example.com"))
        }
        #expect(added == ["web", "haos-16-3", "nas"])
        let awaits = {
            cluster.state.providers["powerdns"]?.zones["example.com."]?.awaitsAddedNames
        }
        #expect(awaits() == true)
        try cluster.apply(.approve(provider: "powerdns", zone: "example.com."), by: 1)
        #expect(awaits() == false)
    }
}
