import ClusterState
import Control
import Inventory

/// Decides what becomes of a joining site's networks. Equal prefixes are one network unless the
/// owner says otherwise, since taking one network for two would give an address twice.
struct JoiningNetworks {
    /// The networks that get a domain.
    private(set) var changes: [NetworkChange] = []
    /// The prefixes that another site has too.
    private(set) var common: [CommonPrefix] = []
    /// The bridges and VLANs that get the site's routing domain, sorted.
    private(set) var separatePorts: [String] = []
    private let site: SiteID

    init(
        _ application: SiteApplication, as site: SiteID, beside home: SiteID,
        in state: ReplicatedState
    )
        throws(ControlError)
    {
        self.site = site
        separatePorts = try Self.ports(separatedBy: application)
        for network in application.networks {
            guard let prefix = CIDR(network.evidence.prefix),
                let given = RoutingDomain(network.routingDomain)
            else { continue }
            // A bridge is in one routing domain with all its prefixes.
            let isSeparate =
                given == .global && network.evidence.ports.contains(where: separatePorts.contains)
            let asGiven = ClaimPool(prefix, in: given)
            if let other = state.sites.all.first(where: {
                $0 != site && state.pools(at: $0).contains(asGiven)
            }) {
                let theirs = NetworkEvidence(of: asGiven, at: other, in: state)
                let doubt = network.evidence.doubt(
                    at: site, about: theirs, at: other == .lone ? home : other)
                common.append(
                    CommonPrefix(prefix: "\(prefix)", doubt: doubt, isSeparate: isSeparate))
            }
            guard let own = Self.domain(of: network, prefix, in: application) else { continue }
            // A mapping around a separate network does not reach into its routing domain.
            guard network.domain != nil || isSeparate else { continue }
            let isMain =
                "\(own)" == application.mainDomain
                && !state.settings.naming.mappings.contains { $0.domain == own }
            give(
                isSeparate ? ClaimPool(prefix, in: site.routingDomain) : asGiven,
                isMain ? state.mainDomain ?? own : own, in: state)
        }
    }

    private static func ports(separatedBy application: SiteApplication) throws(ControlError)
        -> [String]
    {
        var ports: Set<String> = []
        for text in application.separate {
            let network = application.networks.first {
                CIDR(text)?.description == $0.evidence.prefix
            }
            guard let found = network?.evidence.ports, !found.isEmpty else {
                let known = application.networks.filter { !$0.evidence.ports.isEmpty }.map(
                    \.evidence.prefix)
                throw .invalid(
                    "no host or guest here is in a network \(text)",
                    remedy:
                        """
                        give --separate one of these: \
                        \(known.prefix(SiteJoinAnswer.listLimit).joined(separator: " "))
                        """
                )
            }
            ports.formUnion(found)
        }
        return ports.sorted()
    }

    /// The domain that the site gives a network, or a larger one around it.
    private static func domain(
        of network: SiteApplication.Network, _ prefix: CIDR, in application: SiteApplication
    )
        -> DomainName?
    {
        let around = application.networks.last {
            $0.domain != nil && $0.routingDomain == network.routingDomain
                && CIDR($0.evidence.prefix)?.contains(prefix) == true
        }
        return (network.domain ?? around?.domain).flatMap { DomainName($0) }
    }

    /// A network has one domain, so what home has decided for it stays.
    private mutating func give(_ pool: ClaimPool, _ domain: DomainName, in state: ReplicatedState) {
        let known = state.networks.configured(pool)
        let isCovered = state.settings.naming.mappings.contains { mapping in
            mapping.routingDomain == pool.routingDomain
                && mapping.networks.contains { $0.contains(pool.subnet) }
        }
        guard !isCovered, known.names != .leftOut else { return }
        var new = known.command ?? AddedNetwork(amending: pool)
        new.names = .inDomain(domain)
        changes.append(NetworkChange(from: known.command, to: new))
    }

    /// The guest as its host will report it from now on.
    func placed(_ report: GuestReport) -> GuestReport {
        let domains = Dictionary(
            uniqueKeysWithValues: separatePorts.map { ($0, site.routingDomain) })
        var report = report
        for (place, nic) in report.guest.interfaces.enumerated() where nic.routingDomain == .global
        {
            report.guest.interfaces[place].routingDomain = domains.of(
                nic.bridge, vlan: nic.vlan, zone: nil)
        }
        return report
    }
}
