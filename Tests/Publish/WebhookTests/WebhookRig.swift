import ForeignZones
import Inventory
import JSON
import Planning
import Records
import Synchronization
import TestServers
import Testing

@testable import Webhook

/// The tests' own external-dns provider, and pipam's use of it: plan and write, again and again.
struct WebhookRig {
    static let cluster = ClusterID(high: 0x1111_2222_3333_4444, low: 0x5555_6666_7777_8888)
    static let zone = "example.com."
    /// Records of others: made by hand, by external-dns and by another cluster.
    static let others = """
        {"put": [
         {"dnsName": "hand.example.com", "recordType": "A", "targets": ["203.0.113.1"]},
         {"dnsName": "kube.example.com", "recordType": "A", "targets": ["203.0.113.2"]},
         {"dnsName": "a-kube.example.com", "recordType": "TXT", "targets": [
          "\\"heritage=external-dns,external-dns/owner=prod,external-dns/resource=ingress/x/y\\""]},
         {"dnsName": "example.com", "recordType": "MX", "targets": ["10 mail.example.com"]}]}
        """

    let server: TestServer
    /// The marks in the replicated state.
    let marks: KeptMarks
    let provider: WebhookProvider
    /// The wall clock of `provider`.
    let clock = MovedClock()

    /// - Parameter options: see webhook_provider.py.
    init(_ options: String = "{}", marks: KeptMarks = KeptMarks()) async throws {
        server = try await TestServer("webhook_provider.py")
        try await server.command("{\"set\": \(options)}")
        try await server.command(Self.others)
        self.marks = marks
        provider = try Self.provider(server, marks, clock: clock)
    }

    /// A new provider, which knows only the server's records and the marks that were kept.
    static func provider(
        _ server: TestServer, _ marks: KeptMarks, deadline: Duration = .seconds(60),
        zones: [DomainName] = [], cluster: ClusterID = cluster,
        former: FormerClusters = FormerClusters(),
        clock: MovedClock = MovedClock()
    ) throws -> WebhookProvider {
        var settings = WebhookSettings(
            name: "webhook.test", baseURL: try server.text("url"), cluster: cluster,
            zones: [try #require(DomainName(zone))] + zones)
        settings.retryDelays = [.milliseconds(1), .milliseconds(1), .milliseconds(1)]
        settings.timeout = deadline
        settings.former = former
        settings.probeTimeout = .seconds(60)
        return try WebhookProvider(settings, store: marks) { clock.seconds }
    }

    /// One set below example.com.
    static func set(
        _ name: String, _ type: RecordType = .a, _ data: String..., ttl: UInt32 = 60
    ) throws -> RecordSet {
        RecordSet(
            owner: try #require(DomainName("\(name).\(zone)")), type: type, ttlSeconds: ttl,
            data: try data.map { text in
                try #require(IPAddress(text)?.octets ?? DomainName(text)?.wire)
            })
    }

    /// Plans, and carries the plan out. Without `settles`, marks stay as 0.7.0 left them.
    @discardableResult
    func cycle(
        _ desired: [RecordSet], with other: WebhookProvider? = nil, adopts: Bool = false,
        in zone: String = zone, settles: Bool = true
    ) async throws -> Cycle {
        let provider = other ?? provider
        let wanted = Dictionary(uniqueKeysWithValues: desired.map { ($0.key, $0) })
        let survey = try await provider.survey(wanted.keys)
        let adjusted = try await provider.adjusted(wanted, in: zone)
        let reading = try await provider.read(zone, places: nil)
        var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
        context.isForced = true
        context.adopts = adopts
        let plan = Planner(
            zone: zone, desired: adjusted, found: reading.entries,
            impossible: reading.impossible(among: wanted.keys)
        ).plan(context)
        var cycle = Cycle(plan: plan, withoutZone: survey.withoutZone)
        for chunk in plan.chunks(provider.chunkLimit, octets: provider.octets) {
            let outcome = try await provider.apply(
                chunk, to: zone, stamp: FencingStamp(term: 1, index: 1))
            cycle.done += outcome.done
            cycle.refused.merge(outcome.refused) { $1 }
        }
        if settles {
            try await provider.settleMarks(in: zone, stamp: FencingStamp(term: 1, index: 1))
        }
        return cycle
    }

    /// The outcome of a cycle.
    struct Cycle {
        let plan: Plan<RecordSetKey, RecordSet>
        let withoutZone: [RecordSetKey: String]
        var done: [RecordSetKey] = []
        var refused: [RecordSetKey: String] = [:]

        /// Whether nothing is left to do.
        var isSettled: Bool { plan.groups.isEmpty && plan.conflicts.isEmpty }
    }

    /// The server's records without our marks: "web.example.com A 192.0.2.1".
    func records() async throws -> [String] {
        try await lines().filter { !$0.contains("heritage=pipam") }
    }

    func lines() async throws -> [String] {
        try await (server.command("{}").elements ?? []).flatMap { endpoint in
            (endpoint["targets"]?.elements ?? []).map { target in
                [endpoint["dnsName"], endpoint["recordType"], target].map { $0?.text ?? "" }
                    .joined(separator: " ")
            }
        }.sorted()
    }

    /// How many requests changed something since the last call.
    func writes() async throws -> Int {
        try await server.command("{\"take_changes\": true}").elements?.count ?? 0
    }
}

/// A clock that only a test moves.
final class MovedClock: Sendable {
    private let now = Mutex<UInt64>(1_000)

    var seconds: UInt64 { now.withLock { $0 } }

    func advance(_ seconds: UInt64) { now.withLock { $0 += seconds } }
}

/// Marks as the replicated state keeps them.
final class KeptMarks: MarkStore {
    private let kept = Mutex<[RecordSetKey: String]>([:])

    func marks() async -> [RecordSetKey: String] { kept.withLock { $0 } }

    func keep(
        _ marks: [RecordSetKey: String], stamp: FencingStamp
    ) async throws(ProviderError) {
        kept.withLock { kept in
            for (key, text) in marks { kept[key] = text.isEmpty ? nil : text }
        }
    }
}
