package import Inventory
import Zones

/// What commands have said of a network: a declaration, or an amendment of one that is known
/// otherwise.
package struct AddedNetwork: Hashable, Sendable {
    /// Which names its guests get.
    package enum Names: Hashable, Sendable {
        /// The names that the file's mappings give the guests, if any.
        case unspecified
        case inDomain(DomainName)
        /// None, on purpose.
        case leftOut
    }

    /// The network's values. It has a name, unless it only amends a network known otherwise.
    package var network: Network
    package var names: Names
    /// The network's prefix before a command gave it another domain or prefix. If set, the command
    /// overrides a mapping in the file that has no further rules (`hasOnlyDefaults`). If `nil`, the
    /// file's mapping wins.
    package var replacedPrefix: CIDR?
    /// Whether another pipam gives out addresses there too, as after `site leave`. No address is
    /// chosen in it then until it has a range.
    package var isShared = false

    package init(_ network: Network, names: Names = .unspecified) {
        self.network = network
        self.names = names
    }

    /// What commands call it, and what it is stored under.
    package var name: String { network.name ?? "\(network.pool)" }

    /// Whether the two networks have the same name or the same addresses.
    package func clashes(with other: Network) -> Bool {
        network.name != nil && other.name == network.name || other.pool == network.pool
    }
}

/// Adds, changes or removes a network.
package struct NetworkChange: Hashable, Sendable {
    /// The network as the caller saw it; `nil` to add one.
    package let former: AddedNetwork?
    /// The network after the change; `nil` to remove it.
    package let new: AddedNetwork?

    package init(from former: AddedNetwork?, to new: AddedNetwork?) {
        self.former = former
        self.new = new
    }

    package var name: String { (new ?? former)?.name ?? "" }

    /// Whether the change is about this network, under its old or its new name. These differ when
    /// an unnamed network gets a name or another prefix.
    func concerns(_ added: AddedNetwork) -> Bool { [former?.name, new?.name].contains(added.name) }
}

extension ClusterSettings {
    /// The settings as the file has them.
    package var filePart: ClusterSettings {
        var file = self
        file.addedNetworks = []
        file.naming.sites = [:]
        return file
    }

    /// The settings that would be in force with another file, without the rules that are each
    /// site's own, and with their lists in one order.
    package func shared(under file: ClusterSettings) -> ClusterSettings {
        var file = file
        file.addedNetworks = addedNetworks
        var shared = file.withAddedNetworksMerged
        shared.naming.filter = GuestFilter()
        shared.naming.selection.skipped = []
        shared.naming.withdrawsStopped = false
        shared.naming.usesHostNames = false
        shared.naming.zones.sort()
        shared.reverseNetworks = Set(shared.reverseNetworks).sorted()
        shared.naming.mappings = shared.naming.mappings.map { mapping in
            var plain = mapping
            plain.networks.sort()
            plain.trustsAll = false
            plain.trustedPools = []
            plain.trustedTags = []
            // A public domain's filter is for the guests of all sites.
            if !plain.isPublic { plain.filter = GuestFilter() }
            return plain
        }
        return shared
    }

    /// The network that a change is about, as these settings have it.
    package func addedNetwork(changedBy change: NetworkChange) -> AddedNetwork? {
        addedNetworks.first(where: change.concerns)
    }

    /// The settings with a change of the added networks.
    func applying(_ change: NetworkChange) -> ClusterSettings {
        var changed = self
        changed.addedNetworks.removeAll { added in
            change.concerns(added) || change.new?.clashes(with: added.network) ?? false
        }
        changed.addedNetworks = (changed.addedNetworks + [change.new].compactMap(\.self))
            .sorted { $0.name < $1.name }
        return changed
    }

    /// The mapping of the file that has this very network.
    package func mapping(of pool: ClaimPool) -> NamingPolicy.Mapping? {
        naming.mappings.first { $0.has(pool) }
    }

    /// The file's settings merged with the networks that commands added. For a network in both, the
    /// file wins, except as `AddedNetwork.replacedPrefix` says. `ConfiguredNetworks` merges the
    /// values of amendments.
    package var withAddedNetworksMerged: ClusterSettings {
        guard !addedNetworks.isEmpty else { return self }
        var merged = self
        merged.firstZone = firstZone ?? naming.zones.first
        let listsReverseZones =
            Set(reverseNetworks) != Set(naming.mappings.filter(\.hasReverse).flatMap(\.networks))
        let overridden = Set(
            addedNetworks.flatMap(\.replacedPools).filter {
                mapping(of: $0)?.hasOnlyDefaults == true
            })
        merged.naming.unmap(overridden)
        for added in addedNetworks {
            let network = added.network
            if !network.isAmendment, !networks.contains(where: added.clashes) {
                merged.networks.append(network)
            }
            let former = added.replacedPools.filter(overridden.contains).compactMap(mapping).first
            let inherited = former.map { AddedNetwork.Names.inDomain($0.domain) } ?? .unspecified
            switch added.names == .unspecified ? inherited : added.names {
            case .inDomain(let domain) where overridden.contains(network.pool):
                _ = merged.naming.map(network, to: domain)
            case .inDomain(let domain) where mapping(of: network.pool) == nil:
                let hasReverse = merged.naming.map(network, to: domain)
                if hasReverse, !listsReverseZones { merged.reverseNetworks.append(network.prefix) }
            case .leftOut:
                merged.naming.unnamed.append(
                    .init(
                        name: added.name, prefix: network.prefix,
                        routingDomain: network.routingDomain))
            case .inDomain, .unspecified: break
            }
        }
        merged.networks.sort { $0.pool < $1.pool }
        merged.extendViews(by: merged.naming.zones.filter { !naming.zones.contains($0) })
        return merged
    }
}

extension AddedNetwork {
    /// The network's original prefix, which identifies an amendment after a rename or resize.
    var originalPool: ClaimPool { replacedPools.last ?? network.pool }

    /// Creates an empty amendment: a set of overrides for a network that no command declared.
    package init(amending pool: ClaimPool) {
        self.init(Network(pool.subnet, in: pool.routingDomain))
        network.isAmendment = true
    }

    /// The current and former prefixes that this network takes out of the file's plain mappings.
    package var replacedPools: [ClaimPool] {
        replacedPrefix.map { [network.pool, ClaimPool($0, in: network.routingDomain)] } ?? []
    }
}

extension NamingPolicy.Mapping {
    /// The configuration keys of the rules, such as trust and filters, that are not at their
    /// defaults.
    package var ruleKeys: [String] {
        let isDefault: KeyValuePairs = [
            "trust": !trustsAll, "trusted_pools": trustedPools.isEmpty,
            "trusted_tags": trustedTags.isEmpty, "only_tags": filter.onlyTags.isEmpty,
            "only_pools": filter.onlyPools.isEmpty, "skip_tags": filter.skippedTags.isEmpty,
            "skip_pools": filter.skippedPools.isEmpty, "services": services.isEmpty,
            "service_record": serviceRecords.isEmpty, "public": !isPublic,
            "reverse": hasReverse == (routingDomain == .global),
        ]
        return isDefault.filter { !$0.value }.map(\.key)
    }

    /// Whether the mapping has only a domain and networks, as `setup` writes it. A network then
    /// loses no rule by leaving it.
    package var hasOnlyDefaults: Bool { ruleKeys.isEmpty }

    fileprivate func has(_ pool: ClaimPool) -> Bool {
        routingDomain == pool.routingDomain && networks.contains(pool.subnet)
    }
}

extension NamingPolicy {
    /// Takes networks out of their mappings. The zones stay, since they may have own records.
    fileprivate mutating func unmap(_ pools: Set<ClaimPool>) {
        mappings = mappings.compactMap { mapping in
            var rest = mapping
            rest.networks.removeAll { pools.contains(ClaimPool($0, in: mapping.routingDomain)) }
            return rest.networks.isEmpty && !mapping.networks.isEmpty ? nil : rest
        }
    }

    /// Gives the guests of a network names in a domain, which gets a zone unless one holds it.
    /// Returns whether they get reverse names too.
    fileprivate mutating func map(_ network: Network, to domain: DomainName) -> Bool {
        if zone(of: domain) == nil {
            // A label that is reserved in every zone is so in this one too.
            let labels = reservedNames.compactMap { $0.labels.first }.filter { label in
                zones.allSatisfy {
                    DomainName(label: label, in: $0).map(reservedNames.contains) ?? false
                }
            }
            reservedNames.formUnion(labels.compactMap { DomainName(label: $0, in: domain) })
            zones = (zones + [domain]).sorted()
        }
        let index = mappings.firstIndex {
            $0.domain == domain && $0.routingDomain == network.routingDomain
        }
        if let index {
            mappings[index].networks.append(network.prefix)
            return mappings[index].hasReverse
        }
        var mapping =
            mappings.first { $0.domain == domain } ?? Mapping(domain: domain, networks: [])
        mapping.networks = [network.prefix]
        mapping.routingDomain = network.routingDomain
        mapping.serviceRecords = [:]
        mapping.hasReverse = network.routingDomain == .global
        mappings.append(mapping)
        return mapping.hasReverse
    }
}
