import Inventory
package import Records
import Zones

// PTR records for addresses that a provider has in place of ours. Our own zones may not cover these
// addresses, so the records follow from the PTR sets of our addresses:
//
//     11.0.0.10.in-addr.arpa     PTR web1.example.com     in our zones
//     11.113.0.203.in-addr.arpa  PTR web1.example.com     where 10.0.0.11 is 203.0.113.11

extension ReplicatedState {
    /// The PTR set that a provider gets for an address: the names of all our addresses that its
    /// view translates to this one.
    func ptrSet(
        at owner: DomainName, to address: IPAddress, in view: ProviderView
    ) -> RecordSet? {
        guard view.hasPrivateAddresses || !AddressClass.isPrivate(address) else { return nil }
        let sets = view.untranslatedAddresses(of: address).compactMap { origin -> RecordSet? in
            guard let owner = zones.pointerOwner(of: origin),
                let set = zones.set(RecordSetKey(owner: owner, type: .ptr)),
                zones.isForProviders(set.key), !zones.isFixed(set.key) || view.hasNameServers
            else { return nil }
            return set
        }
        let data = sets.flatMap { filteredData(of: $0, in: view) }
        guard let first = sets.first, !data.isEmpty else { return nil }
        return RecordSet(owner: owner, type: .ptr, ttlSeconds: first.ttlSeconds, data: data)
    }

    /// The PTR set that a provider gets at a name where our own zones have nothing.
    func translatedPTRSet(_ key: RecordSetKey, in view: ProviderView?) -> RecordSet? {
        guard let view, key.type == .ptr, view.isInTranslatedNetwork(key.owner, by: rules),
            let address = IPAddress(reverseName: key.owner, by: rules),
            ptrOwner(of: address, in: view) == key.owner
        else { return nil }
        return ptrSet(at: key.owner, to: address, in: view)
    }

    /// The key under which a provider gets one of our PTR sets after address translation; `nil` if
    /// the address is not translated, or the provider does not get it.
    func translatedKey(of key: RecordSetKey, in view: ProviderView?) -> RecordSetKey? {
        guard let view, key.type == .ptr, !view.selection.translations.isEmpty,
            let address = IPAddress(reverseName: key.owner, by: rules),
            let published = view.published(for: address), published != address
        else { return nil }
        return ptrOwner(of: published, in: view).map { RecordSetKey(owner: $0, type: .ptr) }
    }

    /// The owner of an address's PTR record: in our own zones if the provider gets it there, else
    /// in the provider's.
    private func ptrOwner(of address: IPAddress, in view: ProviderView) -> DomainName? {
        if let owner = zones.pointerOwner(of: address), view.holds(owner) { return owner }
        return view.ptrOwner(of: address, by: rules)
    }

    /// Whether a record set may be skipped if the provider has no zone for it: true for the PTR set
    /// of a translated address, if the provider's view lists no zones.
    package func isOptional(_ key: RecordSetKey, at provider: String) -> Bool {
        key.type == .ptr && !zones.holds(key.owner)
            && settings.providers[provider]?.view?.zones.isEmpty ?? true
    }

    /// The translated PTR sets of each provider whose view these new settings change, by provider.
    func translatedPTRKeys(affectedBy providers: [String: ProviderSettings]) -> [String:
        [RecordSetKey]]
    {
        settings.providers.filter { name, provider in
            provider.view?.selection.translations.isEmpty == false
                && provider.view != providers[name]?.view
        }.mapValues { provider in
            zones.contents.compactMap { translatedKey(of: $0.key, in: provider.view) }
        }
    }

    /// Marks the PTR sets of a former view as pending, so that they are removed. They stay in zones
    /// that the provider no longer gets.
    mutating func markFormerPTRsPending(_ keysByProvider: [String: [RecordSetKey]]) {
        for (name, keys) in keysByProvider.sorted(by: { $0.key < $1.key }) {
            let view = settings.providers[name]?.view
            for key in keys where view?.holds(key.owner) ?? true {
                providers[name]?.markPending(key, since: index)
            }
        }
    }
}
