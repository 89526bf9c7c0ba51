import ClusterState
package import Control
import Inventory
import Records
import StateStorage
import Threads
import Zones

extension AgentControl {
    package func search(_ query: SearchQuery) async throws(ControlError) -> SearchAnswer {
        let pattern = SearchPattern(query.text)
        return await stateStore.read { [ownNetworks] state in
            let search = Search(pattern: pattern, limit: query.limit, state: copy state)
            return query.isForRecords ? search.recordAnswer : search.answer(ownNetworks)
        }
    }
}

/// One search through the state. An empty text finds all guests.
private struct Search {
    let pattern: SearchPattern
    let limit: Int
    let state: ReplicatedState

    func answer(_ ownNetworks: [Network]) -> SearchAnswer {
        var answer = SearchAnswer(index: state.index, time: WallClock.nowSeconds())
        let guests = guests
        answer.guestCount = guests.count
        answer.guests = guests.prefix(limit).compactMap { found in
            state.guest(numbered: found.vmid).flatMap { .init($0, in: state) }
        }
        answer.isCut = guests.count > limit
        guard !pattern.octets.isEmpty else { return answer }
        let (addresses, networks, records) = (
            addresses, networks(besides: ownNetworks), records.filter { $0.type != .ptr }
        )
        answer.addresses = addresses.prefix(limit).map {
            AddressRow(state.addressTable.entry(of: $0), in: state)
        }
        answer.networks = state.summaries(of: networks.prefix(limit))
        answer.records = shown(records)
        answer.isCut = max(guests.count, addresses.count, networks.count, records.count) > limit
        return answer
    }

    var recordAnswer: SearchAnswer {
        var answer = SearchAnswer(index: state.index, time: WallClock.nowSeconds())
        let records = records
        (answer.records, answer.isCut) = (shown(records), records.count > limit)
        return answer
    }

    private func shown(_ keys: [RecordSetKey]) -> [SearchAnswer.Record] {
        keys.prefix(limit).compactMap { key in
            let own = state.zones.statics.sets[key]
            guard let set = own ?? state.zones.set(key) else { return nil }
            var record = SearchAnswer.Record(
                name: "\(key.owner)", type: "\(key.type)", data: set.presentations)
            record.isProvisioned = own == nil
            record.version = state.staticNote(of: key)?.version
            return record
        }
    }

    private var guests: [(match: SearchPattern.Match, vmid: UInt32)] {
        state.guests.values.compactMap { entry in match(entry).map { ($0, entry.guest.id.vmid) } }
            .sorted { $0 < $1 }
    }

    private func match(_ entry: GuestEntry) -> SearchPattern.Match? {
        let guest = entry.guest
        guard !pattern.octets.isEmpty, guest.id.vmid != pattern.vmid else { return .whole }
        var best: SearchPattern.Match?
        func add(_ match: SearchPattern.Match?) {
            if let match, best != .whole { best = match }
        }
        if pattern.network == nil, pattern.address == nil {
            add(guest.name.flatMap { pattern.match($0) })
            add(guest.hostName.flatMap { pattern.match($0) })
            add(guest.pool.flatMap { pattern.match($0) })
            for tag in guest.tags { add(pattern.match(tag)) }
            for tag in guest.settings.tags { add(pattern.match(tag)) }
            for name in entry.nameStamps.keys { add(pattern.match(name)) }
        }
        for interface in guest.interfaces {
            add(interface.mac.flatMap { pattern.match($0) })
            guard pattern.isAboutAddresses else { continue }
            for found in interface.addresses { add(pattern.match(found.address.address)) }
        }
        return best
    }

    /// Addresses that match, and those of matching hosts, claims, reservations and devices.
    private var addresses: [ScopedAddress] {
        var found: [ScopedAddress] = []
        if pattern.isAboutAddresses {
            found = state.usedAddresses { pattern.match($0.address) != nil }
        }
        let claimed = state.claims.filter { claim in
            (claim.key.mac.map { pattern.match($0) }
                ?? claim.shownKey.flatMap { pattern.match($0) }
                ?? claim.guest?.name.flatMap { pattern.match($0) }) != nil
        }
        let reserved = state.reservations.filter { reservation in
            reservation.option("hostname").flatMap { pattern.match($0) } != nil
        }
        let hosts = state.hosts.filter { pattern.match($0.name) != nil }.flatMap(\.addresses)
        let named =
            claimed.map(\.scopedAddress) + state.devices.addresses { pattern.match($0) != nil }
            + (reserved.map(\.address) + hosts).map { ScopedAddress($0) }
        if !named.isEmpty { found = Set(found + named).sorted() }
        guard let address = pattern.address else { return found }
        // A whole address is answered even if nothing but a range has it, or nothing at all.
        let exact = found.filter { $0.address == address }
        return (exact.isEmpty ? [ScopedAddress(address)] : exact)
            + found.filter { $0.address != address }
    }

    private func networks(besides own: [Network]) -> [KnownNetwork] {
        state.knownNetworks(besides: own).filter { known in
            let network = known.network
            if let address = pattern.address { return network.prefix.contains(address) }
            if let other = pattern.network {
                return network.prefix.contains(other) || other.contains(network.prefix)
            }
            let prefix = pattern.isAboutAddresses ? ["\(network.prefix)"] : []
            return ([network.name ?? "", network.summary] + prefix + network.bridges)
                .contains { pattern.match($0) != nil }
        }
    }

    private var records: [RecordSetKey] {
        let keys = [Array(state.zones.statics.sets.keys), Array(state.zones.provisioned.data.keys)]
        return Set(keys.joined().filter { pattern.match($0.owner) != nil })
            .sorted()
    }
}
