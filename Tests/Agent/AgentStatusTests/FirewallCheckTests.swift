import Inventory
import Problems
import Testing

@testable import AgentStatus

/// A host at 10.0.1.11/24 on vmbr0, with the resolver 10.0.2.53 and guests in 10.0.5.0/24.
@Suite struct FirewallCheckTests {
    private func problem(
        _ rules: String, for clients: FirewallPort.Clients = .resolvers, at port: UInt16 = 53,
        watched: [String] = []
    ) throws -> Problem? {
        let own = try #require(IPAddress("10.0.1.11"))
        let lan = try #require(CIDR("10.0.1.0/24"))
        let all = try #require(CIDR("0.0.0.0/0"))
        let host = HostSurroundings(
            addresses: [own],
            routes: [
                .init(network: lan, interface: "vmbr0", isAttached: true),
                .init(network: all, interface: "vmbr0", isAttached: false),
            ], resolvers: ["10.0.2.53", "198.51.100.53"].compactMap { IPAddress($0) },
            routers: [try #require(IPAddress("10.0.1.1"))])
        let file = FirewallFile("[OPTIONS]\nenable: 1\n[RULES]\n\(rules)")
        let firewall = ProxmoxFirewall(cluster: file, host: FirewallFile("")) { lan }
        let check = FirewallCheck(
            firewall: try #require(firewall), host: host, node: "pve1",
            guests: [try #require(CIDR("10.0.5.0/24"))], peers: [],
            watched: watched.compactMap { IPAddress($0) })
        let endpoints = [Endpoint(address: own, port: port)]
        return check.problems(
            at: [FirewallPort(purpose: "it", clients: clients, endpoints: endpoints)], isAlone: true
        ).first
    }

    @Test(arguments: [
        "", "IN DROP\nIN ACCEPT -source 10.66.0.0/24", "IN DROP -i vmbr0\nIN ACCEPT",
        "IN DROP -source 10.0.0.0/8\nIN ACCEPT -source 10.0.1.0/24", "IN ACCEPT -source 10.0.1.11",
        "IN ACCEPT -source +admins\n[IPSET admins]",
    ])
    func aPortThatNobodyMayReachIsAnError(rules: String) throws {
        #expect(try problem(rules)?.code == .firewallBlocks)
    }

    @Test(arguments: [
        "IN ACCEPT -source 10.66.0.0/24", "IN ACCEPT -i wg0", "IN ACCEPT -source 198.51.100.53",
        "IN ACCEPT -source +admins\n[IPSET admins]\n203.0.113.7",
        "IN DROP -source 10.0.0.0/16\nIN DNS(ACCEPT)", "IN ACCEPT -i vmbr1 -source 10.0.1.0/24",
    ])
    func oneThatOnlyOthersMayReachIsANotice(rules: String) throws {
        let found = try #require(try problem(rules))
        #expect(found.code == .firewallLimits)
        #expect(found.remedy.hasSuffix("--source 10.0.1.0/24,10.0.5.0/24,10.0.2.53/32"))
    }

    @Test(arguments: [
        "IN DNS(ACCEPT) -source 10.0.2.53", "IN ACCEPT -source 10.0.1.1", "IN ACCEPT -i vmbr0",
        "IN ACCEPT -source 10.0.1.1/24\nIN DROP",
        "IN ACCEPT -source +management\n[IPSET management]\n203.0.113.7",
    ])
    func theResolverOrTheRouterIsEnough(rules: String) throws {
        #expect(try problem(rules) == nil)
    }

    @Test func aRuleForOneComputerIsEnoughOnlyIfThatIsTheWatchedResolver() throws {
        let rule = "IN ACCEPT -source 10.0.1.50"
        let guess = try #require(try problem(rule))
        #expect(guess.message.contains("to 10.0.1.50, but not to the router 10.0.1.1 or"))
        #expect(try problem(rule, watched: ["10.0.1.50"]) == nil)
        let known = try #require(try problem(rule, watched: ["10.0.1.50", "10.0.9.53"]))
        #expect(known.message.hasSuffix("but not to the watched resolver 10.0.9.53"))
        #expect(!known.isError && known.remedy.hasSuffix(",10.0.9.53/32"))
    }

    @Test(arguments: [
        ("", ["10.0.1.0/24"]),
        ("[IPSET management]\n203.0.113.7", ["10.0.1.0/24,203.0.113.7/32"]),
        (
            "IN ACCEPT -p tcp -dport 8006 -source 10.0.1.3-10.0.1.5\nIN DROP",
            ["10.0.1.3/32,10.0.1.4/31"]
        ),
        ("IN ACCEPT -i wg0 -p tcp -dport 8006", ["10.0.1.0/24", "--iface wg0 0.0.0.0/0"]),
    ])
    func thePageIsOpenedToThoseWhoReachProxmox(rules: String, sources: [String]) throws {
        let remedy = try #require(try problem(rules, for: .operators, at: 8053)).remedy
        let found = remedy.replacing("--proto tcp --dport 8053 --source ", with: "")
            .split(separator: " && ").map { String($0.split(separator: "--type in ")[1]) }
        #expect(found == sources)
    }

    @Test func aPageMayBeAsClosedAsProxmoxOrAsARuleSays() throws {
        let vpn = "IN ACCEPT -source 10.66.0.0/24"
        #expect(try problem(vpn, for: .operators, at: 8053)?.code == .firewallLimits)
        #expect(try problem("\(vpn)\nIN DROP", for: .operators, at: 8053) == nil)
        #expect(try problem("\(vpn) -p tcp -dport 8053", for: .operators, at: 8053) == nil)
    }

    @Test func allOfIPv6IsOneNetwork() {
        #expect(
            AddressSet.all(family: .ipv6).networks(family: .ipv6).map(\.description) == ["::/0"])
    }
}
