import HostNetwork
import Inventory

/// The evidence for a guest's addresses, by source and time.
struct AddressFacts: Sendable {
    /// The addresses of one kind on one interface.
    struct Family: Hashable, Sendable {
        let interface: String
        let kind: AddressKind
    }

    /// What the sources say now: the configuration, and what the guest agent or the kernel sees.
    var report: GuestReport
    /// What was known earlier.
    var known: Guest?
    /// When the guest agent last answered, in seconds since 1970; 0 if that is not known.
    var seenSeconds: UInt64 = 0
    /// The families that have been out of sight for a minute, while the guest itself is seen.
    var overdue: Set<Family> = []
    /// What the host has heard, by the interface's key; `nil` if hosts do not listen.
    var ports: [String: HeardPort]?
    /// What its neighbour table has, by the interface's key; `nil` if hosts do not use it.
    var hints: [String: InterfaceAddress]?
    /// Hosts may ask VMs for their addresses.
    var mayAsk = false
    /// The present time, in seconds since 1970.
    var nowSeconds: UInt64 = 0
    var boot = Boot.over

    /// How far a VM is with its start.
    enum Boot: Sendable {
        case underWay
        /// It has just had its time, and this host has heard all of it.
        case justOver
        case over

        /// How long a VM may take to get its addresses.
        static let lengthSeconds: UInt32 = 120
    }
}
