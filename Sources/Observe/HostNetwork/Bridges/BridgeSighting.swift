package import Inventory

/// An address and a MAC address that were heard together on a bridge.
package struct BridgeSighting: Hashable, Sendable {
    /// A NIC of a guest of this host.
    package struct NIC: Hashable, Sendable {
        package let vmid: UInt32
        /// Its key in the configuration, such as `net0`.
        package let key: String

        package init(vmid: UInt32, key: String) {
            self.vmid = vmid
            self.key = key
        }
    }

    package let address: IPAddress
    package let mac: MACAddress
    /// Whether the frame was an ARP reply, which a router may send for others (proxy ARP).
    package let isReply: Bool
    /// The frame had a VLAN tag; the kernel does not tell which.
    package let wasTagged: Bool
    /// The VLAN, if the frame was heard on an uplink or a port.
    package let vlan: VLANID?
    /// The NIC on whose port the frame was heard; `nil` for the bridge or an uplink.
    package let nic: NIC?

    package init(
        _ address: IPAddress, mac: MACAddress, isReply: Bool, wasTagged: Bool = false,
        vlan: VLANID? = nil, nic: NIC? = nil
    ) {
        self.address = address
        self.mac = mac
        self.isReply = isReply
        self.wasTagged = wasTagged
        self.vlan = vlan
        self.nic = nic
    }
}

/// The agent's instructions to the observer: which bridges to listen on for ARP, and what to scan.
package struct BridgeRequest: Hashable, Sendable {
    /// An ARP scan: one request for each target, in their order.
    package struct Scan: Hashable, Sendable {
        /// An address to ask for.
        package struct Target: Hashable, Sendable {
            package let address: IPAddress
            /// The destination of a unicast request; `nil` for broadcast.
            package let mac: MACAddress?
            /// The VLAN tag of a request on a guest's port.
            package let tag: VLANID?

            package init(_ address: IPAddress, mac: MACAddress? = nil, tag: VLANID? = nil) {
                self.address = address
                self.mac = mac
                self.tag = tag
            }
        }

        /// The scan's ID, so that the observer runs each scan once.
        package let id: UInt64
        /// A link with an address of the host, or a guest's port, where all targets need a MAC
        /// address.
        package let link: String
        /// The source of the ARP requests: the host's own address on `link`, or one that nobody has
        /// for a guest's port.
        package let sender: IPAddress
        package let targets: [Target]

        /// The most targets in one scan.
        package static let targetLimit = 256

        /// The name of the link that Proxmox makes for a guest's NIC, such as `tap100i0`.
        package static func port(of guest: Guest, key: String) -> String {
            "\(guest.kind == .qemu ? "tap" : "veth")\(guest.id.vmid)i\(key.dropFirst(3))"
        }

        package init(number: UInt64, link: String, sender: IPAddress, targets: [Target]) {
            self.id = number
            self.link = link
            self.sender = sender
            self.targets = targets
        }
    }

    /// The names of the bridges to listen on. Those that the host lacks are left out.
    package var bridges: [String] = []
    package var scan: Scan?
    /// Whether to listen for router advertisements, on all links of guests.
    package var capturesRouterAdvertisements = false
    /// Whether to listen on the uplinks of those `bridges` that are VLAN aware.
    package var capturesAllVLANs = false

    /// The most names in `bridges`.
    package static let nameLimit = 8_192

    /// Creates an empty request: no listening and no scan.
    package init() {}
}

/// The result of an ARP scan: who replied, or why it failed.
package struct ARPScanResult: Hashable, Sendable {
    package let id: UInt64
    package let answers: [BridgeSighting]
    /// Why the scan failed; empty if it succeeded.
    package let problem: String
}
