package import Inventory
package import Planning
package import Zones

/// The settings that decide names and zones: the same on every node, since every node must derive
/// the same zones from them.
package struct ClusterSettings: Hashable, Sendable {
    /// Which names there are and who may have them.
    package var naming = NamingPolicy()
    /// The settings of the zones that do not follow from the others here; `resolvedZones` adds the
    /// rest.
    package var zones = ZoneSettings()
    /// The zone that the file names first; `nil` if `naming.zones` begins with it.
    package var firstZone: DomainName?
    /// The networks that reverse zones are made for.
    package var reverseNetworks: [CIDR] = []
    /// IPv4 networks smaller than a /24 have a reverse zone of their own (RFC 2317).
    package var isClassless = false
    /// The classless reverse zones whose names are given, sorted. From level 9 on.
    package var classlessZones: [ReverseZone] = []
    /// How long a guest keeps its records after it was proven to be destroyed.
    package var graceSeconds: UInt64 = 600
    /// The providers that the zones are written to, by name ("powerdns").
    package var providers: [String: ProviderSettings] = [:]
    /// The IPAM servers that guests are documented at, by name ("netbox").
    package var ipamServers: [String: ProviderSettings] = [:]
    /// How much may be removed and changed within an hour, in each zone here and at a provider.
    package var brake = Brake()
    /// The networks that the operator declared, sorted.
    package var networks: [Network] = []
    /// Whether addresses can be claimed only in the declared `networks`.
    package var restrictsClaims = false
    /// The networks that commands added, sorted by name. No file has any.
    package internal(set) var addedNetworks: [AddedNetwork] = []

    package init() {}

    /// The names of all providers and IPAM servers.
    package var providerNames: Set<String> { Set(providers.keys).union(ipamServers.keys) }

    /// The complete settings of the zones.
    ///
    /// Throws if the reverse networks cannot be served as zones.
    package func resolvedZones(
        by rules: DerivationRules = .latest
    ) throws(ReverseZoneError) -> ZoneSettings {
        var resolved = zones
        resolved.rules = rules
        resolved.forward = naming.zones
        resolved.reverse = try ReverseZone.covering(
            reverseNetworks, isClassless: isClassless,
            named: rules.namesClasslessZones ? classlessZones : [])
        resolved.reservedNames = rules.guardsDiscoveryNames ? naming.reservedNames : []
        resolved.brake = brake
        resolved.isForProviders = !providers.isEmpty
        // Our zones have the hosts if no provider gets them from there. One with a view gets them
        // only if the view includes name servers.
        resolved.publishesHosts =
            providers.allSatisfy { $0.value.view.map { !$0.hasNameServers } ?? false }
            || zones.nameServers.isEmpty
        return resolved
    }
}
