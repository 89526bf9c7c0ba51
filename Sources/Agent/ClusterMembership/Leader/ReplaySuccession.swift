import ClusterState
import Inventory

/// Chooses who should lead in place of a member that has replayed an old log. Such a leader would
/// hold up members that needed no replay, and in the end replace their states by its own.
struct ReplaySuccession {
    /// How long this node leads on after the lead has gone round.
    private static let interval = Duration.seconds(30)

    /// When this node last handed over to an upgraded member, and how many there were.
    private var offer: (time: ContinuousClock.Instant, upgraded: Int)?

    /// The members of a cluster in which this node has replayed an old log, while others may have
    /// needed no replay. Empty in any other cluster.
    static func members(of state: borrowing ReplicatedState) -> [Member] {
        guard state.replay != nil, state.level == DerivationRules.knownLevels.lowerBound else {
            return []
        }
        return state.memberList.filter { $0.successor == nil }
    }

    /// The voter to hand over to; `nil` to lead on.
    ///
    /// A member of the former release never replays. Of an upgraded one that is not known, so the
    /// lead goes round after each upgrade and from time to time. It stays with the first member
    /// that is not paused.
    mutating func heir(
        of own: UInt64, among members: [Member], at now: ContinuousClock.Instant,
        isReady: (UInt64) -> Bool
    ) -> Member? {
        let others = members.filter {
            $0.replica != own && $0.isVoter && $0.kind == .full && isReady($0.replica)
        }
        let latest = DerivationRules.latest.level
        if let former = others.first(where: { $0.level < latest }) { return former }
        let upgraded = members.count { $0.level >= latest }
        if let offer, offer.upgraded == upgraded, now - offer.time < Self.interval { return nil }
        guard let next = others.min(by: { $0.replica &- own < $1.replica &- own })
        else { return nil }
        offer = (now, upgraded)
        return next
    }
}
