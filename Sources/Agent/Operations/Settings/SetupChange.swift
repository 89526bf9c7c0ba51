import ClusterState
import Control
import Inventory
import Zones

/// Tells what `pipamctl setup` was asked for from all else in which its file differs from the
/// settings in force.
///
/// It goes by the request, and not by what the file had before, so that a run which finds its
/// change written already can finish it.
struct SetupChange {
    /// The settings of the file.
    let wanted: ClusterSettings
    /// The settings of the file, without what setup was asked for.
    private(set) var others: ClusterSettings
    /// Set if setup's domain replaces another.
    private(set) var renaming: (former: DomainName, new: DomainName)?
    /// The providers whose lists of zones leave out setup's domain; `nil` if there are none.
    private(set) var providersWithoutDomain: [String]?
    private let present: ClusterSettings

    /// - Parameter initialZone: the zone that hosts have until the first domain replaces it.
    init(
        _ draft: SetupDraft, from present: ClusterSettings, to wanted: ClusterSettings,
        initialZone: DomainName?
    ) {
        self.present = present
        self.wanted = wanted
        others = wanted
        guard let domain = DomainName(draft.domain), let chosen = wanted.mapping(of: domain)
        else { return }
        let without = wanted.providers.filter {
            $0.value.view?.leavesOut(domain, with: chosen.networks) == true
        }
        providersWithoutDomain = without.isEmpty ? nil : without.keys.sorted()
        if present.naming.mappings.isEmpty {
            others.naming.mappings.removeAll { $0 == chosen }
            if let initialZone { restoreZone(of: initialZone) }
            return
        }
        if present.mapping(of: domain) == nil {
            guard draft.choosesDomain else { return }
            if let former = predecessor(of: chosen) { restore(former, for: domain) }
        }
        if draft.choosesNetworks { restoreNetworks(of: renaming?.former ?? domain, chosen) }
        others.naming.mappings.sort { $0.domain < $1.domain }
    }

    /// The domain that is gone from the file, and has had networks of the new mapping.
    private func predecessor(of new: NamingPolicy.Mapping) -> DomainName? {
        present.naming.mappings.first { former in
            wanted.mapping(of: former.domain) == nil && former.routingDomain == new.routingDomain
                && former.networks.contains { old in
                    new.networks.contains { $0.contains(old) || old.contains($0) }
                }
        }?.domain
    }

    private mutating func restore(_ former: DomainName, for new: DomainName) {
        renaming = (former, new)
        for place in others.naming.mappings.indices
        where others.naming.mappings[place].domain == new {
            others.naming.mappings[place].domain = former
        }
        others.naming.reservedNames.formUnion(
            wanted.naming.reservedNames.compactMap { $0.moved(from: new, to: former) })
        restoreZone(of: former)
    }

    /// Gives `domain` its present networks, and the other domains those that it takes from them.
    private mutating func restoreNetworks(of domain: DomainName, _ chosen: NamingPolicy.Mapping) {
        var mappings = others.naming.mappings
        for place in mappings.indices where mappings[place].domain == domain {
            mappings[place].networks = []
        }
        for var former in present.naming.mappings where former.routingDomain == chosen.routingDomain
        {
            let isOwn = former.domain == domain
            if !isOwn { former.networks = former.networks.filter(chosen.networks.contains) }
            guard !former.networks.isEmpty else { continue }
            let moved = former.networks.filter { !isOwn || !chosen.networks.contains($0) }
            let reverse = present.reverseNetworks.filter { part in
                moved.contains { $0.contains(part) }
            }
            others.reverseNetworks = Set(others.reverseNetworks + reverse).sorted()
            if let place = mappings.firstIndex(where: { $0.domain == former.domain }) {
                mappings[place].networks = Set(mappings[place].networks + former.networks).sorted()
                for network in moved {
                    mappings[place].serviceRecords[network] = former.serviceRecords[network]
                }
            } else {
                mappings.append(former)
            }
            restoreZone(of: former.domain)
        }
        others.naming.mappings = mappings.filter { !$0.networks.isEmpty }
    }

    private mutating func restoreZone(of domain: DomainName) {
        guard let zone = present.naming.zone(of: domain) else { return }
        others.naming.zones = Set(others.naming.zones + [zone]).sorted()
        // The short names of name servers are completed with the first zone.
        if wanted.naming.zones.first != present.naming.zones.first {
            others.zones.nameServers = present.zones.nameServers
        }
    }
}

extension ClusterSettings {
    fileprivate func mapping(of domain: DomainName) -> NamingPolicy.Mapping? {
        naming.mappings.first { $0.domain == domain }
    }
}
