package import Inventory

/// The SDN of every site, with the subnets and entries of all indexed together.
package struct SDNTable: Sendable {
    /// Identifies an entry among those of all sites.
    struct EntryID: Hashable, Comparable {
        let site: SiteID
        let key: SDNEntry.Key

        static func < (left: Self, right: Self) -> Bool {
            (left.site, left.key) < (right.site, right.key)
        }
    }

    /// The sites that have reported anything.
    private var sites: [SiteID: SiteSDN] = [:]
    /// The subnets, each in its routing domain.
    package private(set) var networks: [Network] = []
    /// The subnets, indexed by prefix.
    private(set) var networkIndex = PrefixIndex<Network>()
    /// The entries that lie in a subnet and are not its gateway.
    private(set) var addresses = AddressIndex<EntryID>()
    /// Those of `addresses` that were made for a guest in a zone without DHCP, where Proxmox does
    /// not remove them with the guest.
    private(set) var unmanaged = AddressIndex<EntryID>()

    /// A site's vnets and subnets.
    package func layout(at site: SiteID) -> SDNLayout { sites[site]?.layout ?? SDNLayout() }

    /// What a site's SDN writes to a DNS server.
    package func publishing(at site: SiteID) -> SDNPublishing {
        sites[site]?.publishing ?? SDNPublishing()
    }

    /// What the SDN of any site writes to a DNS server.
    package var publishing: SDNPublishing {
        let all = sites.values.map(\.publishing)
        return SDNPublishing(
            zones: all.flatMap(\.zones), hasReverse: all.contains(where: \.hasReverse))
    }

    /// The entries of an address, sorted by site and zone.
    func entries(of address: ScopedAddress) -> [SDNEntry] {
        addresses[address].compactMap { id in
            var entry = sites[id.site]?.entries[id.key]
            entry?.site = id.site
            return entry
        }
    }

    /// The changes that a site's report brings, each small enough for a command.
    ///
    /// - Parameter routingDomains: those of the reporting host's configuration.
    package func changes(
        by report: SDNReport, at site: SiteID, routingDomains: [String: RoutingDomain]
    ) -> [SDNChange] {
        sites[site, default: SiteSDN()].changes(by: report, routingDomains: routingDomains)
    }

    /// A site's subnets and entries, as a change of an empty table; `nil` if it has none.
    func fullChange(at site: SiteID) -> SDNChange? { sites[site]?.asFullChange }

    mutating func setPublishing(_ publishing: SDNPublishing, at site: SiteID) {
        update(site) { $0.publishing = publishing }
    }

    mutating func apply(_ change: SDNChange, at site: SiteID) {
        update(site) { $0.apply(change) }
        rebuildIndexes()
    }

    mutating func remove(_ site: SiteID) {
        sites[site] = nil
        rebuildIndexes()
    }

    private mutating func rebuildIndexes() {
        networks = []
        addresses = AddressIndex()
        unmanaged = AddressIndex()
        for (site, sdn) in sites.sorted(by: { $0.key < $1.key }) { index(sdn, of: site) }
        networkIndex = PrefixIndex(networks)
    }

    private mutating func update(_ site: SiteID, _ change: (inout SiteSDN) -> Void) {
        change(&sites[site, default: SiteSDN()])
        if sites[site] == SiteSDN() { sites[site] = nil }
    }

    private mutating func index(_ sdn: SiteSDN, of site: SiteID) {
        let subnets = sdn.layout.subnets.map(sdn.layout.network)
        networks += subnets
        let zonesWithoutDHCP = Set(sdn.layout.vnets.values.filter(\.lacksDHCP).map(\.zone))
        let lengths = Set(subnets.map(\.prefix.prefixLength)).sorted(by: >)
        let byPrefix = Dictionary(grouping: subnets, by: \.prefix)
        for (key, entry) in sdn.entries {
            let network = lengths.lazy.compactMap { length in
                CIDR(key.address, prefixLength: length).flatMap { byPrefix[$0] }?
                    .first { $0.zone == key.zone }
            }.first
            guard let network, !network.gateways.contains(key.address) else { continue }
            let address = ScopedAddress(key.address, in: network.routingDomain)
            addresses.insert(EntryID(site: site, key: key), at: address)
            if entry.vmid != nil, zonesWithoutDHCP.contains(key.zone) {
                unmanaged.insert(EntryID(site: site, key: key), at: address)
            }
        }
    }
}
