import ClusterState
import Control
import Inventory
import StateStorage

extension ClaimPool {
    /// Finds the network that a request names by its prefix or its name.
    init(_ text: String, _ domain: String?, in state: ReplicatedState) throws(ControlError) {
        let routingDomain = try domain.map(RoutingDomain.checked)
        if let prefix = CIDR(text) {
            self = routingDomain.map { ClaimPool(prefix, in: $0) } ?? state.pool(meantBy: prefix)
            return
        }
        guard let pool = state.networks.pool(named: text),
            (routingDomain ?? pool.routingDomain) == pool.routingDomain
        else {
            throw .notFound(
                "no network is named \(text)",
                remedy: commandHint(
                    "pipamctl network list shows the names; pipamctl network add declares one"))
        }
        self = pool
    }
}

extension ControlStore {
    /// The network with this prefix or name.
    func pool(_ text: String, _ domain: String?) async throws(ControlError) -> ClaimPool {
        try await read { state throws(ControlError) in try ClaimPool(text, domain, in: state) }
    }

    /// The network in which a site's guest gets an address. That is the site's own, if it uses the
    /// prefix for another network than the other sites.
    func pool(_ text: String, _ domain: String?, at site: SiteID) async throws(ControlError)
        -> ClaimPool
    {
        if text == Site.unnamed, await read({ $0.networks.defaultPool(at: site) }) == nil {
            throw .invalid(
                "\(site) has no default network", remedy: "name one of pipamctl network list")
        }
        // The site's scripts go on using the name that its network had before it joined.
        let routingDomain = try domain.map(RoutingDomain.checked)
        if let former = await read({ $0.sites[site].networkNames[text] }),
            routingDomain == nil || routingDomain == former.routingDomain
        {
            guard await read({ $0.networks.isNamedOrDeclared(former) }) else {
                throw .notFound(
                    "at \(site), \(text) means the network \(former.subnet), which was removed",
                    remedy: "add that network again, or give the prefix of another one")
            }
            return former
        }
        let named = try await pool(text, domain)
        guard let own = await read({ $0.separatePool(for: named, at: site) }) else {
            return named
        }
        guard CIDR(text) != nil, domain == nil else {
            throw .conflict(
                "\(text) is not the network that \(site) has at \(named.subnet)",
                remedy: "give \(named.subnet) alone for that one, or ask a host of the other site")
        }
        return own
    }

    /// The network that a filter names. Throws if that, or the filter's site, does not exist.
    func pool(of filter: ListFilter) async throws(ControlError) -> ClaimPool? {
        _ = try await site(named: filter.site)
        guard let text = filter.network else { return nil }
        return try await pool(text, nil)
    }
}

extension RoutingDomain {
    /// Parses the routing domain of a request.
    static func checked(_ text: String) throws(ControlError) -> RoutingDomain {
        guard let domain = RoutingDomain(spelled: text) else {
            throw .invalid(
                "routing_domain: \"\(text)\" is not a valid name",
                remedy: "give a name of 1 to 64 characters")
        }
        return domain
    }
}
