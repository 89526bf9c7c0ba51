package import Inventory

/// A network with everything that is known of it, and the origin of each value.
package struct KnownNetwork: Hashable, Sendable {
    /// Where a value comes from, in order of precedence.
    package enum Origin: CaseIterable, Sendable {
        /// A `[network]` section of the settings file.
        case section
        case command
        /// `smart_proxy.networks` of this host.
        case foreman
        case sdn
        case mapping
        /// Hosts, guests or claims show it.
        case seen
    }

    /// A bridge and VLAN that guests attach to.
    package typealias Port = LinkPrefix.Link

    package internal(set) var network: Network
    /// The origin of each field of `network` that has a value.
    package internal(set) var origins: [NetworkField: Origin] = [:]
    /// The names that its guests get.
    package internal(set) var names = AddedNetwork.Names.unspecified
    /// Who has decided `names`; `nil` if nobody has.
    package internal(set) var namesOrigin: Origin?
    /// The mapping of the file that it lies in, even if a command has given it other names.
    package internal(set) var mapping: NamingPolicy.Mapping?
    /// What `network add` or `network set` has stored for the network, if anything.
    package internal(set) var command: AddedNetwork?
    /// A section, `network add` or `smart_proxy.networks` declares it. `network set` does not.
    package internal(set) var isDeclared = false
    /// Proxmox's SDN has it as a subnet.
    package internal(set) var isSDNSubnet = false
    /// Whether guests get names in all or part of it.
    package internal(set) var isMapped = false
    /// Whether this very prefix was given a domain.
    package internal(set) var hasOwnDomain = false
    /// The bridges and VLANs that it was declared or seen on.
    package internal(set) var ports: Set<Port> = []
    /// Whether `ports` counts as complete: it is based on more than VMs' traffic and trunk ports.
    package internal(set) var hasKnownPorts = false
    /// The addresses that claims skip, since a router that nobody has named may have one.
    package internal(set) var likelyGateways: [IPAddress] = []
    /// The sighting of the network that is the best template for a new guest's NIC settings.
    var nicTemplate: NetworkSighting?
    /// The ports whose bridge or vnet adds the VLAN itself.
    var untaggedPorts: Set<Port> = []

    /// `ports`, or else the one on which its guests are with another mask.
    package var guestPorts: Set<Port> {
        ports.isEmpty ? Set([nicTemplate?.port].compactMap(\.self)) : ports
    }

    /// Whether a new guest's NIC is modelled on another guest's, and not on a host's link.
    package var isTemplateFromGuest: Bool { nicTemplate.map { $0.source != .host } ?? false }

    /// Where the network itself comes from.
    package var source: Origin { origins[.prefix] ?? .seen }

    /// The domain of its guests' names, without the final dot.
    package var domain: String? {
        if case .inDomain(let domain) = names { domain.undotted } else { nil }
    }

    /// Whether the operator has set the prefix length. A mapping's may differ from the subnet's.
    package var hasConfiguredPrefix: Bool { isDeclared || source == .command }

    /// The network with only the values of some origins.
    package func values(from wanted: Set<Origin>) -> Network {
        var part = Network(network.prefix, in: network.routingDomain)
        for (field, origin) in origins where wanted.contains(origin) {
            part.copy(field, from: network)
        }
        return part
    }

    /// The bridge on which a port's frames have no tag. For a tag on a bridge that is not VLAN
    /// aware, Proxmox makes one such as vmbr0v30.
    package func untaggedBridge(of port: Port) -> String {
        guard let vlan = port.vlan, !untaggedPorts.contains(port) else { return port.bridge }
        return "\(port.bridge)v\(vlan.number)"
    }

    /// Fills the fields that are still unset from `other`, and records their origin.
    mutating func fill(from other: Network, _ origin: Origin) {
        for field in network.fill(from: other) { origins[field] = origin }
    }
}

extension [KnownNetwork] {
    /// Of the networks around an address, those that decide its prefix length.
    package var authoritativeForPrefix: Self {
        contains(where: \.hasConfiguredPrefix) ? filter(\.hasConfiguredPrefix) : self
    }

    package var narrowest: KnownNetwork? {
        self.max { $0.network.prefix.prefixLength < $1.network.prefix.prefixLength }
    }
}

extension CIDR {
    /// Whether the prefix is small enough for a single link: at most a /16, or a /64 in IPv6.
    package var fitsOneLink: Bool { prefixLength >= (network.isIPv4 ? 16 : 64) }
}
