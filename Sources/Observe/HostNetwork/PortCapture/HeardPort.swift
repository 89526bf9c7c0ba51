package import Inventory

/// The addresses seen in the traffic of one VM NIC, as the observer reports them to the agent.
package struct HeardPort: Hashable, Sendable {
    /// The addresses heard, sorted, at most `HeardAddress.limit`. An address is removed when a new
    /// lease or an ARP check shows that it is out of date.
    package var addresses: [HeardAddress]
    /// The result of the last ARP check between a published address and a competing one. There is
    /// at most one for untagged traffic and one for each VLAN that the guest tags itself.
    package var arpResults: [ARPCheckResult] = []
    /// Published addresses that have been silent for a minute since another one was heard.
    package var unconfirmedChanges: [UnconfirmedAddressChange] = []
    /// Published addresses that have been silent for five minutes since another one was heard.
    package var missing: [IPAddress] = []
    /// The latest leases that the guest has got, renewed or released, sorted.
    package var leases: [Lease] = []
    /// Whether the guest's DHCPDISCOVERs go unanswered, and it has used no address meanwhile.
    package var lacksDHCPAnswer = false
    /// The checks that have begun, by address.
    package var checks: [IPAddress: LivenessCheckRequest.Progress] = [:]
    /// Whether Proxmox's firewall drops what the guest sends from MAC addresses other than the
    /// NIC's. It is looked up only if such a frame was captured.
    package var filtersMACs = false

    package init(addresses: [HeardAddress] = []) {
        self.addresses = addresses
    }

    /// Returns the evidence for one address; `nil` if it was not heard on this port.
    package subscript(address: IPAddress) -> HeardAddress? {
        addresses.first { $0.address == address }
    }
}

/// A point in time, by both the monotonic clock and the wall clock.
package struct Moment: Sendable {
    package let instant: ContinuousClock.Instant
    /// The wall-clock time, in seconds since 1970.
    package let seconds: UInt64

    package init(_ instant: ContinuousClock.Instant, seconds: UInt64) {
        self.instant = instant
        self.seconds = seconds
    }
}
