package import Inventory

/// A change of what is known of Proxmox's SDN.
package struct SDNChange: Hashable, Sendable {
    /// The new SDN layout; `nil` if it is unchanged.
    package var layout: SDNLayout?
    /// Entries that are new or have changed.
    package var entries: [SDNEntry] = []
    package var removed: [SDNEntry] = []
}

/// Proxmox's SDN as the cluster knows it.
package struct SDNTable: Sendable {
    package private(set) var layout = SDNLayout()
    private(set) var entries: [SDNEntry.Key: SDNEntry] = [:]
    /// The subnets, each in its routing domain.
    package private(set) var networks: [Network] = []
    /// The subnets, indexed by prefix.
    private(set) var networkIndex = PrefixIndex<Network>()
    /// The entries that lie in a subnet and are not its gateway.
    private(set) var addresses = AddressIndex<SDNEntry.Key>()
    /// Those of `addresses` that were made for a guest in a zone without DHCP, where Proxmox does
    /// not remove them with the guest.
    private(set) var unmanaged = AddressIndex<SDNEntry.Key>()

    /// The most entries in one command.
    private static let batchSize = 4_096

    /// The entries of an address, sorted by zone.
    func entries(of address: ScopedAddress) -> [SDNEntry] {
        addresses[address].compactMap { entries[$0] }
    }

    mutating func apply(_ change: SDNChange) {
        for entry in change.removed { entries[entry.key] = nil }
        for entry in change.entries
        where entries.count < SDNEntry.limit || entries[entry.key] != nil {
            entries[entry.key] = entry
        }
        if let new = change.layout {
            layout = new
            networks = new.subnets.map(new.network)
        }
        rebuildIndexes()
    }

    private mutating func rebuildIndexes() {
        addresses = AddressIndex()
        unmanaged = AddressIndex()
        let zonesWithoutDHCP = Set(layout.vnets.values.filter(\.lacksDHCP).map(\.zone))
        networkIndex = PrefixIndex(networks)
        let lengths = Set(networks.map(\.prefix.prefixLength)).sorted(by: >)
        let byPrefix = Dictionary(grouping: networks, by: \.prefix)
        for (key, entry) in entries {
            let network = lengths.lazy.compactMap { length in
                CIDR(key.address, prefixLength: length).flatMap { byPrefix[$0] }?
                    .first { $0.zone == key.zone }
            }.first
            guard let network, !network.gateways.contains(key.address) else { continue }
            let address = ScopedAddress(key.address, in: network.routingDomain)
            addresses.insert(key, at: address)
            if entry.vmid != nil, zonesWithoutDHCP.contains(key.zone) {
                unmanaged.insert(key, at: address)
            }
        }
    }

    /// The changes that a report brings, each small enough for a command.
    ///
    /// - Parameter routingDomains: those of the reporting host's configuration.
    package func changes(
        by report: SDNReport, routingDomains: [String: RoutingDomain]
    ) -> [SDNChange] {
        var new = report.layout ?? layout
        if report.isLayoutPartial {
            new = SDNLayout(
                vnets: layout.vnets.merging(new.vnets) { $1 }, subnets: new.subnets + layout.subnets
            )
        }
        new.exceedsLimit = false
        new.routingDomains = routingDomains
        let first = new == layout ? [] : [SDNChange(layout: new)]
        guard let listed = report.entries else { return first }
        let removed = entries.values.filter { entry in
            listed[entry.key] == nil && report.listedZones?.contains(entry.key.zone) ?? true
        }
        let changed = listed.values.filter { entries[$0.key] != nil && entries[$0.key] != $0 }
        let added = listed.values.filter { entries[$0.key] == nil }.sorted { $0.key < $1.key }
            .prefix(SDNEntry.limit - entries.count + removed.count)
        return first + Self.batches(removed).map { SDNChange(removed: $0) }
            + Self.batches(changed + added).map { SDNChange(entries: $0) }
    }

    private static func batches(_ entries: [SDNEntry]) -> [[SDNEntry]] {
        entries.sorted { $0.key < $1.key }.batches(of: batchSize).map(Array.init)
    }

    /// Everything, as a change of an empty table; `nil` if there is nothing.
    var asFullChange: SDNChange? {
        guard layout != SDNLayout() || !entries.isEmpty else { return nil }
        return SDNChange(layout: layout, entries: entries.values.sorted { $0.key < $1.key })
    }
}
