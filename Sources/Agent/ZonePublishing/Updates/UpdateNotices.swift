package import AgentStatus
package import ClusterMembership
import ConfigurationFiles
import ClusterState
package import Logging
package import Nameserver
import Problems
import ServiceLifecycle
import StateStorage
import Synchronization
import Threads

/// Shows refused signatures and updates on every host, since routers hide their logs. Anybody can
/// cause them, so hosts keep them in memory and send them to each other outside the log.
package final class UpdateNotices: Service {
    /// The least time between two rounds of fetching, or of sending.
    private static let rest = Duration.milliseconds(250)
    /// A notice that names no more senders than before is logged at most once in this time.
    private static let logSeconds: Int64 = 600
    /// How many notes go into one request, to keep it well below the size of a frame.
    private static let batch = 128

    private let failures: SignatureFailures
    private let cluster: ClusterRuntime
    private let parts: PartStatus
    private let logger: Logger
    private let table = Mutex(RefusalTable())
    private let logged = Mutex<[RefusalNote.Topic: Int64]>([:])
    private let changed = Signal()
    private let start = ContinuousClock.now

    private var now: Int64 { (ContinuousClock.now - start).components.seconds }

    package init(
        failures: SignatureFailures, cluster: ClusterRuntime, parts: PartStatus, logger: Logger
    ) {
        self.failures = failures
        self.cluster = cluster
        self.parts = parts
        self.logger = logger
    }

    package func run() async {
        await cancelWhenGracefulShutdown { [self] in
            async let _ = share()
            while !Task.isCancelled {
                await failures.arrived.wait(untilBeat: Beat.interval)
                let transfer = cluster.configuration.nameserver.transfer
                let notes = failures.drain().map {
                    RefusalNote(
                        $0, host: cluster.nodeName, secretPlace: transfer.secretPlace(of: $0.key))
                }
                await add(notes)
                if !notes.isEmpty { await Task.pause(for: Self.rest) }
            }
        }
    }

    /// Merges the notes that another member has sent.
    package func receive(_ octets: [UInt8]) async {
        await review(merging: PeerJSON.decode([RefusalNote].self, octets) ?? [])
    }

    /// Shows, logs and sends refusals at this host.
    func add(_ notes: [RefusalNote]) async {
        let keys = await cluster.stateStore.read(\.updateKeys)
        let now = now
        for note in notes where note.applies(to: keys[note.key]) {
            let isNew = table.withLock {
                $0.add(note, floor: WallClock.nowSeconds() << 20, at: now)
            }
            logged.withLock { logged in
                logged = logged.filter { now - $0.value < Self.logSeconds }
                guard isNew || logged[note.topic] == nil else { return }
                logged[note.topic] = now
                logger.notice("\(note.text)", metadata: ["remedy": "\(note.remedy)"])
            }
            changed.send()
        }
        await review()
    }

    /// Records that an update had a valid signature.
    func recordVerified(_ job: UpdateQueue.Job) {
        let sender = RefusalNote.word(job.client)
        if table.withLock({ $0.mend(key: job.keyName, sender: sender) }) { changed.send() }
    }

    /// Merges `notes`, drops outdated refusals, and updates the problems in the agent's status.
    func review(merging notes: [RefusalNote] = []) async {
        await cluster.stateStore.read { [self] state in
            let keys = state.updateKeys
            let now = now
            table.withLock { table in
                table.merge(notes, at: now)
                table.prune(for: keys, at: now)
                _ = parts.set(table.problems(at: now), of: .updates)
            }
        }
    }

    /// Sends the notes after each change, and regularly for the hosts that were away.
    private func share() async {
        while !Task.isCancelled {
            await changed.wait(untilBeat: Beat.interval * 2)
            let notes = table.withLock { $0.shared(at: now) }
            for first in stride(from: 0, to: notes.count, by: Self.batch) {
                let batch = Array(notes[first...].prefix(Self.batch))
                await cluster.broadcast(.refusals(PeerJSON.encode(batch)))
                await Task.pause(for: Self.rest)
            }
        }
    }
}
