import ForeignZones
import Inventory
import Planning
import Records
import TestSupport
import Testing

/// Which zone an entry goes into.
@Suite struct PlacementTests {
    private static func place(
        _ owner: String, _ type: RecordType = .a, present: [String], listed: [String],
        creates: Bool = false
    ) throws -> Placement.Place {
        var placement = Placement(
            server: "the server", present: Set(try present.map(Sample.name)),
            list: ZoneList(of: "powerdns", forward: Set(try listed.map(Sample.name))),
            creation: creates ? .allowed : .forbidden)
        return placement.place(of: try Sample.key(owner, type))
    }

    private static func reason(_ place: Placement.Place) -> String? {
        guard case .nowhere(let reason) = place else { return nil }
        return reason
    }

    @Test func whatIsListedAndThereIsAccepted() throws {
        #expect(
            try Self.place("a.example.net.", present: ["example.net."], listed: ["example.net."])
                == .zone(try Sample.name("example.net.")))
        #expect(
            try Self.place(
                "a.b.example.net.", present: ["net.", "example.net.", "b.example.net."],
                listed: ["example.net.", "b.example.net."])
                == .zone(try Sample.name("b.example.net.")))
    }

    @Test(arguments: [
        (["example.net."], [], #"set dns.powerdns.zones = ["example.net"]"#),
        (["b.example.net."], ["example.net."], #"zones = ["b.example.net", "example.net"]"#),
        (
            ["net."], ["example.net."],
            #"zone net.; run pipamctl provider add powerdns, or set dns.powerdns.zones = ["net"]"#
        ),
        ([], ["example.net."], "create it there, or allow zones to be created"),
        (
            ["example.net."], ["example.net.", "b.example.net."],
            "only the parent zone example.net."
        ),
        (["c.example.net."], ["example.net."], "only c.example.net. below it"),
    ])
    func theReasonNamesTheRemedy(present: [String], listed: [String], text: String) throws {
        let place = try Self.place("a.b.example.net.", present: present, listed: listed)
        #expect(Self.reason(place)?.contains(text) == true, "\(place)")
    }

    /// The server has the parent of one domain, a zone for another, and one that hides a name.
    @Test func aProposedListKeepsEveryZoneThatIsWritten() throws {
        let names = { (texts: [String]) in Set(try texts.map(Sample.name)) }
        let present = try names([
            "office.example.", "lab.example.", "db.lab.example.", "old.lab.example.",
            "10.in-addr.arpa.",
        ])
        let list = ZoneList(
            of: "rfc2136", forward: try names(["vm.office.example.", "lab.example."]),
            bounds: .init(kept: try names(["10.in-addr.arpa.", "ip6.arpa.", "lab.example."])))
        var placement = Placement(
            server: "BIND", present: present, list: list, creation: .impossible)
        var survey = Survey<RecordSetKey>()
        let keys = try ["a.vm.office.example.", "a.lab.example.", "a.db.lab.example."].map {
            try Sample.key($0, .a)
        }
        _ = placement.place(keys, in: &survey)
        #expect(
            survey.proposedZones == [
                "db.lab.example", "lab.example", "office.example", "10.in-addr.arpa", "ip6.arpa",
            ])
        #expect(survey.innerZones == ["db.lab.example.", "old.lab.example."])
        let remedy = try #require(survey.zones["vm.office.example."]?.obstacle?.remedy)
        #expect(
            remedy.contains(
                #"set dns.rfc2136.zones = ["lab.example", "office.example", "10.in-addr.arpa", "#))
        #expect(!survey.withoutZone.values.contains { $0.contains("dns.zones") })
    }

    @Test func noParentIsProposedThatHoldsAWithheldZone() throws {
        let list = ZoneList(
            of: "powerdns", forward: [try Sample.name("dmz.office.example.")],
            bounds: .init(withheld: [try Sample.name("vm.office.example.")]))
        var placement = Placement(
            server: "PowerDNS", present: [try Sample.name("office.example.")], list: list,
            creation: .impossible)
        var survey = Survey<RecordSetKey>()
        _ = placement.place([try Sample.key("a.dmz.office.example.", .a)], in: &survey)
        #expect(survey.proposedZones == nil)
        #expect(
            survey.zones["dmz.office.example."]?.obstacle?.remedy
                == "create dmz.office.example. there, or to write that domain too, run pipamctl "
                + "provider add powerdns --add-zone office.example")
    }

    @Test(arguments: [["example.net."], ["."], []])
    func noListIsProposedThatWouldNotHelp(present: [String]) throws {
        var placement = Placement(
            server: "the server", present: Set(try present.map(Sample.name)),
            list: ZoneList(of: "powerdns", forward: [try Sample.name("example.net.")]),
            creation: .forbidden)
        var survey = Survey<RecordSetKey>()
        _ = placement.place([try Sample.key("a.example.net.", .a)], in: &survey)
        #expect(survey.proposedZones == nil)
    }

    @Test func neighboursOfAnApexAreNotConfused() throws {
        var placement = Placement(
            server: "the server",
            present: [try Sample.name("example.net."), try Sample.name("sub.example.net.")],
            list: ZoneList(of: "powerdns", forward: [try Sample.name("example.net.")]),
            creation: .forbidden)
        let first = placement.place(of: try Sample.key("a.example.net.", .a))
        #expect(first == .zone(try Sample.name("example.net.")))
        #expect(Self.reason(placement.place(of: try Sample.key("sub.example.net.", .a))) != nil)
        #expect(placement.place(of: try Sample.key("b.example.net.", .a)) == first)
    }

    @Test func zonesAreCreatedOnlyWhereNoneIsAround() throws {
        let create = { (present: [String], listed: [String]) in
            try Self.place("a.example.net.", present: present, listed: listed, creates: true)
        }
        let new = Placement.Place.newZone(try Sample.name("example.net."))
        #expect(try create([], ["example.net."]) == new)
        #expect(try create(["other.net."], ["example.net."]) == new)
        #expect(try create([], ["example.net.", "x.example.net."]) == new)
        #expect(Self.reason(try create(["net."], ["example.net."])) != nil)
        #expect(Self.reason(try create(["x.example.net."], ["example.net."])) != nil)
        let reverse = try Self.place(
            "1.2.0.192.in-addr.arpa.", .ptr, present: [], listed: ["2.0.192.in-addr.arpa."],
            creates: true)
        #expect(reverse == .newZone(try Sample.name("2.0.192.in-addr.arpa.")))
    }

    @Test func onlySomeTypesAreWritten() throws {
        let place = try Self.place(
            "a.example.net.", .mx, present: ["example.net."], listed: ["example.net."])
        #expect(Self.reason(place)?.contains("MX") == true)
    }
}
