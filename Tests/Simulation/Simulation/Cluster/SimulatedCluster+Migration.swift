import ClusterState
import Consensus
import Migration

/// What agents do about a log from before 0.8.0.
extension SimulatedCluster {
    /// Whether two nodes talk: the present version refuses those before 0.8.0.
    func mayTalk(_ node: SimulatedNode, with slot: Int) -> Bool {
        scenario.kind != .migration || node.isCurrent == nodes[slot].isCurrent
    }

    /// Asks for the leader's state if the node needs it, or sends it if the node leads. After the
    /// faults, the operator also removes the hosts that hold up the pause.
    func endPause(_ node: SimulatedNode) {
        guard let life = node.life, node.isPaused, life.ticks % 5 == 0, life.submissions.count == 0
        else { return }
        let seconds = node.clock.seconds(at: now)
        if life.state.needsAdoption {
            submit([Command(.adopt(.request), atSeconds: seconds)], .adoption, on: node)
        } else if life.isLeader, life.state.adoptionIndex != nil {
            for body in Migration.finished(life.state).adoptingCommands(as: random.next() | 1) {
                let command = Command(body, atSeconds: seconds, term: life.status.term)
                guard node.life === life, submit([command], .adoption, on: node) else { return }
            }
        } else if life.isLeader {
            if isHealed, goneMember(of: life) != nil { return repair() }
            reportNewcomer(by: node, life)
        }
    }

    private func goneMember(of life: NodeLife) -> SimulatedNode? {
        nodes.first { $0.isGone && life.configuration.members.contains($0.replica) }
    }

    /// A member that has no state yet goes on asking to join, and so tells the leader its level.
    private func reportNewcomer(by leader: SimulatedNode, _ life: NodeLife) {
        for node in nodes where node.isCurrent && node.life?.state.members[node.node] == nil {
            guard node.life != nil, let known = life.state.members[node.node],
                known.level != node.levels.upperBound
            else { continue }
            return report(levelOf: node, known, on: leader)
        }
    }
}

extension SimulatedNode {
    /// Whether it takes no changes. A node that is not upgraded yet stands for the old release.
    var isPaused: Bool { isCurrent && life?.state.isPaused == true }

    /// The state before the first entry.
    var emptyState: ReplicatedState {
        ReplicatedState(knownLevels: migrates ? Scenario.levels : levels)
    }

    /// Only the migration still has the rules of the old releases, so it stands for those too.
    private var migrates: Bool { isCurrent || levels.upperBound < Scenario.levels.lowerBound }

    /// The state in a snapshot's file, as its program reads it.
    func state(from chunks: [[UInt8]]) throws(ClusterStateError) -> ReplicatedState {
        var reader = migrates ? Migration.snapshotReader() : SnapshotReader(knownLevels: levels)
        for chunk in chunks { try reader.append(chunk) }
        return Migration.opened(try reader.finish())
    }
}
