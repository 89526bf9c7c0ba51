import Foundation
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import PHPIPAM

/// A phpIPAM, a provider that writes to it, and the agent's use of both.
///
/// The server is the fake of Tests/Servers/phpipam.py, or the real one that PIPAM_PHPIPAM_TEST
/// names. Each rig has a cluster, a section and a network of its own, so that many share one.
struct Rig {
    /// `URL APP USER PASSWORD`, or `URL APP CODE`, of a real server whose app may write.
    private static let real = ProcessInfo.processInfo.environment["PIPAM_PHPIPAM_TEST"].map {
        $0.split(separator: " ").map(String.init)
    }
    static var isReal: Bool { real != nil }

    let server: TestServer?
    var settings: PHPIPAMSettings
    /// The access of a colleague, who edits by hand.
    let client: PHPIPAMClient
    let network: Int
    let section: String
    let sectionNumber: Int
    private(set) var subnet = 0
    var provider: PHPIPAMProvider
    var guests: [GuestID: IPAMGuest] = [:]
    /// The cluster of the guests; after a restore the marks name another one.
    private var cluster: ClusterID

    /// - Parameter arguments: command line of the fake.
    init(_ arguments: [String] = [], hasSubnet: Bool = true) async throws {
        let cluster = ClusterID(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        self.cluster = cluster
        server = Self.isReal ? nil : try await TestServer("phpipam.py", arguments)
        let place = try Self.real ?? [server?.text("url") ?? "", "pipam", "pipam", "secret"]
        let code =
            place.count == 3
            ? place[2] : arguments.firstIndex(of: "--code").map { arguments[$0 + 1] }
        settings = PHPIPAMSettings(
            baseURL: place[0], app: place[1],
            access: try code.map { .appCode(try #require(Secret($0))) }
                ?? .user(place[2], password: try #require(Secret(place[3]))),
            cluster: cluster)
        section = "test \(cluster.description.prefix(8))"
        settings.sections = [section]
        client = try PHPIPAMClient(settings)
        provider = try PHPIPAMProvider(settings)
        network = .random(in: 0..<65_536)
        let answer = try await client.send(.post, "sections/", body: ["name": .string(section)])
        sectionNumber = try #require(answer.id, "\(answer.message)")
        if hasSubnet { subnet = try await makeSubnet("\(address(0))/24") }
    }

    // MARK: Guests

    func id(_ vmid: Int) -> GuestID {
        GuestID(vmid: VMID(UInt32(vmid), at: .lone), incarnation: "i\(vmid)")
    }

    func address(_ host: Int) -> String { "10.\(network >> 8).\(network & 255).\(host)" }

    func interface(
        _ key: String, _ mac: Int, _ hosts: [Int], name: String? = nil,
        domain: RoutingDomain = .global
    ) throws -> IPAMGuest.Interface {
        let mac = try #require(MACAddress("bc2411\(String(mac + 0x10_0000, radix: 16))"))
        return IPAMGuest.Interface(
            key: key, mac: mac, vlan: nil, isEnabled: true,
            addresses: try hosts.map { host in
                IPAMGuest.Address(
                    scoped: ScopedAddress(try #require(IPAddress(address(host))), in: domain),
                    prefixLength: 24, name: name.flatMap { DomainName("\($0).example.com") })
            })
    }

    /// Adds a guest with one interface and one address.
    mutating func add(
        _ vmid: Int, _ name: String? = nil, host: Int? = nil, domain: RoutingDomain = .global
    ) throws {
        let name = name ?? "web\(vmid)"
        var guest = IPAMGuest(id: id(vmid), kind: .qemu, name: name, runState: .running)
        guest.interfaces = [
            try interface("net0", vmid, [host ?? vmid % 250], name: name, domain: domain)
        ]
        guests[guest.id] = guest
    }

    mutating func change(_ vmid: Int, _ change: (inout IPAMGuest, Rig) throws -> Void) rethrows {
        guard var guest = guests[id(vmid)] else { return }
        try change(&guest, self)
        guests[guest.id] = guest
    }

    /// Acts as if a backup was restored in a new cluster, which has no guests yet.
    mutating func restore() {
        cluster = ClusterID(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        guests = [:]
    }

    // MARK: The agent's part

    func plan(
        _ purpose: IPAMPlanRequest.Purpose = .bringIntoStep, only: [Int]? = nil
    ) async throws -> IPAMPlan<[PHPIPAMOperation]> {
        try await provider.plan(
            IPAMPlanRequest(purpose, guests: guests, only: only.map { Set($0.map(id)) }))
    }

    /// Makes a plan and carries it out; returns its steps.
    @discardableResult
    func run(
        _ purpose: IPAMPlanRequest.Purpose = .bringIntoStep, only: [Int]? = nil
    ) async throws -> [IPAMStep] {
        let plan = try await plan(purpose, only: only)
        let outcome = await provider.write(plan.steps) { () throws(ProviderError) in }
        if let failure = outcome.failure { throw failure }
        #expect(outcome.refused.isEmpty, "\(outcome.refused)")
        #expect(outcome.done.count == plan.steps.count)
        return plan.steps.map(\.shown)
    }

    /// Whether the plan has neither steps nor conflicts; records an issue for each.
    func isInStep() async throws -> Bool {
        let plan = try await plan()
        for step in plan.steps { Issue.record("left: \(step.shown)") }
        for conflict in plan.conflicts { Issue.record("in the way: \(conflict)") }
        return plan.steps.isEmpty && plan.conflicts.isEmpty
    }

    // MARK: A colleague's part

    @discardableResult
    func makeSubnet(
        _ network: String, section: Int? = nil, _ more: [String: JSONValue] = [:]
    ) async throws -> Int {
        let parts = network.split(separator: "/").map(String.init)
        let body: [String: JSONValue] = [
            "subnet": .string(parts[0]), "mask": .string(parts[1]),
            "sectionId": .integer(section ?? sectionNumber),
        ]
        let answer = try await client.send(
            .post, "subnets/", body: body.merging(more) { $1 })
        return try #require(answer.id, "\(answer.message)")
    }

    @discardableResult
    func makeAddress(
        _ host: Int, in subnet: Int? = nil, _ fields: [String: JSONValue] = [:]
    ) async throws -> Int {
        var body = fields
        body["ip"] = .string(address(host))
        body["subnetId"] = .integer(subnet ?? self.subnet)
        let answer = try await client.send(.post, "addresses/", body: body)
        return try #require(answer.id, "\(answer.message)")
    }

    /// phpIPAM's entry for an address; `nil` if there is none.
    func row(_ host: Int) async throws -> JSONValue? {
        try await client.send(.get, "addresses/search/\(address(host))/").list().first
    }

    /// Changes fields as the web pages do, which keep the tag.
    func edit(_ host: Int, _ fields: [String: JSONValue]) async throws {
        let row = try #require(try await row(host))
        var body = fields
        body["tag"] = body["tag"] ?? row["tag"]
        let answer = try await client.send(
            .patch, "addresses/\(row["id"]?.text ?? "")/", body: body)
        try #require(answer.isSuccess, "\(answer.message)")
    }
}
