package import Inventory
import Zones

/// A network that the operator added by command.
package struct AddedNetwork: Hashable, Sendable {
    /// Which names its guests get.
    package enum Names: Hashable, Sendable {
        /// The names that the file's mappings give the guests, if any.
        case unsaid
        case inDomain(DomainName)
        /// None, on purpose.
        case leftOut
    }

    /// The added network, which always has a name.
    package var network: Network
    package var names: Names

    package init(_ network: Network, names: Names = .unsaid) {
        self.network = network
        self.names = names
    }

    package var name: String { network.name ?? "" }

    /// Whether the two networks have the same name or the same addresses.
    package func clashes(with other: Network) -> Bool {
        other.name == network.name || other.pool == network.pool
    }
}

/// Adds, changes or removes a network. From level 4 on.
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
}

extension ClusterSettings {
    /// The settings as the file has them.
    package var withoutAddedNetworks: ClusterSettings {
        var file = self
        file.addedNetworks = []
        return file
    }

    /// The network that was added under this name.
    package func addedNetwork(named name: String) -> AddedNetwork? {
        addedNetworks.first { $0.name == name }
    }

    /// The settings with a change of the added networks.
    func applying(_ change: NetworkChange) -> ClusterSettings {
        var changed = self
        changed.addedNetworks.removeAll { added in
            added.name == change.name || change.new?.clashes(with: added.network) ?? false
        }
        changed.addedNetworks = (changed.addedNetworks + [change.new].compactMap(\.self))
            .sorted { $0.name < $1.name }
        return changed
    }

    /// The mapping of the file that has this very network.
    package func mapping(of network: Network) -> NamingPolicy.Mapping? {
        naming.mappings.first {
            $0.routingDomain == network.routingDomain && $0.networks.contains(network.prefix)
        }
    }

    /// The settings as if the added networks stood in the file. Where the file says something of
    /// the same network, that goes first.
    package var joined: ClusterSettings {
        guard !addedNetworks.isEmpty else { return self }
        var joined = self
        joined.firstZone = firstZone ?? naming.zones.first
        let listsReverseZones =
            Set(reverseNetworks) != Set(naming.mappings.filter(\.hasReverse).flatMap(\.networks))
        for added in addedNetworks {
            let network = added.network
            if !networks.contains(where: added.clashes) { joined.networks.append(network) }
            switch added.names {
            case .inDomain(let domain) where mapping(of: network) == nil:
                let hasReverse = joined.naming.map(network, to: domain)
                if hasReverse, !listsReverseZones { joined.reverseNetworks.append(network.prefix) }
            case .leftOut:
                joined.naming.unnamed.append(
                    .init(
                        name: added.name, prefix: network.prefix,
                        routingDomain: network.routingDomain))
            case .inDomain, .unsaid: break
            }
        }
        joined.networks.sort { $0.pool < $1.pool }
        joined.extendViews(by: joined.naming.zones.filter { !naming.zones.contains($0) })
        return joined
    }
}

extension NamingPolicy {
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
        let place = mappings.firstIndex {
            $0.domain == domain && $0.routingDomain == network.routingDomain
        }
        if let place {
            mappings[place].networks.append(network.prefix)
            return mappings[place].hasReverse
        }
        var mapping =
            mappings.first { $0.domain == domain } ?? Mapping(domain: domain, networks: [])
        (mapping.networks, mapping.routingDomain) = ([network.prefix], network.routingDomain)
        mapping.serviceRecords = [:]
        mapping.hasReverse = network.routingDomain == .global
        mappings.append(mapping)
        return mapping.hasReverse
    }
}
