import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import StateStorage
import Zones

/// Declares, changes and removes networks.
struct NetworkEditOperations: Sendable {
    let editor: Editor
    let files: SettingsProposer?
    let newDomains: NewDomainCheck
    let servers: AddressServers

    var routes: [Route] {
        [
            Route(NetworkAPI.add, add),
            Route(NetworkAPI.set, set),
            Route(NetworkAPI.remove, remove),
        ]
    }

    func add(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer {
        try await run(request, as: .added) { edit throws(ControlError) in try edit.addition() }
    }

    func set(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer {
        try await run(request, as: .changed) { edit throws(ControlError) in try edit.change() }
    }

    func remove(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer {
        try await run(request, as: .removed) { edit throws(ControlError) in try edit.removal() }
    }

    private func run(
        _ request: NetworkRequest, as outcome: NetworkChangeAnswer.Outcome,
        _ change: @Sendable (NetworkEdit) throws(ControlError) -> NetworkChange
    ) async throws(ControlError) -> NetworkChangeAnswer {
        let file = files.networkFile
        let network = request.prefix ?? request.network
        return try await newDomains.warning(about: request.domain, for: network) {
            () throws(ControlError) in
            try await editor.run(request) {
                request, state throws(ControlError) in
                let edit = NetworkEdit(request, in: state, file: file)
                return try plan(change(edit), of: edit, as: outcome)
            }
        }
    }

    private func plan(
        _ change: NetworkChange, of edit: NetworkEdit, as done: NetworkChangeAnswer.Outcome
    )
        throws(ControlError) -> PlannedEdit<NetworkChangeAnswer>
    {
        let request = edit.request
        let file = edit.networks.file
        let subject = try edit.subject(after: change)
        let isSame = change.former == change.new
        let waits = change.waits(in: edit.state)
        // Without its amendment, a network is still there.
        let done = done == .removed && change.former?.network.isAmendment == true ? .changed : done
        var planned = PlannedEdit<NetworkChangeAnswer>(
            command: isSame || waits ? nil : .changeNetwork(change),
            otherwise: waits ? .waiting : .unchanged
        ) { result, state in
            let isHeld = result.outcome == .waiting || change.waits(in: state)
            let outcome = isSame ? .unchanged : isHeld ? .held : done
            var subject = subject
            if isHeld { subject.prefix = CIDR(request.network) ?? subject.prefix }
            let conflicts = AddressConflicts(
                in: state, files: files, atSeconds: editor.store.clock())
            return NetworkChangeAnswer(
                subject, outcome, index: result.index, among: conflicts, file: file,
                atServers: servers.held(including: subject.pool))
        }
        planned.warnings = warnings(about: change, of: edit, subject)
        return planned.about(
            "network \(subject.name ?? "\(subject.prefix)")",
            fingerprint: change.former?.fingerprint ?? 0)
    }

    private func warnings(about change: NetworkChange, of edit: NetworkEdit, _ subject: Network)
        -> @Sendable (ReplicatedState) -> [String]
    {
        let request = edit.request
        let file = edit.networks.file
        var news: [String] = []
        if case .inDomain(let domain)? = change.new?.names, !edit.state.zones.holds(domain) {
            news.append(
                "\(domain) is a new zone, which your resolver must forward"
                    + commandHint("; pipamctl resolver prints its configuration"))
        }
        news += edit.warnings(aboutNamesUnder: change) + edit.warnings(aboutDefaultUnder: change)
        let present =
            change.former ?? AddedNetwork(amending: change.new?.replacedPools.last ?? subject.pool)
        let hasWaited = !change.waits(in: edit.state) && present.hasWaitingChange(in: edit.state)
        return { [news] state in
            var news = news
            let edited = change.new ?? present
            if hasWaited {
                news.append(
                    !change.waits(in: state) && edited.hasWaitingChange(in: state)
                        ? "an earlier change of this network still waits"
                            + commandHint("; see pipamctl plan show")
                        : "this replaces the change of this network that waited for approval")
            }
            let networks = NetworkResolver(state, file: file)
            let waits = change.waits(in: state)
            let result = change.new.map {
                waits ? $0.network : networks.configured(subject.pool).network
            }
            news += (result?.doubts ?? []).map { "\($0.key): \($0.text)" }
            guard !waits else { return news }
            return news + networks[subject.pool].leftovers(of: request, path: file.path)
        }
    }
}

extension KnownNetwork {
    /// A warning for each field that a request has cleared, and that has a value from elsewhere.
    fileprivate func leftovers(of request: NetworkRequest, path: String) -> [String] {
        var values = request.fields.filter { $0 != .prefix }.map {
            ($0.apiName, network.text(of: $0), origins[$0])
        }
        if request.domain == "" { values.append(("domain", domain, namesOrigin)) }
        return values.compactMap { field, value, origin in
            guard let value, let origin, origin != .command, origin != .section else { return nil }
            return "\(field) is \(value), from \(place(of: origin, path: path))"
        }
    }
}

extension NetworkChangeAnswer {
    fileprivate init(
        _ subject: Network, _ outcome: Outcome, index: UInt64, among conflicts: AddressConflicts,
        file: LocalNetworkSettings, atServers: HeldAddresses
    ) {
        let state = conflicts.state
        let prefix = "\(subject.prefix)"
        self.init(index: index, outcome: outcome, name: subject.name ?? prefix, prefix: prefix)
        guard outcome != .held else {
            held = HeldSettings(in: state)
            return
        }
        guard outcome != .removed else { return }
        let known = NetworkResolver(state, file: file)[subject.pool]
        network = conflicts.summaries(of: [known], held: atServers).first
        namedGuests = state.namedGuestCount(in: subject.pool)
    }
}

extension AddedNetwork {
    fileprivate func hasWaitingChange(in state: ReplicatedState) -> Bool {
        guard let waiting = state.pendingSettings?.settings else { return false }
        return waiting.pendingVersion(of: self, in: state.configuredSettings) != nil
            || state.configuredSettings.addedNetworks.contains(self)
                && !waiting.addedNetworks.contains(self)
    }
}

extension NetworkChange {
    /// Whether this change is among the settings that wait for approval.
    fileprivate func waits(in state: ReplicatedState) -> Bool {
        guard let waiting = state.pendingSettings?.settings else { return false }
        return waiting.addedNetwork(changedBy: self) == new
            && state.configuredSettings.addedNetwork(changedBy: self) != new
    }
}
