package import Inventory

/// What one site knows of a network, to tell whether another site's with that prefix is the same.
package struct NetworkEvidence: Hashable, Sendable {
    /// The prefix.
    package let prefix: String
    /// The bridges and VLANs that it is on: "vmbr1", "vmbr0.20".
    package let ports: [String]
    /// Those of `ports` that lead out of no host.
    let isolatedPorts: [String]
    /// The hosts' own addresses in it.
    let hostAddresses: [String]
    /// Whether a member is reached in it.
    let hasMember: Bool
    /// The MAC addresses that were seen at its gateways.
    let routers: [String]

    /// Collects what the state knows of a network at a site.
    package init(of pool: ClaimPool, at site: SiteID, in state: ReplicatedState) {
        let networks = state.networks.at(site)
        let known = networks[pool]
        let links = networks.links.map(\.value)
        let name = { (port: KnownNetwork.Port) in
            port.bridge + (port.vlan.map { ".\($0.number)" } ?? "")
        }
        let isolated = known.guestPorts.filter { port in
            let hosts = links.filter { $0[port.bridge]?.isBridge == true }
            return !hosts.isEmpty
                && !hosts.contains { $0.links.contains { $0.master == port.bridge } }
        }
        let own =
            links.flatMap(\.links).flatMap(\.addresses).map(\.address)
            + state.hosts(at: site).flatMap(\.addresses)
        prefix = pool.subnet.description
        ports = known.guestPorts.map(name).sorted()
        isolatedPorts = isolated.map(name).sorted()
        hostAddresses = Set(own.filter(pool.subnet.contains)).sorted().map(\.description)
        hasMember = state.members(at: site).flatMap(\.addresses)
            .compactMap { IPAddress(MemberAddress($0)?.host ?? "") }.contains(
                where: pool.subnet.contains)
        routers = known.network.gateways.flatMap {
            state.deviceStore.devices.at(ScopedAddress($0, in: pool.routingDomain))
        }.map(\.mac.description).sorted()
    }

    /// Why the two may be different networks; `nil` if nothing says so. Equal routers prove
    /// nothing, since the MAC addresses of VRRP and CARP repeat.
    package func doubt(at site: SiteID, about other: NetworkEvidence, at otherSite: SiteID)
        -> String?
    {
        if let address = hostAddresses.first(where: other.hostAddresses.contains) {
            return "both have a host at \(address)"
        }
        // The members have just reached each other there.
        guard !hasMember || !other.hasMember else { return nil }
        for (evidence, site) in [(self, site), (other, otherSite)]
        where !evidence.ports.isEmpty && evidence.isolatedPorts == evidence.ports {
            return "\(evidence.ports.joined(separator: " and ")) at \(site) has no uplink"
        }
        let differ =
            !routers.isEmpty && !other.routers.isEmpty
            && Set(routers).isDisjoint(with: other.routers)
        return differ ? "their routers have different MAC addresses" : nil
    }
}
