import ForeignInventory
import HTTPClient
import Inventory
package import Planning

/// Syncs guests, their interfaces and addresses to NetBox 4.2 or later.
///
///     guests ──┐
///              ├─> NetBoxComparison ──plan──> NetBoxWriter ──> NetBox
///     NetBoxReader                             (100 objects a request)
package actor NetBoxProvider: IPAMProvider {
    /// The most guests that are read individually. For more, reading everything takes fewer
    /// requests.
    private static let fewGuests = 30

    /// The provider's name in settings and messages.
    package nonisolated let name = NetBoxSettings.name

    private let settings: NetBoxSettings
    private let client: NetBoxClient
    /// The clusters, VRFs, tags, prefixes and VLANs, cached from the last full read.
    private var context: NetBoxContext?
    /// The sites whose clusters `context` was read for.
    private var contextSites: [SiteID] = []
    /// Kinds of objects that the token's user may not view, and that pipam does without.
    private var hidden: Set<NetBoxModel> = []
    /// How many objects go into a request: fewer for a while after the server did not keep up.
    private var portion = NetBoxWriter.largestPortion
    /// The claimed addresses of the last comparison's request.
    private var claims = ClaimedAddresses()

    private var inspector: NetBoxInspector {
        NetBoxInspector(client: client, settings: settings, claims: claims)
    }

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(_ settings: NetBoxSettings) throws(ProviderError) {
        self.settings = settings
        client = try NetBoxClient(settings)
    }

    /// Requests sent so far, for benchmarks.
    package nonisolated var requests: Int { client.requests }

    /// Compares the guests with NetBox. Reads everything, or only some guests if few changed.
    package func plan(
        _ request: IPAMPlanRequest
    ) async throws(ProviderError) -> IPAMPlan<[NetBoxOperation]> {
        var plan = request.only == [] ? try await ask() : try await compare(request)
        plan.missingPermissions = hidden.map { $0.permission(to: "view") }.sorted()
        return plan
    }

    /// Reads NetBox and makes the plan. If a first pass shows that more data is needed, reads that
    /// and compares again.
    private func compare(
        _ request: IPAMPlanRequest
    ) async throws(ProviderError) -> IPAMPlan<[NetBoxOperation]> {
        claims = request.claims
        var view = try await view(request)
        let (makesObjects, othersAddresses, ending): (Bool, Set<Int>, Set<NetBoxObject>)
        // The scope frees the first plan, as large as what was read, before the second is made.
        do {
            var comparison = NetBoxComparison(view, request, settings)
            let plan = try comparison.compare()
            makesObjects =
                comparison.awaitsInspection || plan.steps.contains { $0.shown.action == .create }
            othersAddresses = comparison.othersAddresses
            ending = comparison.ending
            guard makesObjects || !othersAddresses.isEmpty || !ending.isEmpty else { return plan }
        }
        view.details = try await NetBoxReader(client: client).details(
            makesObjects: makesObjects, with: settings.defaults, of: othersAddresses)
        let inspection = try await inspector.inspect(ending)
        view.inspection = inspection
        hidden.formUnion(inspection.hidden)
        var comparison = NetBoxComparison(view, request, settings)
        return try comparison.compare()
    }

    /// Applies a plan, up to 100 objects a request: dependencies first, removals last.
    package func write(
        _ steps: [IPAMPlan<[NetBoxOperation]>.Step],
        mayWrite: @escaping @Sendable () async throws(ProviderError) -> Void
    ) async -> IPAMOutcome {
        var writer = NetBoxWriter(
            steps, client: client, inspector: inspector,
            version: client.version ?? .oldest, portion: portion, mayWrite: mayWrite)
        // What guests share may have changed.
        if steps.contains(where: { $0.shown.guest == nil }) { context = nil }
        let outcome = await writer.run()
        if let failure = outcome.failure {
            if failure.isTransient { portion = max(NetBoxWriter.smallestPortion, portion / 2) }
        } else {
            portion = min(NetBoxWriter.largestPortion, portion * 2)
        }
        return outcome
    }

    /// Checks only that the server answers and accepts the token.
    private func ask() async throws(ProviderError) -> IPAMPlan<[NetBoxOperation]> {
        let response = try await client.send(.get, "status/")
        guard response.isSuccess else {
            throw ProviderError(response, to: "GET status/", needing: "any", token: client.token)
        }
        var plan = IPAMPlan<[NetBoxOperation]>(
            place: IPAMPlan<Void>.place(of: settings.clusterName))
        plan.server = client.version.map { "NetBox \($0)" } ?? ""
        return plan
    }

    /// Reads the rows that a request needs: only those of its guests if possible, otherwise all.
    private func view(_ request: IPAMPlanRequest) async throws(ProviderError) -> NetBoxView {
        let reader = NetBoxReader(client: client)
        let sites = request.sites.map(request.marked)
        if let only = request.only, only.count <= Self.fewGuests, let context,
            sites == contextSites,
            only.isDisjoint(with: request.predecessors.keys)
        {
            let marks = Set(only.map { request.mark(of: $0, in: settings.cluster) })
            let guests = only.compactMap { request.guests[$0] }.reduce(into: [:]) {
                $0[request.mark(of: $1.id, in: settings.cluster)] = $1
            }
            var view = try await reader.part(context, marks: marks, guests: guests)
            if suffices(view, for: marks, Set(guests.keys)) {
                // The VLAN that a NIC moves to may be newer than the context.
                if view.lacksVLANs(of: guests) {
                    let own = sites.compactMap { context.place(of: settings.at($0)) }
                    try await reader.readVLANs(&view.context, for: own)
                    self.context = view.context
                }
                return view
            }
        }
        let needsVLANs = request.guests.values.contains { guest in
            guest.interfaces.contains { $0.vlan != nil }
        }
        let context = try await reader.context(for: settings, sites: sites, needsVLANs: needsVLANs)
        self.context = context
        contextSites = sites
        if !context.mayViewDevices || !hidden.isEmpty { hidden = try await hiddenModels() }
        return try await reader.everything(context)
    }

    /// Whether the rows of some guests are enough to plan for them.
    ///
    /// - Parameter shown: those of `marks` whose guests NetBox should show.
    private func suffices(
        _ view: NetBoxView, for marks: Set<GuestMark>, _ shown: Set<GuestMark>
    ) -> Bool {
        let isOtherGuests = { [cluster = settings.cluster] (row: NetBoxRow) in
            row.mark.map { $0.belongs(to: cluster) && !marks.contains($0) } ?? false
        }
        // If an address moves here from another guest, that guest has to be read too.
        let nics = Set(view.interfaces.filter { $0.mark != nil }.map(\.id))
        let isMoving = view.addresses.contains { row in
            isOtherGuests(row)
                || row.releasedMark != nil && row.parent.map(nics.contains) == false
        }
        // A conflict names the VRF that somebody has just made for an address.
        let lacksVRF = view.addresses.contains { row in
            row.mark != nil && row.vrf.map { view.context.vrfNames[$0] == nil } ?? false
        }
        // So has a VM that a guest may inherit.
        let mayInherit =
            !shown.isSubset(of: view.vms.compactMap(\.mark))
            && view.vms.map(settings.assumingOurs).contains { row in
                row.releasedMark != nil || row.needsMark || isOtherGuests(row)
            }
        // A VM's name may be taken in the cluster that it moves into.
        let changesCluster = view.vms.contains { row in
            row.mark.map(shown.contains) == true && view.isInFormerCluster(row, settings)
        }
        return !isMoving && !lacksVRF && !mayInherit && !changesCluster
    }

    /// Probes which of the optional kinds of objects the token's user may not view.
    private func hiddenModels() async throws(ProviderError) -> Set<NetBoxModel> {
        var hidden: Set<NetBoxModel> = []
        for model in NetBoxInspector.optionalModels
        where model != .device || settings.fields.contains(.device) {
            if try await !client.mayView(model) { hidden.insert(model) }
        }
        return hidden
    }
}
