/// A DHCP lease; from level 6 on also one of DHCPv6. It has a length and no end, so that a renewal
/// changes nothing.
package struct Lease: Hashable, Sendable {
    package let address: IPAddress
    /// The lease time; `nil` if it is infinite, or if no server's answer was heard.
    package var lengthSeconds: UInt32?
    /// More than the guest's own frames speaks for it: a server's answer, or a container's
    /// `ip=dhcp`.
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
