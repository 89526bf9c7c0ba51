import Foundation
import HTTPClient
import JSON
import TestServers
import Testing

extension PublishingTests {
    /// An agent between a cluster and a phpIPAM.
    @Suite struct AddressServers {
        private let phpIPAM: TestServer
        private let cluster: TestServer
        private let agent: RunningAgent
        private let client: HTTPClient

        init() async throws {
            phpIPAM = try await TestServer("phpipam.py", ["--code", "code"])
            cluster = try await PublishingLab.cluster(SampleGuest.several(5))
            client = try HTTPClient()
            let url = try phpIPAM.text("url")
            agent = try RunningAgent(cluster: cluster, powerDNS: nil) { settings in
                settings.collectInterval = 3_600
                settings.quickInterval = 3_600
                settings.zones = """
                    [ipam.phpipam]
                    url = "\(url)"
                    token = "code"
                    delay = 0
                    """
            }
        }

        /// Sends a request as a colleague would.
        @discardableResult
        private func call(
            _ method: HTTPRequest.Method, _ path: String, _ body: String? = nil
        ) async throws -> JSONValue {
            let url = try phpIPAM.text("url")
            let response = try await client.send(
                HTTPRequest(
                    method, "\(url)/api/pipam/\(path)",
                    headers: [("token", "code"), ("Content-Type", "application/json")],
                    body: body.map { Array($0.utf8) }))
            return try JSONValue(parsing: response.body)
        }

        private func row(_ address: String) async throws -> JSONValue? {
            try await call(.get, "addresses/search/\(address)/")["data"]?.elements?.first
        }

        private func writes() async throws -> Int? {
            try await phpIPAM.command("{\"do\": \"store\"}")["writes"]?.integer
        }

        private func state() throws -> String {
            try agent.answer("status")["providers"]?.elements?.first?["state"]?.text ?? ""
        }

        @Test func addressesFollowGuests() async throws {
            try await call(
                .post, "subnets/", "{\"subnet\":\"10.0.0.0\",\"mask\":\"16\",\"sectionId\":1}")
            let hers =
                "{\"ip\":\"10.0.0.103\",\"subnetId\":1,\"hostname\":\"vm103\",\"note\":\"hers\"}"
            try await call(.post, "addresses/", hers)
            try await agent.start()
            #expect(try agent.control("collect").status == 0)
            try await eventually("it waits") { try state() == "awaiting_approval" }
            let plan = try agent.control("plan", "show", "--provider", "phpipam")
            #expect(plan.output.contains("vm101 (101) 10.0.0.101"), "\(plan)")
            #expect(try await writes() == 2)

            // One entry is in conflict.
            #expect(try agent.control("plan", "apply", "--provider", "phpipam").status == 2)
            #expect(try await row("10.0.0.101")?["hostname"]?.text == "vm101.example.com")
            #expect(try await row("10.0.0.103")?["owner"] == nil)
            let conflicts = try agent.control("conflicts")
            #expect(conflicts.output.contains("pipamctl adopt phpipam takes it over"))
            #expect(try agent.control("adopt", "phpipam").status == 0)
            #expect(try agent.outcome(["reconcile"]).status == 0)
            try await eventually("all are there") { try state() == "in_step" }
            #expect(try await row("10.0.0.103")?["note"]?.text == "hers")

            // A colleague's edit, and a guest's new address.
            let before = try #require(try await writes())
            #expect(try agent.outcome(["reconcile"]).status == 0)
            #expect(try await writes() == before)
            try await cluster.command(SampleGuest(101, address: "10.0.7.101/16").readdressing)
            #expect(try agent.control("collect").status == 0)
            try await eventually("the address followed") {
                try await row("10.0.7.101")?["owner"]?.text == "vm101 (101)"
            }
            // The old one waits as long as a guest that is gone.
            #expect(try agent.outcome(["reconcile"]).status == 0)
            #expect(try await row("10.0.0.101") != nil)

            #expect(try agent.outcome(["clean"]).status == 0)
            #expect(try await row("10.0.0.101") == nil)
            #expect(try await row("10.0.0.102") == nil)
        }
    }
}
