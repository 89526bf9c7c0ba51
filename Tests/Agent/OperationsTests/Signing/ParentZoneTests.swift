import ClusterState
import Control
import ControlText
import Inventory
import Problems
import Records
import Signing
import Testing
import Zones

@testable import Monitor
@testable import Operations

/// What the owner of a signed zone is told about its parent.
@Suite struct ParentZoneTests {
    private static let zone = "example.com."
    private static let child = "lab.example.com."
    private let agent: SteppedSigning
    private var dnssec: SigningOperations { agent.control.dnssec }

    init() async throws { agent = try await SteppedSigning() }

    private func sign(_ request: SigningEnableRequest) async throws {
        _ = try await dnssec.enable(request)
        try await agent.settle()
    }

    private func served(_ type: RecordType) async -> [[UInt8]]? {
        let key = RecordSetKey(owner: agent.apex, type: type)
        return await agent.state.zones.signed[agent.apex]?.sets[key]?.data
    }

    private func addChild() async throws -> DomainName {
        let apex = try #require(DomainName(Self.child))
        try await agent.propose(.importZone(ZoneImport(apex, sets: [], zone: StaticZone())))
        return apex
    }

    private func delegate(_ apex: DomainName, _ data: [UInt8]...) async throws {
        let key = RecordSetKey(owner: apex, type: .ds)
        let set = data.isEmpty ? nil : RecordSet(owner: apex, type: .ds, ttlSeconds: 60, data: data)
        try await agent.propose(.editRecords(RecordEdit([.init(key, set)])))
    }

    private func ds(of apex: DomainName, _ stage: ZoneKey.Stage) async throws -> [UInt8] {
        let key = await agent.state.zones.signed[apex]?.keys.first { $0.stage == stage }
        return KeyRecord.delegation(of: try #require(key), apex: apex)
    }

    @Test func theFirstRecordIsReadyWhenCachesHaveLostTheUnsignedZone() async throws {
        let mail = RecordSet(owner: agent.apex, type: .txt, ttlSeconds: 86_400, data: [[0]])
        try await agent.propose(.editRecords(RecordEdit([.init(mail.key, mail)])))
        try await sign(.init(zone: Self.zone))
        let ready = agent.now + 86_400 + 3_600
        try await agent.pass(ready - 1 - agent.now)
        let early = try await agent.status()
        #expect(early.keys.map(\.dsReadyAt) == [ready] && early.task == nil)
        #expect(try await dnssec.list(of: nil).text.contains("yet: ready in 1 s, at "))
        try await agent.pass(1)
        #expect(try await agent.status().task?.contains("ds-seen example.com.") == true)
        #expect(try await dnssec.list(of: nil).text.contains(" ; ready for the parent\n"))
        #expect(await agent.problems.isEmpty)
        _ = try await dnssec.confirmParent(.init(zone: Self.zone))
        #expect(try await agent.status().task == nil)
    }

    @Test func enableTakesDisableBack() async throws {
        try await sign(.init(zone: Self.zone, algorithm: .ed25519, keyTTL: 60))
        let before = (keys: await served(.dnskey), cds: await served(.cds))
        _ = try await dnssec.disable(.init(zone: Self.zone))
        try await agent.settle()
        #expect(await served(.cds) == [KeyRecord.deletingDelegation])
        await #expect(throws: ControlError.self) {
            try await dnssec.enable(.init(zone: Self.zone, keyTTL: 61))
        }
        let answer = try await dnssec.enable(.init(zone: Self.zone, keyTTL: 60))
        #expect(answer.text.contains("was asked to remove its DS record: check"))
        try await agent.settle()
        #expect(await served(.dnskey) == before.keys)
        #expect(await served(.cds) == before.cds)
        await #expect(throws: ControlError.self) { try await dnssec.enable(.init(zone: Self.zone)) }
    }

    @Test func aRecordThatFitsNoKeyIsAProblem() async throws {
        let child = try await addChild()
        let stale: [UInt8] = [0x30, 0x39, 13, 2] + Array(repeating: 0xAB, count: 32)
        try await delegate(child, stale)
        #expect(await agent.problems.isEmpty)
        try await sign(.init(zone: Self.zone))
        #expect(await agent.problems.map(\.code) == [.dsMismatch])
        try await sign(.init(zone: Self.child))
        #expect(await agent.problems.first?.message.contains("DS 12345 13 2 abab") == true)
        let right = try await ds(of: child, .active)
        try await delegate(child, Array(right[..<4] + stale[4...]))
        #expect(await agent.problems.map(\.code) == [.dsMismatch])
        try await delegate(child, stale, right)
        #expect(await agent.problems.isEmpty)
    }

    @Test func theOwnersWordIsComparedWithOurOwnParent() async throws {
        let child = try await addChild()
        try await sign(.init(zone: Self.child))
        try await delegate(child, try await ds(of: child, .active))
        #expect(try await dnssec.confirmParent(.init(zone: Self.child)).warnings == nil)
        _ = try await dnssec.roll(.init(zone: Self.child))
        let early = await #expect(throws: ControlError.self) {
            try await dnssec.confirmParent(.init(zone: Self.child))
        }
        #expect(early?.remedy.contains("pipamctl record add \(child) DS") == true)
        #expect(await agent.problems.isEmpty)
        let (former, new) = (
            try await ds(of: child, .active), try await ds(of: child, .published)
        )
        try await delegate(child, new)
        #expect(try await dnssec.confirmParent(.init(zone: Self.child)).warnings == nil)
        try await delegate(child, former)
        // To repeat the word changes nothing.
        #expect(try await dnssec.confirmParent(.init(zone: Self.child)).warnings != nil)
        #expect(await agent.problems.first?.message.contains("is being replaced") == true)
        try await delegate(child, new)
        #expect(await agent.problems.isEmpty)
        _ = try await dnssec.disable(.init(zone: Self.child))
        let kept = await #expect(throws: ControlError.self) {
            try await dnssec.disable(.init(zone: Self.child, parentRemoved: true))
        }
        #expect(kept?.remedy.contains("pipamctl record remove \(child) DS") == true)
        #expect(await agent.state.zones.isServedSigned(child))
        try await delegate(child)
        let ended = try await dnssec.disable(.init(zone: Self.child, parentRemoved: true))
        #expect(ended.warnings == nil)
    }

    /// The parent that resolvers ask may be another server's, and so may the keys.
    @Test func aParentThatNamesNoneOfOurKeysOnlyCausesWarnings() async throws {
        let child = try await addChild()
        try await sign(.init(zone: Self.child))
        let seen = try await dnssec.confirmParent(.init(zone: Self.child))
        #expect(seen.warnings?.first?.contains("has no DS record of key") == true)
        try await delegate(child, [0, 1, 13, 2] + [UInt8](repeating: 7, count: 32))
        _ = try await dnssec.disable(.init(zone: Self.child))
        let ended = try await dnssec.disable(.init(zone: Self.child, parentRemoved: true))
        #expect(ended.warnings?.first?.contains("still has a DS record") == true)
    }

    @Test func newKeysWaitForTheApprovalToo() async throws {
        let copy = ShownCopy(serial: SerialNumber(7), isSigned: true)
        let lineage = ZoneLineage(findings: ["192.0.2.53:53": .foreign(copy)])
        let held = TransferVerdicts(lineages: [agent.apex: lineage])
        try await agent.propose(.settleTransfers(held, isApproval: false))
        #expect(await agent.problems.map(\.code) == [.secondaryHasSignedCopy])
        await #expect(throws: ControlError.self) { try await dnssec.enable(.init(zone: Self.zone)) }
        _ = try await dnssec.allowUnsigned(Self.zone)
        #expect(await agent.problems.isEmpty)
        try await sign(.init(zone: Self.zone))
    }

    @Test func theKeysOfARemovedZoneAreDeleted() async throws {
        let child = try await addChild()
        try await sign(.init(zone: Self.zone))
        try await sign(.init(zone: Self.child))
        try await agent.propose(.removeZone(ZoneRemoval(child, withRecords: true)))
        #expect(try await agent.status(of: Self.child).task?.contains("--parent-removed") == true)
        let answer = try await dnssec.disable(.init(zone: Self.child, parentRemoved: true))
        #expect(answer.zones.map(\.zone) == [Self.zone])
        #expect(answer[ended: Self.child] == "lab.example.com. is no longer signed.\n")
        #expect(await agent.state.zones.signed[child] == nil)
    }
}
