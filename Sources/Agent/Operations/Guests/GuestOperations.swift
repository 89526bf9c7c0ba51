import AddressTags
import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import Inventory
import Monitor
import Problems
import ProxmoxGuests
import StateStorage

/// Lists and shows guests, also for Ansible and Prometheus.
struct GuestOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let parts: PartStatus
    let files: SettingsProposer?
    let diagnosis: GuestDiagnosis

    var routes: [Route] {
        [
            Route(GuestAPI.list, list),
            Route(GuestAPI.show, show),
            Route(GuestAPI.inventory, inventory),
            Route(GuestAPI.targets, targets),
        ]
    }

    func list(_ query: GuestQuery) async throws(ControlError) -> GuestListAnswer {
        let pool = try await store.pool(of: query.filter)
        let state = await store.state
        let conflicts = AddressConflicts(in: state, files: files, atSeconds: store.clock())
        let selection = ListSelection(query.filter, pool: pool, among: conflicts)
        let aliases = AliasIndex(state)
        let ids =
            query.name.map { TypedName($0).guests(in: state) }
            ?? pool.map { Array(state.guests(withAddressesIn: $0.subnet)) }
            ?? Array(state.guests.keys)
        var validator = HeardAddressValidator(state)
        let tagged = files?.loaded.configuration.addressTagFilter ?? GuestFilter()
        var guests: [GuestListAnswer.GuestSummary] = []
        for id in ids.sorted() where guests.count < query.limit ?? .max {
            guard let entry = state.guests[id], selection.admits(entry),
                var summary = GuestListAnswer.GuestSummary(
                    entry, in: state, aliases: aliases, validator: &validator)
            else { continue }
            if query.showsAddressTags {
                summary.addressTags = TagChoice(for: id.vmid, in: state, filter: tagged).tags?.texts
            }
            guests.append(summary)
        }
        return GuestListAnswer(index: state.index, guests: guests)
    }

    func show(_ request: GuestLookup) async throws(ControlError) -> GuestAnswer {
        let vmid = try await store.withSite(request).id
        let state = await store.state
        guard let entry = state.guest(numbered: vmid),
            let status = state.publicationStatus(of: entry.guest.id)
        else {
            throw .notFound(
                "no guest \(vmid) is known",
                remedy: commandHint(
                    "pipamctl guest list shows the known guests; pipamctl collect reads them again")
            )
        }
        let explainer = ProblemExplainer(state: state, listening: diagnosis.listening)
        let own = diagnosis.problem(of: entry.guest, in: state)
        let view = GuestView(
            entry: entry, status: status, state: state,
            providers: RecordView(state, parts.current.providers),
            nowSeconds: store.clock(), problem: own.map(explainer.reported))
        var answer = view.answer
        // A list of guests without a name may be older than `own`. No advice is given twice.
        let others = parts.current.problems.all.filter { problem in
            !problem.isMuted
                && own?.remedies.first != problem.remedies.first
                && problem.code != own?.code
                && problem.guests.contains(vmid)
                && !MissingName.Cause.allCases.contains { $0.code == problem.code }
        }
        answer.otherProblems = others.isEmpty ? nil : others.map(explainer.reported)
        answer.isHidden = entry.hiding == nil ? nil : true
        answer.hasIpamServers = state.settings.ipamServers.isEmpty ? nil : true
        if entry.goneAtSeconds == nil {
            answer.addressTags = await addressTags(of: entry.guest, among: state.memberList)
        }
        return answer
    }

    /// Asks the guest's host, which alone knows its address tags.
    private func addressTags(of guest: Guest, among members: [Member]) async -> AddressTagsAnswer? {
        guard let isOn = files?.loaded.configuration.writesAddressTags else { return nil }
        let isOwnSite = guest.id.site == store.site
        var answer = isOwnSite ? parts.current.addressTags[guest.id.vmid.number] : nil
        if "\(guest.host)" != peers.nodeName, !ControlForwarding.isUnderWay,
            let host = members.first(where: { $0.host == guest.host && $0.successor == nil })
        {
            let call = GuestAPI.show(.init(guest.id.vmid))
            answer = try? await peers.ask(host, call, within: .seconds(2))?.addressTags
        }
        guard isOn, answer == nil else { return answer }
        return AddressTagsAnswer(tags: nil, reason: "pipam on \(guest.host) has not reported them")
    }

    /// The chosen guests as a dynamic inventory for Ansible.
    func inventory(_ choice: GuestChoice) async throws(ControlError) -> AnsibleInventory {
        AnsibleInventory(try await namedGuests(choice))
    }

    func targets(_ choice: GuestChoice) async throws(ControlError) -> [PrometheusTarget] {
        try await namedGuests(choice).filter { $0.status == "running" }.map {
            PrometheusTarget($0, port: choice.port)
        }
    }

    /// The guests that have a name, sorted by VMID.
    private func namedGuests(_ choice: GuestChoice) async throws(ControlError) -> [NamedGuest] {
        let site = choice.site == nil ? nil : try await store.site(named: choice.site)
        let filter = GuestFilter(
            onlyTags: choice.tag.map { [$0] } ?? [], onlyPools: choice.pool.map { [$0] } ?? [])
        let state = await store.state
        let labels = choice.includesUnnamed ? state.singleLabels : []
        return state.guests.values.compactMap { entry -> NamedGuest? in
            let guest = entry.guest
            guard filter.objection(to: guest) == nil, (site ?? guest.id.site) == guest.id.site,
                let (address, name) = state.primaryAddress(of: guest.id),
                name != nil || choice.includesUnnamed
            else { return nil }
            let label = guest.name.flatMap { HostLabel($0) }.flatMap {
                labels.contains($0) ? $0.text : nil
            }
            var shown = NamedGuest(
                vmid: guest.id.vmid,
                name: name.map(\.undotted) ?? label
                    ?? "guest_\(guest.id.vmid)".replacing(":", with: "_"), address: "\(address)")
            shown.type = guest.kind.rawValue
            shown.node = guest.node
            shown.status = guest.runState.rawValue
            shown.tags = guest.tags
            shown.pool = guest.pool
            return shown
        }.sorted { $0.vmid < $1.vmid }
    }
}

extension GuestListAnswer.GuestSummary {
    init?(
        _ entry: GuestEntry, in state: borrowing ReplicatedState, aliases index: AliasIndex,
        validator: inout HeardAddressValidator
    ) {
        let guest = entry.guest
        guard let status = state.publicationStatus(of: guest.id) else { return nil }
        let nameless = state.missingName(of: guest.id, &validator)
        let ceded = CededNameAnswer(nameless, of: guest.id, in: state)
        let findings = status.findings.filter { $0.reason != .notRoutable }
        self.init(
            vmid: guest.id.vmid, type: guest.kind.rawValue, node: guest.node,
            status: guest.runState.rawValue, name: guest.name, isGone: entry.goneAtSeconds != nil,
            names: Set(status.published.map(\.name)).sorted().map(\.description),
            addresses: Set(status.published.compactMap { $0.address?.address }).sorted()
                .map(\.description),
            unpublished: findings.count,
            reason: ceded?.sentence ?? nameless?.words
                ?? findings.first.map { "\($0.subject): \($0.reason.textForCaller)" },
            code: guest.runState == .running ? nameless?.cause.code?.name : nil)
        tags = guest.tags
        pool = guest.pool
        link = state.webLink(of: guest)
        cededName = ceded
        isMissing = entry.isMissing ? true : nil
        macs = guest.interfaces.compactMap { $0.mac?.description }
        vlans = Set(guest.interfaces.compactMap { $0.vlan.map { Int($0.number) } }).sorted()
        isHidden = entry.hiding == nil ? nil : true
        let others = index.aliases(of: status.published)
        aliases = others.isEmpty ? nil : others.map(\.description)
        let published = Set(status.published.compactMap(\.address))
        unpublishedAddresses = entry.usedAddresses.sorted().filter {
            !$0.address.isLinkLocal && !published.contains(state.publishedAddress(for: $0))
        }.map(\.address.description)
    }
}

extension ReplicatedState {
    /// The guest names usable as Ansible host names: unique, and neither `localhost` nor a group.
    fileprivate var singleLabels: Set<HostLabel> {
        let living = guests.values.filter { $0.goneAtSeconds == nil }
        let labels = living.compactMap { $0.guest.name.flatMap { HostLabel($0) } }
        let taken: Set = [
            "localhost", "all", "ungrouped", "running", "stopped", "paused", "unknown",
        ]
        return Set(
            Dictionary(grouping: labels, by: \.self)
                .filter { $0.value.count == 1 && !taken.contains($0.key.text) }.keys)
    }
}
