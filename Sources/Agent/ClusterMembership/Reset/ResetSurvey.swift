import ClusterState
package import ConfigurationFiles
import Inventory
package import NodeEnrolment

/// What `pipam reset` finds out about a host and the other members. It needs neither this host's
/// agent nor its log, since these may be the reason for the reset.
package struct ResetSurvey: Sendable {
    /// Another node that is a member, or may be one.
    struct Other: Sendable {
        var name: String
        var isVoter = true
        var sharesDirectory = true
        /// Its answer; `nil` if it gave none.
        var report: MembershipReport?
    }

    /// This host's name now.
    var name: String
    /// This host's node; `nil` if it has none of its own.
    var node: NodeID?
    /// The member that it is; `nil` if it has not joined, or was removed.
    var seat: MemberRoster.Entry?
    /// The node that a new one would succeed, if it has no seat.
    var predecessor: NodeID?
    var isRemoved = false
    /// Whether it has a certificate with which the others could be asked.
    var canAsk = true
    var others: [Other] = []
    /// The enrolled nodes that are known to be no members.
    var former: [NodeID] = []

    /// The members that answer and take part.
    var living: [Other] { others.filter { $0.report?.isRemoved == false } }

    /// Whether the others have no majority without this host. Their word counts before the files.
    var isNeeded: Bool {
        guard let seat, canAsk, !others.isEmpty else { return false }
        let told = living.compactMap(\.report?.standing)
        guard told.isEmpty else { return told.allSatisfy(\.needsReceiver) }
        let voters = others.count(where: \.isVoter) + 1
        return seat.isVoter && living.count(where: \.isVoter) <= voters / 2
    }
}

extension ResetSurvey {
    /// Reads this host's files, and asks the other nodes.
    package init(_ files: EnrolmentReset, _ configuration: Configuration, nowSeconds: Int64) async {
        self.init(name: configuration.cluster.node ?? LocalHost.name())
        // The state of another cluster says nothing about this one's members.
        let identity = files.identity?.cluster == files.cluster ? files.identity : nil
        let roster = identity == nil ? MemberRoster() : Self.roster(files)
        let nodes = nodesToAsk(roster, files, configuration)
        let probe = identity.flatMap { MemberProbe($0, configuration, nowSeconds: nowSeconds) }
        let reports = await probe?.ask(nodes, as: name) ?? [:]
        canAsk = probe != nil
        let hosts = files.place?.hosts
        let members = nodes.filter { other in
            // A former member may have been recovered, and have removed this host in turn.
            let isFormer = roster.former.contains(other.node)
            guard let report = reports[other.node] else {
                return !isFormer && other.node != identity?.node
            }
            return report.standing?.isMember != false && !(isFormer && report.isRemoved)
        }
        others = members.map { other in
            let isByToken = files.nodes.contains { $0.node == other.node && $0.vouchedBy != nil }
            return Other(
                name: other.name, isVoter: other.isVoter,
                sharesDirectory: files.place != nil && !isByToken
                    && hosts?.lacks(other.name) != true,
                report: reports[other.node])
        }
        former = files.nodes.map(\.node).filter { node in !members.contains { $0.node == node } }
        // If this host's node answers elsewhere, the data directory was copied from there.
        guard let identity, reports[identity.node] == nil else { return }
        node = identity.node
        predecessor = identity.predecessor ?? identity.node
        let removal = try? RemovalRecord.read(for: identity.replica.number, in: files.data)
        isRemoved =
            removal.map { $0.isOldCopy != true } == true
            || living.contains { $0.report?.hasRemovedReceiver == true }
        seat = isRemoved ? nil : roster.members.first { $0.node == identity.node }
    }

    /// The agent's list. One before 0.8.0 kept none, so then every enrolled node may vote.
    private static func roster(_ files: EnrolmentReset) -> MemberRoster {
        if let roster = MemberRoster.read(in: files.data) { return roster }
        var roster = MemberRoster()
        if files.identity?.hasLog == true {
            roster.members = files.nodes.map { .init($0, isVoter: true) }
        }
        return roster
    }

    /// The members and the enrolled nodes, without this host's own nodes.
    private func nodesToAsk(
        _ roster: MemberRoster, _ files: EnrolmentReset, _ configuration: Configuration
    ) -> [MemberRoster.Entry] {
        let own = Set((try? configuration.cluster.memberAddresses().map(\.text)) ?? [])
        let entries = roster.members + files.nodes.map { .init($0, isVoter: false) }
        let merged = Dictionary(entries.map { ($0.node, $0) }) { member, enrolled in
            MemberRoster.Entry(
                node: member.node, name: member.name,
                addresses: Array(Set(member.addresses + enrolled.addresses)),
                isVoter: member.isVoter)
        }
        return merged.values.filter { entry in
            let isHere =
                entry.node == files.identity?.node && !own.isDisjoint(with: entry.addresses)
            return entry.name != name && !isHere
        }
    }
}

extension MemberRoster.Entry {
    fileprivate init(_ node: PublishedNode, isVoter: Bool) {
        self.init(
            node: node.node, name: node.name, addresses: node.addresses.map(\.text),
            isVoter: isVoter)
    }
}
