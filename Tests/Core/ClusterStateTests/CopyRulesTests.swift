import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Which copies at secondaries a cluster may replace, with a passed clock.
@Suite struct CopyRulesTests {
    private static let secondary = "192.0.2.53:53"
    private static let day: UInt64 = 86_400
    private let apex: DomainName

    init() throws { apex = try StateUnderTest.name("example.com") }

    private func apply(_ bodies: [Command.Body], to state: inout ReplicatedState) throws {
        for body in bodies {
            let command = Command(body, atSeconds: max(state.clockSeconds, ClusterUnderTest.start))
            _ = try state.apply(command)
        }
    }

    /// A cluster that was founded on this day, with the zone.
    private func cluster(day: UInt64, level: UInt32 = Level.v090) throws -> ReplicatedState {
        var state = ReplicatedState()
        let founder = Member(
            node: NodeID(high: 1, low: 1), replica: 1, name: "pve1", version: "1", level: level)
        let found = Command.Body.found(ClusterID(high: 1, low: day), founder: founder)
        _ = try state.apply(Command(found, atSeconds: ClusterUnderTest.start + day * Self.day))
        try apply([adding], to: &state)
        return state
    }

    private var adding: Command.Body { .importZone(ZoneImport(apex, sets: [], zone: StaticZone())) }

    private func importing(_ serial: SerialNumber) -> Command.Body {
        let lineage = ZoneLineage(continued: [.init(first: nil, last: serial)])
        return .settleTransfers(TransferVerdicts(lineages: [apex: lineage]), isApproval: false)
    }

    private var signing: Command.Body {
        let key = ZoneKey(
            tag: 7, role: .combined, algorithm: .ecdsaP256, publicKey: [1], sealedPrivateKey: [2],
            createdSeconds: ClusterUnderTest.start, stage: .active)
        return .signZone(SigningRequest(apex, policy: SigningPolicy(), keys: [key], base: 0))
    }

    /// A copy from noon of this day.
    private func copy(day: UInt64, isSigned: Bool = false) -> ShownCopy {
        let seconds = ClusterUnderTest.start + day * Self.day + Self.day / 2
        return ShownCopy(serial: SerialNumber(UInt32(seconds)), isSigned: isSigned)
    }

    private func finding(_ finding: ZoneLineage.Finding) -> Command.Body {
        let lineage = ZoneLineage(findings: [Self.secondary: finding])
        return .settleTransfers(TransferVerdicts(lineages: [apex: lineage]), isApproval: false)
    }

    /// Records a transfer, and returns the copy that it has made.
    private func transfer(in state: inout ReplicatedState, isSigned: Bool) throws -> ShownCopy {
        let serial = try #require(state.zones.zones[apex]?.serial)
        var report = ZoneLineage()
        report.transferred = serial
        let verdicts = TransferVerdicts(lineages: [apex: report])
        try apply([.settleTransfers(verdicts, isApproval: false)], to: &state)
        return ShownCopy(serial: serial, isSigned: isSigned)
    }

    private func rules(_ state: ReplicatedState) -> SecondaryCopyPolicy {
        SecondaryCopyPolicy(of: apex, among: state.zones, state.transferVerdicts)
    }

    private func restore(_ lost: ReplicatedState, into state: inout ReplicatedState) throws {
        var backup = lost
        backup.prepareRestore(into: try #require(state.cluster), keys: [:])
        try apply(backup.restoringCommands(as: 1), to: &state)
    }

    @Test func onlyItsOwnSerialsAreOurs() throws {
        var state = try cluster(day: 5)
        let before = state
        let own = try transfer(in: &state, isSigned: true)
        #expect(rules(before).finding(own) == .foreign(own))
        #expect(rules(state).finding(own) == .ours)
        for other in [copy(day: 4), copy(day: 6)] {
            #expect(rules(state).finding(other) == .foreign(other))
        }
    }

    @Test(arguments: [Level.v080, Level.v090])
    func aRestoreContinuesLaterCopiesButNotTheirSignatures(level: UInt32) throws {
        var state = try cluster(day: 5)
        let signed = copy(day: 4, isSigned: true)
        try apply([finding(.foreign(signed))], to: &state)
        try restore(cluster(day: 2, level: level), into: &state)
        #expect(rules(state).held == [Self.secondary: signed])
        #expect(rules(state).finding(copy(day: 4)) == .ours)
        // An earlier version does not say where its serials began.
        #expect((rules(state).finding(copy(day: 1)) == .ours) == (level == Level.v080))
    }

    @Test func aRestoreWithKeysEndsTheHoldOnceTheZoneIsSigned() throws {
        var (lost, state) = (try cluster(day: 2), try cluster(day: 5))
        try apply([signing], to: &lost)
        try apply([finding(.foreign(copy(day: 4, isSigned: true)))], to: &state)
        try restore(lost, into: &state)
        #expect(rules(state).held.isEmpty && rules(state).awaitsSignatures)
    }

    @Test func aRestoreKnowsTheSecondaryThatSignsByItself() throws {
        var (lost, state) = (try cluster(day: 2), try cluster(day: 5))
        try apply([finding(.ours), finding(.signsItself)], to: &lost)
        try apply(
            [finding(.foreign(copy(day: 4, isSigned: true))), finding(.signsItself)], to: &state)
        #expect(!rules(state).allowsTransfer(to: Self.secondary))
        try restore(lost, into: &state)
        #expect(rules(state).allowsTransfer(to: Self.secondary))
    }

    @Test(arguments: [false, true]) func aResetKeepsASignerUnlessTheZoneWasSignedSince(signs: Bool)
        throws
    {
        var (former, state) = (try cluster(day: 2), try cluster(day: 5))
        _ = try transfer(in: &former, isSigned: false)
        try apply([finding(.ours), finding(.signsItself)] + (signs ? [signing] : []), to: &former)
        let lineages = former.transferVerdicts.continuation(of: former.zones, at: former.level)
        try apply([.settleTransfers(lineages, isApproval: false)], to: &state)
        #expect(rules(state).allowsTransfer(to: Self.secondary) == !signs)
    }

    @Test func anUnsignedCopyHoldsNobodyUpOnceItsSecondaryHasLeftTheSettings() throws {
        var state = try cluster(day: 5)
        try apply([finding(.foreign(copy(day: 3)))], to: &state)
        #expect(!rules(state).allowsTransferToUnlisted(having: nil, beside: [Self.secondary]))
        #expect(rules(state).allowsTransferToUnlisted(having: nil, beside: []))
    }

    @Test func anImportContinuesTheCopiesUpToItsSerial() throws {
        var state = try cluster(day: 5)
        try apply([finding(.foreign(copy(day: 3))), importing(copy(day: 2).serial)], to: &state)
        #expect(rules(state).held.count == 1)
        try apply([importing(copy(day: 3).serial)], to: &state)
        #expect(rules(state).held.isEmpty)
        #expect(rules(state).finding(copy(day: 3, isSigned: true)) != .ours)
    }

    @Test func theCopiesFromBeforeAResetAreOursButNotThoseThatWereHeld() throws {
        var (former, state) = (try cluster(day: 2), try cluster(day: 5))
        try apply([finding(.foreign(copy(day: 1)))], to: &former)
        let made = try transfer(in: &former, isSigned: false)
        let lineages = former.transferVerdicts.continuation(of: former.zones, at: former.level)
        try apply([.settleTransfers(lineages, isApproval: false)], to: &state)
        #expect(rules(state).finding(made) == .ours)
        #expect(rules(state).finding(copy(day: 1)) != .ours)
    }

    @Test(arguments: [false, true]) func anUpgradeHoldsBackOnlyWhatWasHeld(isHeld: Bool) throws {
        var state = try cluster(day: 5, level: Level.v080)
        let held = TransferVerdicts(isHeld ? [apex: .held(secondary: Self.secondary)] : [:])
        let upgraded = MemberReport(
            node: NodeID(high: 1, low: 1), version: "2", level: Level.v090, addresses: [])
        try apply(
            [
                .settleTransfers(held, isApproval: false), .reportMember(upgraded),
                .raiseLevel(Level.v090),
            ], to: &state)
        #expect((rules(state).finding(copy(day: 1)) == .ours) == !isHeld)
        #expect(rules(state).held.count == (isHeld ? 1 : 0))
    }

    @Test func aZoneThatReturnsAsksItsSecondariesAgain() throws {
        var state = try cluster(day: 5)
        let removal = Command.Body.removeZone(ZoneRemoval(apex, withRecords: true))
        try apply([finding(.ours), removal, adding], to: &state)
        #expect(!rules(state).allowsTransfer(to: Self.secondary))
    }
}
