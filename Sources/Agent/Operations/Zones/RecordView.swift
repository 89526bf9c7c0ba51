import AgentStatus
import ClusterState
import Control
import Planning
import Records
import ZonePublishing
import Zones

/// The state of record sets at the providers.
struct RecordView {
    struct Provider {
        let name: String
        let pending: [RecordSetKey: UInt64]
        let status: ProviderStatus?
        /// The record sets that the provider should have; `nil` for all.
        var wanted: Set<RecordSetKey>?
    }

    let providers: [Provider]
    let isPaused: Bool
    /// The Proxmox hosts' record sets that are not sent to providers, though others of their type
    /// are.
    let hostsOwn: Set<RecordSetKey>

    init(_ state: ReplicatedState, _ statuses: [String: ProviderStatus]) {
        providers = state.providers.sorted { $0.key < $1.key }.map { name, ledger in
            let hasView = state.settings.providers[name]?.view != nil
            let reverse = AnyReverseZone(at: name, in: state)
            return Provider(
                name: name, pending: ledger.pending, status: statuses[name],
                wanted: hasView
                    ? Set(state.wantedSets(for: name).keys.filter { !reverse.excuses($0) }) : nil)
        }
        isPaused = state.isPublishingPaused
        hostsOwn = state.zones.hostsOwnSets
    }

    /// The state of one record set at each provider; empty if it does not go to providers.
    func states(of key: RecordSetKey) -> [EntryState] {
        guard key.type.isForProviders, !hostsOwn.contains(key) else { return [] }
        return providers.compactMap { provider in
            if let open = provider.status?.open[key] {
                return EntryState(
                    provider: provider.name, state: open.state, reason: open.reason)
            }
            guard provider.pending[key] != nil else {
                guard provider.wanted?.contains(key) ?? true else { return nil }
                return EntryState(provider: provider.name, state: .inStep)
            }
            if isPaused { return EntryState(provider: provider.name, state: .paused) }
            guard let failure = provider.status?.failure else {
                return EntryState(provider: provider.name, state: .behind)
            }
            return EntryState(
                provider: provider.name, state: .failing, reason: failure.description)
        }
    }

    /// The state of several record sets together: for each provider the first that is not up to
    /// date, with the number of those.
    func states(ofAll keys: [RecordSetKey]) -> [EntryState] {
        var first: [String: EntryState] = [:]
        var counts: [String: Int] = [:]
        for key in keys {
            for state in self.states(of: key) {
                if state.state != .inStep { counts[state.provider, default: 0] += 1 }
                if (first[state.provider]?.state ?? .inStep) == .inStep {
                    first[state.provider] = state
                }
            }
        }
        return first.values.sorted { $0.provider < $1.provider }.map { state in
            guard let count = counts[state.provider], keys.count > 1 else { return state }
            let reason = ["\(count) of \(keys.count) record sets", state.reason].compactMap(\.self)
            return EntryState(
                provider: state.provider, state: state.state,
                reason: reason.joined(separator: ": "))
        }
    }
}

extension ProviderStatus.OpenEntry {
    fileprivate var state: EntryState.State {
        switch cause {
        case .conflict: zone == nil ? .homeless : .conflict
        case .held: .held
        case .unapproved: .awaitingApproval
        case .drifted: .behind
        }
    }
}
