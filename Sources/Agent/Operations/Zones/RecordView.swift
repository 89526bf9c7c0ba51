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
        /// Whether the provider should have a record set; `nil` if it should have all.
        var wants: ((RecordSetKey) -> Bool)?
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
                wants: hasView
                    ? { state.wantedSet($0, for: name) != nil && !reverse.excuses($0) } : nil)
        }
        isPaused = state.isPublishingPaused
        hostsOwn = state.zones.hostsOwnSets
    }

    /// The state of one record set at each provider; empty if it does not go to providers.
    func states(of key: RecordSetKey) -> [EntryState] {
        providers.compactMap { state(of: key, at: $0) }
    }

    private func state(of key: RecordSetKey, at provider: Provider) -> EntryState? {
        guard key.type.isForProviders, !hostsOwn.contains(key) else { return nil }
        if let open = provider.status?.open[key] {
            return EntryState(
                provider: provider.name, state: open.state, reason: open.reason)
        }
        guard provider.pending[key] != nil else {
            guard provider.wants?(key) ?? true else { return nil }
            return EntryState(provider: provider.name, state: .inStep)
        }
        if isPaused { return EntryState(provider: provider.name, state: .paused) }
        guard let failure = provider.status?.failure else {
            return EntryState(provider: provider.name, state: .behind)
        }
        return EntryState(
            provider: provider.name, state: .failing, reason: failure.description)
    }

    /// The state of several record sets together: for each provider the first that is not up to
    /// date, with the number of those.
    func states(ofAll keys: [RecordSetKey]) -> [EntryState] {
        providers.compactMap { provider in
            let states = keys.compactMap { state(of: $0, at: provider) }
            let others = states.filter { $0.state != .inStep }
            return others.first?.counting(others.count, of: keys.count) ?? states.first
        }
    }

    /// The same for all record sets of a zone. Only those that are not up to date cost time.
    func states(of zone: Zone) -> [EntryState] {
        providers.compactMap { provider in
            let open = provider.status?.open.entries ?? [:]
            let others = (Array(open.keys) + provider.pending.keys.filter { open[$0] == nil })
                .filter { zone.sets[$0] != nil && $0.type.isForProviders && !hostsOwn.contains($0) }
            guard let first = others.min() else {
                return zone.sets.lazy.compactMap { state(of: $0.key, at: provider) }.first { _ in
                    true
                }
            }
            return state(of: first, at: provider)?.counting(others.count, of: zone.count + 1)
        }
    }
}

extension EntryState {
    /// The state of the first of several record sets, with the number of those like it.
    fileprivate func counting(_ count: Int, of total: Int) -> EntryState {
        guard total > 1 else { return self }
        let words = ["\(count) of \(total) record sets", reason].compactMap(\.self)
        return EntryState(provider: provider, state: state, reason: words.joined(separator: ": "))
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
