package import ClusterState
package import Consensus

/// Why commands were not carried out, or why that is not known.
package enum StateStoreError: Error, Hashable, Sendable {
    /// One of the commands was refused for this reason.
    case refused(Refusal)
    /// None of the commands was applied, and none will be.
    case left(ProposalRefusal)
    /// The commands may have been applied, or may still be.
    case unknown
    /// There was no leader in time, and nothing was proposed.
    case expired
    /// This node's disk cannot be written, for this reason, and nothing was proposed.
    case notWritable(reason: String)
    /// This node's disk became unwritable after the commands were proposed: they may still apply.
    case interrupted(reason: String)
    /// This node was removed from the cluster, and nothing was proposed.
    case removed
    /// This node runs on an old copy of its data directory, and nothing was proposed.
    case oldCopy
    /// The cluster takes no changes until every member is upgraded, and nothing was proposed.
    case paused
    /// There is no quorum.
    case unreachable(ConsensusError)
    /// Too many submissions or readers are waiting.
    case busy
    /// The commands do not fit in one entry of the log.
    case tooLarge
    /// No agent could read the commands in the log, so they were not proposed.
    case unreadable(ClusterStateError)
    /// The agent is being stopped.
    case stopped
}

extension StateStoreError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .refused(let refusal): "\(refusal)"
        case .left(.notMember): "this host is not a member of the cluster"
        case .left(.staleIncarnation), .left(.closed), .left(.tooFarAhead):
            "the cluster did not accept the change; try again"
        case .unknown:
            "the cluster did not answer in time: the change may still take effect"
        case .expired:
            "nothing was changed, since no majority of pipam's voters answered in time"
        case .notWritable(let reason): "this host cannot write its log: \(reason)"
        case .interrupted(let reason):
            "the change may still take effect, but this host cannot write its log: \(reason)"
        case .removed: "this host was removed from the cluster"
        case .oldCopy: "this host runs on an older copy of its disk, and changes nothing"
        case .paused: "changes are paused until every host is upgraded"
        case .unreachable(let error): "\(error)"
        case .busy: "the cluster is busy; try again"
        case .tooLarge: "the change is too large for one step"
        case .unreadable(let error):
            "nothing was changed, since no host could read the change: \(error); try another "
                + "value, and report this"
        case .stopped: "the agent is being stopped"
        }
    }
}
