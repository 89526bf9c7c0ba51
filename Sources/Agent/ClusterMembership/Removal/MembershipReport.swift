import ClusterState
import Inventory
import NodeEnrolment

/// What two nodes send each other to find out whether one of them was removed. Request and answer
/// have this form, so both learn from one exchange.
package struct MembershipReport: Codable, Hashable, Sendable {
    /// The sender's name.
    var name: String
    /// The receiver is a former member in the sender's state.
    var hasRemovedReceiver = false
    /// The receiver's whole site was removed.
    var hasRemovedSite: Bool?
    /// The sender knows that it was removed itself.
    var isRemoved = false
    /// The sender's replica numbers before its recoveries.
    var formerReplicas: [UInt64] = []
    /// The time of the sender's last recovery, in seconds since 1970.
    var recoveredSeconds: UInt64?
    /// The present members, so that a receiver that is shut out can report to them that it runs.
    var members: [JoinReply.Contact] = []
    /// How the sender takes part in the cluster; `nil` in a question.
    var standing: Standing?
    /// The sender is `pipam reset`, and not an agent.
    var isProbe: Bool?

    var shownName: String { String(name.unicodeScalars.prefix(63)) }

    /// A node's entry in `members`.
    func contact(of node: NodeID) -> JoinReply.Contact? {
        members.first { MemberURI($0.identity)?.node == node }
    }

    /// The sender's place in the cluster, and the receiver's.
    struct Standing: Codable, Hashable, Sendable {
        /// The sender is a member in its own state, and does not just wait to join.
        var isMember: Bool
        var hasLeader = false
        /// The sender knows that it runs on an old copy of its data directory.
        var isOldCopy = false
        /// The receiver votes, and the sender reaches no majority without it.
        var needsReceiver = false
        /// The voters that are neither the receiver nor old copies are no majority.
        var hasTooFewVoters = false
        /// The incarnation with which the receiver has last connected to the sender.
        var receiverStart: UInt64?
        /// The terms of the sender's log; `nil` from a node before 0.9.0.
        var terms: TermHistory?
        /// The starts that the sender knows of itself; `nil` from a node before 0.9.0.
        var starts: StartHistory?
        /// The sender's site, and the one that it takes for home; `nil` while it has only one.
        var site: String?
        var home: String?
    }
}

/// What a node knows of its cluster, to decide whether to trust a report of its own removal.
struct MembershipKnowledge: Sendable {
    let own: NodeID
    /// The replica numbers of the members in its state.
    let members: [NodeID: UInt64]
    let recovery: RecoveryRecord?
    var formerMembers: [NodeID] = []
    var terms: TermHistory?
    /// The incarnation with which each member has last connected.
    var latestStarts: [NodeID: UInt64] = [:]
    /// This node knows that it is an old copy.
    var isOldCopy = false
    /// This node's site, and the one that it takes for home.
    var site = SiteID.lone
    var home = SiteID.lone

    /// The other home that a report from another site shows; `nil` if it shows none. A site that
    /// was recovered during an outage of the link must not end a home that is alive, so nothing
    /// else in such a report counts.
    func otherHome(in report: MembershipReport) -> String? {
        guard let theirs = report.standing?.home, home != .lone, theirs != home.name,
            report.standing?.site != site.name
        else { return nil }
        return SiteID(theirs)?.name
    }

    /// Whether a report shows that its sender is an old copy.
    func isOldCopy(_ sender: NodeID, by report: MembershipReport) -> Bool {
        guard !isKnownAsOldCopy(sender, by: report) else { return true }
        guard !isOldCopy, let terms, let theirs = comparableTerms(of: sender, in: report) else {
            return false
        }
        return theirs.hasDiverged(from: terms)
    }

    /// Whether the sender says that it is an old copy, or lacks a start that this node knows of.
    private func isKnownAsOldCopy(_ sender: NodeID, by report: MembershipReport) -> Bool {
        report.standing?.isOldCopy == true
            || latestStarts[sender].map { report.standing?.starts?.lacks($0) == true } == true
    }

    /// The terms in a member's report, unless a removal or a recovery has parted the two logs, or
    /// the sender is known to be an old copy. A copy of a stopped agent may begin its next term
    /// where the original did, and the original's next election would then look like the branch.
    private func comparableTerms(of sender: NodeID, in report: MembershipReport) -> TermHistory? {
        guard members[sender] != nil, !isRemoved(by: report, of: sender),
            !isKnownAsOldCopy(sender, by: report)
        else { return nil }
        return report.standing?.terms
    }

    /// Whether the sender and this node are both members, but neither has ever heard of the other.
    /// They then have two logs, as after a clone of a single host has joined its original.
    func isRival(_ sender: NodeID, by report: MembershipReport) -> Bool {
        members[own] != nil && members[sender] == nil && !formerMembers.contains(sender)
            && report.standing?.isMember == true && !report.isRemoved && report.members.isEmpty
    }

    /// Whether a report shows that this node, which knows of these starts, is an old copy.
    func isOldCopy(_ starts: StartHistory, by report: MembershipReport, of sender: NodeID) -> Bool {
        guard sender != own else { return false }
        if members[sender] != nil {
            let theirs = comparableTerms(of: sender, in: report)
            return report.standing?.receiverStart.map(starts.lacks) == true
                || theirs.map { terms?.hasDiverged(from: $0) == true } == true
        }
        guard isForgotten(sender, by: report), let listed = report.contact(of: own) else {
            return false
        }
        return recovery?.formerReplicas.contains(listed.replica) != true
    }

    /// Whether this node takes itself for the only member, and the sender is one that it has never
    /// heard of. Only this node could have let it in, so its disk is from before that.
    func isForgotten(_ sender: NodeID, by report: MembershipReport) -> Bool {
        Array(members.keys) == [own] && sender != own && !formerMembers.contains(sender)
            && report.standing?.isMember == true && !report.isRemoved
    }

    /// Whether a report shows that this node was removed. `sender` is from a certificate.
    ///
    /// A reinstalled host is another node, and is neither a member nor a lost one. If two hosts
    /// were recovered, each has removed the other, and the later recovery counts. It does not end a
    /// cluster that others have joined since: these would go on without this node.
    func isRemoved(by report: MembershipReport, of sender: NodeID) -> Bool {
        guard sender != own else { return false }
        if let replica = members[sender] {
            // A member whose log was behind may never have heard of this node.
            return report.hasRemovedReceiver || report.formerReplicas.contains(replica)
        }
        if recovery == nil, isForgotten(sender, by: report) { return report.hasRemovedReceiver }
        guard members.count == 1, let recovery, lost(sender) != nil, report.hasRemovedReceiver,
            !report.isRemoved, let seconds = report.recoveredSeconds
        else { return false }
        return (seconds, sender) > (recovery.atSeconds, own)
    }

    /// The record of a member that a recovery on this host dropped; `nil` if the node is no such
    /// member.
    func lost(_ node: NodeID) -> RecoveryRecord.Lost? {
        recovery?.lost.first { MemberURI($0.contact.identity)?.node == node }
    }
}
