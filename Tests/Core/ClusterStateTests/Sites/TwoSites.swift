import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// The sites office, which is home, and lab. Each has one member on a host called pve.
struct TwoSites {
    enum Site: Int {
        case office = 1
        case lab = 2

        var id: SiteID { SiteID("\(self)") ?? .lone }
    }

    var cluster: ClusterUnderTest

    var state: ReplicatedState { cluster.state }

    /// - Parameter rules: lab's own; by default the same as office's.
    /// - Parameter prepare: what happens at office while it is alone.
    init(
        rules: SiteRules? = nil, before prepare: (inout ClusterUnderTest) throws -> Void = { _ in }
    ) throws {
        cluster = try ClusterUnderTest(["pve"])
        try prepare(&cluster)
        var addition = SiteAddition(Site.lab.id, beside: Site.office.id)
        addition.content.rules = rules ?? SiteRules(cluster.settings.naming)
        #expect(try cluster.apply(.addSite(addition), by: 1) == .done)
        let member = Member(
            node: ClusterUnderTest.node(2), replica: 102, name: "pve", site: Site.lab.id,
            level: Level.v090)
        let context = MembershipContext(timeSeconds: cluster.time, member: member)
        #expect(try cluster.change(context, voters: [101], learners: [102]).refusal == nil)
    }

    @discardableResult
    mutating func apply(_ body: Command.Body, by site: Site) throws -> Outcome {
        cluster.time += 1
        return try cluster.apply(body, by: site.rawValue, covering: ["pve"])
    }

    /// A report on a running guest, whose address is 10.0.1.x at office and 10.0.2.x at lab.
    static func report(
        _ number: UInt32, at site: Site, _ name: String,
        change: (inout Guest) throws -> Void = { _ in }
    ) throws -> GuestReport {
        var report = try ClusterUnderTest.report(
            number, on: "pve", "10.0.\(site.rawValue).\(number)")
        report.guest.id = GuestID(vmid: VMID(number, at: site.id), incarnation: "")
        report.guest.name = name
        report.guest.interfaces[0].mac = ClusterUnderTest.mac(
            number + 1_000 * UInt32(site.rawValue))
        try change(&report.guest)
        return report
    }

    /// A site reports one of its own guests.
    mutating func see(
        _ number: UInt32, at site: Site, _ name: String,
        change: (inout Guest) throws -> Void = { _ in }
    ) throws {
        let report = try Self.report(number, at: site, name, change: change)
        #expect(try apply(.reportGuests([report]), by: site) == .done)
    }

    mutating func destroy(_ number: UInt32, at site: Site) throws {
        let id = try #require(guest(number, at: site)).guest.id
        #expect(try apply(.reportGone([id]), by: site) == .done)
    }

    /// A site claims an address in 10.0.0.0/8.
    mutating func claim(_ key: String, at site: Site) throws {
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/8"))), key: .token(key),
            strategy: .sequential)
        request.site = site.id
        #expect(try apply(.claim(request), by: site).refusal == nil)
    }

    /// Removes lab's member, and then the site.
    mutating func removeLab() throws {
        try cluster.change(MembershipContext(timeSeconds: cluster.time), voters: [101])
        #expect(try apply(.changeSite(.remove(Site.lab.id)), by: .office) == .done)
    }

    func guest(_ number: UInt32, at site: Site) -> GuestEntry? {
        state.guest(numbered: VMID(number, at: site.id))
    }

    /// The A records of a label in a domain.
    func addresses(_ label: String, in domain: String = "example.com") throws -> [String] {
        let set = state.zones.set(try StateUnderTest.key("\(label).\(domain)"))
        return (set?.data ?? []).compactMap { IPAddress(octets: $0)?.description }
    }

    static func host(_ name: String, _ address: String) throws -> Host {
        Host(name: name, addresses: [try #require(IPAddress(address))])
    }
}
