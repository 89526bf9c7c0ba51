import HTTPClient
import Inventory
import JSON
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// Which zone of a real server an entry goes into, and what prevents it.
@Suite(.serialized) struct ZoneTests {
    private static func ptr(_ owner: String) throws -> RecordSet {
        try Sample.set(owner, .ptr, "web1.example.net.")
    }

    @Test func namesOfAddressesGoToTheLongestZone() async throws {
        let zones = [
            "in-addr.arpa.", "192.in-addr.arpa.", "2.0.192.in-addr.arpa.",
            "64/26.2.0.192.in-addr.arpa.", "8.b.d.0.1.0.0.2.ip6.arpa.",
        ]
        let rig = try await Rig(present: zones, zones: [])
        let six = "1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa."
        let cases = [
            ("1.0.0.10.in-addr.arpa.", zones[0]), ("1.3.0.192.in-addr.arpa.", zones[1]),
            ("1.2.0.192.in-addr.arpa.", zones[2]), ("65.64/26.2.0.192.in-addr.arpa.", zones[3]),
            (six, zones[4]),
        ]
        let desired = try cases.map { try Self.ptr($0.0) }
        let cycle = try await rig.cycle(desired)
        #expect(cycle.refused.isEmpty)
        for (owner, zone) in cases {
            #expect(cycle.survey.destinations[try Sample.key(owner, .ptr)] == zone)
            #expect(try await rig.sets(zone.replacing("/", with: "=2F"))["\(owner) PTR"] != nil)
        }
        #expect(try await rig.cycle(desired).isSettled)
        let narrow = try await rig.cycle(desired, places: cases.map(\.0))
        #expect(narrow.isSettled)
    }

    @Test func anUnlistedChildHidesItsNames() async throws {
        let rig = try await Rig(
            present: ["example.net.", "lab.example.net."], zones: ["example.net."])
        let hidden = try Sample.set("web1.lab.example.net.", .a, "192.0.2.1")
        let apex = try Sample.set("lab.example.net.", .a, "192.0.2.2")
        let cycle = try await rig.cycle([hidden, apex])
        #expect(cycle.steps == 0)
        for key in [hidden.key, apex.key] {
            #expect(
                cycle.survey.withoutZone[key]?.contains(
                    #"zones = ["example.net", "lab.example.net"]"#)
                    == true)
        }
        let other = try Rig.provider(rig.server, zones: ["example.net.", "lab.example.net."])
        #expect(try await rig.cycle([hidden, apex], with: other).steps == 2)
        #expect(try await rig.transfer("lab.example.net.") == Sample.lines([apex, hidden]))
        #expect(try await rig.transfer("example.net.").isEmpty)
    }

    @Test func nothingIsWrittenBelowADelegation() async throws {
        let rig = try await Rig()
        let cuts = """
            {"rrsets":[{"name":"sub.example.net.","type":"NS","ttl":60,"changetype":"REPLACE",\
            "records":[{"content":"ns.example.org."}]},{"name":"moved.example.net.","type":"DNAME",\
            "ttl":60,"changetype":"REPLACE","records":[{"content":"example.org."}]}]}
            """
        try await rig.server.call(.patch, "/zones/example.net.", cuts)
        let hidden = [
            "sub.example.net.", "a.sub.example.net.", "a.b.sub.example.net.",
            "a.moved.example.net.", "b.a.moved.example.net.",
        ]
        let free = ["moved.example.net.", "xsub.example.net."]
        let desired = try (hidden + free).map { try Sample.set($0, .a, "192.0.2.1") }
        // The first cycle is limited to these names, and so also asks for the names above them.
        for places in [hidden + free, nil] {
            let plan = try #require(try await rig.cycle(desired, places: places).plans.first)
            #expect(plan.conflicts.map { "\($0.key.owner)" }.sorted() == hidden.sorted())
            for conflict in plan.conflicts {
                guard case .impossible(let reason) = conflict.reason else {
                    Issue.record("\(conflict)")
                    continue
                }
                #expect(reason.contains("sub.example.net.") || reason.contains("DNAME"))
            }
        }
        #expect(try await rig.sets()["moved.example.net. A"] != nil)
    }

    @Test func secondaryZonesAreNotWritten() async throws {
        let rig = try await Rig(present: [], zones: ["example.net."])
        try await rig.server.call(
            .post, "/zones",
            "{\"name\":\"example.net.\",\"kind\":\"Slave\",\"masters\":[\"192.0.2.1\"]}")
        let desired = try Sample.hosts(1)
        let cycle = try await rig.cycle(desired)
        #expect(
            cycle.survey.zones["example.net."]?.obstacle?.description.contains("primary") == true)
        #expect(cycle.plans.isEmpty)
        let error = await #expect(throws: ProviderError.self) {
            _ = try await rig.provider.apply(
                .init(creating: desired[0]), to: "example.net.", stamp: Rig.stamp)
        }
        #expect(error?.kind == .permanent)
    }

    @Test func zonesAreCreatedOnlyIfAllowed() async throws {
        let desired = try Sample.hosts(2)
        let rig = try await Rig(present: [], zones: ["example.net."])
        let refused = try await rig.cycle(desired)
        #expect(refused.survey.withoutZone.count == 2)
        let creator = try Rig.provider(rig.server, zones: ["example.net.", "x.example.net."]) {
            $0.createsZones = true
            $0.nameservers = [.root].compactMap { DomainName(label: Array("ns1".utf8), in: $0) }
        }
        _ = try await creator.survey(desired.map(\.key))
        #expect(
            try await creator.survey(desired.map(\.key)).zones["example.net."]?.warnings.count == 1)
        #expect(try await rig.server.counts().requests["POST"] == nil)
        #expect(try await rig.cycle(desired, with: creator).refused.isEmpty)
        #expect(try await rig.transfer() == Sample.lines(desired))
        #expect(try await rig.cycle(desired, with: creator).plans.allSatisfy(\.isEmpty))
        let response = try await rig.server.call(.get, "/zones/example.net.?rrsets=false")
        let zone = try JSONValue(parsing: response.body)
        #expect(zone["account"]?.text == "pipam/\(Sample.cluster)")
        #expect(zone["soa_edit_api"]?.text == "DEFAULT")
    }

    @Test func primariesNotify() async throws {
        let rig = try await Rig(present: [], zones: ["example.net."])
        try await Rig.create("example.net.", at: rig.server, kind: "Master")
        try await rig.cycle(try Sample.hosts(1))
        #expect(try await rig.server.counts().requests["PUT"] == 1)
    }

    @Test func signedZonesStaySigned() async throws {
        let rig = try await Rig()
        try await rig.server.call(.put, "/zones/example.net.", "{\"dnssec\":true}")
        let desired = try Sample.hosts(5)
        #expect(try await rig.cycle(desired).refused.isEmpty)
        #expect(try await rig.cycle(desired).isSettled)
        let records = try await rig.transfer()
        #expect(records.contains { $0.hasPrefix("h3.example.net.") && $0.contains(" RRSIG A ") })
    }

    /// We published the address of a name server before its zone was delegated to it.
    @Test func theWayToADelegatedZoneStays() async throws {
        let rig = try await Rig()
        let glue = try Sample.set("ns.sub.example.net.", .a, "192.0.2.1")
        let other = try Sample.set("a.sub.example.net.", .a, "192.0.2.2")
        try await rig.cycle([glue, other])
        let delegation = """
            {"rrsets":[{"name":"sub.example.net.","type":"NS","ttl":60,"changetype":"REPLACE",\
            "records":[{"content":"ns.sub.example.net."}]}]}
            """
        try await rig.server.call(.patch, "/zones/example.net.", delegation)
        for places in [["ns.sub.example.net.", "a.sub.example.net."], nil] {
            try await rig.cycle([], places: places)
            let keys = try await rig.sets().keys
            #expect(keys.contains("ns.sub.example.net. A"))
            #expect(keys.contains("sub.example.net. NS"))
            #expect(!keys.contains("a.sub.example.net. A"))
        }
    }

    @Test func zonesThatComeGoOrArePutBackAreNoticed() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(2)
        let changes = { () async throws -> [String] in
            _ = try await rig.provider.survey(desired.map(\.key))
            return await rig.provider.drainChangedZones().map { "\($0)" }.sorted()
        }
        #expect(try await changes().isEmpty)
        try await rig.cycle(desired)
        #expect(try await changes().isEmpty, "a change of records is none of the zone")
        try await Rig.create("sub.example.net.", at: rig.server)
        #expect(try await changes() == ["sub.example.net."])
        #expect(try await changes().isEmpty)
        try await rig.server.call(.delete, "/zones/sub.example.net.")
        #expect(try await changes() == ["sub.example.net."])
        // The zone is made again, without our records and with another way to raise its serial.
        try await rig.server.call(.delete, "/zones/example.net.")
        try await Rig.create(
            "example.net.", at: rig.server, extra: ",\"soa_edit_api\":\"INCREASE\"")
        #expect(try await changes() == ["example.net."])
        #expect(try await rig.cycle(desired).steps == 2)
    }

    @Test(arguments: ["DEFAULT", "INCREASE", ""])
    func onlySerialsOfOthersAreForeign(policy: String) async throws {
        let rig = try await Rig(present: [], zones: ["example.net."])
        try await Rig.create(
            "example.net.", at: rig.server, extra: ",\"soa_edit_api\":\"\(policy)\"")
        let changes = { () async throws -> [String] in
            _ = try await rig.provider.survey([RecordSetKey]())
            return await rig.provider.drainForeignChanges().map { "\($0)" }
        }
        for count in 1...3 { try await rig.cycle(try Sample.hosts(count)) }
        #expect(try await changes().isEmpty)
        try await rig.server.call(
            .patch, "/zones/example.net.",
            """
            {"rrsets":[{"name":"example.net.","type":"SOA","ttl":60,"changetype":"REPLACE",\
            "records":[{"content":"ns1.example.net. hm.example.net. 2140000000 1 1 1 1"}]}]}
            """)
        // A write of ours in between does not hide it.
        try await rig.cycle(try Sample.hosts(4))
        #expect(try await changes() == ["example.net."])
        #expect(try await changes().isEmpty)
    }
}
