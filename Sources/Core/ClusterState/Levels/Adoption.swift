import Inventory
import Zones

/// How members get one state again. What a node derives from an old log depends on where its
/// snapshot lies, so one that has replayed such a log asks all to adopt the leader's state.
package enum Adoption: Hashable, Sendable {
    /// Refuse changes until the leader's state has come.
    case request
    /// Replace the state by the leader's, of which `stageBackup` has stored this many parts.
    case finish(UInt64, parts: UInt32)
}

extension Command.Body {
    /// Whether the command is needed to end a pause.
    package var isAllowedWhilePaused: Bool {
        switch self {
        case .reportMember, .raiseLevel, .stageBackup, .adopt: true
        default: false
        }
    }
}

extension ReplicatedState {
    /// How far another member's serials may be ahead: by one for each command that it has replayed.
    private static let maxSerialLead: UInt32 = 100_000

    /// Whether this node takes no changes, since the members' states may differ.
    package var isPaused: Bool { replay != nil || adoptionIndex != nil }

    /// Whether a host may still go back to a release before 0.8.0, which stops at a field of the
    /// log that it does not know.
    package var isOldLog: Bool { level < DerivationRules.knownLevels.lowerBound }

    /// Whether this node has to ask for the leader's state, and every member can read the request.
    package var needsAdoption: Bool {
        replay != nil && adoptionIndex == nil && level >= Command.Body.adopt(.request).level
    }

    /// The commands that give every member this state, with serials that none has served yet.
    ///
    /// - Parameter number: identifies this attempt.
    package func adoptingCommands(as number: UInt64) -> [Command.Body] {
        var state = self
        state.stagedBackup = nil
        state.zones.skipSerials(
            by: members.count > 1 ? Self.maxSerialLead : 0, atSeconds: clockSeconds)
        let parts = state.stagingCommands(as: number)
        return parts + [.adopt(.finish(number, parts: UInt32(parts.count)))]
    }

    mutating func apply(_ step: Adoption) -> CommandResult {
        guard case .finish(let number, let parts) = step else {
            adoptionIndex = adoptionIndex ?? index
            return (.done, [])
        }
        do throws(Refusal) {
            let leaders = try readStagedBackup(
                number, parts: parts, by: SnapshotReader(knownLevels: knownLevels))
            // A state from before this pause would lack changes.
            guard adoptionIndex != nil, leaders.adoptionIndex == adoptionIndex else {
                throw .backupLost
            }
            return (.done, adopt(leaders))
        } catch {
            return (.refused(error), [])
        }
    }

    /// Replaces everything that may differ between members, which is all but what `copyLogState`
    /// keeps.
    private mutating func adopt(_ leaders: ReplicatedState) -> [ZoneChange] {
        let current = self
        self = leaders
        copyLogState(from: current)
        clockSeconds = current.clockSeconds
        adoptionIndex = nil
        // Outcomes from before the pause may differ too.
        for (node, ledger) in leaders.proposalLedgers
        where proposalLedgers[node]?.incarnation == ledger.incarnation {
            let kept = ledger.entries.filter { proposalLedgers[node]?.entries[$0.key] != nil }
            proposalLedgers[node]?.entries.merge(kept) { $1 }
        }
        let removed = current.zones.zones.keys.filter { zones.zones[$0] == nil }
        return removed.sorted().map { .removed(apex: $0) } + zones.replacements
    }

    /// Takes over another state's position in the log, with its members and their secrets.
    mutating func copyLogState(from current: ReplicatedState) {
        index = current.index
        leaderTerm = current.leaderTerm
        knownLevels = current.knownLevels
        members = current.members
        voters = current.voters
        learners = current.learners
        pendingJoins = current.pendingJoins
        replaceable = current.replaceable
        formerMembers = current.formerMembers
        proposalLedgers = current.proposalLedgers
        secrets = current.secrets
    }
}
