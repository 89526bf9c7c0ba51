import HostNetwork
import Inventory
package import Proxmox

/// What one source says about one guest.
enum GuestFact: Sendable {
    /// From Proxmox's API.
    ///
    /// - Parameter polledAt: when the addresses in it were read; `nil` if they never were.
    case api(GuestReport, polledAt: ContinuousClock.Instant?)
    /// From this host's files and kernel.
    case host(HostGuest)
    /// This host has the guest no longer.
    case departure(vmid: UInt32)
    /// From this host's copy of the files of another host, which reports nothing itself.
    case file(HostGuest, node: String)

    var vmid: UInt32 {
        switch self {
        case .api(let report, _): report.guest.id.vmid.number
        case .host(let guest), .file(let guest, _): guest.vmid
        case .departure(let vmid): vmid
        }
    }
}

/// The facts about guests and hosts that one source reported at one time.
package struct Observations: Sendable {
    /// What the observer says about the host as a whole.
    enum ObserverStatus: Sendable {
        /// - Parameter zones: those of Proxmox's own networks, by vnet.
        /// - Parameter locations: `nil` if they have not changed.
        case reporting(node: String, zones: [String: String], locations: GuestLocations?)
        /// The observer has been silent for so long that its facts no longer count.
        case silent
    }

    var time: ContinuousClock.Instant
    var facts: [GuestFact] = []
    /// Guests that provably no longer exist.
    var gone: [GuestID] = []
    var observerStatus: ObserverStatus?
    var links: HostLinks?
    /// The cluster's hosts; empty if they were not read.
    var hosts: [Host] = []
    var hostList: ProxmoxHostList?
    var sdnPublishing: SDNPublishing?
    /// The SDN subnets and IPAM entries; `nil` on a node that is not the leader.
    var sdn: SDNReport?
}

extension Observations {
    /// What a collection from Proxmox's API has found.
    package init(_ collection: Collection) {
        self.init(time: .now)
        facts = collection.reports.map {
            .api($0, polledAt: collection.pollTimes[$0.guest.id.vmid.number])
        }
        gone = collection.gone
        hosts = collection.hosts
        hostList = collection.hostList
        sdnPublishing = collection.sdnPublishing
    }
}
