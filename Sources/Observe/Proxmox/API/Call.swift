import Inventory

/// One request to the API. All are GET requests below `/api2/json`.
enum Call: Hashable, Sendable {
    case version
    case permissions
    case resources
    case clusterStatus
    /// The settings of the datacenter.
    case options
    case network(node: String)
    case vnets
    case zones
    case subnets(vnet: String)
    /// The addresses that Proxmox's own IPAM assigned.
    case assignedAddresses
    case configuration(GuestPlace)
    /// A configuration, read only to know whether it exists.
    case presence(GuestPlace)
    /// Whether the guest's VMID is free in the whole cluster; needs no privilege.
    case vacancy(GuestPlace)
    case containerInterfaces(GuestPlace)
    case agentInterfaces(GuestPlace)
    case agentHostName(GuestPlace)

    /// The request's path and query, without `/api2/json`.
    var path: String {
        switch self {
        case .version: "/version"
        case .permissions: "/access/permissions"
        case .resources: "/cluster/resources?type=vm"
        case .clusterStatus: "/cluster/status"
        case .options: "/cluster/options"
        case .vacancy(let place): "/cluster/nextid?vmid=\(place.vmid)"
        case .network(let node): "/nodes/\(node)/network"
        case .vnets: "/cluster/sdn/vnets?running=1"
        case .zones: "/cluster/sdn/zones?running=1"
        case .subnets(let vnet): "/cluster/sdn/vnets/\(vnet)/subnets?running=1"
        case .assignedAddresses: "/cluster/sdn/ipams/pve/status"
        // Without current=1, changes that wait for a restart are merged in.
        case .configuration(let place), .presence(let place):
            "\(Self.path(of: place))/config?current=1"
        case .containerInterfaces(let place): "\(Self.path(of: place))/interfaces"
        case .agentInterfaces(let place):
            "\(Self.path(of: place))/agent/network-get-interfaces"
        case .agentHostName(let place): "\(Self.path(of: place))/agent/get-host-name"
        }
    }

    private static func path(of place: GuestPlace) -> String {
        "/nodes/\(place.node)/\(place.kind.rawValue)/\(place.vmid)"
    }

    /// The guest that it is about; `nil` for a request about more than one.
    var guest: UInt32? { place?.vmid }

    /// The node that has to answer; `nil` if any host of the API can.
    var node: String? {
        switch self {
        case .network(let node): node
        case .version, .permissions, .resources, .clusterStatus, .options, .vacancy, .vnets, .zones,
            .subnets, .assignedAddresses:
            nil
        case .configuration, .presence, .containerInterfaces, .agentInterfaces, .agentHostName:
            place?.node
        }
    }

    private var place: GuestPlace? {
        switch self {
        case .version, .permissions, .resources, .clusterStatus, .options, .network, .vnets, .zones,
            .subnets, .assignedAddresses:
            nil
        case .configuration(let place), .presence(let place), .vacancy(let place),
            .containerInterfaces(let place), .agentInterfaces(let place), .agentHostName(let place):
            place
        }
    }

    /// Whether the call goes to a guest agent, and occupies a worker process on the node meanwhile.
    var isAgent: Bool {
        switch self {
        case .agentInterfaces, .agentHostName: true
        case .version, .permissions, .resources, .clusterStatus, .options, .network, .vnets, .zones,
            .subnets, .assignedAddresses, .configuration, .presence, .vacancy, .containerInterfaces:
            false
        }
    }

    /// Whether the call reads from inside a guest, so that a timeout need not be the node's fault.
    var waitsForGuest: Bool {
        if case .containerInterfaces = self { true } else { isAgent }
    }

    /// The longest answer that is read, in octets.
    var maximumOctets: Int {
        switch self {
        case .resources: 64 << 20
        case .permissions, .vnets, .zones, .subnets, .assignedAddresses: 16 << 20
        case .agentInterfaces, .containerInterfaces, .network: 8 << 20
        // pmxcfs has no file above 1 MiB, which JSON's escapes may make longer.
        case .configuration, .presence: 8 << 20
        case .version, .clusterStatus, .options, .vacancy, .agentHostName: 1 << 20
        }
    }
}
