/// An address in the frames that a virtual machine sent through its port on the host. The guest can
/// forge all of it.
package struct HeardAddress: Hashable, Sendable {
    /// What was heard, the weakest first.
    package enum Evidence: UInt8, Hashable, Sendable, Comparable, CaseIterable {
        /// An ARP reply, which a machine also sends for addresses of others.
        case reply = 1
        /// A gratuitous ARP, as keepalived sends for a shared address.
        case announcement
        /// The source of packets that the machine made itself, in two samples.
        case traffic
        /// The sender of an ARP request for another address, or of IPv6's neighbour discovery.
        case request
        /// A DHCP server gave it to the machine, which had asked for it.
        case lease

        package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    package let address: IPAddress
    /// The best evidence so far.
    package var evidence: Evidence
    /// From the lease; `nil` without one, since nothing else tells it.
    package var prefixLength: Int?
    /// When it was first heard, in seconds since 1970.
    package var sinceSeconds: UInt64

    /// The most that are kept of one interface.
    package static let limit = 8

    package init(
        _ address: IPAddress, evidence: Evidence, prefixLength: Int? = nil, sinceSeconds: UInt64
    ) {
        self.address = address
        self.evidence = evidence
        self.prefixLength = prefixLength
        self.sinceSeconds = sinceSeconds
    }
}
