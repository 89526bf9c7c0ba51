import Inventory
import Records
import Zones

extension SiteMerge {
    mutating func addHostsAndGuests() {
        let hosts = own.hosts.map { Host(name: $0.name, addresses: $0.addresses) }
        if !hosts.isEmpty { changes += joint.setHosts(hosts, at: site) }
        var names: Set<DomainName> = []
        var addresses: Set<ScopedAddress> = []
        for entry in own.guestsBySeniority(at: site) {
            // Of two guests that want one name or address, the earlier one keeps it.
            let isLater =
                entry.nameStamps.keys.contains(where: names.contains)
                || entry.addressStamps.keys.contains(where: addresses.contains)
            names.formUnion(entry.nameStamps.keys)
            addresses.formUnion(entry.addressStamps.keys)
            joint.orderOffset += isLater ? 1 : 0
            add(entry)
            joint.orderOffset -= isLater ? 1 : 0
        }
        for gone in own.destroyedGuests where !joint.destroyedGuests.contains(gone) {
            joint.destroyedGuests.record(gone)
        }
        if placement.ports.isEmpty {
            var devices = own.deviceStore.devices
            devices.merge(joint.deviceStore.devices)
            joint.deviceStore.devices = devices
        }
        joint.zones.followOperator()
        changes += joint.commitZones()
    }

    private mutating func add(_ former: GuestEntry) {
        var report = former.report(under: own.rules)
        report.guest = placement.placed(report.guest)
        joint.store(report)
        guard var entry = joint.guests[former.guest.id] else { return }
        entry.update(entry.reported, moves.moved(former.guest.overrides))
        entry.hiding = former.hiding
        entry.reassignedLabels = former.reassignedLabels
        entry.movedTo = former.movedTo
        entry.arrival = Arrival()
        joint.deriveClaims(entry, atSeconds: joint.clockSeconds)
    }

    /// A network has one domain. The guests of the side that had none for it would get names now.
    ///
    /// - Parameter naming: the other sites' policy before the join.
    mutating func hideGuestsThatHadNoName(under naming: NamingPolicy) {
        let hadNone = { (entry: GuestEntry, policy: NamingPolicy, rules: DerivationRules) in
            // Without a domain, a side has left out no guest on purpose.
            !policy.mappings.isEmpty && entry.publication(under: policy, rules).claims.isEmpty
                && !entry.usedAddresses.contains { policy.mapping(for: $0) != nil }
        }
        let isWider = naming.mappings != joint.settings.naming.mappings
        let sites = joint.sites.all.filter { $0 == site || isWider }
        hiddenGuests = sites.flatMap { other in
            let (state, policy) = other == site ? (own, own.settings.naming) : (before, naming)
            let ports = namedPorts(at: other, in: state, under: policy)
            return joint.guests(at: other).filter { id in
                guard let entry = joint.guests[id], let former = state.guests[id],
                    hadNone(former, policy, state.rules)
                else { return false }
                // A stopped guest may have no address yet.
                return !entry.nameStamps.isEmpty
                    || entry.goneAtSeconds == nil && entry.usedAddresses.isEmpty
                        && entry.isOn(ports.after) && !entry.isOn(ports.before)
            }
        }
        for id in hiddenGuests {
            _ = joint.apply(
                GuestHiding(id, isHidden: true, comment: "had no name before \(site) joined"))
        }
        changes += joint.commitZones()
    }

    /// The bridges and VLANs of a site with a network that had a domain, and that has one now.
    private func namedPorts(at other: SiteID, in state: ReplicatedState, under policy: NamingPolicy)
        -> (before: Set<String>, after: Set<String>)
    {
        var ports: (before: Set<String>, after: Set<String>) = ([], [])
        let networks = state.networks.at(other)
        for pool in state.pools(at: other) {
            let known = networks[pool]
            // A vnet adds its VLAN by itself.
            let own = known.guestPorts.map {
                portName($0.bridge, known.isSDNSubnet ? nil : $0.vlan)
            }
            if policy.maps(pool) { ports.before.formUnion(own) }
            if joint.settings.naming.maps(other == site ? placement.placed(pool) : pool) {
                ports.after.formUnion(own)
            }
        }
        return ports
    }

    /// Finds what becomes of each name that the site publishes for its guests and hosts.
    mutating func followNames() {
        let ofGuests = own.guests(at: site).flatMap { id in
            let present = (joint.guests[id]?.nameStamps ?? [:]).keys.sorted()
            return own.publishedNames(of: id).map { ("\(id)", $0, present) }
        }
        let ofHosts = own.hosts.compactMap { host in
            own.publishedName(of: host.id).map {
                ("\(host.id)", $0, [joint.publishedName(of: host.id)].compactMap(\.self))
            }
        }
        for (subject, name, present) in ofGuests + ofHosts {
            let label = name.firstLabelText
            // "web-lab" can be taken too.
            let marked = HostLabel(label)?.marked(with: site)
            let labels = [label, marked?.text, marked?.marked(with: site).text]
            let new =
                present.first { $0 == moves.moved(name) }
                ?? labels.compactMap { text in present.first { $0.firstLabelText == text } }.first
            guard let new, joint.mayLead(new, toGuestAt: site, from: own, as: name) else {
                lostNames.append(name)
                continue
            }
            successors[name] = new
            if new.firstLabelText != label { renames.append((subject, name, new)) }
        }
    }

    /// A name that the operator has set goes before all others, so it may take one from a guest of
    /// another site, or meet a record there.
    mutating func checkGuestNames() {
        for id in own.guests(at: site) {
            guard let former = own.guests[id], !former.guest.overrides.isEmpty else { continue }
            let published = own.publishedNames(of: id)
            for (name, text) in own.assignedNames(of: former) where published.contains(name) {
                let new = successors[name] ?? moves.moved(name)
                guard let holder = before.holder(of: new, besides: site),
                    !before.answers(new, as: own, does: name)
                else { continue }
                let isAlias = text != former.guest.overrides.name
                collide(.guestName(id.vmid.number, text, isAlias: isAlias), holder)
            }
        }
    }
}

extension ReplicatedState {
    /// Whether a name that a guest or host of a site claims here leads to that one.
    fileprivate func mayLead(
        _ name: DomainName, toGuestAt site: SiteID, from own: ReplicatedState, as former: DomainName
    ) -> Bool {
        zones.occupants(of: name).contains { $0.site == site }
            || own.zones.occupants(of: former).isEmpty || answers(name, as: own, does: former)
    }
}

extension NamingPolicy {
    fileprivate func maps(_ pool: ClaimPool) -> Bool {
        mappings.contains { mapping in
            mapping.networks.contains { ClaimPool($0, in: mapping.routingDomain).overlaps(pool) }
        }
    }
}

extension GuestEntry {
    /// Whether one of the guest's NICs is on one of these bridges and VLANs.
    fileprivate func isOn(_ ports: Set<String>) -> Bool {
        guest.interfaces.contains { nic in
            nic.bridge.map { ports.contains(portName($0, nic.vlan)) } ?? false
        }
    }
}

private func portName(_ bridge: String, _ vlan: VLANID?) -> String {
    bridge + (vlan.map { ".\($0.number)" } ?? "")
}
