import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// A claim's address is deleted only while it says what pipam wrote, with any release's mark.
@Suite(.serialized) struct ClaimEditTests {
    private static let long = String(repeating: "k", count: 80)
    private static let ampersands = String(repeating: "&", count: 20)

    /// The claim's holder today, whether it is a guest, and what follows "claimed for ".
    private typealias Row = (holder: String, isGuest: Bool, text: String)

    private static let untouched: [Row] = [
        ("door", false, "door"),
        ("front door 2", false, "front door 2"),
        (long, false, String(long.prefix(52))),
        ("<b>a & \"q\"</b> ü", false, "a & \"q\" ü"),
        ("a<b", false, "a"),
        ("a<!--b>c-->d<?e>f", false, "ad"),
        ("Tür & 'Tor'", false, "T&uuml;r &amp;amp; &#039;Tor&#039;"),
        (ampersands, false, String(repeating: "&amp;", count: 10) + "&a"),
        ("shop", true, "web"),
        ("shop of ann@pve", true, "guest 101 of ann@pve!tofu"),
        ("shop of ann@pve", true, long.prefix(46) + " of an"),
    ]
    private static let edited: [Row] = [
        ("door", false, "door do not delete"),
        ("door", false, "door!"),
        ("door", false, "door не удалять"),
        ("door", false, "Bob"),
        ("front door 2", false, "front door"),
        (long, false, long.prefix(47) + " keep"),
        ("web", true, "web, keep"),
        ("web", true, "web of sales"),
    ]

    private func server(_ rig: Rig, _ row: Row, at host: Int) throws -> PHPIPAMAddresses {
        let claim = ClaimedAddress(
            UInt64(host), in: try pool(rig), at: IPAddress(rig.address(host)), for: [row.holder],
            mayNameGuest: row.isGuest)
        return try PHPIPAMAddresses(rig.settings) { _ in ClaimedAddresses([claim]) }
    }

    private func pool(_ rig: Rig) throws -> ClaimPool {
        ClaimPool(try #require(CIDR("\(rig.address(0))/24")))
    }

    @Test(arguments: ["custom_pipam", "owner"])
    func earlierMarksAreJudgedByTheirClaims(markField: String) async throws {
        let rig = try await Rig()
        for (host, row) in zip(1..., Self.untouched + Self.edited) {
            let mark = "pipam/\(rig.settings.cluster)/claim/\(String(host, radix: 16))#"
            try await rig.makeAddress(
                host, ["description": .string("claimed for \(row.text)"), markField: .string(mark)])
            let kept = try await server(rig, row, at: host).remove(UInt64(host))
            let isEdited = host > Self.untouched.count
            let left = try await rig.row(host)
            #expect(kept.map(\.reason) == (isEdited ? ["somebody set description"] : []), "\(row)")
            #expect((left != nil) == isEdited, "\(row)")
            #expect((left?[markField]?.text ?? "") == "")
        }
    }

    /// The guests outlast their claims, so only the marks tell what was written.
    @Test func theMarkRemembersTheDescriptionForAGuest() async throws {
        var rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let holders = Self.untouched.map(\.holder)
        for (host, holder) in zip(1..., holders) {
            let label = AddressLabel(UInt64(host), for: holder)
            _ = try await server.allocate(nil, in: try pool(rig), as: label)
            try rig.add(100 + host, host: host)
        }
        try await rig.run()
        try await rig.edit(1, ["description": .string("claimed for Bob")])
        try await rig.edit(2, ["note": .string("claimed for the fair")])
        rig.guests = [:]
        let reasons = try await rig.run().compactMap(\.reasonToKeep)
        #expect(reasons == ["somebody set description", "somebody set note"])
        for host in 3...holders.count { #expect(try await rig.row(host) == nil) }
    }

    /// Gives a claim's row the mark that versions before 0.7.0 wrote.
    private func markWithoutDescription(_ host: Int, _ rig: Rig) async throws {
        let mark = "pipam/\(rig.settings.cluster)/claim/\(host)#"
        try await rig.edit(host, ["custom_pipam": .string(mark)])
    }

    @Test func guestsEarlierMarksAreJudgedByTheirForm() async throws {
        var rig = try await Rig()
        let server = try PHPIPAMAddresses(rig.settings)
        let holders = ["ci/job:7", "id 0a1b2c3d", "new entry 7 (tv)", "offer 12", "door, keep it"]
        for (host, holder) in zip(1..., holders) {
            let label = AddressLabel(UInt64(host), for: holder)
            _ = try await server.allocate(nil, in: try pool(rig), as: label)
            try await markWithoutDescription(host, rig)
            try rig.add(100 + host, host: host)
        }
        try await rig.run()
        rig.guests = [:]
        try await rig.run()
        for host in 1...5 { #expect((try await rig.row(host) != nil) == (host == 5)) }
    }

    @Test(arguments: [true, false])
    func anyEditKeepsARow(isRecorded: Bool) async throws {
        let rig = try await Rig()
        let edits: [(field: String, value: JSONValue, reason: String?)] = [
            ("tag", .integer(3), "somebody set tag"), ("tag", .integer(4), "somebody set tag"),
            ("description", .string(""), "somebody emptied description"),
            ("port", .string("0"), "somebody set port"),
            ("tag", .integer(1), nil), ("tag", .integer(2), nil),
        ]
        for (host, edit) in zip(1..., edits) {
            let server = try server(rig, ("door", false, ""), at: host)
            let label = AddressLabel(UInt64(host), for: "door")
            _ = try await server.allocate(nil, in: try pool(rig), as: label)
            if !isRecorded { try await markWithoutDescription(host, rig) }
            try await rig.edit(host, [edit.field: edit.value])
        }
        for (host, edit) in zip(1..., edits) {
            let kept = try await server(rig, ("door", false, ""), at: host).remove(UInt64(host))
            #expect(kept.first?.reason == edit.reason)
            let left = try await rig.row(host)
            #expect((left != nil) == (edit.reason != nil), "\(edit)")
            if let left { #expect((left[edit.field]?.text ?? "") == edit.value.text, "\(edit)") }
        }
    }

    @Test func aFormsLineBreaksAreNoEdit() {
        #expect(PHPIPAMDefault.value("rack:\nroom:").explains("rack:\r\nroom:"))
        #expect(!PHPIPAMDefault.value("rack:\nroom:").explains("rack: 7\r\nroom:"))
    }

    @Test func aClaimFromBeforeARestoreIsRemoved() async throws {
        var rig = try await Rig()
        _ = try await PHPIPAMAddresses(rig.settings).allocate(
            nil, in: try pool(rig), as: AddressLabel(1, for: "door"))
        rig.settings.former = FormerClusters(rig.settings.cluster)
        rig.settings.cluster = ClusterID(high: 1, low: .random(in: 0 ... .max))
        try await server(rig, ("door", false, ""), at: 1).remove(1)
        #expect(try await rig.row(1) == nil)
    }
}
