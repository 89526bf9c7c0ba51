import Inventory
import Records
import Zones

// PTR records for addresses that a provider has in place of ours.

extension ProviderView {
    /// Whether a reverse name lies in a network that this view translates addresses into.
    func isInTranslatedNetwork(_ name: DomainName, by rules: DerivationRules) -> Bool {
        guard !selection.translations.isEmpty, let address = IPAddress(reverseName: name, by: rules)
        else {
            return false
        }
        return selection.translations.contains { $0.published.contains(address) }
    }

    /// Whether a reverse zone may hold PTR records of this view's translated addresses.
    func hasTranslations(in zone: DomainName, by rules: DerivationRules) -> Bool {
        if rules.namesClasslessZones, let block = ClasslessName(zone)?.block {
            return selection.translations.contains {
                $0.published.contains(block) || block.contains($0.published)
            }
        }
        let isIPv4 = zone.isAtOrBelow(.inAddrArpa)
        guard isIPv4 || zone.isAtOrBelow(.ip6Arpa) else { return false }
        // The reverse name of the zone's first address; a classless zone has one more label.
        let isClassless = zone.labels.first?.contains(UInt8(ascii: "/")) ?? false
        var name = zone
        while name.labelCount < (isIPv4 ? (isClassless ? 7 : 6) : 34),
            let longer = DomainName(label: "0".utf8, in: name)
        {
            name = longer
        }
        return isInTranslatedNetwork(name, by: rules)
            || selection.translations.contains {
                DomainName(reverseOf: $0.published.network).isAtOrBelow(zone)
            }
    }

    /// The addresses that the provider gets as `address` after translation; may include itself.
    func untranslatedAddresses(of address: IPAddress) -> [IPAddress] {
        let seen = selection.translations.compactMap { translation in
            SelectionRules.Translation(seen: translation.published, published: translation.seen)?
                .translate(address)
        }
        return Set(seen + [address]).filter { selection.published(for: $0) == address }.sorted()
    }

    /// The owner of an address's PTR record at the provider: in a classless zone if there is one
    /// (RFC 2317 section 4). `nil` if the address lies in none of the zones.
    ///
    /// A zone whose label tells no addresses gets those of its /24 that no other zone holds.
    func ptrOwner(of address: IPAddress, by rules: DerivationRules) -> DomainName? {
        for zone in zones where zone.labels.first?.contains(UInt8(ascii: "/")) == true {
            guard ReverseZone(classless: zone)?.network.contains(address) == true,
                let octet = address.octets.last
            else { continue }
            return DomainName(label: "\(octet)".utf8, in: zone)
        }
        let named = rules.namesClasslessZones ? zones.compactMap { ClasslessName($0) } : []
        let owner = { (isRange: Bool) in
            named.filter { ($0.octets != nil) == isRange }.compactMap { $0.owner(of: address) }
                .first
        }
        let plain = DomainName(reverseOf: address)
        return owner(true) ?? (holds(plain) ? plain : owner(false))
    }
}
