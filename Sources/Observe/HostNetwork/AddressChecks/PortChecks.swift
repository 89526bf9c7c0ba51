package import Inventory

/// The address checks that the agent asks the observer to run on the bridge ports of one VM.
package struct PortChecks: Hashable, Sendable {
    package var changeChecks: [AddressChangeCheck]
    package var livenessChecks: [LivenessCheckRequest]

    package init(changeChecks: [AddressChangeCheck] = [], checks: [LivenessCheckRequest] = []) {
        self.changeChecks = changeChecks
        self.livenessChecks = checks
    }

    package var count: Int { changeChecks.count + livenessChecks.count }

    /// The checks for one NIC, such as `net0`.
    package subscript(key: String) -> PortChecks {
        PortChecks(
            changeChecks: changeChecks.filter { $0.key == key },
            checks: livenessChecks.filter { $0.key == key })
    }
}

/// The agent's request that the observer check whether a VM's published IPv4 address is still in
/// use, because other addresses are heard on the same NIC.
package struct AddressChangeCheck: Hashable, Sendable {
    /// The interface's key in the configuration, such as `net0`.
    package let key: String
    /// The VLAN tag that the guest itself puts on frames from these addresses; `nil` if untagged.
    package let tag: VLANID?
    /// The NIC's published address; `nil` if it has none and no observed address was accepted.
    package let old: IPAddress?
    /// The other addresses heard on the NIC, which may replace `old`; at most `HeardAddress.limit`.
    package let newAddresses: [IPAddress]
    /// The networks of `old` and `newAddresses`, where a lease or a configuration gives their
    /// prefix.
    package var networks: [CIDR] = []
    /// When a guest agent last saw the old address, in seconds since 1970; 0 if that is not known.
    package var agentSeenSeconds: UInt64 = 0
    /// The old address was heard from another guest too.
    package var isShared = false
    /// Whether to listen for a DHCPACK: a lease is not accepted yet, and might be once confirmed.
    package var awaitsDHCPAck = false
    /// Whether the observer may send the guest ARP requests. Otherwise it only listens.
    package var mayProbe = false

    package init(key: String, tag: VLANID?, old: IPAddress?, newAddresses: [IPAddress]) {
        self.key = key
        self.tag = tag
        self.old = old
        self.newAddresses = newAddresses
    }
}

/// The agent's request that the observer check whether a VM still answers for a published address.
/// An IPv4 address is queried by ARP when the VM leases another one, and when the check is due. For
/// IPv6 see `IPv6LivenessCheck`.
package struct LivenessCheckRequest: Hashable, Sendable {
    /// The state of a check. The observer sends the raw values to the agent.
    package enum Progress: UInt8, Hashable, Sendable {
        case probing = 1
        case answered, silent
        /// A DHCPv6 lease has ended, and the VM does not answer or may not be asked. For IPv4, the
        /// lease was refused or declined; that is reported without a request.
        case leaseRunOut
    }

    /// The interface's key in the configuration, such as `net0`.
    package let key: String
    /// The VLAN tag that the guest itself puts on frames from the address; `nil` if untagged.
    package let tag: VLANID?
    package let address: IPAddress
    /// The address's network, if a lease or a configuration gives its prefix.
    package var network: CIDR?
    /// The time from the start of listening on the port until the check is due; `nil` for never.
    package var delaySeconds: UInt32?
    /// Whether the address is leased by DHCP, so that each renewal restarts `delaySeconds`.
    /// Otherwise an IPv4 check ends as soon as the address is seen in use.
    package var isLeased = false
    /// Whether the observer may send neighbour solicitations for an IPv6 address. Otherwise it only
    /// tracks when the DHCPv6 lease ends.
    package var mayProbe = true

    package init(key: String, tag: VLANID?, address: IPAddress) {
        self.key = key
        self.tag = tag
        self.address = address
    }
}
