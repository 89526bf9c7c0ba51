import ForeignZones
import Inventory
import JSON
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// PowerDNS's answers, truncated and altered: the provider reports an error or reads them, and no
/// plan from such a reading touches what is not ours.
@Suite struct MangledAnswerTests {
    private static let base = "/api/v1/servers/localhost"
    private static let server = #"{"daemon_type": "authoritative", "version": "4.7.3", "id": "x"}"#
    private static let list =
        #"[{"id": "example.net.", "kind": "Native", "name": "example.net.", "serial": 7}]"#

    private static func ours() throws -> [RecordSet] {
        try [
            Sample.set("a.example.net.", .a, "192.0.2.1"),
            Sample.set("b.example.net.", .aaaa, "2001:db8::1", ttl: 300),
            Sample.set("c.example.net.", .cname, "a.example.net."),
            Sample.set("d.example.net.", .a, "192.0.2.4", "192.0.2.5"),
        ]
    }

    /// A zone with our sets, marked in both ways, an orphaned mark, and sets of others.
    private static func zone() throws -> String {
        let sets = try ours()
        var elements = sets.enumerated().map { index, set in
            var comments = "[]"
            if index < 3 {
                let mark = Mark.comment(set, of: Sample.cluster)
                comments =
                    #"[{"account": "\#(mark.account)", "content": "\#(mark.content)", "#
                    + #""modified_at": 1795338360}]"#
            }
            return element(set.key, RecordData.texts(of: set), ttl: set.ttlSeconds, comments)
        }
        for set in [sets[3], try Sample.set("gone.example.net.", .a, "192.0.2.6")] {
            elements.append(try mark(of: set, Sample.cluster))
        }
        let strange = try Sample.set("e.example.net.", .a, "192.0.2.7")
        elements.append(element(strange.key, ["192.0.2.7"], ttl: 60))
        elements.append(try mark(of: strange, Sample.foreignCluster))
        for (owner, type, text) in [
            ("f.example.net.", RecordType.a, "192.0.2.8"), ("g.example.net.", .ptr, "x.y."),
            ("_pipam.a.h.example.net.", .txt, #"\"by hand\""#),
            ("*.example.net.", .txt, #"\"v=spf1 \u00fc\""#),
        ] { elements.append(element(try Sample.key(owner, type), [text], ttl: 60)) }
        return #"{"dnssec": false, "name": "example.net.", "rrsets": ["#
            + elements.joined(separator: ", ") + #"], "serial": 7, "soa_edit_api": "DEFAULT"}"#
    }

    private static func mark(of set: RecordSet, _ cluster: ClusterID) throws -> String {
        let owner = try #require(MarkRecords.owner(of: set.key))
        let text = MarkRecords.text(set, of: cluster).replacing("\"", with: "\\\"")
        return element(RecordSetKey(owner: owner, type: .txt), [text], ttl: 60)
    }

    private static func element(
        _ key: RecordSetKey, _ texts: [String], ttl: UInt32, _ comments: String = "[]"
    ) -> String {
        let records = texts.map { #"{"content": "\#($0)", "disabled": false}"# }
        return #"{"comments": \#(comments), "name": "\#(key.owner)", "records": ["#
            + records.joined(separator: ", ") + #"], "ttl": \#(ttl), "type": "\#(key.type)"}"#
    }

    /// Whether a step stays in the zone, and changes or removes only content that our mark was made
    /// for. The name may differ, since a mark counts at whatever name the server gives.
    private static func isHarmless(_ step: PowerDNSPlan.Step) throws -> Bool {
        guard step.key.owner.isAtOrBelow(try Sample.name("example.net.")) else { return false }
        switch step {
        case .create: return true
        case .remove(let key, let content) where key.type == .txt:
            return content.data[0].dropFirst().starts(
                with: "heritage=pipam,cluster=\(Sample.cluster),seal=".utf8)
        case .remove(_, let content), .change(_, let content, _):
            return try ours().contains {
                $0.key.type == content.key.type && $0.ttlSeconds == content.ttlSeconds
                    && $0.data == content.data
            }
        case .adopt: return false
        }
    }

    /// Checks the plans for an empty and for a filled zone, from whatever was found.
    private static func judge(_ reading: Reading<RecordSetKey, RecordSet>) throws {
        let wanted = try "abcdefgh".map { try Sample.set("\($0).example.net.", .a, "10.0.0.9") }
        for desired in [[], wanted] {
            for adopts in [false, true] {
                var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
                context.isForced = true
                context.adopts = adopts
                let plan = Planner(
                    zone: "example.net.",
                    desired: Dictionary(uniqueKeysWithValues: desired.map { ($0.key, $0) }),
                    found: reading.entries,
                    impossible: reading.impossible(among: desired.map(\.key))
                ).plan(context)
                for step in plan.groups.flatMap(\.steps) {
                    #expect(try isHarmless(step), "\(step)")
                }
            }
        }
    }

    /// Reads an answer as the provider does, without a connection.
    private static func read(_ octets: [UInt8]) throws {
        var contents = ZoneContents(cluster: Sample.cluster)
        var cuts = Cuts(apex: try Sample.name("example.net."), now: .now)
        do throws(ProviderError) {
            _ = try contents.add(octets, call: "GET", cuts: &cuts, only: nil)
        } catch { return }
        try judge(Reading(contents.entries()))
    }

    @Test func theWholeIsReadAsItIs() throws {
        var contents = ZoneContents(cluster: Sample.cluster)
        var cuts = Cuts(apex: try Sample.name("example.net."), now: .now)
        _ = try contents.add(Array(try Self.zone().utf8), call: "", cuts: &cuts, only: nil)
        let own = contents.entries().filter { $0.value.ownership == .ours(isIntact: true) }.map(
            \.key)
        let gone = try Sample.key("_pipam.a.gone.example.net.", .txt)
        #expect(Set(own) == Set(try Self.ours().map(\.key)).union([gone]))
        try Self.judge(Reading(contents.entries()))
    }

    @Test func aZoneThatIsTooLargeIsCalledSo() throws {
        let sets = String(repeating: "0,", count: ZoneContents.maximumSets)
        var contents = ZoneContents(cluster: Sample.cluster)
        var cuts = Cuts(apex: .root, now: .now)
        do throws(ProviderError) {
            let answer = Array("{\"rrsets\": [\(sets)0]}".utf8)
            try contents.add(answer, call: "GET /x", cuts: &cuts, only: nil)
            Issue.record("it was read")
        } catch {
            #expect(error.reason == "GET /x: the zone has more than 1000000 record sets")
        }
    }

    @Test func everyLengthIsSurvived() throws {
        let zone = Array(try Self.zone().utf8)
        for length in 0..<zone.count {
            #expect(throws: (any Error).self) {
                var contents = ZoneContents(cluster: Sample.cluster)
                var cuts = Cuts(apex: .root, now: .now)
                _ = try contents.add(Array(zone[..<length]), call: "", cuts: &cuts, only: nil)
            }
        }
    }

    @Test func everyOctetMayBeAnother() throws {
        var numbers = Numbers(seed: 2)
        var zone = Array(try Self.zone().utf8)
        for position in sampled(zone.indices) {
            let octet = zone[position]
            for _ in 0..<3 {
                zone[position] = UInt8(truncatingIfNeeded: numbers.next())
                try Self.read(zone)
            }
            zone[position] = octet
        }
    }

    @Test(arguments: 1...8)
    func membersMayBeOfOtherTypes(seed: UInt64) throws {
        var numbers = Numbers(seed: seed)
        let zone = try JSONValue(parsing: Array(try Self.zone().utf8))
        for _ in 0..<300 {
            var mangled = zone
            for _ in 0...numbers.below(3) { mangled = Self.mangle(mangled, &numbers) }
            try Self.read(Array(Self.text(mangled).utf8))
        }
    }

    // MARK: Through a connection

    @Test func aProviderSurvivesThem() async throws {
        let server = try await TestServer("http_server.py")
        var numbers = Numbers(seed: 9)
        let zone = try Self.zone()
        let answers = [("", Self.server), ("/zones", Self.list), ("/zones/example.net.", zone)]
        for (path, body) in answers {
            for (other, sane) in answers where other != path {
                try await Self.answer(server, other, sane)
            }
            let document = try JSONValue(parsing: Array(body.utf8))
            var bodies = stride(from: 0, to: body.utf8.count, by: 97).map {
                String(decoding: body.utf8.prefix($0), as: UTF8.self)
            }
            for _ in 0..<20 { bodies.append(Self.text(Self.mangle(document, &numbers))) }
            for body in bodies {
                try await Self.answer(server, path, body)
                try await Self.check(server)
            }
        }
    }

    private static func answer(
        _ server: TestServer, _ path: String, _ body: String
    ) async throws {
        let text = Self.text(.string(body))
        try await server.command(
            "{\"do\": \"answer\", \"path\": \"\(base)\(path)\", \"body\": \(text)}")
    }

    private static func check(_ server: TestServer) async throws {
        var settings = PowerDNSSettings(
            baseURL: try server.text("url"), apiKey: try #require(Secret("k")),
            cluster: Sample.cluster, zones: [try Sample.name("example.net.")])
        settings.forcesRegistry = true
        let provider = try PowerDNSProvider(settings)
        let places: Set = [try Sample.name("a.example.net."), try Sample.name("f.example.net.")]
        do {
            _ = try await provider.survey(try ours().map(\.key))
            try judge(try await provider.read("example.net.", places: nil))
            try judge(try await provider.read("example.net.", places: places))
        } catch let error as ProviderError {
            #expect(!error.reason.isEmpty)
        }
    }
}

// MARK: - Mangling

extension MangledAnswerTests {
    /// SplitMix64: the same numbers for the same seed.
    struct Numbers {
        private var state: UInt64

        init(seed: UInt64) {
            state = seed
        }

        mutating func next() -> UInt64 {
            state &+= 0x9E37_79B9_7F4A_7C15
            var number = state
            number = (number ^ number >> 30) &* 0xBF58_476D_1CE4_E5B9
            number = (number ^ number >> 27) &* 0x94D0_49BB_1331_11EB
            return number ^ number >> 31
        }

        mutating func below(_ limit: Int) -> Int { Int(next() % UInt64(limit)) }
    }

    private static let foreignValues: [JSONValue] = [
        .null, .bool(true), .integer(-1), .integer(.max), .real(1e300), .integer(1 << 32),
        .string(""), .string("\u{0}\u{1F600}\\.\""), .string(String(repeating: "x.", count: 300)),
        .array([]), .object([:]), .array([.array([.array([.null])])]),
        .object(["name": .object(["records": .integer(5)])]), .string("A"), .string("60"),
    ]

    /// Replaces, removes or doubles one value.
    private static func mangle(_ value: JSONValue, _ numbers: inout Numbers) -> JSONValue {
        guard numbers.below(5) > 0 else { return foreignValues[numbers.below(foreignValues.count)] }
        switch value {
        case .object(var members):
            let names = members.keys.sorted()
            guard !names.isEmpty else { return foreignValues[numbers.below(foreignValues.count)] }
            // Most changes hit the list of record sets, which matters most.
            let isList = members["rrsets"] != nil && numbers.below(4) > 0
            let name = isList ? "rrsets" : names[numbers.below(names.count)]
            let isKept = numbers.below(8) > 0
            members[name] = isKept ? members[name].map { mangle($0, &numbers) } : nil
            return .object(members)
        case .array(var elements) where !elements.isEmpty:
            let index = numbers.below(elements.count)
            switch numbers.below(8) {
            case 0: elements.remove(at: index)
            case 1: elements.append(elements[index])
            default: elements[index] = mangle(elements[index], &numbers)
            }
            return .array(elements)
        default: return foreignValues[numbers.below(foreignValues.count)]
        }
    }

    private static func text(_ value: JSONValue) -> String {
        switch value {
        case .null: return "null"
        case .bool(let flag): return flag ? "true" : "false"
        case .integer(let number): return "\(number)"
        case .real(let number): return "\(number)"
        case .string(let text):
            var json = JSONWriter()
            json.string(text)
            return String(decoding: json.octets, as: UTF8.self)
        case .array(let elements):
            return "[\(elements.map { Self.text($0) }.joined(separator: ","))]"
        case .object(let members):
            let texts = members.sorted { $0.key < $1.key }.map {
                "\(Self.text(.string($0.key))): \(Self.text($0.value))"
            }
            return "{\(texts.joined(separator: ","))}"
        }
    }
}
