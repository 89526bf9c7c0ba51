package import Inventory

/// A change of what is known of Proxmox's SDN.
package struct SDNChange: Hashable, Sendable {
    /// The new SDN layout; `nil` if it is unchanged.
    package var layout: SDNLayout?
    /// Entries that are new or have changed.
    package var entries: [SDNEntry] = []
    package var removed: [SDNEntry] = []
}

/// The SDN of one site, as it was reported.
struct SiteSDN: Equatable, Sendable {
    private(set) var layout = SDNLayout()
    private(set) var entries: [SDNEntry.Key: SDNEntry] = [:]
    /// What it writes to a DNS server.
    var publishing = SDNPublishing()

    /// The most entries in one command.
    private static let batchSize = 4_096

    mutating func apply(_ change: SDNChange) {
        for entry in change.removed { entries[entry.key] = nil }
        for entry in change.entries
        where entries.count < SDNEntry.limit || entries[entry.key] != nil {
            entries[entry.key] = entry
        }
        if let new = change.layout { layout = new }
    }

    /// The changes that a report brings, each small enough for a command.
    func changes(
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
