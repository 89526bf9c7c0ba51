package import Inventory

/// What the observer has sent: this host, its guests, and where the guests of the cluster are.
package struct ObservedHost: Hashable, Sendable {
    /// This host's Proxmox node name.
    package private(set) var node = ""
    /// The guests of this host, by VMID.
    package private(set) var guests: [UInt32: HostGuest] = [:]
    /// Where the guests of the cluster are.
    package private(set) var locations = GuestLocations(nodes: [:], hasQuorum: false)
    /// Each vnet's SDN zone, keyed by the vnet's name.
    package private(set) var zones: [String: String] = [:]
    /// The SDN vnets, subnets and IPAM entries, as read from the host's files.
    package private(set) var sdn = SDNReport()
    /// The host's own links; `nil` before they arrived.
    package private(set) var links: HostLinks?
    /// What keeps the observer from seeing everything; `nil` when nothing does.
    package private(set) var problem: String?
    /// Why the observer cannot listen on a requested VM port or bridge; `nil` if it can on all.
    package private(set) var listeningProblem: String?
    /// The links on which the observer would hear router advertisements.
    package private(set) var routerLinks: Set<LinkPrefix.Link> = []
    /// Whether the initial full state has arrived. Until then, a guest missing here may exist.
    package private(set) var isComplete = false

    /// An empty description, before the first frame.
    package init() {}

    /// Applies a frame. Returns the VMID if it is about a guest of this host.
    package mutating func apply(_ frame: HostFrame) -> UInt32? {
        switch frame {
        case .begin(let node):
            self = ObservedHost()
            self.node = node
        case .locations(let locations): self.locations = locations
        case .zones(let zones): self.zones = zones
        case .sdnLayout(let layout): sdn.layout = layout
        case .sdnEntries(let entries): sdn.entries = entries
        case .links(let links): self.links = links
        case .guest(let guest):
            guests[guest.vmid] = guest
            return guest.vmid
        case .departed(let vmid):
            guests[vmid] = nil
            return vmid
        case .remoteGuest, .arpSightings, .scanResult, .routerAdvertisements: break
        case .routerLinks(let links): routerLinks = links
        case .complete: isComplete = true
        case .listening(let problem): listeningProblem = problem.isEmpty ? nil : problem
        case .heartbeat(let problem): self.problem = problem.isEmpty ? nil : problem
        }
        return nil
    }
}
