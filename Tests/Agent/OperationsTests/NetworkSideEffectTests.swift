import ClusterState
import Control
import ControlText
import Inventory
import Monitor
import Testing

@testable import AgentTestSupport
@testable import Operations

/// A change of a network says what else it does. The file maps 10.0.5.0/24 and fd00:5::/64.
@Suite struct NetworkSideEffectTests {
    private let agent: SampleAgent

    init() async throws {
        agent = try await SampleAgent()
        var file = try agent.cluster.settings()
        file.naming.mappings[0].networks = ["10.0.5.0/24", "fd00:5::/64"].compactMap { CIDR($0) }
        let reports = try [
            agent.cluster.report(100, "web", ["10.0.5.10/24", "fd00:5::10/64"]),
            agent.cluster.report(101, "db", ["10.0.5.11/24", "fd00:5::11/64"]),
        ]
        try await agent.apply(.configure(file), .reportGuests(reports))
    }

    private var remedies: [String] {
        get async throws { try await agent.control.status.status().notices.map(\.remedy) }
    }

    private var networks: [NetworkSummary] {
        get async throws { try await agent.control.networks.list().networks }
    }

    private func set(_ prefix: String, _ change: (inout NetworkRequest) -> Void) async throws
        -> NetworkChangeAnswer
    {
        var request = NetworkRequest(network: prefix)
        change(&request)
        return try await agent.control.networkEdits.set(request)
    }

    private func add(_ name: String, _ prefix: String) async throws -> [String] {
        var request = NetworkRequest(network: name)
        request.prefix = prefix
        return try await agent.control.networkEdits.add(request).edit?.warnings ?? []
    }

    @Test func aNewDomainNamesWhatItLeavesBehind() async throws {
        let command = "pipamctl network set fd00:5::/64 --domain media.example.com"
        for isDryRun in [true, false] {
            #expect(try await remedies == [])
            let answer = try await set("10.0.5.0/24") {
                $0.domain = "media.example.com"
                $0.dryRun = isDryRun
            }
            #expect(answer.outcome == .changed)
            #expect(
                answer.edit?.warnings == [
                    "db.example.com. stays, and loses 10.0.5.11",
                    "web.example.com. stays, and loses 10.0.5.10",
                    "guests keep their old names for their addresses in fd00:5::/64; to change "
                        + "that prefix too, run \(command)",
                ])
        }
        #expect(
            try await remedies == [
                "to have both in media.example.com, run \(command); to have both in example.com, "
                    + "run pipamctl network set 10.0.5.0/24 --domain example.com"
            ])
        #expect(try await set("fd00:5::/64") { $0.domain = "media.example.com" }.outcome == .held)
        _ = try await agent.control.settings.settle(isApproved: true)
        #expect(try await remedies == [])
    }

    @Test func soDoesLeavingItsGuestsOut() async throws {
        let warnings = try await set("10.0.5.0/24") { $0.noNames = true }.edit?.warnings
        #expect(warnings?.last?.hasSuffix("pipamctl network set fd00:5::/64 --no-names") == true)
    }

    @Test func namingASingleAddressDeclaresNothing() async throws {
        try await agent.apply(
            .reportGuests([try agent.cluster.report(102, "mail", ["203.0.113.9/32"])]))
        let command = "pipamctl network set 203.0.113.0/24 --allow-unknown --domain example.com"
        #expect(try await remedies.map { $0.contains(command) } == [true])
        await #expect(throws: ControlError.self) {
            try await set("203.0.113.0/24") { $0.domain = "example.com" }
        }
        let answer = try await set("203.0.113.0/24") {
            $0.domain = "example.com"
            $0.allowUnknown = true
        }
        #expect(answer.namedGuests == 1)
        #expect(try await networks.filter(\.isDeclared) == [])
    }

    @Test func declaringSaysWhatBecomesOfTheDefault() async throws {
        let becomes =
            " becomes the default for claims that name no network, since no other network is "
            + "declared"
        #expect(try await add("lan", "10.0.5.0/24") == ["10.0.5.0/24" + becomes])
        #expect(try await add("lan", "10.0.5.0/24") == [])
        #expect(
            try await add("dmz", "10.0.6.0/24") == [
                "10.0.5.0/24 is no longer the default for claims, so each claim must name its "
                    + "network"
            ])
        #expect(try await add("iot", "10.0.7.0/24") == [])
        for (name, warnings) in [("iot", []), ("lan", ["10.0.6.0/24" + becomes])] {
            let answer = try await agent.control.networkEdits.remove(NetworkRequest(network: name))
            #expect((answer.edit?.warnings ?? []) == warnings)
        }
    }

    @Test func aDefaultWithoutGuestsNamesTheirNetwork() async throws {
        _ = try await add("dmz", "10.0.6.0/24")
        let all = try await networks
        #expect(
            all.compactMap { $0.warningAsDefault(among: all) } == [
                "no guest is in 10.0.6.0/24, which is the default as the only declared network; "
                    + "most are in 10.0.5.0/24, and to claim there, begin with pipamctl address "
                    + "claim 10.0.5.0/24"
            ])
    }
}
