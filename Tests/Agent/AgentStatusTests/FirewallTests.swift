import Inventory
import Testing

@testable import AgentStatus

/// What Proxmox's firewall does with a TCP connection from 10.0.1.12 to port 53 of 10.0.1.11.
@Suite struct FirewallTests {
    private enum Obstacle { case host, cluster }

    private static let definitions = """
        [ALIASES]
        Lan 10.0.1.0/24 # the hosts
        far 10.9.0.0/16
        [IPSET hosts] # all
        dc/lan
        [IPSET others]
        far
        [IPSET most]
        10.0.0.0/8
        !10.0.1.0/24
        [group Names]
        IN DNS(ACCEPT)
        """

    private func obstacle(
        _ rules: String, options: String = "enable: 1", host: String = "", isInbound: Bool = true
    ) -> Obstacle? {
        let cluster = FirewallFile(
            "[OPTIONS]\n\(options)\n\(Self.definitions)\n[RULES]\n\(rules)\n")
        let verdict = ProxmoxFirewall(cluster: cluster, host: FirewallFile(host)) { nil }?.verdict(
            on: .init(
                isInbound: isInbound, transport: "tcp", port: 53, family: .ipv4, interface: "vmbr0",
                local: IPAddress("10.0.1.11")))
        guard let verdict, !verdict.possible.contains(0x0A00_010C) else { return nil }
        return verdict.stoppedByHost.contains(0x0A00_010C) ? .host : .cluster
    }

    @Test(arguments: [
        "IN ACCEPT", "IN DNS(ACCEPT) -log nolog # names", "in ACCEPT -p tcp -dport 22,50:60",
        "IN ACCEPT --proto 6 --dport domain", "GROUP names -i vmbr0", "IN ACCEPT -source dc/Lan",
        "IN ACCEPT -source +dc/hosts", "IN ACCEPT -source 10.0.1.10-10.0.1.20",
        "IN ACCEPT -source 10.9.0.1,10.0.1.12 -dest 10.0.1.11", "IN ACCEPT -source +sdn/vnet1-all",
        "IN DROP -source far\nIN DNS(ACCEPT)", "IN DROP -i eno2\nIN DNS(ACCEPT)",
    ])
    func theseRulesLetItPass(rules: String) { #expect(obstacle(rules) == nil) }

    @Test(arguments: [
        "", "IN SSH(ACCEPT)", "|IN DNS(ACCEPT)", "# IN DNS(ACCEPT)", "OUT DNS(ACCEPT)",
        "FORWARD DNS(ACCEPT)", "IN ACCEPT -p udp -dport 53", "IN ACCEPT -p tcp -dport 530,8053",
        "IN DNS(REJECT)\nIN ACCEPT", "IN ACCEPT -source +others", "IN ACCEPT -source fd00::/8",
        "IN ACCEPT -dest 10.0.1.99", "|GROUP names", "GROUP missing", "IN ACCEPT -p",
        "IN ACCEPT -i wg0", "GROUP names -i wg0", "IN DROP -i vmbr0\nIN ACCEPT",
        "IN ACCEPT -source +most", "IN ACCEPT -source +missing", "IN ACCEPT -source missing",
    ])
    func theseDoNot(rules: String) { #expect(obstacle(rules) == .cluster) }

    @Test func switchesAndPolicies() {
        #expect(obstacle("", options: "") == nil)
        #expect(obstacle("", options: "enable: 0") == nil)
        #expect(obstacle("", options: "enable: 1\npolicy_in: ACCEPT") == nil)
        #expect(obstacle("", host: "[OPTIONS]\nenable: 0") == nil)
        #expect(obstacle("", isInbound: false) == nil)
        #expect(obstacle("", options: "enable: 1\npolicy_out: DROP", isInbound: false) == .cluster)
    }

    @Test func theHostsRulesComeFirst() {
        #expect(obstacle("IN ACCEPT", host: "[RULES]\nIN DROP -p tcp -dport 53") == .host)
        #expect(obstacle("IN DROP", host: "[RULES]\nGROUP names") == nil)
    }

    @Test func aFileThatIsCutOpensNothing() {
        let rule = "IN SSH(ACCEPT) -source +dc/hosts -p tcp -dport 22:23"
        for length in 0...rule.count { #expect(obstacle(String(rule.prefix(length))) == .cluster) }
    }
}
