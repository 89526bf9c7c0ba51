package import Inventory
import Records
import Zones

/// A domain whose names a provider would get, if its list of zones did not leave the domain out.
package struct UnlistedDomain: Hashable, Sendable {
    package let provider: String
    package let domain: DomainName
    /// The domain replaces one that the provider gets, or the list has none of our zones any more.
    /// Otherwise the list may be meant to be so.
    package let isLikelyMistake: Bool

    /// Those of all providers, sorted by provider and domain.
    package static func all(in state: borrowing ReplicatedState) -> [Self] {
        var all: [Self] = []
        for name in state.settings.providers.keys.sorted() { all += Self.all(at: name, in: state) }
        return all
    }

    /// Those of one provider, sorted.
    package static func all(at provider: String, in state: borrowing ReplicatedState) -> [Self] {
        guard let view = state.settings.providers[provider]?.view else { return [] }
        let listed = view.zones.filter { !$0.isReverse }
        let mappings = state.settings.naming.mappings.filter {
            view.leavesOut($0.domain, with: $0.networks)
        }
        guard !mappings.isEmpty else { return [] }
        let targets = FormerDomains(at: provider, in: state).targets
        let getsAny = state.zones.zones.keys.contains { apex in
            targets[apex] == nil
                && listed.contains { apex.isAtOrBelow($0) || $0.isAtOrBelow(apex) }
        }
        return Set(mappings.map(\.domain)).sorted().map { domain in
            Self(
                provider: provider, domain: domain,
                isLikelyMistake: !getsAny || targets.values.contains(domain))
        }
    }
}

extension ProviderView {
    /// Whether only the list of zones keeps a domain with these networks from the provider. A list
    /// of reverse zones alone is meant to keep all domains from it.
    package func leavesOut(_ domain: DomainName, with networks: [CIDR]) -> Bool {
        guard !holds(domain), !zones.allSatisfy(\.isReverse),
            mappings.isEmpty || mappings.contains(domain)
        else { return false }
        return networks.contains { network in
            published(for: network.network) != nil
                || selection.translations.contains { network.contains($0.seen) }
        }
    }
}
