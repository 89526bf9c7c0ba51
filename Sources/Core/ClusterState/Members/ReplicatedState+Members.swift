package import Inventory
import Problems
package import Records
import Zones

extension ReplicatedState {
    /// The members, sorted by site and name.
    package var memberList: [Member] {
        members.values.sorted { ($0.host, $0.node) < ($1.host, $1.node) }
    }

    /// The member on this host; one whose place another node took does not count.
    package func member(on host: HostID) -> Member? {
        members.values.filter { $0.host == host && $0.successor == nil }.min { $0.node < $1.node }
    }

    /// Replicas in the log's configuration that belong to no member, since another member has the
    /// new node's name. They have to be removed from it.
    package var replicasWithoutMember: [UInt64] {
        let known = Set(members.values.map(\.replica))
        return (voters + learners).filter { !known.contains($0) }.sorted()
    }

    /// Applies a change of the log's configuration.
    ///
    /// Throws if `index` was applied already.
    @discardableResult
    package mutating func apply(
        _ change: MembershipChange, index: UInt64
    ) throws(ClusterStateError) -> MembershipEffect {
        try skip(to: index)
        recordCommandTime(seconds: change.context.timeSeconds)
        voters = change.voters
        learners = change.learners
        var effect = MembershipEffect()
        let present = Set(voters + learners)
        for member in memberList where !present.contains(member.replica) {
            remove(member)
            effect.removed.append(member)
        }
        if let new = change.context.member, present.contains(new.replica) {
            effect.refusal = join(new, replacing: change.context.replaced)
            if effect.refusal == nil { effect.added = members[new.node] }
        }
        updateVoterFlags()
        recordLaterRequest(of: change.context.author)
        return effect
    }

    /// Forgets every member but one, which gets a new number in the log: the others are lost for
    /// good. Its site becomes home. This is not a command, since no majority is left to commit one.
    ///
    /// Every zone gets a new serial: the lost members may have served other content under the
    /// serials that this node knows, and under later ones.
    ///
    /// - Parameter serials: those that other servers have of the zones, as far as they were asked.
    /// - Parameter seconds: the time, since 1970.
    package mutating func becomeSoleMember(
        as node: NodeID, replica: UInt64, serials: [DomainName: SerialNumber] = [:],
        atSeconds seconds: UInt64 = 0
    ) {
        let before = Set(members.keys)
        let known = members[node]
        members = [:]
        if let known {
            members[node] = Member(
                node: node, replica: replica, name: known.host.name, site: known.host.site,
                kind: known.kind,
                addresses: known.addresses, version: known.version, level: known.level,
                joinedAtSeconds: known.joinedAtSeconds)
            members[node]?.sealingKey = known.sealingKey
            moveHome(to: known.host.site)
        }
        let lost = before.subtracting([node]).sorted()
        forgetSecrets(of: lost)
        formerMembers = Array((formerMembers + lost).suffix(Self.formerMemberLimit))
        // No earlier proposal reaches the new log, and an old copy has lower incarnations.
        proposalLedgers = [:]
        pendingJoins = [:]
        replaceable = []
        voters = [replica]
        learners = []
        updateVoterFlags()
        zones.raiseSerials(above: serials, atSeconds: max(clockSeconds, seconds))
        zones.forgetJournals()
    }

    /// Adds the founder before an entry of the log names it.
    mutating func admitFounder(_ founder: Member) {
        guard members.isEmpty else { return }
        members[founder.node] = founder
        members[founder.node]?.joinedAtSeconds = clockSeconds
        if voters.isEmpty { voters = [founder.replica] }
        updateVoterFlags()
    }

    /// Updates each member's `isVoter` from the Raft configuration.
    private mutating func updateVoterFlags() {
        let voting = Set(voters)
        for node in members.keys.sorted() {
            guard let replica = members[node]?.replica else { continue }
            members[node]?.isVoter = voting.contains(replica)
        }
    }

    private mutating func remove(_ member: Member) {
        members[member.node] = nil
        if members.values.allSatisfy({ $0.host != member.host }) { mutes.end(of: member.host) }
        proposalLedgers[member.node] = nil
        forgetSecrets(of: [member.node])
        formerMembers.append(member.node)
        formerMembers.removeFirst(max(0, formerMembers.count - Self.formerMemberLimit))
        for node in members.keys.sorted() where members[node]?.successor == member.node {
            members[node]?.successor = nil
        }
    }

    private mutating func join(_ new: Member, replacing replaced: NodeID?) -> Refusal? {
        var new = new
        new.host = HostID(new.host.name, at: site(meantBy: new.host.site))
        guard sites.contains(new.host.site) else { return .unknownSite(new.host.site) }
        guard !formerMembers.contains(new.node) else {
            return .formerMember(new.node)
        }
        if let known = members[new.node] {
            // The change that promotes a learner may carry the learner's whole record.
            return known.replica == new.replica ? nil : .alreadyMember(known.node)
        }
        if let holder = member(on: new.host) {
            guard holder.node == replaced else { return .nameHeld(holder.node) }
            members[holder.node]?.successor = new.node
        }
        members[new.node] = new
        members[new.node]?.joinedAtSeconds = clockSeconds
        members[new.node]?.lastProposalSeconds = clockSeconds
        replaceable.remove(new.host)
        pendingJoins[new.node] = nil
        return nil
    }
}

// MARK: - Commands

extension ReplicatedState {
    /// How many former members are remembered.
    package static let formerMemberLimit = 1_024
    /// How many nodes may wait to join.
    static let pendingJoinLimit = 64
    /// How long a node may wait to join without asking again.
    static let pendingJoinLifetimeSeconds: UInt64 = 3_600

    /// Stores what a member reported about itself.
    mutating func apply(_ report: MemberReport, by node: NodeID?) -> Outcome {
        guard members[report.node] != nil else {
            return .refused(.unknownMember(.node(report.node)))
        }
        members[report.node]?.version = report.version
        members[report.node]?.level = report.level
        members[report.node]?.addresses = report.addresses
        members[report.node]?.isUninstalled = report.isUninstalled
        // A member's key and name are accepted only from the member itself.
        if node == nil || node == report.node {
            store(sealingKey: report.sealingKey, of: report.node)
            if let name = report.name { rename(report.node, to: name) }
        }
        return .done
    }

    /// Gives a member another name, unless a member at its site has that name.
    private mutating func rename(_ node: NodeID, to new: String) {
        guard let former = members[node]?.host else { return }
        let host = HostID(new.cut(toOctets: Member.textLimitOctets), at: former.site)
        guard member(on: host) == nil else { return }
        members[node]?.host = host
        replaceable.remove(former)
        mutes.end(of: former)
    }

    /// Decides whether a node may join. A node whose name is taken is kept in `pendingJoins`, so
    /// that people see it.
    mutating func apply(_ request: JoinRequest) -> Outcome {
        var request = request
        request.host = HostID(request.host.name, at: site(meantBy: request.host.site))
        guard sites.contains(request.host.site) else {
            return .refused(.unknownSite(request.host.site))
        }
        if members[request.node] != nil {
            return .refused(.alreadyMember(request.node))
        }
        guard !formerMembers.contains(request.node) else {
            return .refused(.formerMember(request.node))
        }
        guard let holder = member(on: request.host) else { return .admitted(replacing: nil) }
        guard !replaceable.contains(request.host) else {
            return .admitted(replacing: holder.node)
        }
        if pendingJoins[request.node] == nil, pendingJoins.count >= Self.pendingJoinLimit {
            return .refused(.tooMany(.pendingJoins))
        }
        let since = pendingJoins[request.node]?.sinceSeconds ?? clockSeconds
        pendingJoins[request.node] = PendingJoin(
            request: request, sinceSeconds: since, lastRequestSeconds: clockSeconds)
        return .refused(.nameHeld(holder.node))
    }

    /// The next node on this host takes the place of the one that is there.
    mutating func allowReplacement(of host: HostID) -> Outcome {
        guard member(on: host) != nil else { return .refused(.unknownMember(.member("\(host)"))) }
        replaceable.insert(host)
        return .done
    }

    /// Removes nodes that stopped asking to join.
    mutating func expirePendingJoins() {
        for (node, join) in pendingJoins
        where join.lastRequestSeconds + Self.pendingJoinLifetimeSeconds <= leaderClockSeconds {
            pendingJoins[node] = nil
        }
    }
}
