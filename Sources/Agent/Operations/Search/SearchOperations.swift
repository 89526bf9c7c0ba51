import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import Records
import StateStorage
import Zones

/// Searches guests, addresses, networks, hosts and records for a text.
struct SearchOperations: Sendable {
    let store: ControlStore
    let hosts: HostOperations
    let files: SettingsProposer?
    let hints: DeviceHints
    let servers: AddressServers

    var routes: [Route] { [Route(SearchAPI.search, search)] }

    func search(_ query: SearchQuery) async throws(ControlError) -> SearchAnswer {
        let (found, names) = find(query, in: await store.state)
        guard !names.isEmpty else { return found }
        var answer = found
        let all = try await hosts.list().hosts
        answer.hosts = names.compactMap { name in all.first { $0.name == name } }
        return answer
    }

    private func find(_ query: SearchQuery, in state: ReplicatedState) -> (
        answer: SearchAnswer, hosts: [String]
    ) {
        let pattern = SearchPattern(query.text)
        let asked = pattern.address.flatMap { CIDR($0, prefixLength: $0.bitWidth) }
        let search = Search(
            pattern: pattern, limit: query.isUnlimited ? .max : query.limit,
            state: state,
            aliases: AliasIndex(state), hints: hints, nowSeconds: store.clock(),
            conflicts: AddressConflicts(in: state, files: files, atSeconds: store.clock()),
            held: servers.held(including: asked.map { ClaimPool($0) }))
        guard !query.isForRecords else { return (search.recordAnswer, []) }
        guard !query.isForDevices else { return (search.deviceAnswer, []) }
        return (search.answer(files.networkFile), search.hosts.prefix(search.limit).map(\.item))
    }
}

/// One search through the state. An empty text finds all guests.
private struct Search {
    /// What was found, the best match first.
    typealias Found<Item> = [(match: SearchPattern.Match, item: Item)]

    let pattern: SearchPattern
    let limit: Int
    let state: ReplicatedState
    let aliases: AliasIndex
    let hints: DeviceHints
    let nowSeconds: UInt64
    let conflicts: AddressConflicts
    let held: HeldAddresses

    func answer(_ file: LocalNetworkSettings) -> SearchAnswer {
        var answer = SearchAnswer(index: state.index, time: nowSeconds)
        let guests = guests
        answer.guestCount = guests.count
        var validator = HeardAddressValidator(state)
        answer.guests = guests.prefix(limit).compactMap { found in
            state.guest(numbered: found.item).flatMap {
                .init($0, in: state, aliases: aliases, validator: &validator)
            }
        }
        answer.isCut = guests.count > limit
        answer.order = SearchAnswer.Section.allCases
        guard !pattern.octets.isEmpty else { return answer }
        let addresses = addresses
        let networks = networks(file)
        let records = records.filter { $0.item.type != .ptr || matchesTarget(of: $0.item) }
        answer.addresses = addresses.prefix(limit).map {
            hints.adding(to: held.adding(to: AddressRow($0.item, among: conflicts), in: state))
        }
        answer.networks = conflicts.summaries(of: networks.prefix(limit).map(\.item), held: held)
        answer.records = shown(records.map(\.item))
        answer.isCut = max(guests.count, addresses.count, networks.count, records.count) > limit
        let best: [SearchAnswer.Section: SearchPattern.Match?] = [
            .guests: guests.first?.match, .addresses: addresses.first?.match,
            .hosts: hosts.first?.match, .records: records.first?.match,
            .networks: networks.first?.match,
        ]
        let rank = { (section: SearchAnswer.Section) in
            section == .addresses && pattern.address != nil
                ? -1 : best[section]??.rawValue ?? .max
        }
        answer.order?.sort { rank($0) < rank($1) }
        return answer
    }

    var recordAnswer: SearchAnswer {
        var answer = SearchAnswer(index: state.index, time: nowSeconds)
        let records = records
        answer.records = shown(records.map(\.item))
        answer.isCut = records.count > limit
        return answer
    }

    var deviceAnswer: SearchAnswer {
        var answer = SearchAnswer(index: state.index, time: nowSeconds)
        let found =
            pattern.octets.isEmpty
            ? state.manualEntries.map(\.address).sorted() : addresses.map(\.item)
        let devices = found.filter { state.manualEntry(at: $0)?.name != nil }
            .map { state.addressTable.entry(of: $0) }
            .filter { $0.holder?.guest == nil || $0.isConflict }
        answer.addresses = devices.prefix(limit).map {
            hints.adding(to: AddressRow($0.address, among: conflicts))
        }
        answer.isCut = devices.count > limit
        return answer
    }

    private func shown(_ keys: [RecordSetKey]) -> [SearchAnswer.Record] {
        keys.prefix(limit).flatMap { key -> [SearchAnswer.Record] in
            let keyed = keyedRecords(key)
            let own = state.zones.statics.sets[key]
            guard own != nil || state.zones.provisioned[key] != nil,
                let set = own ?? state.zones.set(key)
            else { return keyed }
            var record = SearchAnswer.Record(
                name: "\(key.owner)", type: "\(key.type)", data: set.presentations)
            record.isProvisioned = own == nil
            let note = state.staticNote(of: key)
            record.version = note?.version
            record.comment = note.flatMap { $0.comment.isEmpty ? nil : $0.comment }
            return [record] + keyed
        }
    }

    private func keyedRecords(_ key: RecordSetKey) -> [SearchAnswer.Record] {
        state.zones.keyedSets(at: key.owner).filter { $0.set.records.key == key }.map {
            set, cover in
            var record = SearchAnswer.Record(
                name: "\(key.owner)", type: "\(key.type)", data: set.records.presentations)
            record.isProvisioned = true
            record.key = set.keyName
            record.coveredBy = cover?.description
            record.lastWritten = set.writtenSeconds
            return record
        }
    }

    /// Keeps each item's best match, and sorts the items best first.
    private static func ranked<Item: Hashable & Comparable>(
        _ matches: some Sequence<(SearchPattern.Match?, Item)>
    ) -> Found<Item> {
        let found = matches.lazy.compactMap { match, item in match.map { (item, $0) } }
        return Dictionary(found, uniquingKeysWith: min).map { (match: $0.value, item: $0.key) }
            .sorted { $0 < $1 }
    }

    /// The guests that match, and those that a matching CNAME record leads to; by VMID.
    private var guests: Found<VMID> {
        guard !pattern.octets.isEmpty else {
            return Set(state.guests.keys.lazy.map(\.vmid)).sorted().map { (.holder, $0) }
        }
        // Many guests may share the address, and finding its holder looks at all of them.
        var entries: [ScopedAddress: AddressEntry] = [:]
        let holder = { (address: ScopedAddress) -> GuestID? in
            if entries[address] == nil { entries[address] = state.addressTable.entry(of: address) }
            return entries[address]?.holder?.guest
        }
        let own = state.guests.values.lazy.map { (match($0, holder: holder), $0.guest.id.vmid) }
        var found = Array(own.filter { $0.0 != nil })
        for name in aliases.targets.keys {
            guard let match = pattern.match(name) else { continue }
            found += state.zones.occupants(of: aliases.end(of: name)).map {
                (match == .whole ? .holder : match, $0.vmid)
            }
        }
        return Self.ranked(found)
    }

    private func match(_ entry: GuestEntry, holder: (ScopedAddress) -> GuestID?) -> SearchPattern
        .Match?
    {
        let guest = entry.guest
        guard !pattern.matches(guest.id.vmid) else { return .holder }
        var best: SearchPattern.Match?
        func add(_ match: SearchPattern.Match?, isHolder: @autoclosure () -> Bool = false) {
            guard let match else { return }
            best = min(best ?? .part, match == .whole && isHolder() ? .holder : match)
        }
        if pattern.network == nil, pattern.address == nil {
            add(guest.name.flatMap { pattern.match($0) })
            add(guest.hostName.flatMap { pattern.match($0) })
            add(guest.pool.flatMap { pattern.match($0) })
            add(pattern.match(guest.node) == .whole ? .part : nil)
            for tag in guest.tags { add(pattern.match(tag)) }
            for tag in guest.settings.tags { add(pattern.match(tag)) }
            for name in entry.nameStamps.keys {
                add(
                    pattern.match(name),
                    isHolder: state.zones.occupants(of: name).contains(guest.id))
            }
        }
        for interface in guest.interfaces {
            add(interface.mac.flatMap { pattern.match($0) }, isHolder: true)
            guard pattern.isAboutAddresses else { continue }
            for found in interface.addresses {
                let address = ScopedAddress(found.address.address, in: interface.routingDomain)
                add(
                    pattern.match(address.address),
                    isHolder: holder(address) == guest.id)
            }
        }
        return best
    }

    /// The hosts that match by their name in Proxmox or in one of the zones.
    var hosts: Found<String> {
        guard !pattern.octets.isEmpty else { return [] }
        let names = Set(state.hosts.map(\.id.description) + state.memberList.map(\.name))
        let domains = state.settings.naming.zones + state.settings.naming.mappings.map(\.domain)
        return Self.ranked(
            names.map { name in
                let id = HostID(name, usual: .lone)
                let label = state.hosts.first { $0.id == id }?.label ?? HostLabel(id.name)
                let isExact = domains.contains { domain in
                    label?.name(in: domain).flatMap { pattern.match($0) } == .whole
                }
                let match = pattern.match(id.name) ?? pattern.match(name)
                return (isExact || match == .whole ? .holder : match, name)
            })
    }

    /// Addresses that match, and those of matching hosts, claims, entries, reservations and
    /// devices.
    private var addresses: Found<ScopedAddress> {
        var found: [(SearchPattern.Match?, ScopedAddress)] = []
        if pattern.isAboutAddresses {
            found = state.usedAddresses { pattern.match($0.address) != nil }
                .map { (pattern.match($0.address), $0) }
        }
        found += heldAddresses
        // A whole address is answered even if nothing but a range has it, or nothing at all.
        if let address = pattern.address, !found.contains(where: { $0.0 == .whole }) {
            found.append((.whole, ScopedAddress(address)))
        }
        for claim in state.claims {
            let match =
                claim.key.mac.map { pattern.match($0) }
                ?? claim.shownKey.flatMap { pattern.match($0) }
                ?? claim.guest?.name.flatMap { pattern.match($0) }
            if match != nil { found.append((match, claim.scopedAddress)) }
        }
        for entry in state.manualEntries {
            let name = ([entry.name] + entry.aliases).compactMap {
                $0.flatMap { pattern.match($0) }
            }.min()
            let match =
                name ?? entry.mac.flatMap { pattern.match($0) } ?? pattern.match(entry.note)
                ?? entry.mac.flatMap { matchHints(of: $0, at: entry.address) }
            if match != nil { found.append((match, entry.address)) }
        }
        found += state.reservations.map { reservation in
            (
                reservation.option("hostname").flatMap { pattern.match($0) },
                ScopedAddress(reservation.address)
            )
        }
        for table in [state.deviceStore.devices, state.deviceStore.behindGuests] {
            found += table.addresses { pattern.match($0) == .whole }.map { (.holder, $0) }
            found += table.addresses { pattern.match($0) == .part }.map { (.part, $0) }
        }
        let matches = Dictionary(uniqueKeysWithValues: hosts.map { ($0.item, $0.match) })
        for host in state.hosts {
            found += host.addresses.map {
                (matches["\(host.id)"].map { max($0, .whole) }, ScopedAddress($0))
            }
        }
        return Self.ranked(found + devicesByHints)
    }

    /// The addresses that others hold at IPAM servers, and that match or whose holder does.
    private var heldAddresses: [(SearchPattern.Match?, ScopedAddress)] {
        held.singles.compactMap { address, holder in
            let isName = pattern.address == nil && pattern.network == nil
            let byName: SearchPattern.Match? = isName && pattern.match(holder) != nil ? .part : nil
            return (pattern.match(address.address) ?? byName).map { ($0, address) }
        }
    }

    private var devicesByHints: [(SearchPattern.Match?, ScopedAddress)] {
        state.deviceStore.devices.addresses { _ in true }.flatMap { address in
            state.deviceStore.devices.at(address).map {
                (matchHints(of: $0.mac, at: address), address)
            }
        }
    }

    /// Matches a device's vendor and reported name. That never ranks as a whole match, since a
    /// device chooses its own name.
    private func matchHints(of mac: MACAddress, at address: ScopedAddress) -> SearchPattern.Match? {
        guard pattern.address == nil, pattern.network == nil else { return nil }
        return hints.all(of: mac, at: address.address).contains { pattern.match($0) != nil }
            ? .part : nil
    }

    private func networks(_ file: LocalNetworkSettings) -> Found<KnownNetwork> {
        NetworkResolver(state, file: file).listed.compactMap { known in
            match(known.network).map { (match: $0, item: known) }
        }.sorted { $0.match < $1.match }
    }

    private func match(_ network: Network) -> SearchPattern.Match? {
        if let address = pattern.address { return network.prefix.contains(address) ? .part : nil }
        if let other = pattern.network {
            guard other != network.prefix else { return .holder }
            return network.prefix.contains(other) || other.contains(network.prefix) ? .part : nil
        }
        let prefix = pattern.isAboutAddresses ? ["\(network.prefix)"] : []
        return ([network.name ?? "", network.summary] + prefix + network.bridges)
            .compactMap { pattern.match($0) }.min()
    }

    /// The record sets of the operator, Foreman and keys that match by name, target or comment.
    private var records: Found<RecordSetKey> {
        let provisioned = state.zones.provisioned
        let keys: [[RecordSetKey]] = [
            state.zones.statics.sets.keys, Array(provisioned.data.keys),
            provisioned.keyed.byName.values.joined().map(\.records.key),
        ]
        return Self.ranked(
            keys.joined().lazy.map { key -> (SearchPattern.Match?, RecordSetKey) in
                guard !pattern.octets.isEmpty else { return (.part, key) }
                guard let match = pattern.match(key.owner) else {
                    let comment = state.staticNote(of: key).flatMap { pattern.match($0.comment) }
                    return (comment ?? (matchesTarget(of: key) ? .part : nil), key)
                }
                return (match == .whole ? .holder : match, key)
            })
    }

    private func matchesTarget(of key: RecordSetKey) -> Bool {
        guard [.cname, .mx, .srv, .ptr].contains(key.type) else { return false }
        let zones = state.zones
        let keyed = zones.keyedSets(at: key.owner).map(\.set.records).filter { $0.key == key }
        // Other PTR records are found as the addresses of their entries and hosts.
        let others = key.type == .ptr ? nil : zones.statics.sets[key] ?? zones.set(key)
        return (keyed.flatMap(\.data) + (others?.data ?? []))
            .compactMap { key.type == .ptr ? DomainName(wire: $0) : key.type.target(of: $0) }
            .contains { pattern.match($0) != nil }
    }
}
