package import ClusterState
import Inventory
import Zones

/// Opens what releases before 0.8.0 have stored: snapshots, entries of the log, and backups.
///
/// What people made comes out as it did then, by `ReplayRules`. Names are derived by today's rules,
/// so members whose snapshots lie at different places get different states. Such a state has
/// `replay` set. It answers queries, but is never stored and takes no changes, until `Adoption`
/// replaces it. So the log stays as the old release can read it, until the level rises.
package enum Migration {
    /// The lowest level that needs no migration.
    static let level = DerivationRules.knownLevels.lowerBound

    /// A reader for the snapshots of every release. Pass what it has read to `opened`.
    package static func snapshotReader() -> SnapshotReader {
        SnapshotReader(replayRules: ReplayRules.init(level:))
    }

    /// The state of a snapshot. The zones of an old one may differ from those that it had.
    package static func opened(_ snapshot: consuming ReplicatedState) -> ReplicatedState {
        if snapshot.replay != nil { snapshot.zones.skipSerials(atSeconds: snapshot.clockSeconds) }
        return snapshot
    }

    /// The state in the backup of any release.
    package static func state(inBackup octets: [UInt8]) throws(ClusterStateError) -> ReplicatedState
    {
        var reader = snapshotReader()
        try reader.append(octets)
        return finished(opened(try reader.finish()))
    }

    /// Applies an entry of the log, whichever release has written it.
    package static func apply(
        _ proposal: Proposal, at index: UInt64, to state: inout ReplicatedState
    )
        throws(ClusterStateError) -> Applied
    {
        try state.apply(proposal, index: index) { $0.replay($1, by: $2) }
    }

    /// The state as it may be stored, or given to others. One that is not from an old log stays.
    package static func finished(_ state: consuming ReplicatedState) -> ReplicatedState {
        guard state.replay != nil else { return state }
        if state.level < level { state.lift(to: level) }
        // Providers have what the old rules derived.
        state.markAllPending()
        state.replay = nil
        return state
    }
}
