import HTTPClient
import Inventory
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// Work that some servers and zones leave to the client after a change: rectifying, which makes
/// the names between a record and the apex exist, and raising the serial.
@Suite(.serialized) struct AfterChangeTests {
    private static let zone = "10.in-addr.arpa."

    private static func pointer() throws -> RecordSet {
        try Sample.set("11.0.20.10.in-addr.arpa.", .ptr, "web1.example.net.")
    }

    @Test(arguments: [
        ("default-api-rectify=no", "", 1), ("default-api-rectify=no", ",\"api_rectify\":true", 0),
        ("default-api-rectify=yes", ",\"api_rectify\":false", 1),
        ("default-api-rectify=yes", "", 0),
    ])
    func namesAboveAPointerExist(setting: String, extra: String, requests: Int) async throws {
        let rig = try await Rig(present: [], zones: [], settings: [setting])
        try await Rig.create(Self.zone, at: rig.server, extra: extra)
        let before = try await rig.server.call(.get, "/zones/\(Self.zone)/metadata").body
        try await rig.cycle([try Self.pointer()])
        for name in ["0.20.10.in-addr.arpa", "20.10.in-addr.arpa"] {
            #expect(try rig.status(name, "PTR") == "NOERROR")
        }
        #expect(try rig.status("1.20.10.in-addr.arpa", "PTR") == "NXDOMAIN")
        #expect(try await (rig.server.counts().requests["PUT"] ?? 0) == requests)
        // The settings of the zone belong to its owner.
        #expect(try await rig.server.call(.get, "/zones/\(Self.zone)/metadata").body == before)
        // These names disappear with the last PTR record.
        try await rig.cycle([], also: [Self.zone])
        #expect(try rig.status("0.20.10.in-addr.arpa", "PTR") == "NXDOMAIN")
    }

    /// The agent that wrote the record ended before the zone was rectified.
    @Test func namesAboveAPointerExistAfterACrash() async throws {
        let rig = try await Rig(
            present: [Self.zone], zones: [], settings: ["default-api-rectify=no"])
        let pointer = try Self.pointer()
        _ = try await rig.provider.survey([pointer.key])
        _ = try await rig.provider.apply(
            .init(creating: pointer), to: Self.zone, stamp: Rig.stamp)
        let next = try Rig.provider(rig.server, zones: [])
        _ = try await next.survey([pointer.key])
        try await next.finish(Self.zone)
        #expect(try rig.status("0.20.10.in-addr.arpa", "PTR") == "NOERROR")
    }

    /// The server carried out the change, and its answer did not arrive.
    @Test func namesAboveAPointerExistAfterALostAnswer() async throws {
        let rig = try await Rig(
            present: [Self.zone], zones: [], settings: ["default-api-rectify=no"])
        let first = try Self.pointer()
        try await rig.cycle([first])
        let second = try Sample.set("11.0.21.10.in-addr.arpa.", .ptr, "web2.example.net.")
        try await rig.server.fault(
            "\"kind\": \"drop_after\", \"method\": \"PATCH\", \"count\": 1")
        await #expect(throws: ProviderError.self) { try await rig.cycle([first, second]) }
        #expect(try await rig.cycle([first, second]).isSettled)
        try await rig.provider.finish(Self.zone)
        #expect(try rig.status("0.21.10.in-addr.arpa", "PTR") == "NOERROR")
    }

    @Test(arguments: [
        "", ",\"soa_edit_api\":\"\"", ",\"soa_edit_api\":\"INCEPTION-INCREMENT\"",
        ",\"soa_edit_api\":\"SOA-EDIT\"", ",\"soa_edit_api\":\"SOA-EDIT\",\"soa_edit\":\"EPOCH\"",
        ",\"soa_edit_api\":\"SOA-EDIT\",\"soa_edit\":\"INCEPTION-EPOCH\"",
        ",\"soa_edit_api\":\"SOA-EDIT-INCREASE\"", ",\"soa_edit_api\":\"INCREASE\"",
        ",\"soa_edit_api\":\"epoch\"",
    ])
    func theSerialRisesWithEachChange(extra: String) async throws {
        let rig = try await Rig(present: [], zones: ["example.net."])
        try await Rig.create("example.net.", at: rig.server, extra: extra)
        // The first change is not checked: it may fall into the second in which the zone was made.
        try await rig.cycle(try Sample.hosts(1))
        var last = try await rig.soa()
        for count in 2...4 {
            try await rig.cycle(try Sample.hosts(count))
            let soa = try await rig.soa()
            let old = try #require(UInt32(last[2]))
            let new = try #require(UInt32(soa[2]))
            #expect(new > old)
            #expect(soa[..<2] == last[..<2] && soa[3...] == last[3...])
            last = soa
        }
        // Without a change the serial stays.
        try await rig.cycle(try Sample.hosts(4))
        #expect(try await rig.soa() == last)
    }

    @Test(arguments: [
        ("a. b. 7 1 2 3 4", "a. b. 8 1 2 3 4"), ("a. b. 4294967295 1 2 3 4", "a. b. 1 1 2 3 4"),
        ("a. b. x 1 2 3 4", nil), ("a. b. 7 1 2 3", nil), ("", nil),
    ])
    func serialsAreRaisedInPlace(text: String, raised: String?) {
        #expect(ZoneSerial.raised(in: text)?.text == raised)
    }
}
