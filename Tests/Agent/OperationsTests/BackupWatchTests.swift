import AgentStatus
import Control
import GuardedFiles
import Problems
import StateStorage
import Synchronization
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations

/// Three days of running without a backup are a problem.
@Suite final class BackupWatchTests: Sendable {
    private static let hour: UInt64 = 3_600
    private let now = Mutex<UInt64>(1_800_000_000)
    private let directory: TemporaryDirectory
    private let alone: AloneKeeper
    private let parts = PartStatus(startedSeconds: 0)

    init() async throws {
        directory = try TemporaryDirectory()
        alone = try await StateStore.alone(nowSeconds: 1_800_000_000)
    }

    private func start() -> BackupWatch {
        BackupWatch(stateStore: alone.stateStore, parts: parts, dataDirectory: directory.path) {
            self.now.withLock { $0 }
        }
    }

    /// Lets hours pass, and returns whether the problem stands then.
    private func run(_ watch: BackupWatch, hours: UInt64, isDaily: Bool = true) async -> Bool {
        now.withLock { $0 += hours * Self.hour }
        await watch.advance(isDaily: isDaily)
        return parts.current.problems.all.map(\.code) == [.backupMissing]
    }

    @Test func onlyRunningTimeCountsAndItAddsUpOverRestarts() async {
        for _ in 0..<7 {
            #expect(await !run(start(), hours: 10))
            now.withLock { $0 += 100 * Self.hour }
        }
        let watch = start()
        #expect(await !run(watch, hours: 1))
        #expect(await run(watch, hours: 1))
        await watch.backupSaved()
        #expect(await !run(watch, hours: 71))
        #expect(await start().status?.newestAt == now.withLock { $0 } - 71 * Self.hour)
    }

    @Test func backupsThatAreOffAreNotMissed() async {
        let watch = start()
        #expect(await run(watch, hours: 72))
        #expect(await !run(watch, hours: 500, isDaily: false))
        #expect(await !run(watch, hours: 1))
    }

    @Test func aBackupOfAnotherClusterDoesNotCount() async throws {
        let record = BackupRecord(cluster: "lost", newestSeconds: 1_800_000_000)
        try directory.write(record.octets, to: BackupRecord.fileName)
        #expect(try #require(await start().status).newestAt == nil)
    }
}
