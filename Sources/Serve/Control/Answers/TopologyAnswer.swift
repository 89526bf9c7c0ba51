package import Inventory

/// The answer of `GET /v1/topology`: the hosts' bridges and uplinks, with the guests on them.
package struct TopologyAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Sorted by name.
    package let hosts: [Host]
    /// MAC and IP addresses that several guests have.
    package let duplicates: [Duplicate]

    package init(index: UInt64, hosts: [Host] = [], duplicates: [Duplicate] = []) {
        self.index = index
        self.hosts = hosts
        self.duplicates = duplicates
    }
}

extension TopologyAnswer {
    /// The network of one host.
    /// - Name: TopologyHost
    package struct Host: Codable, Hashable, Sendable {
        /// The host's name in Proxmox.
        package let name: String
        /// The host reported its links. Otherwise guests are shown where their configuration puts
        /// them.
        package let isReported: Bool
        /// The host's network was changed in Proxmox, and the changes were not applied yet.
        package let hasPendingChanges: Bool
        /// The host's bridges, bonds, VLANs and NICs, sorted by name.
        package let links: [Link]
        /// The interfaces of the host's guests, sorted by the guest's number and the interface's
        /// key.
        package var interfaces: [Interface]
        /// How many interfaces there are on each bridge and VLAN; missing unless `per_group` was
        /// given.
        package var groups: [Group]?

        package init(
            name: String, isReported: Bool, hasPendingChanges: Bool = false, links: [Link] = [],
            interfaces: [Interface] = []
        ) {
            self.name = name
            self.isReported = isReported
            self.hasPendingChanges = hasPendingChanges
            self.links = links
            self.interfaces = interfaces
        }
    }

    /// The kinds of links.
    /// - Name: TopologyLinkType
    package enum LinkType: String, Codable, Hashable, Sendable, CaseIterable {
        /// A NIC.
        case card
        /// A bridge without VLANs of its own.
        case bridge
        /// A bridge whose ports have VLANs.
        case vlanBridge = "vlan_bridge"
        /// Several NICs that act as one.
        case bond
        case vlan
        /// A tunnel (RFC 7348).
        case vxlan
        /// Anything else.
        case other
    }

    /// A network link of a host, such as a bridge or a NIC.
    /// - Name: TopologyLink
    package struct Link: Codable, Hashable, Sendable {
        /// The link's name on the host: "vmbr0".
        package let name: String
        /// The type of the link.
        package let type: LinkType
        /// The tag of a VLAN, or the network identifier (VNI) of a VXLAN tunnel.
        package let number: UInt32?
        /// The bridge or bond that it is a port of.
        package let master: String?
        /// The link that a VLAN is on, or the other end of a veth pair.
        package let below: String?

        package init(
            name: String, type: LinkType, number: UInt32? = nil, master: String? = nil,
            below: String? = nil
        ) {
            self.name = name
            self.type = type
            self.number = number
            self.master = master
            self.below = below
        }
    }

    /// An interface of a guest, and what it is attached to.
    /// - Name: TopologyInterface
    package struct Interface: GuestReference, Codable, Hashable, Sendable {
        /// The guest's number in Proxmox.
        package let vmid: UInt32
        /// The guest's site; missing while there is only one.
        package let site: String?
        /// The guest's name in Proxmox.
        package let name: String?
        /// "running", "stopped" and the like, as Proxmox reports it.
        package let status: String
        /// The interface's key in the guest's configuration, such as "net0".
        package let key: String
        /// The bridge that the interface is on; missing if it is on none.
        package let bridge: String?
        /// The VLAN of the guest's untagged frames, 1...4094; missing if there is none.
        package let vlan: Int?
        /// VLANs whose tags the guest may use itself: "10", "20-29".
        package let trunks: [String]
        /// The NICs, bonds and tunnels through which the guest's frames leave the host.
        package let uplinks: [String]
        /// The links from the guest's own link to the first uplink, in order.
        package let path: [String]
        /// The interface's IP addresses, without prefix length and without link-local addresses.
        package let addresses: [String]
        /// How the host's network differs from the guest's configuration; missing if it does not.
        package let drift: String?
        /// Whether the guest's frames leave the host and replies come back, or would if it ran;
        /// missing if that is not known.
        package var hasUplink: Bool?
        /// Why replies do not reach the guest although its frames leave the host; missing if they
        /// do.
        package var lostReplies: String?

        package init(
            vmid: VMID, name: String? = nil, status: String, key: String, bridge: String? = nil,
            vlan: Int? = nil, trunks: [String] = [], uplinks: [String] = [], path: [String] = [],
            addresses: [String] = [], drift: String? = nil
        ) {
            self.vmid = vmid.number
            site = vmid.site.key
            self.name = name
            self.status = status
            self.key = key
            self.bridge = bridge
            self.vlan = vlan
            self.trunks = trunks
            self.uplinks = uplinks
            self.path = path
            self.addresses = addresses
            self.drift = drift
        }
    }

    /// A MAC or IP address that more than one guest has.
    /// - Name: TopologyDuplicate
    package struct Duplicate: Codable, Hashable, Sendable {
        /// The MAC or IP address.
        package let address: String
        /// At least two of the guests are running, and disturb each other.
        package let isInUseTwice: Bool
        /// The interfaces that have the address.
        package let holders: [Holder]

        package init(address: String, isInUseTwice: Bool, holders: [Holder]) {
            self.address = address
            self.isInUseTwice = isInUseTwice
            self.holders = holders
        }
    }

    /// A guest's interface that has the address.
    /// - Name: TopologyHolder
    package struct Holder: GuestReference, Codable, Hashable, Sendable {
        /// The guest's number in Proxmox.
        package let vmid: UInt32
        /// The guest's site; missing while there is only one.
        package let site: String?
        /// The guest's name in Proxmox.
        package let name: String?
        /// The host that the guest is on.
        package let node: String
        /// The interface's key in the guest's configuration, such as "net0".
        package let interface: String
        /// Whether the guest is running.
        package let isRunning: Bool

        package init(
            vmid: VMID, name: String? = nil, node: String, interface: String, isRunning: Bool
        ) {
            self.vmid = vmid.number
            site = vmid.site.key
            self.name = name
            self.node = node
            self.interface = interface
            self.isRunning = isRunning
        }
    }
}

extension [TopologyAnswer.Interface] {
    /// Whether any has an uplink; `nil` if none is known to, and of some it is not known.
    package var haveUplink: Bool? {
        contains { $0.hasUplink == true }
            ? true : allSatisfy { $0.hasUplink == false } ? false : nil
    }
}

extension TopologyAnswer {
    /// The interfaces on one bridge and VLAN of a host.
    /// - Name: TopologyGroup
    package struct Group: Codable, Hashable, Sendable {
        /// The bridge or vnet.
        package let bridge: String?
        /// The VLAN.
        package let vlan: Int?
        /// How many interfaces.
        package var count = 0
        /// Whether any of them has an uplink; missing if that is not known of all.
        package var hasUplink: Bool?
    }

    /// The answer with this many duplicates, and this many interfaces of each group at most: those
    /// with drift first.
    package func keeping(perGroup limit: Int) -> TopologyAnswer {
        let hosts = hosts.map { host in
            let groups = Dictionary(grouping: host.interfaces) {
                Group(bridge: $0.bridge, vlan: $0.vlan)
            }
            .sorted {
                ($0.key.bridge ?? "", $0.key.vlan ?? 0) < ($1.key.bridge ?? "", $1.key.vlan ?? 0)
            }
            var host = host
            host.groups = groups.map {
                Group(
                    bridge: $0.key.bridge, vlan: $0.key.vlan, count: $0.value.count,
                    hasUplink: $0.value.haveUplink)
            }
            host.interfaces = groups.flatMap { _, all in
                (all.filter { $0.drift != nil } + all.filter { $0.drift == nil }).prefix(limit)
            }
            return host
        }
        return TopologyAnswer(
            index: index, hosts: hosts, duplicates: Array(duplicates.prefix(limit)))
    }
}
