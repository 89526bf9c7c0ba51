import NodeEnrolment
package import ClusterState
package import GuardedFiles

/// What `pipam reset` does with a host, or why it refuses.
package struct ResetPlan: Equatable, Sendable {
    /// What becomes of the host.
    package enum Outcome: Equatable, Sendable {
        /// It joins its cluster as a new member.
        case joins
        /// It was the last member, and begins with an empty state.
        case beginsAnew
        /// It founds another cluster.
        case founds
    }

    package let outcome: Outcome
    /// The new cluster runs beside the old one, so it must not take over that one's state.
    package let isBesideOthers: Bool
    /// The member whose place the new node takes.
    package private(set) var predecessor: NodeID?
    /// The nodes to take out of the shared directory.
    package private(set) var forgotten: [NodeID] = []
    /// The name under which the others go on listing the old member, until somebody removes it.
    package private(set) var leftBehind: String?
    /// The name to give to `pipamctl cluster replace`, if the leader may wait for that.
    package private(set) var replaced: String?

    /// - Parameter isAlone: the host is to found its own cluster.
    /// - Parameter areOthersLost: the owner has confirmed that silent members are gone for good.
    package init(_ survey: ResetSurvey, isAlone: Bool, areOthersLost: Bool) throws(OperationError) {
        let isDeserted = survey.living.isEmpty
        if isAlone { try Self.checkFounding(survey, areOthersLost: areOthersLost) }
        if !isAlone { try Self.checkJoining(survey) }
        try Self.checkMajority(survey, areOthersLost: areOthersLost)
        let isLast = isDeserted && survey.others.isEmpty && !survey.isRemoved
        // Under another name it may be a clone, which must not pass for its original's cluster.
        let mayBeClone = isLast && survey.seat.map { $0.name != survey.name } == true
        outcome = isAlone || mayBeClone ? .founds : isLast ? .beginsAnew : .joins
        isBesideOthers = isAlone && (survey.mayGoOnElsewhere || survey.isRemoved && !areOthersLost)
        if outcome == .joins { predecessor = survey.seat?.node ?? survey.predecessor }
        if outcome != .founds {
            forgotten = [survey.node].compactMap(\.self) + (isLast ? survey.former : [])
        }
        if let seat = survey.seat, isBesideOthers || outcome == .joins && seat.name != survey.name {
            leftBehind = seat.name
        }
        if outcome == .joins, !survey.isRemoved, predecessor == nil { replaced = survey.name }
    }

    private static func checkJoining(_ survey: ResetSurvey) throws(OperationError) {
        if let damage = survey.damage { throw damage }
        if let place = survey.vacantDirectory, !survey.others.isEmpty || survey.isRemoved {
            throw .refused(
                reason: "\(place) has lost the cluster's identity and CA, so this host could not "
                    + "join the other members",
                remedy: "restore that directory from a file backup; without one, stop pipam on "
                    + "all hosts, run pipam reset --alone --yes-i-lost-the-others on one of them "
                    + "and the pipamctl restore that it names, then pipam reset on the others")
        }
        guard survey.seat?.isWitness == false, !survey.others.isEmpty,
            survey.others.allSatisfy(\.isWitness)
        else { return }
        throw .refused(
            reason: "the other members are witnesses, so only this host has the cluster's keys",
            remedy: "stop their agents; then pipamctl cluster recover goes on with this host's "
                + "state, and pipam reset --alone without it")
    }

    private static func checkFounding(_ survey: ResetSurvey, areOthersLost: Bool)
        throws(OperationError)
    {
        // A host that was split off its site's Proxmox cluster leaves alone.
        guard !survey.isAwayFromHome || areOthersLost || survey.others.contains(where: \.isSplitOff)
        else {
            throw .refused(
                reason:
                    "this host belongs to a site, which would lose its guests' edits and claims",
                remedy:
                    "run pipamctl site leave; if the agent cannot run, add --yes-i-lost-the-others")
        }
        if let living = survey.living.first(where: \.sharesDirectory) {
            throw .refused(
                reason: "this host shares the cluster's directory with \(living.name), which runs",
                remedy: "split it off the Proxmox cluster first, or leave out --alone to join again"
            )
        }
        let sharing = survey.others.filter(\.sharesDirectory)
        guard survey.canAsk || sharing.isEmpty || survey.damage != nil else {
            throw .refused(
                reason:
                    "this host has no valid certificate to ask \(names(sharing))",
                remedy: "run pipam reset without --alone first, which gets one")
        }
        let isParted = survey.isRemoved || !survey.living.isEmpty
        let silent = isParted ? sharing : survey.others
        guard silent.isEmpty || areOthersLost else {
            throw .refused(
                reason: "no member answers on \(names(silent)), and two clusters could give out "
                    + "the same addresses",
                remedy: "if they are lost or out of reach for good, add --yes-i-lost-the-others"
                    + (survey.seat == nil || survey.mayGoOnElsewhere
                        ? "" : "; pipamctl cluster recover would keep the state"))
        }
    }

    /// Throws if the others have no majority without this host.
    package static func checkMajority(_ survey: ResetSurvey, areOthersLost: Bool)
        throws(OperationError)
    {
        guard survey.isNeeded, !(survey.living.isEmpty && areOthersLost) else { return }
        let recovery =
            "run pipamctl cluster recover --yes-i-lost-the-majority on the host that goes on"
        throw .refused(
            reason:
                "without this host, the other members (\(names(survey.others))) have no majority",
            remedy: "start those that are down, or run pipamctl cluster leave here first; if that "
                + "is not possible, \(recovery)"
                + (survey.living.isEmpty
                    ? "; to give up that cluster, add --yes-i-lost-the-others" : ""))
    }

    private static func names(_ nodes: [ResetSurvey.Other]) -> String {
        Set(nodes.map(\.name)).sorted().joined(separator: ", ")
    }
}
