package import ClusterState
package import Consensus
package import Inventory
import Planning
package import Zones

extension StateStore {
    /// What was applied since the listener was last called.
    package struct AppliedChanges: Sendable {
        /// The applied commands in order, without refused ones.
        package var commands: [AppliedCommand] = []
        /// A member was added, removed or changed.
        package var changesMembers = false
        /// The whole state was replaced by a snapshot.
        package var isRestored = false
        /// Whether the state came from a snapshot of a cluster into which a backup was restored.
        package var hasFormerCluster = false
        /// This node has now applied the log that it inherited as the leader.
        package var beginsLead = false
        /// The entries with which a term begins, each with the term before.
        package var begunTerms: [(first: LogPosition, formerTerm: UInt64)] = []
        /// The incarnations under which this node has proposed these entries.
        package var ownStarts: Set<UInt64> = []

        /// Whether the whole state was replaced by the leader's.
        var isAdopted: Bool {
            commands.contains { if case .adopt(.finish) = $0.body { true } else { false } }
        }

        /// Whether reservations may have changed.
        package var changesReservations: Bool {
            isRestored || commands.contains { $0.body.concernsReservations }
        }

        /// Nothing was applied.
        var isEmpty: Bool {
            commands.isEmpty && !changesMembers && !isRestored && !beginsLead && ownStarts.isEmpty
                && begunTerms.isEmpty
        }
    }

    /// An applied command, with the changes of zones that it caused.
    package struct AppliedCommand: Sendable {
        /// The index of its entry.
        package let index: UInt64
        /// When it was proposed, in seconds since 1970.
        package let timeSeconds: UInt64
        package let body: Command.Body
        /// How the command changed the zones.
        package let changes: [ZoneChange]
        /// What the brake holds back after the command, by zone.
        package let held: [DomainName: HeldCount]
    }

    /// What the brake holds back in one zone.
    package struct HeldCount: Hashable, Sendable {
        /// The number of record sets.
        package let sets: Int
        package let reason: String
    }
}

extension StateStore.AppliedChanges {
    /// Adds the commands that were not refused.
    mutating func record(
        _ applied: Applied, held: @autoclosure () -> [DomainName: StateStore.HeldCount]
    ) {
        guard !applied.steps.isEmpty else { return }
        let held = held()
        for step in applied.steps where step.outcome.refusal == nil {
            commands.append(
                StateStore.AppliedCommand(
                    index: applied.index, timeSeconds: step.command.timeSeconds,
                    body: step.command.body, changes: step.changes, held: held))
            changesMembers = changesMembers || step.command.body.concernsMembers
        }
    }
}

extension Command.Body {
    /// The command may change the members' addresses or sites.
    fileprivate var concernsMembers: Bool {
        switch self {
        case .found, .reportMember, .addSite, .changeSite(.remove), .restoreBackup: true
        default: false
        }
    }

    fileprivate var concernsReservations: Bool {
        switch self {
        case .reserveAddress, .freeAddress, .settleClaim, .restoreBackup, .adopt: true
        default: false
        }
    }
}

extension ZoneSet {
    /// How many record sets the brake holds back, by zone.
    var heldCounts: [DomainName: StateStore.HeldCount] {
        brakes.compactMapValues { brake in
            guard let reason = brake.reason, !brake.held.isEmpty else { return nil }
            return StateStore.HeldCount(sets: brake.held.count, reason: reason.description)
        }
    }
}
