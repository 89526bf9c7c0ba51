import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import StateStorage

/// Lists the addresses in use and the claims.
struct AddressListOperations: Sendable {
    let store: ControlStore
    let files: SettingsProposer?
    let hints: DeviceHints
    let servers: AddressServers

    var routes: [Route] { [Route(ClaimAPI.list, list)] }

    func list(_ query: AddressQuery) async throws(ControlError) -> AddressListAnswer {
        var pool: ClaimPool?
        if let text = query.subnet { pool = try await store.pool(text, query.routingDomain) }
        let subnet = pool?.subnet
        let isNamed = query.subnet.map { CIDR($0) == nil } ?? false
        let domain =
            try isNamed ? pool?.routingDomain : query.routingDomain.map(RoutingDomain.checked)
        // A token without read access sees its user's claims, and nothing else.
        let owner = RemoteCaller.current.flatMap { $0.user.right == .nothing ? $0.user.name : nil }
        let filterPool = try await store.pool(of: query.filter)
        let state = await store.state
        let conflicts = AddressConflicts(in: state, files: files, atSeconds: store.clock())
        let candidates = Self.candidates(for: query.filter, among: conflicts)
        let claims = (candidates?.compactMap(state.claim) ?? Array(state.claims)).filter { claim in
            (owner == nil || claim.user == owner)
                && subnet?.contains(claim.address) ?? true
                && (domain == nil || claim.pool.routingDomain == domain)
        }
        var answer = AddressListAnswer(
            index: state.index, time: store.clock(),
            claims: claims.sorted { ($0.pool, $0.address) < ($1.pool, $1.address) }
                .map(AddressClaim.init))
        if owner == nil {
            let isAsked = { (address: ScopedAddress) in
                subnet?.contains(address.address) ?? true
                    && address.routingDomain == (domain ?? address.routingDomain)
            }
            // What others hold at IPAM servers is listed only on request.
            let held = query.kind == .ipam ? servers.held(including: pool) : nil
            let addresses =
                held.map { Set($0.singles.map(\.address).filter(isAsked)).sorted() }
                ?? candidates?.filter(isAsked) ?? state.usedAddresses(where: isAsked)
            answer.addresses = addresses.map { address in
                let row = hints.adding(to: AddressRow(address, among: conflicts))
                return held?.adding(to: row, in: state) ?? row
            }
        }
        return select(
            from: query.kind.map(answer.only) ?? answer, by: query.filter, pool: filterPool,
            among: conflicts)
    }

    /// The only addresses that a filter can select, sorted; `nil` if it may be any.
    private static func candidates(for filter: ListFilter, among conflicts: AddressConflicts)
        -> [ScopedAddress]?
    {
        filter.state == .conflict ? conflicts.addresses() : nil
    }

    /// Applies a filter to a list of addresses. If the list has only claims, the caller may not see
    /// guests, so no address is matched by its guest.
    private func select(
        from list: AddressListAnswer, by filter: ListFilter, pool: ClaimPool?,
        among conflicts: AddressConflicts
    ) -> AddressListAnswer {
        guard !filter.isEmpty else { return list }
        let state = conflicts.state
        let selection = ListSelection(filter, pool: pool, among: conflicts)
        func admits(_ text: String, in domain: String) -> Bool {
            guard let number = IPAddress(text), let domain = RoutingDomain(domain) else {
                return false
            }
            let address = ScopedAddress(number, in: domain)
            let entry = conflicts.table.entry(of: address)
            let uses = list.addresses == nil ? [] : [entry.holder] + entry.others
            let guests = uses.compactMap { $0?.guest.flatMap { state.guests[$0] } }
            return selection.admits([address], of: guests)
        }
        var selected = AddressListAnswer(
            index: list.index, time: list.time,
            claims: list.claims.filter { admits($0.address, in: $0.routingDomain) })
        selected.addresses = list.addresses?.filter { admits($0.address, in: $0.routingDomain) }
        return selected
    }
}

extension AddressListAnswer {
    /// The list with the addresses that have a use of this kind, and their claims.
    fileprivate func only(_ kind: AddressHolder.Kind) -> Self {
        let rows = addresses?.filter { row in
            row.holder?.kind == kind || row.others.contains { $0.kind == kind }
        }
        let listed = Set((rows ?? []).map { [$0.routingDomain, $0.address] })
        var selected = Self(
            index: index, time: time,
            claims: claims.filter {
                kind == .claim || listed.contains([$0.routingDomain, $0.address])
            })
        selected.addresses = rows
        return selected
    }
}
