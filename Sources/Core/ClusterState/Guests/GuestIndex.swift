package import Inventory
import Records

/// Finds guests by VMID, MAC address, name and former address. It is not part of snapshots.
package struct GuestIndex: Sendable {
    /// The current or last guest with each VMID.
    var byVMID: [VMID: GuestID] = [:]
    private(set) var byMAC: [MACAddress: Set<GuestID>] = [:]
    /// The guests, keyed by the `Guest.label(of:)` of their names in Proxmox.
    package private(set) var byLabel: [String: Set<GuestID>] = [:]
    /// For each address, the guests whose `GuestHistory` mentions it.
    private(set) var byFormerAddress: [ScopedAddress: Set<GuestID>] = [:]

    /// The guests, keyed by the first labels of the names that they leave to other sites.
    private(set) var byYieldedLabel: [String: Set<GuestID>] = [:]
    /// The guests, keyed by the first labels of their `dormantNames`.
    private(set) var byDormantLabel: [String: Set<GuestID>] = [:]
    /// The names that may have passed to another site in this command, though no claim has changed.
    var doubtedNames: Set<DomainName> = []
    /// The guests that come from a guest of another site by a migration, each with that one.
    private(set) var arrivals: [GuestID: GuestID] = [:]
    /// The MAC addresses that several guests have.
    private(set) var sharedMACs: Set<MACAddress> = []
    /// The guests that are not `GuestEntry.isOrdinary`.
    var unusual: Set<GuestID> = []
    /// How many guests exist and run.
    package private(set) var runningCount = 0
    /// How many NICs each bridge has by the guests' configurations.
    private(set) var bridgeCounts: [Bridge: Int] = [:]

    /// A bridge of one host.
    struct Bridge: Hashable {
        let host: HostID
        let bridge: String
    }

    /// Updates all indexes but `byVMID` and `unusual` after a guest was added, changed or removed.
    mutating func replace(_ former: GuestEntry?, with entry: GuestEntry?, as id: GuestID) {
        if let former { count(former, by: -1) }
        if let entry { count(entry, by: 1) }
        if former?.history != entry?.history {
            for address in former?.history.rememberedAddresses ?? [] {
                byFormerAddress.remove(id, at: address)
            }
            for address in entry?.history.rememberedAddresses ?? [] {
                byFormerAddress[address, default: []].insert(id)
            }
        }
        if id.site != .lone { replaceKeptNames(of: former, with: entry, as: id) }
        if former?.arrival != entry?.arrival { arrivals[id] = entry?.arrival.source }
        if former?.guest.name != entry?.guest.name {
            if let name = former?.guest.name { byLabel.remove(id, at: Guest.label(of: name)) }
            if let name = entry?.guest.name {
                byLabel[Guest.label(of: name), default: []].insert(id)
            }
        }
        guard former?.guest.interfaces != entry?.guest.interfaces else { return }
        for mac in former?.guest.interfaces.compactMap(\.mac) ?? [] {
            byMAC.remove(id, at: mac)
            if (byMAC[mac]?.count ?? 0) < 2 { sharedMACs.remove(mac) }
        }
        for mac in entry?.guest.interfaces.compactMap(\.mac) ?? [] {
            byMAC[mac, default: []].insert(id)
            if (byMAC[mac]?.count ?? 0) > 1 { sharedMACs.insert(mac) }
        }
    }

    private mutating func replaceKeptNames(
        of former: GuestEntry?, with entry: GuestEntry?, as id: GuestID
    ) {
        for name in former?.yieldedNames ?? [] {
            byYieldedLabel.remove(id, at: name.firstLabelText)
        }
        for name in entry?.yieldedNames ?? [] {
            byYieldedLabel[name.firstLabelText, default: []].insert(id)
        }
        for (name, _) in former?.dormantNames ?? [:] {
            byDormantLabel.remove(id, at: name.firstLabelText)
            doubtedNames.insert(name)
        }
        for (name, _) in entry?.dormantNames ?? [:] {
            byDormantLabel[name.firstLabelText, default: []].insert(id)
        }
    }

    private mutating func count(_ entry: GuestEntry, by change: Int) {
        if entry.goneAtSeconds == nil, entry.guest.runState == .running { runningCount += change }
        for bridge in entry.guest.interfaces.compactMap(\.bridge) {
            bridgeCounts.add(change, to: Bridge(host: entry.guest.host, bridge: bridge))
        }
    }
}

extension Dictionary where Value == Set<GuestID> {
    /// Removes a guest from a key's set, and the key if its set is empty then.
    fileprivate mutating func remove(_ id: GuestID, at key: Key) {
        self[key]?.remove(id)
        if self[key]?.isEmpty == true { self[key] = nil }
    }
}
