/// What a site's own settings file says of its guests: which get names, and which may choose them.
/// A pool or a tag means nothing at another site, where anybody might make one of that name.
package struct SiteRules: Hashable, Sendable {
    /// Which guests are published at all.
    package var filter = GuestFilter()
    /// The site's own mappings. Their trust and filters apply in whichever domain their networks
    /// have now.
    package var mappings: [NamingPolicy.Mapping] = []
    /// Addresses in these networks are not published.
    package var skipped: [CIDR] = []
    /// Stopped guests lose their records.
    package var withdrawsStopped = false
    /// A VM is named by the host name that its guest agent reports.
    package var usesHostNames = false

    /// The rules of a site without settings.
    package init() {}

    /// The part of a file's policy that is about guests.
    package init(_ policy: NamingPolicy) {
        filter = policy.filter
        mappings = policy.mappings
        skipped = policy.selection.skipped
        withdrawsStopped = policy.withdrawsStopped
        usesHostNames = policy.usesHostNames
    }

    /// The site's mappings that a mapping in force stands for. Of several, those count that have
    /// one of the guest's addresses.
    fileprivate func mappings(behind joint: NamingPolicy.Mapping, for guest: Guest)
        -> [NamingPolicy.Mapping]
    {
        let behind = mappings.filter { $0.domain == joint.domain || $0.overlaps(joint) }
        guard behind.count > 1 else { return behind }
        let addresses = guest.interfaces.flatMap(\.addresses).map(\.address.address)
        let used = behind.filter { $0.networks.contains { addresses.contains(where: $0.contains) } }
        return used.isEmpty ? behind : used
    }
}

extension NamingPolicy {
    /// The rules for a site's guests: its own, or those of this policy at home.
    package func rules(at site: SiteID) -> SiteRules { sites[site] ?? SiteRules(self) }

    /// Why a guest is not published at all; `nil` if it may be.
    package func objection(to guest: Guest) -> GuestFilter.Reason? {
        (sites[guest.id.site]?.filter ?? filter).objection(to: guest)
    }

    /// Why a filter of home's settings leaves out a guest of any site; `nil` if it does not.
    package func objection(to guest: Guest, by filter: GuestFilter) -> GuestFilter.Reason? {
        filter.objection(to: guest, isForeign: sites[guest.id.site] != nil)
    }

    /// Why a guest gets no name in a mapping's domain; `nil` if it may get one.
    func objection(to guest: Guest, in mapping: Mapping) -> GuestFilter.Reason? {
        let own = sites[guest.id.site]?.mappings(behind: mapping, for: guest) ?? []
        if let reason = own.lazy.compactMap({ $0.filter.objection(to: guest) }).first {
            return reason
        }
        return own.isEmpty || mapping.isPublic ? objection(to: guest, by: mapping.filter) : nil
    }

    /// Whether a guest may choose names in a mapping's domain.
    func trusts(_ guest: Guest, in mapping: Mapping) -> Bool {
        guard let own = sites[guest.id.site] else { return mapping.trusts(guest) }
        return own.mappings(behind: mapping, for: guest).contains { former in
            guard former.trusts(guest) else { return false }
            guard former.domain != mapping.domain else { return true }
            return !mapping.isPublic
                && successors(of: former, at: guest.id.site).contains(mapping.domain)
        }
    }

    /// The domains that the networks of a site's own mapping have now, as wholes. One for a part
    /// of such a network is home's own business.
    private func successors(of former: Mapping, at site: SiteID) -> [DomainName] {
        former.networks.compactMap { prefix in
            [site.routingDomain, former.routingDomain].lazy.compactMap { domain in
                mappings.filter { $0.routingDomain == domain }
                    .flatMap { joint in
                        joint.networks.filter { $0.contains(prefix) }.map {
                            ($0.prefixLength, joint.domain)
                        }
                    }
                    .max { $0.0 < $1.0 }?.1
            }.first
        }
    }

    /// The domains that a site has given up, each with the one that its networks have now.
    package func domainMoves(at site: SiteID) -> DomainMoves {
        var moves = DomainMoves()
        for own in sites[site]?.mappings ?? []
        where mapping(holding: own.domain)?.domain != own.domain {
            moves.targets[own.domain] =
                successors(of: own, at: site).first ?? mappings.first(where: own.overlaps)?.domain
        }
        return moves
    }
}

extension NamingPolicy.Mapping {
    /// Whether the two have addresses in common. A site's network may have got a routing domain
    /// when it joined, so that is not compared.
    fileprivate func overlaps(_ other: Self) -> Bool {
        networks.contains { own in other.networks.contains { $0.contains(own) || own.contains($0) }
        }
    }
}
