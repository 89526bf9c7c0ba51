/// A guest's DHCP lease, or its DHCPv6 lease. It stores a duration instead of an expiry time, so
/// that a renewal does not change it.
package struct Lease: Hashable, Sendable {
    package let address: IPAddress
    /// The lease time; `nil` if it is infinite, or if no server's answer was heard.
    package var lengthSeconds: UInt32?
    /// Whether the lease is confirmed by more than the guest's own packets: by a DHCP server's
    /// answer, or by a container's `ip=dhcp`.
    package var isGranted: Bool
    /// The guest has given the lease back (DHCPRELEASE).
    package var isReleased = false

    package init(_ address: IPAddress, lengthSeconds: UInt32? = nil, isGranted: Bool) {
        self.address = address
        self.lengthSeconds = lengthSeconds
        self.isGranted = isGranted
    }

    /// When the lease of a guest that stopped at this time is over at the latest, in seconds since
    /// 1970; `nil` if that is not known.
    package func end(afterStopAt seconds: UInt64) -> UInt64? {
        isReleased ? seconds : lengthSeconds.map { seconds &+ UInt64($0) }
    }
}
