import AgentStatus
import ClusterState
import Control
import Inventory
import Planning
import Zones

/// What status and health need from the state.
package struct StateView: Sendable {
    package let index: UInt64
    let cluster: String?
    /// How many seconds this host's clock is ahead of the cluster's; negative if it is behind, 0 if
    /// it is right.
    let clockOffset: Int64
    let isPaused: Bool
    let zones: Int
    let guests: Int
    /// Whether a domain was chosen for guests' names.
    let hasDomain: Bool
    /// The number of pending entries, keyed by provider.
    let pendingWrites: [String: Int]
    /// The number of pending entries that are not known to need the operator, keyed by provider.
    let unblockedWrites: [String: Int]
    /// The versions of the open record sets that `unblockedWrites` was counted for.
    private let openVersions: [String: Int]
    /// The domains that providers' lists of zones leave out.
    let unlisted: [UnlistedDomain]
    /// Providers that left the settings, with the zones where our records may still be.
    let abandoned: [String: [String]]
    /// The providers of a restored backup that have not been connected again.
    let awaited: Set<String>
    /// Our zones in which the brake holds changes, with the reason and number of record sets.
    let braked: [(zone: String, reason: String, count: Int)]

    /// - Parameter last: an earlier view, whose counts may still hold.
    init(
        _ state: borrowing ReplicatedState, _ statuses: [String: ProviderStatus],
        clockOffset: Int64 = 0, after last: StateView? = nil
    ) {
        self.clockOffset = clockOffset
        index = state.index
        cluster = state.cluster?.description
        isPaused = state.isPublishingPaused
        zones = state.zones.zones.count
        guests = state.guests.count
        hasDomain = !state.settings.naming.mappings.isEmpty
        let providers = state.providers
        let ledgers = state.ipamLedgers
        pendingWrites = statuses.keys.reduce(into: [:]) {
            $0[$1] = (providers[$1]?.pending.count ?? 0) + (ledgers[$1]?.pending.count ?? 0)
        }
        unlisted = UnlistedDomain.all(in: state)
        let awaited = state.awaitedProviders
        self.awaited = awaited
        abandoned = state.abandonedProviders.filter { !awaited.contains($0.key) }
            .mapValues { $0.zones.keys.sorted() }
        openVersions = statuses.mapValues(\.open.version)
        let isSame = last?.index == index && last?.openVersions == openVersions
        unblockedWrites = statuses.mapValues { provider in
            if let ledger = ledgers[provider.name] {
                // Open entries are kept per object, but pending ones per guest.
                let open = Set(provider.openObjects.values.compactMap(\.guest))
                return ledger.pending.keys.count { !open.contains($0) }
            }
            if isSame, let known = last?.unblockedWrites[provider.name] { return known }
            return providers[provider.name]?.pending.keys.count { provider.open[$0] == nil } ?? 0
        }
        braked = state.zones.held.map {
            ($0.apex.description, $0.reason.description, $0.sets.count)
        }
    }
}

extension ProviderStatus {
    /// The provider's most serious state.
    func state(_ view: StateView) -> StatusAnswer.ProviderState {
        if view.isPaused { return .paused }
        let causes = causes
        if failure != nil || zones.values.contains(where: { $0.obstacle != nil }) {
            return .failing
        }
        if causes.contains(.held) { return .braked }
        if causes.contains(.unapproved) || zones.values.contains(where: { !$0.isApproved }) {
            return .awaitingApproval
        }
        return (view.unblockedWrites[name] ?? 0) > 0 || causes.contains(.drifted)
            ? .behind : .inStep
    }
}
