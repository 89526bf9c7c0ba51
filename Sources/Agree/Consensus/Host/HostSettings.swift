/// The settings of a `ReplicaHost`: storage, timing, snapshot thresholds and queue limits.
package struct HostSettings: Sendable {
    /// The engine's settings: timeouts in ticks, and sizes.
    package var replica: ReplicaSettings
    /// The cluster's identifier, written into the log.
    package var cluster: String
    /// The directory of the log, which has to exist: `WriteAheadLog.create` makes a new one.
    package var directory: String
    /// The voters of a new cluster. Ignored unless the log is empty.
    package var bootstrap: [FirstMember] = []
    /// The time between two heartbeats. An election begins after 10 to 20 of them are missing.
    package var tick: Duration = .milliseconds(500)
    /// The number of applied entries that triggers a snapshot.
    package var snapshotEntries = 10_000
    /// The total size of applied entries, in bytes, that triggers a snapshot.
    package var snapshotOctets = 64 << 20
    /// The total time spent applying entries that triggers a snapshot, since a restart applies them
    /// again before it answers. If the last snapshot took long to write, twice that time counts
    /// instead.
    package var snapshotCost = Duration.milliseconds(250)
    /// How many entries before a snapshot are kept for replicas that lag behind.
    package var keptEntries: UInt64 = 5_000
    /// The most bytes of entries before a snapshot that are kept for replicas that lag behind.
    package var keptOctets: UInt64 = 4 << 20
    /// How long a ReadIndex request waits for the leader before it fails.
    package var readTimeout: Duration = .seconds(10)
    /// How many messages and proposals may wait for the thread; others are dropped or refused.
    package var maximumWaiting = 8_192
    /// How many octets may wait for the thread, or to be applied, before proposals are refused.
    package var maximumWaitingOctets = 64 << 20
    /// The largest snapshot that is accepted from a leader.
    package var maximumSnapshotOctets: UInt64 = 4 << 30

    /// The free space, in bytes, that is needed to reopen the log after the disk was full.
    package var roomOctets: UInt64 = 16 << 20
    /// Writes what has to be on the disk before the log is opened or anything is sent. Throws
    /// `diskFull` while there is no room for it, and `diskFailing` while the disk cannot be
    /// written.
    package var prepare: @Sendable () throws(ConsensusError) -> Void = {}
    /// Called once all entries are applied that were known to be committed when the log was opened.
    package var restored: @Sendable () -> Void = {}

    package init(replica: ReplicaID, cluster: String, directory: String) {
        self.replica = ReplicaSettings(id: replica)
        self.cluster = cluster
        self.directory = directory
    }

    var identity: LogIdentity { LogIdentity(cluster: cluster, replica: replica.id) }
}
