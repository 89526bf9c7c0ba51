import ClusterState
import Inventory
import StateStorage
import Testing
import Zones

@testable import AgentTestSupport
@testable import Nameserver
@testable import ZonePublishing

/// Which zones the name server gives to secondaries.
@Suite struct SignedCopyGuardTests {
    private let sample = SampleCluster()
    private let zones = ["example.com", "0.0.10.in-addr.arpa", "catalog.invalid"]
        .compactMap { DomainName($0) }

    /// For each of `zones`, whether it is withheld after these verdicts on them.
    private func withheld(
        _ verdicts: [TransferVerdicts.Verdict] = [], level: UInt32? = nil, secondaries: Int = 1
    ) async throws -> [Bool] {
        let alone = try await StateStore.alone(nowSeconds: sample.seconds, level: level)
        var settings = try sample.settings()
        settings.zones.catalog = zones[2]
        var commands = [Command.Body.configure(settings)]
        if !verdicts.isEmpty {
            let byZone = Dictionary(uniqueKeysWithValues: zip(zones, verdicts))
            commands.append(.settleTransfers(TransferVerdicts(byZone), isApproval: false))
        }
        try await alone.stateStore.propose(commands, atSeconds: sample.seconds)
        let store = ZoneStore()
        await SignedCopyGuard(
            stateStore: alone.stateStore, store: store,
            hasSecondaries: secondaries > 0
        ).updateOffer()
        return zones.map(store.isWithheld)
    }

    @Test func nothingIsGivenBeforeSecondariesWereAsked() async throws {
        #expect(try await withheld() == [true, true, true])
        #expect(try await withheld([.allowed, .allowed, .allowed]) == [false, false, false])
    }

    @Test func nothingWaitsWithoutSecondariesOrBelowLevelEight() async throws {
        #expect(try await withheld(secondaries: 0) == [false, false, false])
        #expect(try await withheld(level: Level.v070) == [false, false, false])
    }

    @Test(arguments: [0, 1]) func aSignedCopyHoldsItsZoneAndTheCatalog(secondaries: Int)
        async throws
    {
        let verdicts = [.held(secondary: "[::1]:53"), TransferVerdicts.Verdict.allowed, .allowed]
        #expect(try await withheld(verdicts, secondaries: secondaries) == [true, false, true])
    }
}
