/// Where two naming policies can give guests different names.
package struct NamingChange: Sendable {
    /// The networks whose guests may be named differently, by the addresses that they have.
    package let pools: Set<ClaimPool>
    /// The zones, mapped domains and reserved names that came, went or have other rules. Outside of
    /// `pools`, they only concern guests that mention them.
    package let domains: Set<DomainName>

    /// `nil` if any guest may be named differently.
    package init?(from old: NamingPolicy, to new: NamingPolicy) {
        guard old.withoutPlaces == new.withoutPlaces else { return nil }
        let domains = Set(old.zones).symmetricDifference(new.zones)
            .union(old.reservedNames.symmetricDifference(new.reservedNames))
            .union(old.serviceRecordNames.symmetricDifference(new.serviceRecordNames))
            .union(old.rulesByDomain.keys(differentFrom: new.rulesByDomain))
        let inDomains = (old.mappings + new.mappings).filter { mapping in
            ([mapping.domain] + mapping.serviceRecords.values).contains { name in
                domains.contains(where: name.isAtOrBelow)
            }
        }
        let published = old.rulesByPool.keys(differentFrom: new.rulesByPool)
            .union(Set(old.unnamed).symmetricDifference(new.unnamed).map(\.pool))
            .union(inDomains.flatMap(\.pools))
        let seen = published.flatMap { pool in
            new.selection.translations
                .filter { pool.overlaps(ClaimPool($0.published, in: pool.routingDomain)) }
                .map { ClaimPool($0.seen, in: pool.routingDomain) }
        }
        self.domains = domains
        pools = published.union(seen)
    }

    /// Whether a guest's name, host name, notes or overrides could lead to a name in one of the
    /// `domains`. They would have to contain its first label. Only the part before a hyphen is
    /// looked for, since a name with dots may get hyphens in their place.
    package func isMentioned(by guest: Guest) -> Bool {
        let notes = guest.settings
        let overrides = guest.overrides
        return domains.contains { domain in
            let label = domain.wire[1...].prefix(Int(domain.wire[0]))
            let start = label.prefix { $0 != UInt8(ascii: "-") }
            let isIn = { (text: String?) in text?.contains(inAnyCase: start) ?? false }
            return isIn(guest.name) || isIn(guest.hostName) || isIn(notes.name)
                || isIn(notes.service) || isIn(overrides.name)
                || notes.aliases.contains(where: isIn) || overrides.aliases.contains(where: isIn)
                || notes.mapping.contains { isIn($0.domain.description) }
        }
    }
}

extension String {
    fileprivate func contains(inAnyCase lowercase: ArraySlice<UInt8>) -> Bool {
        utf8.indices.contains { place in
            utf8[place...].starts(with: lowercase) { $0.asciiLowercased == $1 }
        }
    }
}

extension NamingPolicy {
    /// The rules that apply everywhere.
    fileprivate var withoutPlaces: NamingPolicy {
        var rest = self
        rest.zones = []
        rest.mappings = []
        rest.unnamed = []
        rest.reservedNames = []
        return rest
    }

    fileprivate var serviceRecordNames: Set<DomainName> {
        Set(mappings.flatMap(\.serviceRecords.values))
    }

    /// The mappings of each domain in their order, without their networks.
    fileprivate var rulesByDomain: [DomainName: [Mapping]] {
        Dictionary(grouping: mappings.map(\.withoutNetworks), by: \.domain)
    }

    /// The mappings of each network in their order, without their networks.
    fileprivate var rulesByPool: [ClaimPool: [Mapping]] {
        mappings.reduce(into: [:]) { rules, mapping in
            let rule = mapping.withoutNetworks
            for pool in mapping.pools { rules[pool, default: []].append(rule) }
        }
    }
}

extension NamingPolicy.Mapping {
    fileprivate var pools: [ClaimPool] { networks.map { ClaimPool($0, in: routingDomain) } }

    fileprivate var withoutNetworks: Self {
        var rest = self
        rest.networks = []
        return rest
    }
}

extension NamingPolicy.UnnamedNetwork {
    fileprivate var pool: ClaimPool { ClaimPool(prefix, in: routingDomain) }
}

extension Dictionary where Value: Equatable {
    /// The keys that only one of two dictionaries has, or that have different values.
    package func keys(differentFrom other: Self) -> Set<Key> {
        Set(keys).union(other.keys).filter { self[$0] != other[$0] }
    }
}
