import Foundation
import HTTPClient
import JSON
import Synchronization
import TestServers
import Testing

/// Tests of whole programs between a cluster and a PowerDNS server. They run one by one, since each
/// of them needs the whole processor.
@Suite(.serialized) enum PublishingTests {}

/// A cluster, a PowerDNS server with zones, and an agent that is to bring the two into step.
final class PublishingLab {
    /// The zones that PowerDNS has unless told otherwise.
    static let zones = ["example.com.", "10.in-addr.arpa."]

    /// Proxmox.
    let cluster: TestServer
    /// The provider.
    let powerDNS: PowerDNSServer
    /// The agent, which does not run at first.
    let agent: RunningAgent

    /// Starts the servers and writes the configuration.
    init(
        _ guests: [SampleGuest], zones: [String] = zones, isApproved: Bool = true,
        adjust: (inout AgentConfiguration) -> Void = { _ in }
    ) async throws {
        async let cluster = Self.cluster(guests)
        powerDNS = try await PowerDNSServer()
        for zone in zones { try await powerDNS.makeZone(zone) }
        self.cluster = try await cluster
        agent = try RunningAgent(cluster: self.cluster, powerDNS: powerDNS) { settings in
            if isApproved { settings.powerDNS = "auto_approve = true" }
            // Guests are collected when the test asks for it.
            settings.collectInterval = 3_600
            settings.quickInterval = 3_600
            adjust(&settings)
        }
    }

    /// A cluster of three nodes.
    static func cluster(_ guests: [SampleGuest]) async throws -> TestServer {
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-guests-\(UUID().uuidString).json")
        try Data(try SampleGuest.file(guests).utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        return try await TestServer("fakepve_cluster.py", [file.path, "--nodes", "3"])
    }

    /// Starts the agent and waits until the provider is in step.
    func start() async throws {
        try await agent.start()
        let collected = try agent.control("collect")
        try #require(collected.status == 0, "\(collected)")
        try await inStep()
    }

    /// Waits until the agent says that the provider is in step.
    func inStep(_ what: String = "the provider is in step") async throws {
        try await eventually(what) { try state() == "in_step" }
    }

    /// The provider's state, as the agent reports it.
    func state() throws -> String {
        try agent.answer("status")["providers"]?.elements?.first?["state"]?.text ?? ""
    }

    /// The problems that the agent reports.
    func problems() throws -> [String] {
        (try agent.answer("status")["problems"]?.elements ?? []).map { problem in
            [problem["about"], problem["message"], problem["remedy"]]
                .map { $0?.text ?? "" }.joined(separator: "; ")
        }
    }

    /// Sends a command for each of several guests; `words` are the rest of its JSON.
    func all(_ guests: some Sequence<Int>, _ words: String) async throws {
        for vmid in guests { try await cluster.command("{\"vmid\": \(vmid), \(words)}") }
    }

    /// The records of one of our zones in a zone file, and those that PowerDNS transfers, both
    /// without SOA and NS. The hosts' own records, which are only in our zones, are left out.
    func zoneAtBoth(_ zone: String) throws -> (ours: [String], theirs: [String]) {
        let file = try agent.control("zone", "show", zone, "--zonefile")
        try #require(file.status == 0, "\(file)")
        let transfer = try Command.run(
            "dig",
            [
                "@127.0.0.1", "-p", "\(powerDNS.dnsPort)", "+noall", "+answer", "+onesoa",
                zone, "AXFR",
            ])
        return (Self.records(file.output), Self.records(transfer))
    }

    private static func records(_ text: String) -> [String] {
        text.split(separator: "\n").filter { !$0.hasPrefix(";") }
            .map { $0.split(whereSeparator: { $0 == "\t" || $0 == " " }).joined(separator: " ") }
            .filter { !$0.contains(" IN SOA ") && !$0.contains(" IN NS ") }
            .filter { !$0.contains(#/(^| )pve[0-9]+\./#) }.sorted()
    }
}

extension PowerDNSServer {
    func makeZone(_ zone: String, kind: String = "Native") async throws {
        let rest =
            kind == "Slave"
            ? "\"masters\": [\"127.0.0.1\"]" : "\"nameservers\": [\"ns1.example.net.\"]"
        try await call(
            .post, "/zones", "{\"name\": \"\(zone)\", \"kind\": \"\(kind)\", \(rest)}")
    }

    /// The record sets of a zone without SOA, by name and type, in the form of the API.
    func sets(_ zone: String = "example.com.") async throws -> [String: JSONValue] {
        let document = try JSONValue(parsing: try await call(.get, "/zones/\(zone)").body)
        let sets = (document["rrsets"]?.elements ?? []).map { set in
            ("\(set["name"]?.text ?? "") \(set["type"]?.text ?? "")", Self.sorted(set))
        }
        return Dictionary(sets) { $1 }.filter { !$0.key.hasSuffix(" SOA") }
    }

    /// Sorts the records of a set, since the server returns them in any order.
    private static func sorted(_ set: JSONValue) -> JSONValue {
        guard var members = set.members, let records = set["records"]?.elements else { return set }
        members["records"] = .array(
            records.sorted { ($0["content"]?.text ?? "") < ($1["content"]?.text ?? "") })
        return .object(members)
    }

    /// The record sets of a zone that have a mark, by name and type.
    func marked(_ zone: String = "example.com.") async throws -> Set<String> {
        Set(
            try await sets(zone).filter { _, set in
                (set["comments"]?.elements ?? []).contains {
                    $0["account"]?.text?.hasPrefix("pipam/") ?? false
                }
            }.keys)
    }

    /// Changes record sets without using the proxy; `sets` are those of a PATCH.
    func edit(_ zone: String, _ sets: [String]) async throws {
        try await call(
            .patch, "/zones/\(zone)", "{\"rrsets\": [\(sets.joined(separator: ","))]}")
    }

    /// The JSON of a record set that replaces an existing one, but not its comments.
    static func set(_ name: String, _ type: String, _ contents: String..., ttl: Int = 300) -> String
    {
        let records = contents.map {
            let text = $0.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
            return "{\"content\": \"\(text)\", \"disabled\": false}"
        }
        return """
            {"name": "\(name)", "type": "\(type)", "ttl": \(ttl), "changetype": "REPLACE",
             "records": [\(records.joined(separator: ","))]}
            """
    }

    /// The removal of a record set.
    static func removal(_ name: String, _ type: String) -> String {
        "{\"name\": \"\(name)\", \"type\": \"\(type)\", \"changetype\": \"DELETE\"}"
    }

    /// The number of writing requests since the last count.
    func writes() async throws -> Int {
        let requests = try await counts().requests
        return ["PATCH", "POST", "PUT", "DELETE"].reduce(0) { $0 + (requests[$1] ?? 0) }
    }
}

/// Reads a zone of PowerDNS again and again, and notes the names that are missing.
final class NameWatch: Sendable {
    private let report = Report()
    private let task: Task<Void, Never>

    /// Starts to watch `sets`, which are names with types.
    init(_ server: PowerDNSServer, zone: String = "example.com.", _ sets: Set<String>) {
        task = Task { [report] in
            while !Task.isCancelled {
                // A server that does not answer has not lost anything.
                if let present = try? await server.sets(zone).keys {
                    report.note(sets.subtracting(present))
                }
                try? await Task.sleep(for: .milliseconds(30))
            }
        }
    }

    /// Stops, and returns the sets that were missing at some time.
    func stop() async -> Set<String> {
        task.cancel()
        await task.value
        return report.missing
    }

    private final class Report: Sendable {
        private let names = Mutex<Set<String>>([])
        var missing: Set<String> { names.withLock { $0 } }
        func note(_ more: Set<String>) { names.withLock { $0.formUnion(more) } }
    }
}
