import ClusterState
import Control
import ControlText
import Inventory
import Monitor
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Operations

/// Networks that are declared by command. The file maps 10.0.0.0/8, and guest 101 is outside.
@Suite struct AddedNetworkTests {
    private let agent: SampleAgent
    private var file: ClusterSettings

    init() async throws {
        agent = try await SampleAgent()
        file = try agent.cluster.settings()
        var declared = Network(try #require(CIDR("10.0.9.0/24")))
        declared.name = "filed"
        file.networks = [declared]
        file.reverseNetworks = file.naming.mappings[0].networks
        let reports = try [
            agent.cluster.report(100, "web", ["10.0.0.1/24"]),
            agent.cluster.report(101, "camera", ["192.168.30.5/24"]),
        ]
        try await agent.apply(.configure(file), .reportGuests(reports))
    }

    private func request(
        _ name: String = "iot", _ prefix: String? = "192.168.30.0/24",
        _ change: (inout NetworkRequest) -> Void = { _ in }
    ) -> NetworkRequest {
        var request = NetworkRequest(network: name)
        request.prefix = prefix
        change(&request)
        return request
    }

    private var names: [String] {
        get async throws {
            try await agent.control.guests.list(GuestQuery()).guests.flatMap(\.names)
        }
    }

    private var remedies: [String] {
        get async throws { try await agent.control.status.status().notices.map(\.remedy) }
    }

    @Test func theNoticeHasTheCommandThatNamesTheGuests() async throws {
        let command = "pipamctl network set 192.168.30.0/24"
        #expect(
            try await remedies == [
                "to name them, run \(command) --domain example.com; to leave them out, run "
                    + "\(command) --no-names"
            ])
        _ = try await agent.control.networkEdits.add(request())
        #expect(try await remedies.first?.contains("pipamctl network set iot --domain") == true)
        let answer = try await agent.control.networkEdits.set(
            request("iot", nil) { $0.domain = "IoT.test" })
        #expect(answer.outcome == .changed && answer.namedGuests == 1)
        #expect(try await names == ["web.example.com.", "camera.iot.test."])
        let zones = try await agent.control.zones.list().zones.map(\.name)
        #expect(try await remedies == [] && zones.contains("30.168.192.in-addr.arpa."))
    }

    @Test func withoutNamesItsGuestsAreLeftOutOnPurpose() async throws {
        _ = try await agent.control.networkEdits.add(request { $0.noNames = true })
        let text = try await agent.control.status.status().text
        #expect(text.hasPrefix("1 of 2 running guests have a name; 1 is left out on purpose."))
        #expect(try await remedies == [])
    }

    @Test func itOutlastsAChangeOfTheFileAndARestart() async throws {
        let requested = request {
            $0.domain = "example.com"
            $0.dhcp = ["192.168.30.100-192.168.30.199"]
        }
        _ = try await agent.control.networkEdits.add(requested)
        #expect(try await agent.control.networkEdits.add(requested).outcome == .unchanged)
        var changed = file
        changed.graceSeconds = 5
        try await agent.apply(.configure(changed))
        let state = try ReplicatedState(
            snapshot: await agent.control.store.stateStore.state.snapshot())
        #expect(state.fileSettings == changed && state.settings.networks.count == 2)
        #expect(try await names == ["web.example.com.", "camera.example.com."])
    }

    @Test func whatWouldRemoveNamesWaitsAndHoldsUpNothingElse() async throws {
        _ = try await agent.control.networkEdits.add(request { $0.domain = "example.com" })
        let held = try await agent.control.networkEdits.remove(NetworkRequest(network: "iot"))
        #expect(
            held.held?.first.map(\.name) == ["5.30.168.192.in-addr.arpa.", "camera.example.com."])
        #expect(held.held?.addresses == nil)
        #expect(
            try await agent.control.networkEdits.add(request("dmz", "172.16.0.0/24")).outcome
                == .added)
        #expect(try await names.count == 2)
        _ = try await agent.control.settings.settle(isApproved: true)
        #expect(try await names == ["web.example.com."])
        let declared = try await agent.control.networks.list().networks.compactMap(\.name)
        #expect(declared == ["filed", "dmz"])
    }

    @Test func anAddressThatANameWouldLoseIsSaidFirst() async throws {
        let report = try agent.cluster.report(102, "shop", ["10.0.0.2/24", "fd00:30::2/64"])
        try await agent.apply(.reportGuests([report]))
        _ = try await agent.control.networkEdits.add(
            request("six", "fd00:30::/64") { $0.domain = "example.com" })
        let answer = try await agent.control.networkEdits.remove(NetworkRequest(network: "six"))
        let held = try #require(answer.held)
        #expect(held.names == 1)
        #expect(held.addressText == "  shop.example.com. stays, and loses fd00:30::2\n")
    }

    @Test func theFileKeepsANetworkThatItHasTakenOver() async throws {
        _ = try await agent.control.networkEdits.add(request { $0.domain = "iot.test" })
        var changed = file
        changed.naming.mappings[0].networks.append(try #require(CIDR("192.168.30.0/24")))
        try await agent.apply(.configure(changed))
        _ = try await agent.control.settings.settle(isApproved: true)
        let answer = try await agent.control.networkEdits.set(
            request("iot", nil) { $0.description = "cameras" })
        #expect(answer.outcome == .changed && answer.network?.guestDomain == "example.com")
        #expect(try await names == ["web.example.com.", "camera.example.com."])
    }

    @Test func aMappingThatGetsARuleTakesItsNetworkBack() async throws {
        _ = try await agent.control.networkEdits.set(
            request("10.0.0.0/8", nil) { $0.domain = "own.test" })
        _ = try await agent.control.settings.settle(isApproved: true)
        #expect(try await names == ["web.own.test."])
        var changed = file
        changed.naming.mappings[0].trustsAll = true
        try await agent.apply(.configure(changed))
        _ = try await agent.control.settings.settle(isApproved: true)
        #expect(try await names == ["web.example.com."])
    }

    @Test func onlyADeclarationChangesWhichHeardAddressesCount() async throws {
        let heard = HeardAddress(
            try #require(IPAddress("172.16.0.5")), evidence: .request, sinceSeconds: 1)
        let objection = { () async throws -> HeardAddressRejection? in
            let state = await agent.control.store.state
            let guest = try #require(state.guest(numbered: 101)?.guest)
            var validator = HeardAddressValidator(state)
            return validator.rejection(of: heard, on: guest.interfaces[0], of: guest)
        }
        _ = try await agent.control.networkEdits.set(
            request("192.168.30.0/24", nil) {
                $0.name = "iot"
                $0.dhcp = ["192.168.30.128/25"]
            })
        #expect(try await objection() == nil)
        _ = try await agent.control.networkEdits.add(request())
        #expect(try await objection() == .otherNetwork)
    }

    @Test func whatStandsInTheFileOrMakesNoSenseIsRefused() async throws {
        _ = try await agent.control.networkEdits.add(request())
        let refused: [(NetworkRequest, String)] = [
            (request("filed", "10.0.8.0/24"), "[network.filed]"),
            (request("other", "10.0.9.0/24"), "[network.filed]"),
            (request("all", "10.0.0.0/8") { $0.noNames = true }, "[mapping.\"example.com\"]"),
            (request("twin"), "pipamctl network set iot"),
            (
                request("new", "172.16.0.0/24") { $0.ranges = ["10.0.0.5-10.0.0.9"] },
                "is not within"
            ),
            (request("new", "172.16.0.0/24") { $0.gateways = ["fe80::1"] }, "another IP version"),
            (request("new", "172.16.0.0/24") { $0.domain = "in-addr.arpa" }, "not a domain"),
            (
                request("new", "172.16.0.0/24") {
                    $0.domain = "a.test"
                    $0.noNames = true
                },
                "both"
            ),
            (request("new", "172.16.0.0"), "not a network"),
        ]
        for (requested, words) in refused {
            let error = await #expect(throws: ControlError.self) {
                try await agent.control.networkEdits.add(requested)
            }
            #expect("\(error.map(\.description) ?? "")".contains(words))
        }
    }
}
