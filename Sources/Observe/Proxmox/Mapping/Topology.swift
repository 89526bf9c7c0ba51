import Inventory

/// Which VLAN and which address space the interfaces of guests are in.
struct Topology {
    /// Each node's network, by the node's name, as last read.
    var networks: [String: NodeNetwork] = [:]
    /// The nodes whose networks were read too long ago to give their addresses.
    var outdatedNetworks: Set<String> = []
    var sdn = SDN()
    /// The configured routing domains (VRFs), keyed by bridge, vnet or SDN zone.
    let routingDomains: [String: RoutingDomain]

    /// The interface with its VLAN and routing domain. Its own tag wins, then that of the vnet it
    /// is attached to, then the VLAN port through which its bridge leaves the node.
    func placed(_ interface: GuestInterface, on node: String) -> GuestInterface {
        guard let bridge = interface.bridge else { return interface }
        var interface = interface
        interface.place(
            in: interface.vlan ?? sdn.vlan(ofVNet: bridge) ?? networks[node]?.uplinkVLANs[bridge])
        let zone = sdn.vnets[bridge]?.zone
        interface.routingDomain =
            routingDomains.of(bridge, vlan: interface.vlan, zone: zone)
        return interface
    }

    /// The hosts of a cluster, sorted. Each has the address that its name stands for, and those of
    /// the other family on the same interface. If Proxmox does not give the address, a host has
    /// those of the interfaces with default gateways.
    func hosts(_ status: ClusterStatus) -> [Host] {
        status.nodes.map { name, node in
            Host(name: name, addresses: addresses(of: name, known: node.address))
        }.sorted { $0.name < $1.name }
    }

    /// The hosts of which only the address of their name is certain: their interfaces were not
    /// read lately, have changes that are not applied, or are hidden from the token.
    func partlySeenHosts(_ status: ClusterStatus) -> Set<String> {
        let hosts = status.nodes.filter { name, node in
            guard let network = liveNetwork(of: name) else { return true }
            guard let known = node.address else { return network.gatewayAddresses.isEmpty }
            return !network.addresses.values.contains { $0.contains(known) }
        }
        return Set(hosts.keys)
    }

    private func liveNetwork(of name: String) -> NodeNetwork? {
        networks[name].flatMap { $0.isStaged || outdatedNetworks.contains(name) ? nil : $0 }
    }

    private func addresses(of name: String, known: IPAddress?) -> [IPAddress] {
        let network = liveNetwork(of: name)
        guard let known else { return network?.gatewayAddresses ?? [] }
        let siblings = network?.addresses.values.first { $0.contains(known) } ?? []
        let others = siblings.filter { $0.family != known.family }
        return Set([known] + others).sorted()
    }
}
