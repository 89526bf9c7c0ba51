import ClusterState
import Inventory
import Testing
import Zones

/// Which unsigned zones secondaries may copy.
@Suite struct TransferVerdictTests {
    private static let held = TransferVerdicts.Verdict.held(secondary: "192.0.2.53:53")
    private let apex: DomainName
    private let other: DomainName

    init() throws {
        apex = try StateUnderTest.name("example.com")
        other = try StateUnderTest.name("static.test")
    }

    private func apply(_ bodies: Command.Body..., to state: inout ReplicatedState) throws {
        for body in bodies { _ = try state.apply(Command(body, atSeconds: ClusterUnderTest.start)) }
    }

    private func newCluster(_ id: ClusterID, level: UInt32 = Level.v080) throws -> ReplicatedState {
        var state = ReplicatedState()
        let founder = Member(
            node: NodeID(high: 1, low: 1), replica: 1, name: "pve1", version: "1", level: level)
        try apply(.found(id, founder: founder), to: &state)
        for apex in [apex, other] {
            try apply(.importZone(ZoneImport(apex, sets: [], zone: StaticZone())), to: &state)
        }
        return state
    }

    private func settle(
        _ verdict: TransferVerdicts.Verdict, isApproval: Bool = false
    ) -> Command.Body {
        .settleTransfers(TransferVerdicts([apex: verdict, other: verdict]), isApproval: isApproval)
    }

    @Test func onlyAnApprovalChangesTheFirstVerdict() throws {
        var state = try newCluster(ClusterID(high: 1, low: 1))
        #expect(state.transferVerdicts.byZone.isEmpty)
        try apply(settle(Self.held), settle(.allowed), to: &state)
        #expect(Set(state.transferVerdicts.held(among: state.zones).keys) == [apex, other])
        try apply(settle(.allowed, isApproval: true), settle(Self.held), to: &state)
        #expect(state.transferVerdicts.held(among: state.zones).isEmpty)
    }

    @Test func anUpgradeAllowsTheZonesThatSecondariesHaveCopied() throws {
        var state = try newCluster(ClusterID(high: 1, low: 1), level: 7)
        _ = state.lifts(by: .raiseLevel(Level.v080))
        #expect(state.transferVerdicts.byZone == [apex: .allowed, other: .allowed])
    }

    @Test(arguments: [held, .allowed])
    func aRestoredZoneIsNotAllowedBeforeItIsSignedAgain(_ verdict: TransferVerdicts.Verdict) throws
    {
        var backup = try newCluster(ClusterID(high: 1, low: 1))
        let key = ZoneKey(
            tag: 7, role: .combined, algorithm: .ecdsaP256, publicKey: [1], sealedPrivateKey: [2],
            createdSeconds: ClusterUnderTest.start, stage: .active)
        try apply(
            settle(.allowed),
            .signZone(SigningRequest(apex, policy: SigningPolicy(), keys: [key], base: 0)),
            to: &backup)
        let successor = ClusterID(high: 2, low: 2)
        backup.prepareRestore(into: successor, keys: [:])
        var state = try newCluster(successor)
        try apply(settle(verdict), to: &state)
        for body in backup.restoringCommands(as: 1) { try apply(body, to: &state) }
        #expect(state.zones.signed[apex] != nil)
        #expect(state.transferVerdicts.byZone[other] == .allowed)
        #expect(state.transferVerdicts.byZone[apex] != .allowed)
    }
}
