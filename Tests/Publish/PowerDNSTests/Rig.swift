import Foundation
import HTTPClient
import Inventory
import JSON
import Planning
import Records
import TestServers
import TestSupport
import Testing
import URLEncoding

@testable import PowerDNS

typealias PowerDNSPlan = Plan<RecordSetKey, RecordSet>

/// A server, a provider that writes to it, and the agent's use of both.
struct Rig {
    static let stamp = FencingStamp(term: 1, index: 1)

    let server: PowerDNSServer
    let provider: PowerDNSProvider

    /// Starts a server with the zones `present`. `zones` are those that the operator configured,
    /// all of `present` by default.
    init(
        _ backend: PowerDNSServer.Backend = .sqlite, present: [String] = ["example.net."],
        zones: [String]? = nil, settings: [String] = [],
        adjust: (inout PowerDNSSettings) -> Void = { _ in }
    ) async throws {
        server = try await PowerDNSServer(
            backend, settings: ["default-soa-content=ns1.@ hm.@ 0 1 1 1 1"] + settings)
        for zone in present { try await Self.create(zone, at: server) }
        provider = try Self.provider(server, zones: zones ?? present, adjust: adjust)
    }

    static func create(
        _ zone: String, at server: PowerDNSServer, kind: String = "Native", extra: String = ""
    ) async throws {
        try await server.call(
            .post, "/zones",
            "{\"name\":\"\(zone)\",\"kind\":\"\(kind)\","
                + "\"nameservers\":[\"ns1.example.net.\"]\(extra)}"
        )
    }

    static func provider(
        _ server: PowerDNSServer, zones: [String], cluster: ClusterID = Sample.cluster,
        adjust: (inout PowerDNSSettings) -> Void = { _ in }
    ) throws -> PowerDNSProvider {
        var settings = PowerDNSSettings(
            baseURL: server.url, apiKey: try #require(Secret(server.key)), cluster: cluster,
            zones: try zones.map(Sample.name))
        // Long enough for a machine that is busy with other tests.
        settings.timeout = .seconds(60)
        adjust(&settings)
        return try PowerDNSProvider(settings)
    }

    // MARK: The agent's part

    struct Cycle {
        var plans: [PowerDNSPlan] = []
        var refused: [RecordSetKey: String] = [:]
        var survey = Survey<RecordSetKey>()
        /// Whether nothing is left to do.
        var isSettled: Bool { plans.allSatisfy(\.isEmpty) && survey.withoutZone.isEmpty }
        var steps: Int { plans.reduce(0) { $0 + $1.groups.count } }
    }

    /// Surveys, reads, plans and carries out, in all zones that were surveyed; only these names if
    /// `places` are given.
    @discardableResult
    func cycle(
        _ desired: [RecordSet], places: [String]? = nil, also zones: [String] = [],
        adopts: Bool = false, with other: PowerDNSProvider? = nil
    ) async throws -> Cycle {
        let provider = other ?? provider
        let narrowed = try places.map { Set(try $0.map(Sample.name)) }
        var cycle = Cycle()
        cycle.survey = try await provider.survey(desired.map(\.key))
        for zone in Set(cycle.survey.zones.keys).union(zones).sorted()
        where cycle.survey.zones[zone]?.obstacle == nil {
            let wanted = desired.filter { cycle.survey.destinations[$0.key] == zone }
            let places = narrowed.map { $0.filter { "\($0)".hasSuffix(zone) } }
            if places?.isEmpty == true { continue }
            let reading = try await provider.read(zone, places: places)
            let plan = Planner(
                zone: zone, desired: Dictionary(uniqueKeysWithValues: wanted.map { ($0.key, $0) }),
                found: reading.entries, impossible: reading.impossible(among: wanted.map(\.key))
            )
            .plan(Self.context(adopts: adopts))
            cycle.plans.append(plan)
            let chunks = plan.chunks(provider.chunkLimit, octets: provider.octets)
            for chunk in chunks {
                let outcome = try await provider.apply(chunk, to: zone, stamp: Self.stamp)
                cycle.refused.merge(outcome.refused) { $1 }
            }
            if !chunks.isEmpty { try await provider.finish(zone) }
        }
        return cycle
    }

    private static func context(adopts: Bool) -> Planner<RecordSetKey, RecordSet>.ZoneContext {
        var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
        context.isForced = true
        context.adopts = adopts
        return context
    }

    /// Runs cycles until nothing is left to do, also after transient errors; returns how many it
    /// took. `watch` gets the zone's records after each cycle that was not the last.
    func converge(
        _ desired: [RecordSet], limit: Int = 8, watch: ([String]) throws -> Void = { _ in }
    ) async throws -> Int {
        for round in 1...limit {
            do {
                if try await cycle(desired).isSettled { return round }
            } catch let error as ProviderError where error.isTransient {
                // Tried again.
            }
            try watch(try await transfer())
        }
        throw TestServer.Failure(description: "not settled after \(limit) rounds")
    }

    // MARK: The server's content

    /// `rrsets` of a zone as the API shows them, as text that compares octet by octet.
    func sets(_ zone: String = "example.net.") async throws -> [String: String] {
        let response = try await server.call(.get, "/zones/\(URLText.encoded(zone, keeping: "="))")
        let document = try JSONValue(parsing: response.body)
        var sets: [String: String] = [:]
        for set in document["rrsets"]?.elements ?? [] {
            let key = "\(set["name"]?.text ?? "") \(set["type"]?.text ?? "")"
            sets[key] = Self.canonical(set)
        }
        return sets
    }

    private static func canonical(_ value: JSONValue) -> String {
        switch value {
        case .object(let members):
            let parts = members.sorted { $0.key < $1.key }.map {
                "\($0.key):\(canonical($0.value))"
            }
            return "{\(parts.joined(separator: ","))}"
        case .array(let elements):
            return "[\(elements.map(canonical).sorted().joined(separator: ","))]"
        default: return value.text ?? "null"
        }
    }

    /// Records as AXFR brings them, "name ttl type data", without SOA and NS, sorted.
    func transfer(_ zone: String = "example.net.") async throws -> [String] {
        let text = try Command.run(
            "dig",
            [
                "@127.0.0.1", "-p", "\(server.dnsPort)", "+noall", "+answer", "+time=5", "+tries=1",
                zone, "AXFR",
            ])
        return text.split(separator: "\n").compactMap { line in
            let words = line.split(whereSeparator: \.isWhitespace)
            guard words.count > 4, words[3] != "SOA", words[3] != "NS" else { return nil }
            return "\(words[0]) \(words[1]) \(words[3]) \(words[4...].joined(separator: " "))"
        }.sorted()
    }

    /// What the server answers to a question, "NOERROR" and the like.
    func status(_ name: String, _ type: String) throws -> String {
        let text = try Command.run(
            "dig",
            ["@127.0.0.1", "-p", "\(server.dnsPort)", "+noall", "+comments", "+norec", name, type])
        let words = text.split(whereSeparator: \.isWhitespace)
        let place = try #require(words.firstIndex(of: "status:"), "\(text)")
        return words[place + 1].filter { $0 != "," }
    }

    /// A zone's SOA record as the API shows it: name server, contact, serial and four times.
    func soa(_ zone: String = "example.net.") async throws -> [String] {
        let response = try await server.call(
            .get, "/zones/\(zone)?rrset_name=\(zone)&rrset_type=SOA")
        let sets = try JSONValue(parsing: response.body)["rrsets"]?.elements ?? []
        let set = sets.first { $0["type"]?.text == "SOA" }
        let text = try #require(set?["records"]?.elements?.first?["content"]?.text)
        return text.split(separator: " ").map(String.init)
    }
}
