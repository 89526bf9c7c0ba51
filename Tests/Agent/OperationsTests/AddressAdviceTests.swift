import Control
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import ClusterState
@testable import ControlServing
@testable import Operations

/// Claims in a network whose other addresses pipam does not know.
@Suite struct AddressAdviceTests {
    private func claim(
        _ subnet: String, key: String = "a", routers: [String] = [],
        strategy: AddressStrategy = .sequential, address: String? = nil
    ) async throws -> AddressAnswer {
        var (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let known = routers.compactMap { IPAddress($0) }
        control.network.routers = { known }
        return try await control.claims.claim(
            .init(subnet: subnet, key: key, strategy: strategy, address: address))
    }

    @Test func aKnownRouterIsSpared() async throws {
        let answer = try await claim("10.0.5.0/24", routers: ["10.0.5.1", "192.0.2.1"])
        #expect(answer.claim.address == "10.0.5.2" && answer.guest?.gateway == "10.0.5.1")
        #expect(answer.warning?.hasPrefix("10.0.5.0/24 has no declared range") == true)
        let wanted = try await claim(
            "10.0.5.0/24", routers: ["10.0.5.1"], strategy: .exact, address: "10.0.5.1")
        #expect(wanted.claim.address == "10.0.5.1" && wanted.warning == nil)
    }

    @Test(arguments: ["office", "office/70", "office/71"])
    func aVNetThatAddsTheVLANNeedsNoTag(path: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        var network = Network(try #require(CIDR("10.0.5.0/24")))
        network.bridges = ["office"]
        network.vlan = VLANID(70)
        network.zone = "house"
        var settings = await alone.stateStore.read(\.settings)
        settings.networks = [network]
        let layout = SDNLayout(vnets: ["office": .init(zone: "house", vlan: network.vlan)])
        try await alone.stateStore.propose(
            [
                .changeSDN(SDNChange(layout: layout)),
                .configure(settings, ConfigureConditions(isApproved: true)),
            ],
            atSeconds: SampleCluster().seconds)
        let user = RemoteUser(
            "ci@pve", right: .nothing, hasToken: true, granted: ["/sdn/zones/house/\(path)"])
        let answer = try? await RemoteCaller.$current.withValue(RemoteCaller(user)) {
            try await control.claims.claim(.init(subnet: "10.0.5.0/24", key: "a"))
        }
        let line = "name=eth0,bridge=office,ip=10.0.5.2/24"
        #expect(answer?.guest?.net == (path == "office/71" ? nil : line))
    }

    @Test func theEndsOfANetworkAreLeftToARouterThatNobodyKnows() async throws {
        #expect(try await claim("10.0.5.0/28").claim.address == "10.0.5.2")
    }

    @Test func anAddressThatMayBeTheRoutersIsReported() async throws {
        let answer = try await claim("10.0.5.0/29")
        #expect(answer.claim.address == "10.0.5.1")
        #expect(answer.warning?.contains("router at 10.0.5.1") == true)
        #expect(answer.warning?.contains("mapping") == false)
    }

    @Test func aNetworkThatNobodyNamesIsReported() async throws {
        let answer = try await claim("192.168.77.0/24", routers: ["192.168.77.1"])
        #expect(answer.claim.address == "192.168.77.2")
        #expect(answer.warning?.hasPrefix("192.168.77.0/24 is in no [mapping]") == true)
    }
}
