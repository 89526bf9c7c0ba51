import GuardedFiles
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
        var isWitness = false
        var sharesDirectory = true
        /// It was a host of this Proxmox cluster, and certainly is none now.
        var isSplitOff = false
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
    /// Whether its site is one beside home.
    var isAwayFromHome = false
    /// Whether it has a certificate with which the others could be asked.
    var canAsk = true
    var others: [Other] = []
    /// The addresses of `others`.
    package internal(set) var contacts: [MemberRoster.Entry] = []
    /// Why no node could be enrolled in the shared directory as it is.
    var damage: OperationError?
    /// The shared directory's path, if it has no cluster.
    var vacantDirectory: String?
    /// The enrolled nodes that are known to be no members.
    var former: [NodeID] = []

    /// Whether the shared directory's lock keeps every other member from being reset.
    package var areAllLocked: Bool { others.allSatisfy(\.sharesDirectory) }

    /// The members that answer and take part.
    var living: [Other] { others.filter { $0.report?.isRemoved == false } }

    /// Whether the old cluster may go on: a full member has a leader, or was split off.
    var mayGoOnElsewhere: Bool {
        living.filter { !$0.isWitness }.contains {
            $0.isSplitOff || $0.report?.standing?.hasLeader != false
        }
            || seat != nil && others.contains(where: \.isSplitOff)
    }

    /// Whether the others have no majority without this host. Their word counts before the files.
    var isNeeded: Bool {
        guard let seat, canAsk, !others.isEmpty else { return false }
        let told = living.compactMap(\.report?.standing)
        return told.isEmpty ? seat.isVoter : told.allSatisfy(\.needsReceiver)
    }
}

extension ResetSurvey {
    /// Reads this host's files, and asks the other nodes.
    package init(_ files: EnrolmentReset, _ configuration: Configuration, nowSeconds: Int64) async {
        self.init(name: configuration.cluster.node ?? LocalHost.name())
        // The state of another cluster says nothing about this one's members.
        let identity = files.identity?.cluster == files.cluster ? files.identity : nil
        let removal = identity.flatMap {
            try? RemovalRecord.read(for: $0.replica.number, in: files.data)
        }
        let roster = identity == nil ? MemberRoster() : Self.roster(files)
        let sites = identity == nil ? nil : KnownSites.known(in: files.data)
        let elsewhere = sites?.others.flatMap(\.members) ?? []
        isAwayFromHome = sites?.isHome == false
        let nodes = nodesToAsk(
            elsewhere + roster.members + Self.memberThatReported(of: removal), files, configuration)
        let probe = identity.flatMap {
            MemberProbe($0, configuration, sites: sites, nowSeconds: nowSeconds)
        }
        let reports = await probe?.ask(nodes, as: name) ?? [:]
        (canAsk, damage) = (probe != nil, files.sharedDirectoryError)
        vacantDirectory = files.sharedDirectoryHasNoCluster ? files.clusterDirectory?.path : nil
        contacts = nodes.filter { other in
            // A former member may have been recovered, and have removed this host in turn.
            let isFormer = roster.former.contains(other.node)
            guard let report = reports[other.node] else { return !isFormer }
            return report.standing?.isMember != false && !(isFormer && report.isRemoved)
        }
        others = contacts.map { contact in
            let isHere = !elsewhere.contains { $0.node == contact.node }
            return Other(contact, isHere ? files : nil, report: reports[contact.node])
        }
        let members = Set(contacts.map(\.node))
        former = files.nodes.map(\.node).filter { !members.contains($0) }
        predecessor = files.identity?.predecessor
        // If this host's node is another host too, the data directory was copied from there.
        guard let identity, !members.contains(identity.node) else { return }
        node = identity.node
        predecessor = predecessor ?? identity.node
        isRemoved =
            removal.map { $0.isOldCopy != true } == true
            || living.contains { $0.report?.hasRemovedReceiver == true }
        seat = isRemoved ? nil : roster.members.first { $0.node == identity.node }
    }

    /// The member that has shut this host out, which its own files may not have otherwise.
    private static func memberThatReported(of removal: RemovalRecord?) -> [MemberRoster.Entry] {
        guard let name = removal?.toldBy, let contact = removal?.teller,
            let node = MemberURI(contact.identity)?.node
        else { return [] }
        return [.init(node: node, name: name, addresses: contact.addresses, isVoter: true)]
    }

    /// The list that the agent has stored. Without one, every enrolled node may vote.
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
        _ members: [MemberRoster.Entry], _ files: EnrolmentReset, _ configuration: Configuration
    ) -> [MemberRoster.Entry] {
        let own = Set((try? configuration.cluster.memberAddresses().map(\.text)) ?? [])
        let hosts = files.clusterDirectory?.hosts
        let entries = members + files.nodes.map { .init($0, isVoter: false) }
        let merged = Dictionary(entries.map { ($0.node, $0) }) { member, enrolled in
            MemberRoster.Entry(
                node: member.node, name: member.name,
                addresses: Array(Set(member.addresses + enrolled.addresses)),
                isVoter: member.isVoter, isWitness: member.isWitness)
        }
        return merged.values.filter { entry in
            let mayBeRenamed =
                !own.isDisjoint(with: entry.addresses) || hosts?.lacks(entry.name) == true
            return entry.name != name && !(entry.node == files.identity?.node && mayBeRenamed)
        }
    }
}

extension ResetSurvey.Other {
    /// - Parameter files: `nil` for a node at another site.
    fileprivate init(
        _ entry: MemberRoster.Entry, _ files: EnrolmentReset?, report: MembershipReport?
    ) {
        let isByToken =
            files?.clusterDirectory == nil
            || files?.nodes.contains { $0.node == entry.node && $0.admittedBy != nil } == true
        let isSplitOff = !isByToken && files?.clusterDirectory?.hosts?.lacks(entry.name) == true
        self.init(
            name: entry.name, isVoter: entry.isVoter, isWitness: entry.isWitness,
            sharesDirectory: !isByToken && !isSplitOff, isSplitOff: isSplitOff, report: report)
    }
}

extension MemberRoster.Entry {
    fileprivate init(_ node: PublishedNode, isVoter: Bool) {
        self.init(
            node: node.node, name: node.name, addresses: node.addresses.map(\.text),
            isVoter: isVoter, isWitness: node.role == .witness)
    }
}
