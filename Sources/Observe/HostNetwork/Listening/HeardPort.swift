package import Inventory

/// What was heard on one port, as the agent gets it.
package struct HeardPort: Hashable, Sendable {
    /// Sorted by address, at most `HeardAddress.limit`. A new lease, or the end of a contest, takes
    /// out the addresses that it outdates.
    package var addresses: [HeardAddress]
    /// The last question in each of the guest's own VLANs, and without a tag.
    package var questions: [AddressQuestion] = []
    package var doubts: [AddressDoubt] = []
    /// The old addresses of those doubts that have lasted for five minutes.
    package var missing: [IPAddress] = []
    /// Proxmox's firewall drops what the guest sends from other MAC addresses. It is looked up only
    /// if such an address was heard.
    package var filtersMACs = false

    package init(addresses: [HeardAddress] = []) {
        self.addresses = addresses
    }

    /// What was heard of one address; `nil` if nothing.
    package subscript(address: IPAddress) -> HeardAddress? {
        addresses.first { $0.address == address }
    }
}

/// The agent knows an interface by one IPv4 address, and others are heard there. It has the
/// observer find out whether the old one is still in use.
package struct AddressContest: Hashable, Sendable {
    /// The interface's key in the configuration, such as `net0`.
    package let key: String
    /// The VLAN tag that the guest itself puts on these frames.
    package let tag: VLANID?
    /// `nil` if the interface has no address, and none that was heard counts.
    package let old: IPAddress?
    /// At most `HeardAddress.limit`.
    package let rivals: [IPAddress]
    /// The networks of these addresses, as far as a lease or a configuration gives their prefix.
    package var networks: [CIDR] = []
    /// When a guest agent last saw the old address, in seconds since 1970; 0 if that is not known.
    package var seenSeconds: UInt64 = 0
    /// The old address was heard from another guest too.
    package var isShared = false
    /// A lease does not count, and might if the server's answer to its renewal were heard.
    package var awaitsGrant = false
    /// The guest may be asked. Otherwise the observer only listens.
    package var mayAsk = false

    package init(key: String, tag: VLANID?, old: IPAddress?, rivals: [IPAddress]) {
        self.key = key
        self.tag = tag
        self.old = old
        self.rivals = rivals
    }
}

/// A time by both clocks.
package struct Moment: Sendable {
    package let instant: ContinuousClock.Instant
    /// Since 1970.
    package let seconds: UInt64

    package init(_ instant: ContinuousClock.Instant, seconds: UInt64) {
        self.instant = instant
        self.seconds = seconds
    }
}
