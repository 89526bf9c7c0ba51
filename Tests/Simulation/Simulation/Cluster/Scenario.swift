import Inventory
import TestSupport

/// The parameters of a run, all derived from its seed. Each run has only some of the faults: a
/// cluster with all of them at once makes no progress (Groce et al., Swarm testing, 2012).
package struct Scenario: Sendable {
    package enum Fault: CaseIterable, Sendable {
        case kill, powerLoss, powerLossAtSync, failingSync, diskFull, pause, partition
        case oneWayPartition, badLinks, clockJump, membership, replacement, transfer, forgery
        case crashOfAll, slowDisk
    }

    /// What a run concentrates on.
    package enum Kind: String, CaseIterable, Sendable {
        /// All kinds of faults, some of them in each run.
        case ordinary
        /// Elections: timers are short, and a node that has written a new term crashes half the
        /// time once its messages are sent, and restarts before the others are done.
        case elections
        /// An upgrade from a release before 0.8.0, under all kinds of faults. Each node replays the
        /// old log from its own snapshot, and then all adopt the leader's state.
        case migration
    }

    package let kind: Kind
    package let seed: UInt64
    /// How many nodes there are in the end; more come and go.
    package let size: Int
    /// Whether one node founds the cluster and the others join it; else all found it together.
    let growsFromOne: Bool
    /// Whether nodes begin with the version before, which does not know the highest level, and are
    /// upgraded one after the other between the faults. Half of all runs are so.
    package let isUpgraded: Bool
    let faults: [Fault]
    let chaos: VirtualTime
    /// Entries between two snapshots of a node.
    let snapshotEntries: UInt64
    /// Entries that are kept before a snapshot.
    let keptEntries: UInt64
    /// Whole states are compared every so many entries.
    let digestInterval: UInt64
    let syncMicroseconds: Int64
    let nemesisMilliseconds: Int
    let clientMilliseconds: Int
    let quality: LinkQuality

    /// How long a tick is.
    static let tickMicroseconds: Int64 = 100_000
    let electionTicks: UInt32
    let heartbeatTicks: UInt32

    /// The levels that the present version knows.
    static let levels = DerivationRules.knownLevels
    /// The levels that nodes know before they are upgraded.
    let formerLevels: ClosedRange<UInt32>

    /// The run of a seed with so many nodes.
    package init(seed: UInt64, size: Int, kind: Kind = .ordinary) {
        self.kind = kind
        electionTicks = kind == .elections ? 3 : 10
        heartbeatTicks = kind == .elections ? 1 : 2
        var random = SeededRandom.stream(seed: seed, "scenario \(size)")
        self.seed = seed
        self.size = size
        growsFromOne = random.oneIn(4)
        // The lowest bit says how many nodes there are.
        isUpgraded = seed / 2 % 2 == 0 || kind == .migration
        let former = kind == .migration ? UInt32(seed / 2 % 7 + 1) : Self.levels.lowerBound
        formerLevels = former...former
        let all = Fault.allCases
        var faults = all.filter { _ in random.oneIn(3) }
        while faults.count < 3 { faults.append(random.pick(all)) }
        self.faults =
            kind == .elections
            ? [.kill, .powerLoss, .crashOfAll, .crashOfAll, .transfer, .badLinks, .pause] : faults
        chaos = VirtualTime(milliseconds: Int64(random.number(4_000...8_000)))
        snapshotEntries = UInt64(random.pick([12, 25, 60]))
        keptEntries = UInt64(random.pick([2, 8, 20]))
        digestInterval = random.pick([1, 8, 8, 8, 8])
        syncMicroseconds = Int64(random.pick([100, 500, 4_000]))
        nemesisMilliseconds = random.pick([300, 800, 1_600])
        clientMilliseconds = random.pick([150, 250, 400])
        quality = .random(&random)
    }
}
