package import Inventory

/// The answer of `GET /v1/hosts`.
package struct HostListAnswer: Codable, Hashable, Sendable {
    /// A host of Proxmox, or another one that runs an agent.
    /// - Name: HostSummary
    package struct Host: Codable, Hashable, Sendable {
        /// Its name.
        package let name: String
        /// Its addresses.
        package var addresses: [String] = []
        /// How many guests it has.
        package var guests = 0
        /// Its agent is a member of the cluster.
        package var isMember = false
        /// Its agent leads.
        package var isLeader = false
        /// How the leader sees its agent; missing if it is no member, or no leader answers.
        package var state: ClusterMember.State?

        package init(name: String) {
            self.name = name
        }
    }

    /// The last entry of the log that the answer includes.
    package let index: UInt64
    /// Sorted by name.
    package let hosts: [Host]

    package init(index: UInt64, hosts: [Host]) {
        self.index = index
        self.hosts = hosts
    }
}

/// A guest with its primary address, and a name that no other guest has.
package struct NamedGuest: Hashable, Sendable {
    package let vmid: VMID
    /// Its name in DNS, without the dot at the end; else that in Proxmox, or "guest_101".
    package let name: String
    package let address: String
    package var type = "qemu"
    package var node = ""
    package var status = "running"
    package var tags: [String] = []
    package var pool: String?

    package init(vmid: VMID, name: String, address: String) {
        self.vmid = vmid
        self.name = name
        self.address = address
    }
}

/// The answer of `GET /v1/inventory`: what an inventory script prints for Ansible.
package struct AnsibleInventory: Encodable, Sendable {
    /// A group of guests; `_meta` has their variables instead.
    /// - Name: InventoryGroup
    private struct Group: Encodable {
        /// Their names.
        var hosts: [String]?
        /// By name.
        var hostvars: [String: Variables]?
    }

    /// What Ansible knows of a guest.
    /// - Name: InventoryVariables
    private struct Variables: Encodable {
        /// Its address, IPv4 if it has one.
        let ansibleHost: String
        /// Its number.
        let pipamVmid: UInt32
        /// Its type, "qemu" or "lxc".
        let pipamType: String
        /// Its host.
        let pipamNode: String
        /// Its site; missing while there is only one.
        let pipamSite: String?
        /// Its state.
        let pipamStatus: String
    }

    private var groups: [String: Group] = ["all": Group(hosts: []), "_meta": Group(hostvars: [:])]

    /// Groups the guests by tag, pool, site and state. Ansible evaluates texts of inventories as
    /// templates, so only names, addresses and numbers are in it.
    package init(_ guests: [NamedGuest]) {
        for guest in guests {
            let site = guest.vmid.site.key
            let places = [guest.pool.map { "pool_\($0)" }, site.map { "site_\($0)" }]
            let names =
                ["all", guest.status] + guest.tags.map { "tag_\($0)" } + places.compactMap(\.self)
            for name in Set(names.map(Self.identifier)) {
                groups[name, default: Group(hosts: [])].hosts?.append(guest.name)
            }
            groups["_meta"]?.hostvars?[guest.name] = Variables(
                ansibleHost: guest.address, pipamVmid: guest.vmid.number, pipamType: guest.type,
                pipamNode: guest.node, pipamSite: site, pipamStatus: guest.status)
        }
    }

    private static func identifier(_ text: String) -> String {
        String(text.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" })
    }

    /// Encodes the groups as the top-level JSON object, as Ansible expects.
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(groups)
    }
}

/// An element of the answer of `GET /v1/targets`, as Prometheus's `http_sd_configs` read it.
package struct PrometheusTarget: Codable, Hashable, Sendable {
    /// Its address with the port.
    package let targets: [String]
    /// `instance` with its name, and `__meta_pipam_` name, vmid, type, node, pool and tags; with
    /// several sites also site.
    package let labels: [String: String]

    /// Makes a guest's scrape target. The `instance` label has the guest's name, so that a new
    /// address starts no new series.
    package init(_ guest: NamedGuest, port: UInt16) {
        targets = [
            guest.address.contains(":") ? "[\(guest.address)]:\(port)" : "\(guest.address):\(port)"
        ]
        var labels = [
            "instance": "\(guest.name):\(port)", "__meta_pipam_name": guest.name,
            "__meta_pipam_vmid": "\(guest.vmid.number)", "__meta_pipam_type": guest.type,
            "__meta_pipam_node": guest.node, "__meta_pipam_pool": guest.pool ?? "",
            "__meta_pipam_tags": ",\(guest.tags.joined(separator: ",")),",
        ]
        labels["__meta_pipam_site"] = guest.vmid.site.key
        self.labels = labels
    }
}
