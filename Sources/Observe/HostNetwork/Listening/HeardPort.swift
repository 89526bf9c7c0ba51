package import Inventory

/// The addresses seen in the traffic of one VM NIC, as the observer reports them to the agent.
package struct HeardPort: Hashable, Sendable {
    /// The addresses heard, sorted, at most `HeardAddress.limit`. A new lease, or the end of a
    /// contest, takes out the addresses that it outdates.
    package var addresses: [HeardAddress]
    /// The result of the last ARP check in each of the guest's own VLANs, and without a tag.
    package var questions: [AddressQuestion] = []
    /// Published addresses that have been silent for a minute since another one was heard.
    package var doubts: [AddressDoubt] = []
    /// Published addresses that have been silent for five minutes since another one was heard.
    package var missing: [IPAddress] = []
    /// Proxmox's firewall drops what the guest sends from other MAC addresses. It is looked up only
    /// if such an address was heard.
    package var filtersMACs = false

    package init(addresses: [HeardAddress] = []) {
        self.addresses = addresses
    }

    /// Returns the evidence for one address; `nil` if it was not heard on this port.
    package subscript(address: IPAddress) -> HeardAddress? {
        addresses.first { $0.address == address }
    }
}

/// The agent's request that the observer check whether a VM's published IPv4 address is still in
/// use, because other addresses are heard on the same NIC.
package struct AddressContest: Hashable, Sendable {
    /// The interface's key in the configuration, such as `net0`.
    package let key: String
    /// The VLAN tag that the guest itself puts on frames from these addresses; `nil` if untagged.
    package let tag: VLANID?
    /// The NIC's published address; `nil` if it has none, and none that was heard is accepted.
    package let old: IPAddress?
    /// The other addresses heard on the NIC, which may replace `old`; at most `HeardAddress.limit`.
    package let rivals: [IPAddress]
    /// The networks of `old` and `rivals`, where a lease or a configuration gives their prefix.
    package var networks: [CIDR] = []
    /// When a guest agent last saw the old address, in seconds since 1970; 0 if that is not known.
    package var seenSeconds: UInt64 = 0
    /// The old address was heard from another guest too.
    package var isShared = false
    /// Whether to listen for a DHCPACK: a lease is not accepted yet, and might be once confirmed.
    package var awaitsGrant = false
    /// Whether the observer may send the guest ARP requests. Otherwise it only listens.
    package var mayAsk = false

    package init(key: String, tag: VLANID?, old: IPAddress?, rivals: [IPAddress]) {
        self.key = key
        self.tag = tag
        self.old = old
        self.rivals = rivals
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
