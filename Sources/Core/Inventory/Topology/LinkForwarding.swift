/// What it takes, beside a `HostLink`'s kind and neighbours, to follow a frame through it.
package struct LinkForwarding: Hashable, Sendable {
    /// What `HostLink.Kind` does not tell apart. The raw values are stored.
    package enum Role: UInt8, Hashable, Sendable {
        /// The kind says it all. A link of another kind leads out of the host.
        case ordinary
        /// A macvlan or the like, on top of the link below.
        case upper
        /// One end of a veth pair, or a patch port, whose other end is on this host too.
        case pairEnd
        /// A bridge of Open vSwitch.
        case switchBridge
        /// An internal port of the Open vSwitch bridge below.
        case switchPort
    }

    package var role = Role.ordinary
    /// Its VLAN tags are service tags (802.1ad).
    package var isService = false
    /// Its VLANs as a port of its master. For a bridge, those of the host's own port.
    package var vlans: PortVLANs?
    /// The VLANs of an internal port at its Open vSwitch bridge.
    package var switchVLANs: PortVLANs?

    package init() {}
}
