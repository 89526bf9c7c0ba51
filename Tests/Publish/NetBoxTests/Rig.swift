import ForeignInventory
import Foundation
import HTTPClient
import Inventory
import JSON
import Planning
import TestServers
import Testing

@testable import NetBox

/// A NetBox, a provider for it, and the agent's work with the two.
///
/// The server is the fake of Tests/Servers/netbox.py, or the real one that PIPAM_NETBOX_TEST names
/// (`make netbox-test`). Each rig has a cluster and a network of its own, so that many share one.
struct Rig {
    /// `URL TOKEN` of a real server with the custom fields that `pipam setup netbox` makes.
    private static let real = ProcessInfo.processInfo.environment["PIPAM_NETBOX_TEST"].map {
        $0.split(separator: " ").map(String.init)
    }
    static var isReal: Bool { real != nil }

    let server: TestServer?
    let settings: NetBoxSettings
    let client: NetBoxClient
    let network: Int
    var provider: NetBoxProvider
    var guests: [GuestID: IPAMGuest] = [:]
    var leftOut: Set<GuestID> = []
    var unsettled: Set<UInt32> = []
    /// The sites, beginning with the first one.
    var sites = [SiteID.lone]
    /// The guests that have taken another one's place, each with that one.
    var predecessors: [GuestID: GuestID] = [:]
    /// The cluster of the guests; after a restore, marks name another one.
    private var cluster: ClusterID

    init(version: String = "4.7", sharing other: Rig? = nil) async throws {
        let cluster = ClusterID(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        self.cluster = cluster
        var url = ""
        var token = String(repeating: "0", count: 40)
        if let real = Self.real {
            server = nil
            url = real[0]
            token = real[1]
        } else {
            server =
                if let other { other.server } else {
                    try await TestServer("netbox.py", ["--version", version])
                }
            url = try server?.text("url") ?? ""
        }
        var settings = NetBoxSettings(
            baseURL: url, token: try #require(Secret(token)), cluster: cluster,
            clusterName: "test \(cluster.description.prefix(8))")
        settings.fields = Set(NetBoxField.Choice.allCases)
        settings.timeout = .seconds(300)
        self.settings = settings
        client = try NetBoxClient(settings)
        network = .random(in: 0..<65_536)
        provider = try NetBoxProvider(settings)
        let setup = try NetBoxSetup(settings)
        for field in try await setup.missingFields() { try await setup.make(field) }
    }

    // MARK: Guests

    func id(_ vmid: Int) -> GuestID {
        GuestID(vmid: VMID(UInt32(vmid), at: .lone), incarnation: "i\(vmid)")
    }

    func address(_ host: Int) -> String { "10.\(network >> 8).\(network & 255).\(host)" }

    func interface(
        _ key: String, _ mac: String, _ hosts: [Int], name: String? = nil
    ) throws -> IPAMGuest.Interface {
        let mac: MACAddress = try #require(MACAddress(mac))
        return IPAMGuest.Interface(
            key: key, mac: mac, vlan: nil, isEnabled: true,
            addresses: try hosts.map { host in
                IPAMGuest.Address(
                    scoped: ScopedAddress(try #require(IPAddress(address(host)))),
                    prefixLength: 24, name: name.flatMap { DomainName("\($0).example.com") })
            })
    }

    /// Adds a guest with one interface and one address.
    mutating func add(
        _ vmid: Int, _ name: String? = nil, host: Int? = nil,
        change: (inout IPAMGuest, Rig) throws -> Void = { _, _ in }
    ) throws {
        let name = name ?? "web\(vmid)"
        var guest = IPAMGuest(id: id(vmid), kind: .qemu, name: name, runState: .running)
        guest.virtualCPUs = 2
        guest.memoryBytes = 2 << 30
        guest.diskBytes = 32 << 30
        guest.comment = "  notes of \(name)\n"
        guest.interfaces = [
            try interface(
                "net0", Self.mac(vmid), [host ?? vmid % 250], name: name)
        ]
        guest.primary = guest.interfaces[0].addresses.map(\.scoped)
        try change(&guest, self)
        guests[guest.id] = guest
    }

    static func mac(_ number: Int) -> String {
        let digits = String(number + 0x10_0000, radix: 16)
        return "bc2411\(digits)"
    }

    mutating func change(_ vmid: Int, _ change: (inout IPAMGuest, Rig) throws -> Void) rethrows {
        guard var guest = guests[id(vmid)] else { return }
        try change(&guest, self)
        guests[guest.id] = guest
    }

    /// Restores a backup in a new cluster, which has no guests yet.
    mutating func restore() {
        cluster = ClusterID(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        guests = [:]
    }

    // MARK: The agent's part

    func plan(
        _ purpose: IPAMPlanRequest.Purpose = .bringIntoStep, only: [Int]? = nil
    ) async throws -> IPAMPlan<[NetBoxOperation]> {
        var request = IPAMPlanRequest(purpose, guests: guests, only: only.map { Set($0.map(id)) })
        request.leftOut = leftOut
        request.sites = sites.sorted()
        request.firstSite = sites[0]
        request.unsettled = Set(unsettled.map { VMID($0, at: .lone) })
        request.pass(from: predecessors)
        return try await provider.plan(request)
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

    /// Whether nothing is left to do and nothing is in the way.
    func isInStep() async throws -> Bool {
        let plan = try await plan()
        for step in plan.steps { Issue.record("left: \(step.shown)") }
        for conflict in plan.conflicts { Issue.record("in the way: \(conflict)") }
        return plan.steps.isEmpty && plan.conflicts.isEmpty
    }

    // MARK: A colleague's part

    /// Sends a request as somebody else would, and returns the answer.
    @discardableResult
    func call(
        _ method: HTTPRequest.Method, _ model: NetBoxModel, _ id: Int? = nil, _ body: String = ""
    ) async throws -> JSONValue {
        let value = body.isEmpty ? nil : try JSONValue(parsing: Array(body.utf8))
        let path = model.path + (id.map { "\($0)/" } ?? "")
        let response = try await client.send(method, path, body: value)
        try #require(response.isSuccess, "\(path): \(NetBoxRefusal.text(of: response))")
        return response.body.isEmpty ? .null : try JSONValue(parsing: response.body)
    }

    /// Makes an object of any kind; returns its id.
    func make(_ path: String, _ body: [String: JSONValue]) async throws -> Int {
        let response = try await client.send(.post, path, body: .object(body))
        try #require(response.isSuccess, "\(path): \(NetBoxRefusal.text(of: response))")
        return try #require(try JSONValue(parsing: response.body)["id"]?.integer)
    }

    /// The same with a name and a slug that no other rig has.
    func make(
        _ path: String, _ name: String, _ more: [String: JSONValue] = [:]
    ) async throws -> Int {
        let name = path == NetBoxModel.tag.path ? name : "\(name) \(network)"
        let slug = String(name.lowercased().map { $0.isLetter || $0.isNumber ? $0 : "-" })
        let names: [String: JSONValue] = ["name": .string(name), "slug": .string(slug)]
        return try await make(path, more.merging(names) { $1 })
    }

    /// The objects of one kind at the server, without those of other rigs.
    func rows(_ model: NetBoxModel) async throws -> [JSONValue] {
        try await client.list(model, fields: "").filter { row in
            switch model {
            case .machine: row["cluster"]?["name"]?.text == settings.clusterName
            case .interface, .address, .cluster:
                row["custom_fields"]?[GuestMark.field]?.text?
                    .hasPrefix(settings.cluster.description) ?? false
                    || row["address"]?.text?.hasPrefix(address(0).dropLast()) ?? false
            default: true
            }
        }
    }

    func row(_ model: NetBoxModel, _ name: String) async throws -> JSONValue {
        let rows = try await rows(model)
        return try #require(
            rows.first { $0["name"]?.text == name || $0["address"]?.text == name },
            "\(name) among \(rows.compactMap { $0["name"]?.text ?? $0["address"]?.text })")
    }

    func number(_ model: NetBoxModel, _ name: String) async throws -> Int {
        try #require(try await row(model, name)["id"]?.integer)
    }
}

extension JSONValue: ExpressibleByStringLiteral {
    package init(stringLiteral value: String) { self = .string(value) }
}

extension JSONValue: ExpressibleByIntegerLiteral {
    package init(integerLiteral value: Int) { self = .integer(value) }
}
