import ClusterState
import Inventory
import ProviderCatalog
import ProviderDescriptors
import StateStorage

extension ClusterSettings {
    /// A warning for each DNS provider whose settings exclude a domain that an added network has
    /// got since `former`. Both settings must be as given, before added networks are merged in.
    func providerGaps(since former: ClusterSettings) -> [String] {
        guard addedNetworks != former.addedNetworks else { return [] }
        return addedNetworks.flatMap { network -> [String] in
            let before = former.addedNetworks.first { $0.clashes(with: network.network) }?.names
            guard case .inDomain(let domain) = network.names, before != network.names else {
                return []
            }
            return providers.keys.sorted().compactMap { provider in
                guard let key = key(leavingOut: domain, at: provider) else { return nil }
                var effect = "gets no"
                let mapped = former.mapping(of: network.network.pool).map {
                    AddedNetwork.Names.inDomain($0.domain)
                }
                if case .inDomain(let old) = (before == .unspecified ? nil : before) ?? mapped,
                    self.key(leavingOut: old, at: provider) == nil
                {
                    effect = "loses the"
                }
                let hasCommand =
                    key == "dns.\(provider).zones"
                    && ProviderCatalog.kind(of: provider)?.hasNamedServers != true
                let command = ": pipamctl provider add \(provider) --add-zone \(domain.undotted)"
                return
                    "\(provider) \(effect) names of network \(network.name), since \(key) leaves "
                    + "out \(domain.undotted); add it there"
                    + (hasCommand ? commandHint(command) : "")
            }
        }
    }

    /// The configuration key whose list keeps a domain from a provider; `nil` if none does.
    private func key(leavingOut domain: DomainName, at name: String) -> String? {
        let view = providers[name]?.view
        if let view, !view.mappings.isEmpty, !view.mappings.contains(domain) {
            return "dns.\(name).mappings"
        }
        guard providers[name]?.getsAddedZones != true else { return nil }
        if let view, !view.zones.isEmpty { return view.holds(domain) ? nil : "dns.\(name).zones" }
        return naming.zones.contains(where: domain.isAtOrBelow) ? nil : "dns.zones"
    }
}
