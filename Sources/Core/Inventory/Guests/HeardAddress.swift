/// An address that the host "heard": it found the address in frames that a VM sent through its
/// bridge port. The guest can forge those frames, so the address is not trusted.
package struct HeardAddress: Hashable, Sendable {
    /// The kind of frame in which an address was found, the weakest evidence first.
    package enum Evidence: UInt8, Hashable, Sendable, Comparable, CaseIterable {
        /// An ARP reply, which a VM also sends for addresses of others.
        case reply = 1
        /// A gratuitous ARP, as keepalived sends for a shared address.
        case announcement
        /// Packets that the VM originated had this source address in two traffic samples.
        case traffic
        /// The sender of an ARP request for another address, or of IPv6's neighbour discovery.
        case request
        /// The VM asked a DHCP server for the address and used it, or renewed its lease.
        case lease
        /// The host also saw the DHCP server's reply that grants the lease. This is the only
        /// evidence that the guest does not send itself.
        case grant

        package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    package let address: IPAddress
    /// The best evidence so far.
    package var evidence: Evidence
    /// The prefix length from the DHCP lease; `nil` without one, since nothing else reveals it.
    package var prefixLength: Int?
    /// When the address was first heard, or last leased anew, in seconds since 1970.
    package var sinceSeconds: UInt64
    /// The VLAN tag that the guest itself put on the frames.
    package var tag: VLANID?
    /// The frames' source MAC address, if it differs from the NIC's.
    package var otherMAC: MACAddress?
    /// Whether a gratuitous ARP had it, as when an address is added or taken over. `false` before
    /// level 8.
    package var isAnnounced = false

    /// The maximum number of heard addresses kept for one NIC.
    package static let limit = 8
    /// The maximum number of IPv6 addresses among a NIC's heard addresses. IPv6 has its own limit
    /// because every new prefix adds addresses.
    package static let ipv6Limit = 4

    package init(
        _ address: IPAddress, evidence: Evidence, prefixLength: Int? = nil, sinceSeconds: UInt64,
        tag: VLANID? = nil, otherMAC: MACAddress? = nil
    ) {
        self.address = address
        self.evidence = evidence
        self.prefixLength = prefixLength
        self.sinceSeconds = sinceSeconds
        self.tag = tag
        self.otherMAC = otherMAC
    }

    /// Ranks the evidence, greater is better. Frames from another MAC address rank just above an
    /// ARP reply.
    package var weight: Int { otherMAC == nil ? 2 * Int(evidence.rawValue) : 3 }

    /// Whether the VM had the other address first, and added this one or took it over: only this
    /// one was announced.
    package func isAdded(to other: HeardAddress) -> Bool { isAnnounced && !other.isAnnounced }

    /// The address is from a DHCPv6 lease.
    package var isIPv6Lease: Bool { address.isIPv6 && evidence >= .lease }

    /// Whether the address was used with the NIC's own MAC address, and the evidence is stronger
    /// than an ARP reply or a gratuitous ARP.
    package var hasStrongEvidence: Bool { otherMAC == nil && evidence > .announcement }
}
