import AddressAllocation
package import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import Records
import TerminalText
import Zones

// The address table as the API shows it.

extension AddressRow {
    /// The API's row for one address of the address table, with its holder and other uses.
    ///
    /// - Parameter showsKeys: whether claims have the keys that the caller may see.
    init(
        _ address: ScopedAddress, among conflicts: borrowing AddressConflicts,
        showsKeys: Bool = true
    ) {
        let entry = conflicts.table.entry(of: address)
        self.init(address: address.address.description, routingDomain: address.routingDomain.name)
        if let use = entry.holder {
            holder = AddressHolder(use, at: address, in: conflicts.state, showsKey: showsKeys)
        }
        // An entry stands for the records that were made for it.
        let own = entry.others.isEmpty ? nil : conflicts.state.manualEntry(at: address)?.name
        for use in entry.others.prefix(Self.maximumOthers) {
            if case .record(let key, _) = use.usedBy, key.type != .ptr, key.owner == own {
                continue
            }
            let other = AddressHolder(
                use, at: address, in: conflicts.state, showsKey: showsKeys)
            if other.kind != .record || other.name != own?.description { others.append(other) }
        }
        isConflict = conflicts.includes(entry)
    }

    init(
        _ row: NetworkUsage.Row, of network: Network, among conflicts: AddressConflicts,
        held: HeldAddresses
    ) {
        switch row {
        case .address(let address):
            self.init(address, among: conflicts)
            // Only this host's file knows why it is used.
            guard holder == nil, others.isEmpty,
                (network.gateways + network.nameServers).contains(address.address)
            else { break }
            let kind: AddressHolder.Kind =
                network.gateways.contains(address.address) ? .gateway : .nameServer
            holder = AddressHolder(kind, name: "", evidence: "declared in [smart_proxy]")
        case .gap(let range, let kept):
            let first = ScopedAddress(range.first, in: network.routingDomain)
            self.init(address: "\(range.first)", routingDomain: network.routingDomain.name)
            last = "\(range.last)"
            count = UInt64(shown: min(range.last.number - range.first.number, .max - 1) + 1)
            holder = kept.map { AddressHolder($0, at: first, in: conflicts.state) }
        }
        self = held.adding(to: self, in: conflicts.state)
    }
}

extension AddressHolder {
    private mutating func refer(to guest: VMID) {
        vmid = guest.number
        site = guest.site.key
    }

    fileprivate init(
        _ use: AddressUse, at address: ScopedAddress, in state: borrowing ReplicatedState,
        showsKey: Bool = true
    ) {
        switch use.usedBy {
        case .host(let host): self.init(.host, name: "\(host)", evidence: "a Proxmox host")
        case .otherHostLink(let host):
            self.init(.host, name: "\(host)", evidence: "a host's other link")
        case .guest(let id, let key, let mac, let origin):
            let entry = state.guests[id]
            let name = entry.map { $0.guest.name ?? $0.guest.syntheticName } ?? "\(id)"
            let since = use.beginsAtNextStart ? ", from its next start on" : ""
            self.init(.guest, name: name, evidence: origin.sentence + since)
            refer(to: id.vmid)
            interface = key
            self.mac = mac?.description
            status = entry?.statusWord
            dnsName = state.name(of: state.publishedAddress(for: address), for: id)?.description
        case .reservation(let reservation):
            self.init(
                .reservation, name: reservation.option("hostname") ?? "\(reservation.key)",
                evidence: "reserved by \(reservation.requester)")
            mac = reservation.key.mac?.description
        case .claim(let claim):
            self.init(
                .claim, name: claim.guest?.description ?? (showsKey ? claim.shownKey : nil) ?? "",
                evidence: claim.evidence)
            mac = claim.key.mac?.description
            fence = claim.grantedAtIndex
        case .entry(let entry):
            self.init(.entry, name: entry.name?.description ?? "", evidence: "your own entry")
            mac = entry.mac?.description
            note = entry.note.isEmpty ? nil : entry.note
            aliases = entry.aliases.isEmpty ? nil : entry.aliases.map(\.description)
            link = entry.link
        case .gateway(let evidence): self.init(.gateway, name: "", evidence: evidence.phrase)
        case .sdnEntry(let entry):
            self.init(
                .sdn, name: entry.hostName ?? entry.owner ?? "",
                evidence: "Proxmox's IPAM, zone \(entry.key.zone)")
            mac = entry.mac?.description
        case .record(let key, let isProvisioned):
            let target = key.type == .ptr ? state.zones.set(key)?.presentations.first : nil
            self.init(
                .record, name: target ?? key.owner.description,
                evidence: "\(isProvisioned ? "Foreman's" : "your own") \(key.type) record")
        case .keyRecord(let key, let name): self.init(key, of: name, in: state)
        case .nameServer: self.init(.nameServer, name: "", evidence: "named in the settings")
        case .device(let device):
            self.init(.device, name: "\(device.mac)", evidence: device.evidence)
            mac = "\(device.mac)"
            lastSeen = device.lastSeconds
        case .behind(let id, let key, let seen):
            let name = state.guests[id]?.guest.name ?? "\(id)"
            self.init(.device, name: "behind \(name)", evidence: "seen on \(key) of guest \(id)")
            refer(to: id.vmid)
            interface = key
            let nic = state.guests[id]?.guest.interfaces.first { $0.key == key }
            mac = (seen?.mac ?? nic?.mac)?.description
            lastSeen = seen?.lastSeconds
        case .range(let range, .edge): self.init(.reserved, name: "\(range)", evidence: "\(use)")
        case .range(let range, let purpose):
            self.init(purpose == .dhcp ? .dhcp : .reserved, name: "\(range)", evidence: "declared")
        }
        since = use.sinceSeconds
        guard kind == .entry || kind == .record, let entry = state.editableEntry(at: address) else {
            return
        }
        if kind == .entry || name == entry.name?.description { fingerprint = entry.fingerprint }
    }

    private init(_ set: RecordSetKey, of keyName: String, in state: borrowing ReplicatedState) {
        let written = state.zones.provisioned.keyed[set].first { $0.keyName == keyName }?
            .writtenSeconds
        let day = written.map { ", written \(Wording.day($0))" } ?? ""
        self.init(
            .record, name: "\(set.owner)", evidence: "\(set.type) record of key \(keyName)\(day)")
        key = keyName
        lastWritten = written
    }
}

extension Device {
    fileprivate var evidence: String {
        "last seen on \(lastDay)" + (port.map { ", on \($0.interface) of guest \($0.vmid)" } ?? "")
    }
}

extension GuestEntry {
    fileprivate var statusWord: String {
        isMissing ? "not back yet" : goneAtSeconds == nil ? guest.runState.rawValue : "destroyed"
    }
}

extension Claim {
    /// The claim's key as text; `nil` if it is another user's key or id, hidden from the caller.
    package var shownKey: String? {
        guard let caller = RemoteCaller.current else { return key.text }
        if case .id = key, user == nil { return nil }
        return (user ?? caller.user.name) == caller.user.name ? key.text : nil
    }

    /// How long the claim lasts and who made it, as a phrase for the user.
    fileprivate var evidence: String {
        let state =
            switch (expiresAtSeconds, followsGuest) {
            case (nil, true): "claimed for as long as its guest"
            case (nil, false): "claimed permanently"
            case (let end?, _): "\(isOffer ? "offered" : "claimed") until \(UTCText.minute(end))"
            }
        return state + (user.map { " by \($0)" } ?? "")
    }
}

extension AddressUse.GatewayEvidence {
    fileprivate var phrase: String {
        switch self {
        case .declared: "declared"
        case .sdn: "its subnet in Proxmox's SDN"
        case .guests(let count): "in the configuration of \(count) guest\(count == 1 ? "" : "s")"
        case .host(let name): "\(name) routes through it"
        }
    }
}

extension NetworkSummary {
    /// A network and its utilisation, as the API shows them.
    /// - Parameter conflicts: how many there are in the network.
    init(_ known: KnownNetwork, _ usage: NetworkUsage, conflicts: Int) {
        let network = known.network
        self.init(prefix: "\(network.prefix)", routingDomain: network.routingDomain.name)
        name = network.name
        isDeclared = known.isDeclared
        bridges = network.bridges
        isAdded = known.isDeclared && known.source == .command ? true : nil
        fingerprint = known.command?.fingerprint
        noNames = known.names == .leftOut ? true : nil
        description = network.summary.isEmpty ? nil : network.summary
        vlan = network.vlan.map { Int($0.number) }
        domain = network.domain ?? known.domain
        sdnZone = network.zone
        searchDomain = network.domain
        guestDomain = known.domain
        hasOwnDomain = known.namesOrigin == .command && known.domain != nil ? true : nil
        probe = network.probes
        group = network.group
        gateway = network.gateways.first?.description
        nameServers = network.nameServers.map(\.description)
        let bounds = { (range: AddressRange) in
            AddressBounds(first: "\(range.first)", last: "\(range.last)")
        }
        ranges = network.ranges.map(bounds)
        dhcp = network.dhcpRanges.isEmpty ? nil : network.dhcpRanges.map(bounds)
        reserved = network.reservedRanges.isEmpty ? nil : network.reservedRanges.map(bounds)
        size = UInt64(shown: usage.size)
        used = UInt64(shown: usage.usedCount)
        usedByGuests = usage.guestCount > 0 ? UInt64(shown: usage.guestCount) : nil
        available = UInt64(shown: usage.availableCount)
        self.conflicts = conflicts
    }
}

extension UInt64 {
    /// An address count for the API, capped at `NetworkSummary.largestCount`.
    fileprivate init(shown count: UInt128) {
        self = Swift.min(UInt64(clamping: count), NetworkSummary.largestCount)
    }
}
