import ClusterState
import Inventory

@testable import Migration

extension ReplicatedState {
    /// An empty state that is founded at a level. Below 8 it is one in the replay of an old log.
    init(level: UInt32) {
        self.init(knownLevels: min(level, Level.v080)...level)
        if level < Level.v080 { replay = ReplayRules(level: level) }
    }

    /// Reads a snapshot of any level.
    init(anySnapshot octets: [UInt8]) throws {
        var reader = Migration.snapshotReader()
        try reader.append(octets)
        self = try reader.finish()
    }

    /// Raises the level outside a log. Returns `false` unless that is left to the migration.
    mutating func lifts(by body: Command.Body) -> Bool {
        guard case .raiseLevel(let new) = body, level < Level.v080 else { return false }
        lift(to: min(new, Level.v080))
        return new == level
    }
}
