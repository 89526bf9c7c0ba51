import Foundation
import JSON
import TestServers
import Testing

extension PublishingTests {
    /// One guest with two addresses: the private one in our zones, the public one at a server for
    /// the internet. There a PTR record gives the public one the guest's name.
    @Suite struct TwoAddresses {
        private static let reverse = "113.0.203.in-addr.arpa."

        private func contents(_ lab: PublishingLab, _ zone: String) async throws -> [String] {
            try await lab.powerDNS.sets(zone).filter { !$0.key.hasSuffix(" NS") }
                .flatMap { name, set in
                    (set["records"]?.elements ?? []).map { "\(name) \($0["content"]?.text ?? "")" }
                }.sorted()
        }

        @Test func powerDNSHasThePublicAddresses() async throws {
            let lab = try await PublishingLab(
                SampleGuest.several(4), zones: PublishingLab.zones + [Self.reverse]
            ) { settings in
                settings.powerDNS += """

                    ip_map = { "10.0.0.101" = "203.0.113.1", "10.0.0.102" = "203.0.113.2" }
                    private_addresses = false
                    """
            }
            let byHand = PowerDNSServer.set("9.\(Self.reverse)", "PTR", "hand.example.com.")
            try await lab.powerDNS.edit(Self.reverse, [byHand])
            try await lab.start()
            #expect(
                try await contents(lab, "example.com.") == [
                    "vm101.example.com. A 203.0.113.1", "vm102.example.com. A 203.0.113.2",
                ])
            let hand = "9.\(Self.reverse) PTR hand.example.com."
            #expect(
                try await contents(lab, Self.reverse) == [
                    "1.\(Self.reverse) PTR vm101.example.com.",
                    "2.\(Self.reverse) PTR vm102.example.com.", hand,
                ])
            #expect(try await contents(lab, "10.in-addr.arpa.").isEmpty)
            #expect(try lab.agent.addresses("vm101.example.com") == ["10.0.0.101"])
            try await eventually("nothing is the matter") { try lab.problems().isEmpty }

            // One translation is removed, and with it the records that followed from it.
            lab.agent.settings.powerDNS = lab.agent.settings.powerDNS.replacing(
                ", \"10.0.0.102\" = \"203.0.113.2\"", with: "")
            try lab.agent.write()
            lab.agent.reload()
            try await eventually("it is gone") {
                try await contents(lab, Self.reverse) == [
                    "1.\(Self.reverse) PTR vm101.example.com.", hand,
                ]
            }
            try await lab.inStep()
            #expect(
                try await contents(lab, "example.com.") == ["vm101.example.com. A 203.0.113.1"])
        }

        /// The reverse zone is optional: a server without it is in step all the same.
        @Test func aServerWithoutTheReverseZoneIsInStep() async throws {
            let lab = try await PublishingLab(SampleGuest.several(2)) { settings in
                settings.powerDNS += """

                    ip_map = { "10.0.0.101" = "203.0.113.1" }
                    private_addresses = false
                    """
            }
            try await lab.start()
            #expect(
                try await contents(lab, "example.com.") == ["vm101.example.com. A 203.0.113.1"])
            try await eventually("nothing is the matter") { try lab.problems().isEmpty }

            // Once the zone exists, it gets the name.
            try await lab.powerDNS.makeZone(Self.reverse)
            #expect(try lab.agent.outcome(["reconcile"]).status == 0)
            #expect(
                try await contents(lab, Self.reverse) == [
                    "1.\(Self.reverse) PTR vm101.example.com."
                ])
        }

        @Test(arguments: [UpdateServer.Kind.bind, .knot])
        func updatedServersHaveThePublicAddresses(kind: UpdateServer.Kind) async throws {
            let server = try await UpdateServer(kind)
            let zones = ["example.net.", "2.0.192.in-addr.arpa."]
            let before = try zones.map { try server.records($0) }
            let cluster = try await PublishingLab.cluster(SampleGuest.several(2))
            let agent = try RunningAgent(cluster: cluster, powerDNS: nil) { settings in
                settings.collectInterval = 3_600
                settings.quickInterval = 3_600
                settings.domain = "example.net"
                settings.zones = """
                    [nameserver.keys."\(SharedKey.name)"]
                    secret = "\(SharedKey.secret)"
                    [dns.rfc2136]
                    server = "127.0.0.1:\(server.port)"
                    key = "\(SharedKey.name)"
                    delay = 0
                    auto_approve = true
                    zones = ["example.net", "2.0.192.in-addr.arpa"]
                    ip_map = { "10.0.0.0/24" = "192.0.2.0/24" }
                    private_addresses = false
                    """
            }
            try await agent.start()
            #expect(try agent.control("collect").status == 0)
            let ours = { (place: Int) in
                try server.records(zones[place]).filter {
                    !before[place].contains($0) && !$0.contains(" TXT ")
                }
            }
            try await eventually("names and addresses are there") {
                try ours(0) == (101...102).map { "vm\($0).example.net. 60 A 192.0.2.\($0)" }
                    && ours(1)
                        == (101...102).map {
                            "\($0).2.0.192.in-addr.arpa. 60 PTR vm\($0).example.net."
                        }
            }
            #expect(try agent.addresses("vm101.example.net") == ["10.0.0.101"])

            // The address changes, and so do its records.
            var moved = SampleGuest(101)
            moved.addresses = ["10.0.0.111/16"]
            try await cluster.command(try moved.readdressing)
            #expect(try agent.control("collect").status == 0)
            try await eventually("the name moved") {
                try ours(1) == [
                    "102.2.0.192.in-addr.arpa. 60 PTR vm102.example.net.",
                    "111.2.0.192.in-addr.arpa. 60 PTR vm101.example.net.",
                ]
            }
            #expect(agent.stop() == 0)
            #expect(try agent.outcome(["clean"]).status == 0)
            #expect(try zones.map { try server.records($0) } == before)
        }
    }
}
