package import Inventory
import Records
import Zones

extension EditPlan {
    init(_ edit: GuestEdit, in state: ReplicatedState) throws(Refusal) {
        self.init(state)
        guard let entry = state.guests[edit.guest] else {
            throw .unknownGuest(vmid: edit.guest.vmid)
        }
        guard entry.guest.overrides == edit.former else {
            throw .changedSince(.guest(vmid: edit.guest.vmid))
        }
        guard max(edit.new.aliases.count, edit.new.addresses.count) <= GuestOverrides.limit else {
            throw .tooMany(.overrides)
        }
        overrides[edit.guest] = edit.new
        var changed = entry
        changed.update(entry.reported, edit.new)
        for address in changed.assignedAddresses.subtracting(entry.assignedAddresses).sorted() {
            try assign(address, for: entry.guest, replaces: edit.replaces)
        }
        let before = Set(state.assignedNames(of: entry).map(\.name))
        for (name, text) in state.assignedNames(of: changed) where !before.contains(name) {
            try validate(name, isAlias: text != edit.new.name)
            try assign(
                name, for: edit.guest, isAlias: text != edit.new.name, replaces: edit.replaces)
        }
    }

    /// Throws if the address is someone else's. With `replaces`, instead removes it from entries
    /// and other guests' overrides; a host, network or broadcast address is always refused.
    private mutating func assign(
        _ address: ScopedAddress, for guest: Guest, replaces: Bool
    ) throws(Refusal) {
        let table = state.addressTable
        for use in table.blockingUses(of: address, for: .assigned(to: guest)) {
            guard !table.cannotBeReplaced(use) else {
                throw .addressTaken(.address(address, use: use))
            }
            guard replaces else { throw .heldByOther(.address(address, use: use)) }
            if let entry = use.entry { remove(entry) }
            if let other = use.guest {
                updateOverrides(other) {
                    $0.addresses.removeAll { $0.address.address == address.address }
                }
            }
        }
    }

    /// Throws for a name that no guest can have.
    private func validate(_ name: DomainName, isAlias: Bool) throws(Refusal) {
        let policy = state.settings.naming
        guard policy.zone(of: name) != nil else {
            throw .unusableEdit(.outsideGuestZones(name))
        }
        let isWildcard = "\(name)".hasPrefix("*.")
        let base = (isWildcard ? name.parent : nil) ?? name
        if isWildcard, policy.zones.contains(base) || policy.mapping(holding: base)?.domain == base
        {
            throw .unusableEdit(.zoneWildcard(name))
        }
        if policy.reservedNames.contains(base) || policy.isDeclaredService(base) {
            throw .nameTaken(.reservedInSettings(base))
        }
        switch state.zones.obstacle(at: name, to: .a) {
        case .staticName?, nil: break
        case let obstacle?: throw .nameTaken(.withheld(obstacle))
        }
    }

    /// Frees a name for a guest. Throws if a record or another guest holds it, unless `replaces`.
    private mutating func assign(
        _ name: DomainName, for id: GuestID, isAlias: Bool, replaces: Bool
    ) throws(Refusal) {
        let sets = state.zones.staticSets(at: name).filter { set in
            isAlias || [.a, .aaaa, .cname].contains(set.key.type)
        }
        let shared = isAlias || replaces ? [] : entries(named: name, fitting: id).map(\.recordKey)
        for key in sets.map(\.key) where recordSet(key) != nil && !shared.contains(key) {
            guard replaces else {
                throw .heldByOther(.staticRecord(key))
            }
            removeRecordSet(key)
        }
        for other in state.zones.guests(claiming: name).subtracting([id]).sorted() {
            guard let entry = state.guests[other], entry.goneAtSeconds == nil || entry.isMissing
            else { continue }
            let texts = state.assignedNames(of: entry).filter { $0.name == name }.map(\.text)
            let isHolder = state.zones.occupants(of: name).contains(other) || !texts.isEmpty
            guard replaces || !isHolder else {
                throw .heldByOther(.name(name, of: .guest(vmid: other.vmid)))
            }
            updateOverrides(other) { overrides in
                if overrides.name.map(texts.contains) ?? false { overrides.name = nil }
                overrides.aliases.removeAll(where: texts.contains)
            }
        }
    }

    /// The entries of a name that are at a guest's addresses, and have no other MAC address.
    private func entries(named name: DomainName, fitting id: GuestID) -> [ManualEntry] {
        guard state.rules.replay.keepsEntriesWhole, let guest = state.guests[id] else { return [] }
        return guest.usedAddresses.compactMap(state.manualEntry).filter {
            $0.name == name && ($0.mac == nil || $0.matches(guest.guest))
        }
    }

    private mutating func updateOverrides(_ id: GuestID, _ body: (inout GuestOverrides) -> Void) {
        guard var changed = overrides[id] ?? state.guests[id]?.guest.overrides else { return }
        body(&changed)
        overrides[id] = changed
    }
}

extension GuestEntry {
    /// The addresses that the operator has set.
    var assignedAddresses: Set<ScopedAddress> {
        addresses { $0.origin == .assigned ? $0.address.address : nil }
    }
}

extension ReplicatedState {
    /// The fully qualified names for the name and aliases that the operator set for a guest, each
    /// with the text as typed. While the guest has no address, a bare label expands to every
    /// domain.
    package func assignedNames(of entry: GuestEntry) -> [(name: DomainName, text: String)] {
        let overrides = entry.guest.overrides
        guard !overrides.isEmpty else { return [] }
        var unhidden = entry
        unhidden.hiding = nil
        let hosts = unhidden.publication(under: settings.naming, rules).claims.filter(\.isHost)
        let domains =
            hosts.isEmpty ? settings.naming.mappings.map(\.domain) : hosts.compactMap(\.name.parent)
        let names = { (text: String, domains: [DomainName]) -> [(DomainName, String)] in
            let isWildcard = text.hasPrefix("*.")
            let bases: [DomainName] =
                switch GivenName.read(isWildcard ? String(text.dropFirst(2)) : text) {
                case .success(.full(let full)): [full]
                case .success(.label(let label)): Set(domains).sorted().compactMap(label.name)
                case .failure: []
                }
            return bases.compactMap { isWildcard ? DomainName(label: "*".utf8, in: $0) : $0 }
                .map { ($0, text) }
        }
        let aliasDomains = hosts.isEmpty ? domains : Array(domains.prefix(1))
        return (overrides.name.map { names($0, domains) } ?? [])
            + overrides.aliases.flatMap { names($0, aliasDomains) }
    }
}
