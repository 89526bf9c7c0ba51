import ClusterState
import Consensus
import Inventory

/// Nodes of versions that know different levels.
extension SimulatedCluster {
    /// The levels that the program of a new host knows.
    var newcomerLevels: ClosedRange<UInt32> {
        scenario.isUpgraded && !isUpgrading ? scenario.formerLevels : Scenario.levels
    }

    /// Upgrades a node in the middle third of the faults, so that enough happens before and after.
    func scheduleUpgrade(_ slot: Int) {
        let third = Int(scenario.chaos.microseconds / 3_000)
        schedule(.upgrade(slot: slot), inMilliseconds: random.number(third...2 * third))
    }

    /// Puts the present version in place of the one before, and starts it.
    func upgrade(_ slot: Int) {
        let node = nodes[slot]
        isUpgrading = true
        guard !node.isCurrent, !node.isGone else { return }
        watch.count(.upgrades)
        node.levels = Scenario.levels
        guard node.life != nil else { return }
        crash(slot, losingPower: false)
        schedule(.start(slot: slot), inMilliseconds: random.number(50...1_000))
    }

    /// Whether a node may stop at an entry of a level that it does not know. Members never do,
    /// since the level rises only once all of them can follow. A node of the version before that
    /// was no member then has to be upgraded first.
    func mayFallBehind(_ node: SimulatedNode) -> Bool {
        !node.isCurrent && !watch.wasMember(node.replica)
    }

    /// Reports to the cluster which level a node's program knows.
    func reportLevel(_ node: SimulatedNode) {
        guard let life = node.life, life.ticks % 10 == 0, life.submissions.count == 0,
            let known = life.state.members[node.node], known.level != node.levels.upperBound
        else { return }
        report(levelOf: node, known, on: node)
    }

    /// Proposes a report with the level that a node's program knows.
    func report(levelOf node: SimulatedNode, _ known: Member, on proposer: SimulatedNode) {
        let seconds = proposer.clock.seconds(at: now)
        let report = MemberReport(
            node: node.node, version: "\(node.levels.upperBound)", level: node.levels.upperBound,
            addresses: known.addresses)
        submit([Command(.reportMember(report), atSeconds: seconds)], .level, on: proposer)
    }

    /// While the former level is in force, entries may have only what its programs know.
    func checkWording(of entry: CommittedEntry) {
        let (octets, name) =
            switch entry.content {
            case .command(let octets): (octets, "Proposal")
            case .configuration(_, let context, _, _): (context, "MembershipContext")
            case .empty: ([], "Proposal")
            }
        if let unknownField = schema.unknownField(in: octets[...], as: name) {
            watch.report("entry \(entry.index) says what old programs stop at: \(unknownField)")
        }
    }
}

extension SimulatedNode {
    /// Whether it has the present version.
    var isCurrent: Bool { levels == Scenario.levels }
}

extension ReplicatedState {
    /// The highest level that all members can follow; `nil` without members.
    var commonLevel: UInt32? { memberList.filter { $0.successor == nil }.map(\.level).min() }
}
