import AgentStatus
import ClusterState
import Control
import ControlServing
import Inventory
import Logging
import OpenSSL
import Problems
import Records
import Signing
import StateStorage
import Synchronization
import Testing
import Threads
import Zones

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations
@testable import ZonePublishing

/// A leading agent signs zones, through the whole life of a key.
@Suite struct SigningServiceTests {
    /// An agent of one node with one zone; its clock stands still unless a test advances it.
    private final class Lab: Sendable {
        let alone: AloneKeeper
        let signing: SigningServices
        let control: Subjects
        private let clock = Clock()
        private let work: Task<Void, any Error>

        init() async throws {
            let cluster = SampleCluster()
            alone = try await StateStore.alone(nowSeconds: cluster.seconds)
            var settings = try cluster.settings()
            settings.zones.times.guest = 60
            settings.zones.times.negative = 60
            try await alone.stateStore.propose(
                [
                    .configure(settings),
                    .reportGuests([try cluster.report(101, "web1", ["10.0.0.1/24"])]),
                ],
                atSeconds: cluster.seconds)
            let store = SecretStore()
            store.add(try ClusterSecret(id: 1, octets: Array(repeating: 7, count: 32)))
            let signing = SigningServices(secrets: store)
            self.signing = signing
            let start = max(cluster.seconds, WallClock.nowSeconds())
            clock.seconds.withLock { $0 = start }
            let clock = clock
            var subjects = Subjects(
                stateStore: alone.stateStore, parts: PartStatus(startedSeconds: cluster.seconds),
                host: "pve1", clock: { clock.seconds.withLock { $0 } })
            subjects.signing = signing
            control = subjects
            await alone.stateStore.listen { applied in
                for command in applied.commands { signing.results.count(command.body) }
                signing.signal.send()
            }
            let service = SigningService(
                stateStore: alone.stateStore, signing: signing, logger: Logger(label: "test"),
                clock: { clock.seconds.withLock { $0 } })
            work = Task { try await service.run() }
            try await pass(0)
        }

        deinit { work.cancel() }

        private final class Clock: Sendable {
            let seconds = Mutex<UInt64>(0)
        }

        var now: UInt64 { clock.seconds.withLock { $0 } }

        /// Advances the clock, and the time in the replicated state.
        func pass(_ seconds: UInt64) async throws {
            let now = clock.seconds.withLock { time in
                time += seconds
                return time
            }
            try await alone.stateStore.propose([.advance], atSeconds: now)
            signing.signal.send()
        }

        /// Advances this node's clock alone.
        func passUnnoticed(_ seconds: UInt64) async throws {
            clock.seconds.withLock { $0 += seconds }
            signing.signal.send()
        }

        /// The values of a metric, by its labels.
        func metric(_ name: String) async -> [Double] {
            let time = now
            let signingHealth = await alone.stateStore.read { SigningHealth($0, nowSeconds: time) }
            return control.metrics.signingMetrics(signingHealth).filter { $0.name == name }
                .flatMap(\.samples).map(\.value)
        }

        /// The problems that any node can report, not only the one that signs.
        func problems(after seconds: UInt64 = 0) async -> [Problem] {
            let time = now + seconds
            let signingHealth = await alone.stateStore.read { SigningHealth($0, nowSeconds: time) }
            return signingHealth.problems(nowSeconds: time)
        }

        /// What the owner of the only zone has to do.
        var task: String? {
            get async throws { try await control.dnssec.list(of: nil).zones.first?.task }
        }

        func zone(_ apex: DomainName) async -> SignedZone? {
            await alone.stateStore.read { $0.zones.signed[apex] }
        }
    }

    private let apex: DomainName

    init() throws { apex = try #require(DomainName("example.com")) }

    private func sees(
        _ what: Comment, _ lab: Lab, _ isSo: (SignedZone) -> Bool
    ) async throws -> SignedZone {
        let end = ContinuousClock.now + .seconds(60)
        while ContinuousClock.now < end {
            if let zone = await lab.zone(apex), isSo(zone) { return zone }
            try await Task.sleep(for: .milliseconds(10))
        }
        let zone = await lab.zone(apex)
        Issue.record("\(what): \(String(describing: zone?.keys)), \(zone?.open.count ?? -1) open")
        return try #require(zone)
    }

    private func isSigned(_ zone: SignedZone) -> Bool { zone.isServed && zone.open.isEmpty }

    /// A signature holds its key's tag after 16 octets (RFC 4034 section 3.1).
    private func isSigned(_ set: RecordSet, by tag: UInt16) -> Bool {
        set.signatures.contains { UInt16($0[16]) << 8 | UInt16($0[17]) == tag }
    }

    @Test func whatChangesIsSigned() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        let first = try await sees("signed", lab, isSigned)
        let serial = await lab.alone.stateStore.read { $0.zones.zones[apex]?.serial }
        #expect(first.sets.allSatisfy { $0.signatures.count == 1 })
        let report = try SampleCluster().report(102, "web2", ["10.0.0.2/24"])
        try await lab.alone.stateStore.propose([.reportGuests([report])], atSeconds: lab.now)
        let next = try await sees("signed again", lab) { isSigned($0) && $0.round > first.round }
        let name = try #require(DomainName("web2.example.com"))
        #expect(next.sets[RecordSetKey(owner: name, type: .a)]?.signatures.count == 1)
        #expect(next.sets[RecordSetKey(owner: name, type: .nsec)]?.signatures.count == 1)
        let later = await lab.alone.stateStore.read { $0.zones.zones[apex]?.serial }
        #expect(try #require(later).isLater(than: try #require(serial)))
    }

    @Test func aZoneIsOutdatedWhileNoSignaturesArrive() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        _ = try await sees("signed", lab, isSigned)
        var state = await lab.alone.stateStore.state
        let outdated = { (state: ReplicatedState, others: [Problem]) in
            SigningHealth(state, nowSeconds: lab.now).outdatedZones(beside: others)
        }
        #expect(outdated(state, []).isEmpty)
        let report = try SampleCluster().report(102, "web2", ["10.0.0.2/24"])
        _ = try state.apply(Command(.reportGuests([report]), atSeconds: lab.now))
        #expect(outdated(state, []).map(\.code) == [.zonesNotServed])
        #expect(outdated(state, [.zoneNotSigned(apex, reason: "")]).isEmpty)
        let cause = Problem.statesDiffer(on: ["pve1"], isDecided: true)
        #expect(outdated(state, [cause]).map(\.remedy) == [cause.remedy])
    }

    @Test func theNextSerialIsLaterThanAnImportedOne() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        let first = try await sees("signed", lab, isSigned)
        let imported = SerialNumber(UInt32(lab.now) + 200_000_000)
        try await lab.alone.stateStore.propose(
            [.restoreState(Restoration(serials: [apex: imported]))], atSeconds: lab.now)
        _ = try await sees("signed again", lab) { isSigned($0) && $0.round > first.round }
        let served = await lab.alone.stateStore.read { $0.zones.journals[apex]?.serial }
        #expect(served?.number == imported.number + 1)
    }

    @Test func signaturesAreMadeAnewBeforeTheyEnd() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        let first = try await sees("signed", lab, isSigned)
        try await lab.pass(8 * 86_400)
        let all = try await sees("renewed", lab) { zone in
            zone.sets.allSatisfy { $0.signatures != first.sets[$0.key]?.signatures }
        }
        let added = Set(all.sets.keys).symmetricDifference(first.sets.keys)
        #expect(Set(added.map(\.type)) == [.cds, .cdnskey])
        // Nothing is due for another week.
        try await lab.pass(3_600)
        try await Task.sleep(for: .milliseconds(200))
        #expect(await lab.zone(apex)?.round == all.round)
    }

    @Test func aKeyIsReplacedOnceTheParentKnows() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        let first = try await sees("signed", lab, isSigned)
        let old = try #require(first.keys.first)
        _ = try await lab.control.dnssec.confirmParent(.init(zone: "example.com."))
        _ = try await lab.control.dnssec.roll(.init(zone: "example.com."))
        let two = try await sees("published", lab) { zone in
            zone.sets[RecordSetKey(owner: apex, type: .dnskey)]?.data.count == 2
        }
        let new = try #require(two.keys.first { $0.tag != old.tag })
        #expect(new.stage == .published)
        #expect(two.sets[RecordSetKey(owner: apex, type: .dnskey)]?.signatures.count == 2)
        await #expect(throws: ControlError.self) {
            try await lab.control.dnssec.roll(.init(zone: "example.com."))
        }
        // The rollover waits until the parent's new DS record is confirmed, however long.
        try await lab.pass(5 * 86_400)
        #expect(try await lab.task?.contains("\(new.tag)") == true)
        #expect(
            await lab.zone(apex)?.keys.map(\.stage).sorted { $0.rawValue < $1.rawValue }
                == [.published, .active])
        _ = try await lab.control.dnssec.confirmParent(.init(zone: "example.com.", tag: new.tag))
        try await lab.pass(2 * 86_400)
        _ = try await sees("the new key signs", lab) { zone in
            zone.keys.contains { $0.tag == new.tag && $0.stage == .active }
                && zone.keys.contains { $0.tag == old.tag && $0.stage == .retired }
        }
        // Every set is signed by the new key alone; caches take some hours more.
        _ = try await sees("all is signed by the new key", lab) { zone in
            isSigned(zone) && zone.sets.count { $0.signatures.count == 2 } == 3
                && zone.sets.allSatisfy { isSigned($0, by: new.tag) }
        }
        try await lab.pass(2 * 86_400)
        let last = try await sees("the old key is gone", lab) { zone in
            zone.keys.map(\.tag) == [new.tag]
                && zone.sets[RecordSetKey(owner: apex, type: .dnskey)]?.data.count == 1
        }
        #expect(last.sets.allSatisfy { $0.signatures.count == 1 })
    }

    @Test func allKeysChangeTheirAlgorithm() async throws {
        let lab = try await Lab()
        let web = RecordSetKey(owner: try #require(DomainName("web1.example.com")), type: .a)
        let keys = RecordSetKey(owner: apex, type: .dnskey)
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com.", separateKeys: true))
        _ = try await sees("signed", lab, isSigned)
        await #expect(throws: ControlError.self) {
            try await lab.control.dnssec.roll(
                .init(zone: "example.com.", algorithm: .ecdsap256sha256))
        }
        await #expect(throws: ControlError.self) {
            try await lab.control.dnssec.roll(
                .init(zone: "example.com.", tag: 1, algorithm: .ed25519))
        }
        _ = try await lab.control.dnssec.confirmParent(.init(zone: "example.com."))
        let begun = try await lab.control.dnssec.roll(
            .init(zone: "example.com.", algorithm: .ed25519))
        // The parent has the DS record of the old key, and that of the new one is too early.
        await #expect(throws: ControlError.self) {
            try await lab.control.dnssec.confirmParent(.init(zone: "example.com."))
        }
        let items = try #require(begun.zones.first).keys
        #expect(items.count { $0.algorithm == .ed25519 && $0.stage == .presigning } == 2)
        let both = try await sees("signed by both", lab) { zone in
            zone.sets.count { $0.signatures.count == 1 } == 1
        }
        #expect(both.sets[keys]?.data.count == 2 && both.sets[keys]?.signatures.count == 1)
        await #expect(throws: ControlError.self) {
            try await lab.control.dnssec.roll(.init(zone: "example.com."))
        }
        try await lab.pass(3 * 3_600)
        _ = try await sees("published", lab) { $0.sets[keys]?.data.count == 4 }
        #expect(await lab.metric("pipam_zone_key_rollover") == [1])
        try await lab.pass(3 * 3_600)
        let problems = await lab.problems()
        #expect(problems.map(\.code) == [.keyWaitsForParent], "\(problems)")
        #expect(try await lab.task == problems.first?.remedy)
        #expect(await lab.metric("pipam_zone_key_rollover") == [2])
        _ = try await lab.control.dnssec.confirmParent(.init(zone: "example.com."))
        try await lab.pass(2 * 86_400)
        let alone = try await sees("the old keys are out", lab) { zone in
            isSigned(zone) && zone.sets[keys]?.data.count == 2
        }
        #expect(alone.keys.count { $0.stage == .fading } == 2)
        #expect(alone.sets[web]?.signatures.count == 2)
        try await lab.pass(3 * 3_600)
        let last = try await sees("the old signatures are gone", lab) { zone in
            zone.keys.count == 2 && isSigned(zone)
                && zone.sets.allSatisfy { $0.signatures.count == 1 }
        }
        #expect(last.keys.allSatisfy { $0.algorithm == .ed25519 && $0.stage == .active })
        #expect(await lab.metric("pipam_zone_key_rollover") == [0])
        #expect(await lab.metric("pipam_zone_keys") == [1, 1])
    }

    /// Every node can tell from the signatures in the zone, without the one that signs.
    @Test func signaturesThatNobodyRenewsAreReported() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        let zone = try await sees("signed", lab, isSigned)
        #expect(await lab.problems().isEmpty)
        let day: UInt64 = 86_400
        #expect(await lab.problems(after: 8 * day).isEmpty)
        let late = await lab.problems(after: 11 * day)
        #expect(late.count == 1 && late[0].message.contains("no host renews them"))
        #expect(late[0].code == .signaturesEnding)
        let over = await lab.problems(after: 15 * day)
        #expect(over.count == 1 && over[0].message.contains("have expired"))
        // The metrics show the same time as the agent that signs.
        let name = "pipam_zone_signature_expiry_timestamp_seconds"
        _ = try await sees("it says until when", lab) { _ in
            lab.signing.results.current[apex]?.expiresSeconds != nil
        }
        let expiry = try #require(await lab.metric(name).first)
        let expected = try #require(lab.signing.results.current[apex]?.expiresSeconds)
        #expect(abs(expiry - Double(expected)) <= 3_600)
        #expect(await lab.metric("pipam_zone_signatures") == [Double(zone.signatureCount)])
        #expect(await lab.metric("pipam_signed_zones") == [1])
        #expect(await lab.metric("pipam_zone_unsigned_sets") == [0])
        let made = try #require(await lab.metric("pipam_zone_signatures_made_total").first)
        #expect(made >= Double(zone.signatureCount))
    }

    @Test func keysAreClosedAnewWithTheNextSecret() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        let first = try await sees("signed", lab, isSigned)
        lab.signing.keys.secrets.add(
            try ClusterSecret(id: 2, octets: Array(repeating: 9, count: 32)))
        lab.signing.signal.send()
        let next = try await sees("closed anew", lab) { $0.version > first.version }
        let was = try #require(first.keys.first)
        let key = try #require(next.keys.first)
        #expect(key.tag == was.tag && key.sealedPrivateKey != was.sealedPrivateKey)
        #expect(ClusterSecret.id(of: key.sealedPrivateKey) == 2)
        // The state does not hold the private key in the clear.
        let opened = try lab.signing.keys.open(next.keys, of: apex)
        let octets = try #require(opened.first).pair.withPrivateKey { $0 }
        let snapshot = await lab.alone.stateStore.read { $0.snapshot() }
        #expect(!snapshot.contains(octets))
    }

    @Test func aWrongClockSignsNothing() async throws {
        let lab = try await Lab()
        _ = try await lab.control.dnssec.enable(.init(zone: "example.com."))
        _ = try await sees("signed", lab, isSigned)
        // Only this host's clock is advanced.
        let start = ContinuousClock.now
        try await lab.passUnnoticed(3_600)
        while lab.signing.results.current[apex]?.problem == nil, .now < start + .seconds(60) {
            // Checks again and again: a difference of clocks is reported only if it lasts.
            lab.signing.signal.send()
            try await Task.sleep(for: .milliseconds(10))
        }
        #expect(ContinuousClock.now - start >= .seconds(5))
        #expect(lab.signing.results.current[apex]?.problem?.contains("ahead of") == true)
        #expect(await lab.control.survey.overview().errors.map(\.code).contains(.zoneNotSigned))
    }
}
