import Consensus
import GuardedFiles
import Inventory
import Logging
import OpenSSL
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import ClusterState

/// Data that are sealed with the cluster's secret.
@Suite struct SecretStoreTests {
    private let secret = [UInt8](1...32)

    @Test func withoutASecretNothingIsSealed() throws {
        let store = SecretStore()
        #expect(throws: SecretError.none) { try store.seal([1], for: "a") }
        #expect(store.current == nil)
        let sealed = try ClusterSecret(id: 7, octets: secret).seal([1], for: "a")
        #expect(throws: SecretError.unknown(id: 7)) { try store.open(sealed, for: "a") }
        #expect(throws: SecretError.damaged) {
            try ClusterSecret(id: 1, octets: Array(secret.dropLast()))
        }
    }

    @Test func whatIsDerivedFollowsFromTheSecretAndThePurpose() throws {
        let one = try ClusterSecret(id: 1, octets: secret)
        let same = try ClusterSecret(id: 2, octets: secret)
        #expect(one.derive("cookies", octets: 16) == same.derive("cookies", octets: 16))
        #expect(one.derive("cookies", octets: 16) != one.derive("keys", octets: 16))
        let other = try ClusterSecret(id: 1, octets: secret.reversed())
        #expect(one.derive("cookies", octets: 16) != other.derive("cookies", octets: 16))
    }

    @Test func theSecretIsNeverPrinted() throws {
        let one = try ClusterSecret(id: 1, octets: secret)
        var dumped = ""
        dump(one, to: &dumped)
        #expect("\(one)" == "secret 1")
        #expect(!dumped.contains("octets") && !String(reflecting: one).contains("octets"))
    }
}

/// All members get to know the same secret.
@Suite struct SecretTaskTests {
    private let now: UInt64 = 1_795_341_600

    private func member(_ number: Int, _ kind: Member.Kind = .full) -> Member {
        Member(
            node: NodeID(high: 1, low: UInt64(number)), replica: UInt64(100 + number),
            name: "pve\(number)", kind: kind)
    }

    private func report(_ number: Int, _ key: AgreementKey) -> Command.Body {
        .reportMember(
            MemberReport(
                node: NodeID(high: 1, low: UInt64(number)), version: "1", level: 1, addresses: [],
                sealingKey: key.publicKey))
    }

    private func founded() async throws -> AloneKeeper {
        let stateStore = StateStore(
            node: NodeID(high: 1, low: 1), incarnation: 1, publish: { _ in })
        let log = ImmediateLog(stateStore)
        await stateStore.attach(log)
        let alone = AloneKeeper(stateStore: stateStore, log: log)
        try await stateStore.propose(
            [.found(ClusterID(high: 1, low: 2), founder: member(1))], atSeconds: now)
        return alone
    }

    private func join(_ alone: AloneKeeper, _ key: AgreementKey) async throws {
        let context = MembershipContext(timeSeconds: now, member: member(2))
        await alone.log.change(context, voters: [101, 102])
        // The member itself has to propose this, since no other node may report its key.
        let proposal = Proposal(
            node: NodeID(high: 1, low: 2), incarnation: 1, sequence: 1, lowestOpen: 1,
            commands: [Command(report(2, key), atSeconds: now)])
        await alone.log.propose(proposal.encoded())
    }

    private func task(
        _ alone: AloneKeeper, _ number: Int, _ key: AgreementKey, _ store: SecretStore
    ) -> SecretTask {
        SecretTask(
            stateStore: alone.stateStore, node: NodeID(high: 1, low: UInt64(number)), key: key,
            secretStore: store,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    }

    @Test func aLoneHostHasASecret() async throws {
        let alone = try await founded()
        let key = try AgreementKey.generate()
        let store = SecretStore()
        var task = task(alone, 1, key, store)
        // The replicated state does not have the node's key yet.
        try await task.perform()
        #expect(store.current == nil)
        try await alone.stateStore.propose([report(1, key)], atSeconds: now)
        try await task.perform()
        #expect(store.current?.id == 1)
        let sealed = try store.seal([1, 2, 3], for: "keys")
        // After a restart the secret comes from a snapshot.
        let snapshot = await alone.stateStore.read { $0.snapshot() }
        let state = try ReplicatedState(snapshot: snapshot)
        #expect(state.secrets == (await alone.stateStore.read(\.secrets)))
        let again = SecretStore()
        var later = self.task(alone, 1, key, again)
        try await later.perform()
        #expect(try again.open(sealed, for: "keys") == [1, 2, 3])
        #expect(again.current == store.current)
        try await later.perform()
        #expect(await alone.stateStore.read(\.secrets).count == 1)
    }

    @Test func nothingElseOpensWhatIsSealed() async throws {
        let alone = try await founded()
        let key = try AgreementKey.generate()
        let store = SecretStore()
        try await alone.stateStore.propose([report(1, key)], atSeconds: now)
        var task = task(alone, 1, key, store)
        try await task.perform()
        let sealed = try store.seal([1, 2, 3], for: "keys")
        #expect(try store.seal([1, 2, 3], for: "keys") != sealed)
        #expect(throws: SecretError.damaged) { try store.open(sealed, for: "cookies") }
        for place in sealed.indices {
            var other = sealed
            other[place] ^= 1
            #expect(throws: SecretError.self) { try store.open(other, for: "keys") }
            #expect(throws: SecretError.self) {
                try store.open(Array(sealed.prefix(place)), for: "keys")
            }
        }
        // Log and snapshot do not reveal the secret either.
        let snapshot = await alone.stateStore.read { $0.snapshot() }
        let foreign = SecretStore()
        var spy = self.task(alone, 1, try AgreementKey.generate(), foreign)
        alone.log.lead = Lead()
        try await spy.perform()
        #expect(foreign.current == nil)
        #expect(!snapshot.isEmpty)
    }

    @Test func whoeverKnowsItGivesItToTheOthers() async throws {
        let alone = try await founded()
        let keys = try (1...2).map { _ in try AgreementKey.generate() }
        let rings = (1...2).map { _ in SecretStore() }
        try await alone.stateStore.propose([report(1, keys[0])], atSeconds: now)
        var first = task(alone, 1, keys[0], rings[0])
        try await first.perform()
        try await join(alone, keys[1])
        var second = task(alone, 2, keys[1], rings[1])
        try await second.perform()
        #expect(rings[1].current == nil)
        // The leader does not know the secret, so another member passes it on, a while later.
        alone.log.lead = Lead(term: 2, leader: ReplicaID(102), isOurs: false, isAlone: false)
        for _ in 0..<20 { try await first.perform() }
        try await second.perform()
        #expect(rings[1].current == rings[0].current)
        let sealed = try rings[0].seal([9], for: "keys")
        #expect(try rings[1].open(sealed, for: "keys") == [9])
    }

    @Test func whoeverLeavesMakesAnotherOneDue() async throws {
        let alone = try await founded()
        let keys = try (1...2).map { _ in try AgreementKey.generate() }
        let store = SecretStore()
        try await alone.stateStore.propose([report(1, keys[0])], atSeconds: now)
        try await join(alone, keys[1])
        var task = task(alone, 1, keys[0], store)
        try await task.perform()
        let sealed = try store.seal([5], for: "keys")
        await alone.log.change(MembershipContext(timeSeconds: now), voters: [101])
        try await task.perform()
        #expect(store.current?.id == 2)
        #expect(try store.open(sealed, for: "keys") == [5])
        #expect(store.all.map(\.id) == [2, 1])
    }
}

/// The file with a node's key.
@Suite struct SealingKeyTests {
    @Test func itStaysTheSame() throws {
        let place = try TemporaryDirectory()
        let directory = try #require(try GuardedDirectory(path: place.path))
        let key = try SealingKey.loadOrCreate(in: directory)
        #expect(try SealingKey.loadOrCreate(in: directory) == key)
        let content = try #require(try directory.read("sealing.key", maximumOctets: 256))
        #expect(content.mode == 0o600 && content.octets.count == 65)
    }

    @Test(arguments: [
        "", "00", String(repeating: "g", count: 64), String(repeating: "0", count: 66),
    ])
    func whatIsDamagedIsRefused(text: String) throws {
        let place = try TemporaryDirectory()
        let directory = try #require(try GuardedDirectory(path: place.path))
        try directory.replace("sealing.key", with: Array(text.utf8))
        #expect(throws: OperationError.self) { try SealingKey.loadOrCreate(in: directory) }
    }

    @Test func whatOthersMayReadIsRefused() throws {
        let place = try TemporaryDirectory()
        let directory = try #require(try GuardedDirectory(path: place.path))
        let text = String(repeating: "0", count: 64)
        try directory.replace("sealing.key", with: Array(text.utf8), mode: 0o640)
        #expect(throws: OperationError.self) { try SealingKey.loadOrCreate(in: directory) }
    }
}
