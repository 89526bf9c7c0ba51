import Foundation
import JSON
import TestServers
import Testing

extension PublishingTests {
    /// A whole agent that gives guests another address outside than at home, through a provider for
    /// external-dns.
    @Suite struct OutsideNames {
        private struct Lab {
            let outside: TestServer
            let cluster: TestServer
            let agent: RunningAgent

            init() async throws {
                outside = try await TestServer("webhook_provider.py")
                cluster = try await PublishingLab.cluster([SampleGuest(101), SampleGuest(102)])
                let url = try outside.text("url")
                agent = try RunningAgent(cluster: cluster, powerDNS: nil) { settings in
                    settings.collectInterval = 3_600
                    settings.quickInterval = 3_600
                    settings.zones = """
                        [dns.webhook.outside]
                        url = "\(url)"
                        delay = 0
                        ip_map = { "10.0.0.101" = "203.0.113.101" }
                        """
                }
            }

            /// Names and targets outside, without marks.
            func records() async throws -> [String] {
                (try await outside.command("{}").elements ?? []).filter {
                    $0["recordType"]?.text != "TXT"
                }.map { endpoint in
                    let targets = (endpoint["targets"]?.elements ?? []).compactMap(\.text)
                    return "\(endpoint["dnsName"]?.text ?? "") \(targets.joined(separator: ","))"
                }
            }

            func writes() async throws -> Int {
                try await outside.command("{\"take_changes\": true}").elements?.count ?? 0
            }
        }

        @Test func aGuestHasItsPrivateAddressAtHomeAndItsPublicOneOutside() async throws {
            let lab = try await Lab()
            try await lab.agent.start()
            #expect(try lab.agent.control("collect").status == 0)
            try await eventually("the names are there") {
                try lab.agent.addresses("vm102.example.com") == ["10.0.0.102"]
            }
            #expect(try await lab.records().isEmpty)
            #expect(try lab.agent.control("plan", "apply").status == 0)
            #expect(try await lab.records() == ["vm101.example.com 203.0.113.101"])
            #expect(try lab.agent.addresses("vm101.example.com") == ["10.0.0.101"])

            // After a restart the agent finds nothing to change.
            _ = try await lab.writes()
            lab.agent.kill()
            try await lab.agent.start()
            try await eventually("it was compared") {
                try lab.agent.answer("status")["providers"]?.elements?.first?["state"]?.text
                    == "in_step"
            }
            #expect(try await lab.writes() == 0)

            // The provider leaves the settings: its records are reported, and removed by command.
            lab.agent.settings.zones = ""
            try lab.agent.write()
            lab.agent.reload()
            try await eventually("it is told") {
                try lab.agent.control("status").output.contains(
                    "pipam clean --provider webhook.outside")
            }
            #expect(try await lab.records().count == 1)
            #expect(
                try lab.agent.outcome(["clean", "--provider", "webhook.outside"]).status == 0)
            #expect(try await lab.outside.command("{}").elements?.isEmpty == true)
            // The first reading of the guests since the restart may not have ended yet.
            try await eventually("nothing is the matter") {
                try lab.agent.answer("status")["problems"]?.elements?.isEmpty == true
            }
        }
    }
}
