import AgentStatus
import ClusterState
import Control
import Inventory
import Logging
import Problems
import Records
import StateStorage
import Synchronization
import Testing
import Zones

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations
@testable import ZonePublishing

/// A lone agent with the zone example.com. It signs only in `step`, and its clock moves only in
/// `pass`.
final class SteppedSigning {
    private final class Clock: Sendable {
        let seconds = Mutex<UInt64>(0)
    }

    let apex: DomainName
    let control: Subjects
    let alone: AloneKeeper
    private let service: SigningService
    private let clock = Clock()
    /// All that a leader keeps in memory.
    private var signers: [DomainName: CachedZoneSigner] = [:]

    init() async throws {
        let cluster = SampleCluster()
        let clock = clock
        clock.seconds.withLock { $0 = cluster.seconds }
        apex = try #require(DomainName("example.com"))
        alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        let secrets = SecretStore()
        secrets.add(try ClusterSecret(id: 1, octets: Array(repeating: 7, count: 32)))
        var subjects = Subjects(
            stateStore: alone.stateStore, parts: PartStatus(startedSeconds: cluster.seconds),
            host: "pve1", clock: { clock.seconds.withLock { $0 } })
        subjects.signing = SigningServices(secrets: secrets)
        control = subjects
        service = SigningService(
            stateStore: alone.stateStore, signing: subjects.signing, logger: Logger(label: "test"),
            clock: { clock.seconds.withLock { $0 } })
    }

    var now: UInt64 { clock.seconds.withLock { $0 } }
    var state: ReplicatedState { get async { await alone.stateStore.state } }

    var problems: [Problem] {
        get async { SigningHealth(await state, nowSeconds: now).problems(nowSeconds: now) }
    }

    func status(of zone: String = "example.com.") async throws -> SigningStatus {
        try #require(try await control.dnssec.list(of: zone).zones.first)
    }

    func propose(_ body: Command.Body) async throws {
        let term = await alone.stateStore.lead.term
        try await alone.stateStore.propose([body], atSeconds: now, underTerm: term)
    }

    func pass(_ seconds: UInt64) async throws {
        clock.seconds.withLock { $0 += seconds }
        try await propose(.advance)
    }

    /// The agent starts again, or another one leads.
    func restart() { signers = [:] }

    /// Does a zone's next task. If it had none, returns when it will have one.
    func step(_ zone: DomainName) async throws -> UInt64? {
        let term = await alone.stateStore.lead.term
        return try await service.step(of: zone, &signers, under: term).map {
            $0.nextSeconds ?? .max
        }
    }

    /// Does all that is due in every zone.
    func settle() async throws {
        for zone in await state.zones.signed.keys.sorted() {
            while try await step(zone) == nil {}
        }
    }
}
