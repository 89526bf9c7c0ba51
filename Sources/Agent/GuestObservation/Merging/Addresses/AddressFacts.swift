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
    /// The guest as the cluster state has it.
    var stored: Guest?
    /// When the guest agent last answered, in seconds since 1970; 0 if that is not known.
    var agentSeenSeconds: UInt64 = 0
    /// The families whose grace period is over: the guest has reported none of their addresses for
    /// a minute, although its addresses can be read.
    var overdueFamilies: Set<Family> = []
    /// The addresses captured on the guest's ports, keyed by NIC; `nil` if capture is off.
    var ports: [String: HeardPort]?
    /// Addresses from the host's neighbour table, keyed by NIC; `nil` if the table is not used.
    var neighbourAddresses: [String: InterfaceAddress]?
    /// Whether hosts may send VMs ARP requests and neighbour solicitations.
    var mayProbe = false
    /// The present time, in seconds since 1970.
    var nowSeconds: UInt64 = 0
    var boot = BootPhase.finished

    /// Where a VM is in its boot period, the time that it is given to acquire addresses.
    enum BootPhase: Sendable {
        case booting
        /// The period has just ended, and this host was watching for all of it.
        case justFinished
        case finished

        /// How long a VM may take to get its addresses.
        static let lengthSeconds: UInt32 = 120
    }
}
