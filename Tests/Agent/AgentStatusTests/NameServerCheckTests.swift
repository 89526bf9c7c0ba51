import AgentStatus
import ClusterState
import ConfigurationFiles
import Inventory
import Problems
import Testing
import Zones

@testable import AgentTestSupport

/// Resolvers that follow the NS records of our zones must reach a server that answers.
@Suite struct NameServerCheckTests {
    private let sample = SampleCluster()

    /// A zone whose name servers are the hosts, of which one has this address.
    private func state(
        _ address: String = "192.0.2.11",
        _ change: (inout ClusterSettings) throws -> Void = { _ in }
    ) throws -> ReplicatedState {
        var settings = try sample.settings()
        try change(&settings)
        var state = ReplicatedState()
        let host = Host(name: "pve1", addresses: [try #require(IPAddress(address))])
        for body: Command.Body in [
            .found(sample.id), .configure(settings), .reportHosts([host]),
        ] {
            _ = try state.apply(Command(body, atSeconds: sample.seconds))
        }
        return state
    }

    private func configuration(_ listen: String...) throws -> Configuration {
        var configuration = Configuration()
        configuration.nameserver.listen = try listen.map {
            Endpoint(address: try #require(IPAddress($0)), port: 53)
        }
        return configuration
    }

    @Test func aNameServerInAnotherNetworkIsReportedWithTheKeyThatMendsIt() throws {
        let problem = NameServerCheck.problem(
            try state(), try configuration("10.20.0.2"), on: "pve1")
        #expect(problem?.message.contains("pve1 at 192.0.2.11") == true)
        #expect(
            problem?.remedy.hasSuffix("in dns.name_servers, such as ns1 = [\"10.20.0.2\"]") == true)
    }

    @Test(arguments: [["192.0.2.11"], ["10.20.0.2", "192.0.2.11"], ["0.0.0.0"], ["127.0.0.1"]])
    func aNameServerWhereTheHostIsOrWhereNobodyElseIsIsRight(listen: [String]) throws {
        var configuration = Configuration()
        configuration.nameserver.listen = try listen.map {
            Endpoint(address: try #require(IPAddress($0)), port: 53)
        }
        #expect(NameServerCheck.problem(try state(), configuration, on: "pve1") == nil)
    }

    @Test func whatTheOperatorNamesIsRight() throws {
        let named = try state { settings in
            settings.zones.nameServers = [
                .init(
                    name: try #require(DomainName("ns1.example.com")),
                    addresses: [try #require(IPAddress("10.20.0.2"))])
            ]
        }
        let configuration = try configuration("10.20.0.2")
        #expect(NameServerCheck.problem(named, configuration, on: "pve1") == nil)
    }

    @Test func beforeThereIsAnAgentTheHostsOwnNameDecides() throws {
        let host = Host(name: "pve1", addresses: [try #require(IPAddress("192.0.2.11"))])
        #expect(
            NameServerCheck.problem(try configuration("10.20.0.2"), host: host)?
                .remedy.contains("dns.name_servers") == true)
        #expect(NameServerCheck.problem(Configuration(), host: host) == nil)
    }
}
