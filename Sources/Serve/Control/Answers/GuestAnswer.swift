package import Inventory

/// The answer of `GET /v1/guests/{vmid}`: all that is known of a guest.
package struct GuestAnswer: GuestReference, Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The guest's ID in Proxmox.
    package let vmid: UInt32
    /// The guest's site; missing while there is only one.
    package let site: String?
    /// "qemu" for a VM, "lxc" for a container.
    package let type: String
    /// The host that the guest is on.
    package let node: String
    /// "running", "stopped" and the like, as Proxmox reports it.
    package let status: String
    /// The guest's name in Proxmox.
    package let name: String?
    /// The host name that is set inside the guest.
    package let hostName: String?
    /// Whether the guest is a template.
    package let isTemplate: Bool
    /// Whether the guest was destroyed. Its records are removed after the grace time.
    package let isGone: Bool
    /// What the operator has set; missing if nothing.
    package var overrides: GuestOverridesAnswer?
    /// The notes of the operator's entries for its addresses; missing if there are none.
    package var note: String?
    /// The URL or port that the page opens; missing if none is set.
    package var link: String?
    /// Its name, if it has none because the operator has given that to something else.
    package var cededName: CededNameAnswer?
    /// Its address tags in Proxmox; missing if pipam writes none.
    package var addressTags: AddressTagsAnswer?
    /// The other problems in the status that concern it; missing if there are none.
    package var otherProblems: [ReportedProblem]?
    /// For `seen` of an edit.
    package var fingerprint: Fingerprint?
    /// `true` if the operator hides it; otherwise missing.
    package var isHidden: Bool?
    /// `true` if NetBox or phpIPAM is connected, where it may have conflicts; otherwise missing.
    package var hasIpamServers: Bool?
    /// The guest's pool in Proxmox.
    package let pool: String?
    /// The guest's tags in Proxmox.
    package let tags: [String]
    /// The number of virtual processors.
    /// - Note: Spelled so that its key is not `virtual_cp_us`.
    package let virtualCpus: Int
    /// The size of the memory, in bytes.
    package let memoryBytes: UInt64
    /// The size of the disk, in bytes.
    package let diskBytes: UInt64
    /// The guest's network interfaces.
    package let interfaces: [Interface]
    /// Every name that the guest has or asks for, published or not.
    package let names: [Item]
    /// Every address that the guest was seen with, published or not.
    package let addresses: [Item]
    /// MAC and IP addresses that other guests have too; missing if there are none.
    package let duplicates: [TopologyAnswer.Duplicate]?
    /// Why it has no name or may have a wrong address, and what to do; missing if all is well.
    package let problem: ReportedProblem?

    package init(
        index: UInt64, vmid: VMID, type: String, node: String, status: String,
        name: String? = nil, hostName: String? = nil, isTemplate: Bool, isGone: Bool,
        pool: String? = nil,
        tags: [String] = [], virtualCPUs: Int, memoryBytes: UInt64, diskBytes: UInt64,
        interfaces: [Interface] = [], names: [Item] = [], addresses: [Item] = [],
        duplicates: [TopologyAnswer.Duplicate]? = nil, problem: ReportedProblem? = nil
    ) {
        self.index = index
        self.vmid = vmid.number
        site = vmid.site.key
        self.type = type
        self.node = node
        self.status = status
        self.name = name
        self.hostName = hostName
        self.isTemplate = isTemplate
        self.isGone = isGone
        self.pool = pool
        self.tags = tags
        virtualCpus = virtualCPUs
        self.memoryBytes = memoryBytes
        self.diskBytes = diskBytes
        self.interfaces = interfaces
        self.names = names
        self.addresses = addresses
        self.duplicates = duplicates
        self.problem = problem
    }
}

extension GuestAnswer {
    /// A network interface of a guest.
    /// - Name: GuestInterface
    package struct Interface: Codable, Hashable, Sendable {
        /// The interface's key in the guest's configuration, such as "net0".
        package let key: String
        /// The interface's name inside the guest: "eth0".
        package let name: String?
        /// The interface's MAC address.
        package let mac: String?
        /// The bridge or virtual network that the interface is attached to.
        package let bridge: String?
        /// The VLAN of the guest's untagged frames, 1...4094; missing if there is none.
        package let vlan: Int?
        /// The routing domain, in which each address is unique; "global" by default.
        package let routingDomain: String
        /// The links from the guest's own link to the first uplink, in order; missing if the host
        /// has not reported them.
        package let path: [String]?
        /// The NICs, bonds and tunnels through which the guest's frames leave the host; missing if
        /// there are none.
        package let uplinks: [String]?
        /// VLANs whose tags the guest may use itself, "10" or "20-29"; missing if there are none.
        package let trunks: [String]?
        /// How the host's network differs from the guest's configuration; missing if it does not.
        package let drift: String?
        /// Why replies do not reach the guest although its frames leave the host; missing if they
        /// do.
        package var lostReplies: String?
        /// The addresses that the host saw in frames on this NIC's port; missing if none.
        package var heard: [Heard]?
        /// The host's last ARP probe on this NIC's port; missing if there was none.
        package var question: Question?

        package init(
            key: String, name: String? = nil, mac: String? = nil, bridge: String? = nil,
            vlan: Int? = nil, routingDomain: String, path: [String]? = nil,
            uplinks: [String]? = nil, trunks: [String]? = nil, drift: String? = nil
        ) {
            self.key = key
            self.name = name
            self.mac = mac
            self.bridge = bridge
            self.vlan = vlan
            self.routingDomain = routingDomain
            self.path = path
            self.uplinks = uplinks
            self.trunks = trunks
            self.drift = drift
        }
    }

    /// An address in the frames that a guest sent.
    /// - Name: HeardAddress
    package struct Heard: Codable, Hashable, Sendable {
        /// The address.
        package let address: String
        /// The kind of traffic in which the address was seen, as a phrase.
        package let evidence: String
        /// When it was first heard, in seconds since 1970.
        package let since: UInt64
        /// Why the address is not accepted as the guest's; missing if it is accepted.
        package let reason: String?
        /// The VLAN tag that the guest put on the frames; missing if none.
        /// - Schema: {minimum: 1, maximum: 4094}
        package var vlan: Int?

        package init(address: String, evidence: String, since: UInt64, reason: String? = nil) {
            self.address = address
            self.evidence = evidence
            self.since = since
            self.reason = reason
        }
    }

    /// An ARP probe that the host sent to find out which addresses a VM has.
    /// - Name: AskedAddresses
    package struct Question: Codable, Hashable, Sendable {
        /// The probed addresses, beginning with the one that the VM was known by.
        package let addresses: [String]
        /// The result of the probe, as a phrase.
        package let answer: String
        /// The time of the probe, in seconds since 1970.
        package let time: UInt64

        package init(addresses: [String], answer: String, time: UInt64) {
            self.addresses = addresses
            self.answer = answer
            self.time = time
        }
    }

    /// A name or an address of a guest, with its origin and whether it is published.
    /// - Name: GuestItem
    package struct Item: Codable, Hashable, Sendable {
        /// The name, or the address without prefix length. Outside the routing domain "global", the
        /// address is followed by "@" and its domain. "guest" and "notes" stand for the whole guest
        /// and its notes.
        package let value: String
        /// Where the name or address comes from, in words, such as "the name in Proxmox" or "the
        /// guest agent".
        package let origin: String
        /// The key of the interface that has the address.
        package let interface: String?
        /// Since when the guest has the name or address, in seconds since 1970; missing if that is
        /// not recorded.
        package let since: UInt64?
        /// How long ago `since` is.
        package let ageSeconds: UInt64?
        /// Whether there are records for the name or address.
        package let isPublished: Bool
        /// Why the name or address is not published, or why the brake keeps its records as they
        /// were, with the remedy if there is one.
        package let reason: String?
        /// The zone of its forward records.
        package let zone: String?
        /// The records for the name or address.
        package let records: [Record]
        /// The state of its records at the providers.
        package let providers: [EntryState]

        package init(
            value: String, origin: String, interface: String? = nil, since: UInt64? = nil,
            ageSeconds: UInt64? = nil, isPublished: Bool, reason: String? = nil,
            zone: String? = nil, records: [Record] = [], providers: [EntryState] = []
        ) {
            self.value = value
            self.origin = origin
            self.interface = interface
            self.since = since
            self.ageSeconds = ageSeconds
            self.isPublished = isPublished
            self.reason = reason
            self.zone = zone
            self.records = records
            self.providers = providers
        }
    }

    /// One record of a guest.
    /// - Name: GuestRecord
    package struct Record: Codable, Hashable, Sendable {
        /// The record's name, with the dot at the end.
        package let name: String
        /// The record's type, such as "A", "AAAA", "CNAME" or "PTR".
        package let type: String
        /// The TTL in seconds.
        package let ttl: UInt32
        /// The record's data in presentation form.
        package let data: String

        package init(name: String, type: String, ttl: UInt32, data: String) {
            self.name = name
            self.type = type
            self.ttl = ttl
            self.data = data
        }
    }
}

/// The tags that show a guest's addresses in Proxmox.
package struct AddressTagsAnswer: Codable, Hashable, Sendable {
    /// The address tags that the guest has now; missing if its host cannot tell.
    package let tags: [String]?
    /// Why a tag is missing or may be old; missing if all is right.
    package let reason: String?

    package init(tags: [String]?, reason: String?) {
        self.tags = tags
        self.reason = reason
    }
}
