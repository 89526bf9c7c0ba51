package import AgentStatus
import ClusterState
import ConfigurationFiles
package import Control
import GuardedFiles
import Inventory
import Problems
package import StateStorage
import Threads

/// Knows when this host last made a backup, and reports a problem after three days of running
/// without one. Only root can see the files, so `pipamctl backup` tells the agent.
package actor BackupWatch {
    /// The running time is saved this often, so that it adds up on a host that is off at night.
    private static let savingSeconds: UInt64 = 3_600

    private let store: ControlStore
    private let parts: PartStatus
    private let dataDirectory: String
    private var record: BackupRecord?
    /// The record in the data directory.
    private var saved: BackupRecord?
    /// Whether the package's timer is enabled; `nil` if the agent runs without it.
    private var isDaily: Bool?
    /// The time up to which the running time was counted.
    private var countedSeconds: UInt64

    /// Reads what the data directory knows. A damaged file counts as no backup.
    package init(
        stateStore: StateStore, parts: PartStatus, dataDirectory: String,
        clock: @escaping SecondsClock = WallClock.nowSeconds
    ) {
        store = ControlStore(stateStore: stateStore, clock: clock)
        self.parts = parts
        self.dataDirectory = dataDirectory
        countedSeconds = clock()
        saved = (try? GuardedDirectory(path: dataDirectory)).flatMap {
            try? BackupRecord.read(BackupRecord.fileName, in: $0, remedy: "remove it")
        }
        record = saved
    }

    /// This host's backups of its cluster; `nil` before it has one.
    package var status: BackupStatus? {
        get async {
            await current().map { BackupStatus(newestAt: $0.newestSeconds, isDaily: isDaily) }
        }
    }

    /// Counts the time since the last call. While the backups are off, the count starts again.
    package func advance(isDaily: Bool) async {
        self.isDaily = isDaily
        guard var record = await current() else { return countedSeconds = store.clock() }
        let now = store.clock()
        let passed = now - min(now, countedSeconds)
        record.runningSeconds =
            isDaily ? min(record.runningSeconds, BackupRecord.patienceSeconds) + passed : 0
        keep(record, atSeconds: now)
    }

    /// Notes that a backup has just been saved.
    package func backupSaved() async {
        guard let cluster = await current()?.cluster else { return }
        let now = store.clock()
        keep(BackupRecord(cluster: cluster, newestSeconds: now), atSeconds: now)
    }

    private func current() async -> BackupRecord? {
        guard let cluster = await store.read(\.cluster)?.description else { return nil }
        return record?.cluster == cluster ? record : BackupRecord(cluster: cluster)
    }

    private func keep(_ new: BackupRecord, atSeconds now: UInt64) {
        record = new
        countedSeconds = now
        parts.set(new.isOverdue ? [.backupMissing] : [], of: .backups)
        let hours = { (record: BackupRecord?) in (record?.runningSeconds ?? 0) / Self.savingSeconds
        }
        guard new.newestSeconds != saved?.newestSeconds || hours(new) != hours(saved) else {
            return
        }
        // The next call tries again, and a full disk has a problem of its own.
        let directory = try? DataDirectory.open(dataDirectory)
        if (try? directory?.replace(BackupRecord.fileName, with: new.octets)) != nil { saved = new }
    }
}

extension Problem {
    static let backupMissing = Problem(
        .backupMissing, .agent, "this host has run for three days without making a backup")
}
