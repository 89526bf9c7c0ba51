package import Inventory

/// The answer of `GET /v1/guests`.
package struct GuestListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The guests, sorted by VMID.
    package let guests: [GuestSummary]

    package init(index: UInt64, guests: [GuestSummary] = []) {
        self.index = index
        self.guests = guests
    }
}

extension GuestListAnswer {
    /// One guest in a list.
    package struct GuestSummary: GuestReference, Codable, Hashable, Sendable {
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
        /// Whether the guest was destroyed. Its records are removed after the grace time.
        package let isGone: Bool
        /// `true` if it is gone only since a restore, and may come back; otherwise missing.
        package var isMissing: Bool?
        /// The guest's published names, sorted.
        package let names: [String]
        /// The guest's published addresses, sorted.
        package let addresses: [String]
        /// The number of reasons why names or addresses are withheld. Addresses that are never
        /// published, such as loopback and link-local ones, do not count.
        package let unpublished: Int
        /// Why it has no name, or else why something of it is not published.
        package let reason: String?
        /// The code of the notice about it, if it runs without a name that it should have.
        package let code: String?
        /// The guest's tags.
        package var tags: [String] = []
        /// Its pool.
        package var pool: String?
        /// The URL or port that the page opens; missing if none is set.
        package var link: String?
        /// The MAC addresses of its interfaces.
        package var macs: [String] = []
        /// Every name that leads to it by CNAME records, also the operator's; missing if none does.
        package var aliases: [String]?
        /// The addresses that it has and that are not published, without link-local ones.
        package var unpublishedAddresses: [String] = []
        /// The VLAN tags of its interfaces, sorted.
        package var vlans: [Int] = []
        /// `true` if an operator has hidden the guest; otherwise missing.
        package var isHidden: Bool?
        /// Its name, if it has none because the operator has given that to something else.
        package var cededName: CededNameAnswer?
        /// With `address_tags`: those that it would get; missing if its tags would be left alone.
        package var addressTags: [String]?

        package init(
            vmid: VMID, type: String, node: String, status: String, name: String? = nil,
            isGone: Bool, names: [String] = [], addresses: [String] = [], unpublished: Int,
            reason: String? = nil, code: String? = nil
        ) {
            self.vmid = vmid.number
            site = vmid.site.key
            self.type = type
            self.node = node
            self.status = status
            self.name = name
            self.isGone = isGone
            self.names = names
            self.addresses = addresses
            self.unpublished = unpublished
            self.reason = reason
            self.code = code
        }
    }
}
