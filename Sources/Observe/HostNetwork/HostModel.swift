import Bridging
import Inventory
import ProxmoxGuests

/// This host's guests and links, as last read from Proxmox's files and from the kernel. It has no
/// clock and no socket of its own: methods take what was found, and return the guests that changed.
struct HostModel {
    /// Proxmox's files as last read.
    var files = GuestFiles()
    var runStates = RunStates()
    private(set) var table = LinkTable.empty
    /// The containers' namespaces, by number.
    private(set) var namespaces: [Int32: ContainerNamespace] = [:]
    /// How each guest NIC is connected, keyed by VMID and NIC (`net0`).
    private(set) var attachments: [UInt32: [String: Attachment]] = [:]
    /// The host's own links that guests' frames can pass through.
    private(set) var links: [HostLink] = []
    /// The host's own addresses, by the name of the link.
    var ownAddresses: [String: [InterfaceAddress]] = [:]
    /// Every address of the host, on whichever link and in whichever state.
    var allAddresses: Set<IPAddress> = []
    /// The guests whose links changed with the last table.
    private(set) var guestsWithChangedLinks: Set<UInt32> = []
    /// The host's network was changed in Proxmox, and the change is not applied yet.
    var hasPendingChanges = false
    /// Containers' interfaces, by VMID; no entry if a container's namespace could not be read.
    private var containerInterfaces: [UInt32: [ObservedInterface]] = [:]
    /// VMs' addresses from the neighbour table; none unless the agent asked for them.
    var neighbours = NeighbourAddresses()
    /// A cache of the VMs' NICs, keyed by MAC address, without duplicate MAC addresses; `nil` after
    /// a guest's configuration has changed.
    var nics: [MACAddress: NeighbourAddresses.NIC]?

    /// A guest of this host as it is now; `nil` for any other.
    func guest(_ vmid: UInt32, heard: [String: HeardPort] = [:]) -> HostGuest? {
        guard let own = files.localGuests[vmid] else { return nil }
        let isRunning = runStates.isRunning(vmid)
        return HostGuest(
            vmid: vmid, kind: own.entry.kind, settings: own.settings,
            pool: files.groups.pools[vmid], isRunning: isRunning,
            inside: isRunning ? containerInterfaces[vmid] : nil,
            attachments: attachments[vmid] ?? [:],
            assigned: own.assigned, neighbours: neighbours.addresses[vmid] ?? [:], heard: heard)
    }

    /// The host's links and addresses, as the agent gets them.
    var hostLinks: HostLinks {
        var host = HostLinks(
            node: files.node ?? "", links: addressedLinks, hasPendingChanges: hasPendingChanges)
        let further = allAddresses.subtracting(host.links.flatMap(\.addresses).map(\.address))
        host.furtherAddresses = Array(further.sorted().prefix(HostLinks.maximumFurtherAddresses))
        host.exceedsLimit = further.count > host.furtherAddresses.count
        return host
    }

    /// The host's links with their addresses and VLANs.
    private var addressedLinks: [HostLink] {
        links.map { link in
            var link = link
            link.addresses = ownAddresses[link.name] ?? []
            if let own = table[link.name], own.hasVLANs || table[own.master]?.hasVLANs == true {
                let runs = table.vlans(of: own)?.runs.map(\.ids) ?? []
                link.vlans = runs.count > HostLinks.maximumVLANRanges ? [1...4_094] : runs
            }
            return link
        }
    }

    /// The ports of a VM of this host that the kernel has.
    func taps(of vmid: UInt32) -> [PortListeners.Tap] {
        guard let own = files.localGuests[vmid], own.entry.kind == .qemu, hasInterfaces(vmid) else {
            return []
        }
        return GuestConfiguration(own.settings, kind: .qemu).interfaces.compactMap { interface in
            guard let mac = interface.mac,
                let link = table["tap\(vmid)i\(interface.key.dropFirst(3))"]
            else { return nil }
            return PortListeners.Tap(key: interface.key, index: link.index, mac: mac)
        }
    }

    var unreadableNamespaces: Set<Int32> {
        Set(namespaces.filter { containerInterfaces[$0.value.vmid] == nil }.keys)
    }

    /// Whether the kernel has interfaces of the guest.
    func hasInterfaces(_ vmid: UInt32) -> Bool { attachments[vmid] != nil }

    /// Replaces the host's links.
    ///
    /// Returns the guests whose interfaces are connected in another way than before, and the
    /// namespaces that have to be read.
    mutating func apply(_ new: LinkTable) -> (guests: Set<UInt32>, namespaces: Set<Int32>) {
        let concerned = new.changedGuests(since: table)
        guestsWithChangedLinks = concerned
        guard !concerned.isEmpty else { return ([], []) }
        table = new
        // 0 stands for the links that belong to no guest.
        if concerned.contains(0) { links = new.hostLinks }
        var ports: [UInt32: [GuestPort]] = [:]
        for port in new.guestPorts where concerned.contains(port.vmid) {
            ports[port.vmid, default: []].append(port)
        }
        var changed: Set<UInt32> = []
        for vmid in concerned {
            let found = ports[vmid]?.reduce(into: [:]) { attachments, port in
                attachments["net\(port.number)"] = FramePath.attachment(of: port, in: new)
            }
            if found != attachments[vmid] { changed.insert(vmid) }
            attachments[vmid] = found
        }
        let namespaces = ContainerNamespace.all(in: new)
        let unknown = namespaces.filter { self.namespaces[$0.key] != $0.value }
        for (number, former) in self.namespaces where namespaces[number] != former {
            containerInterfaces[former.vmid] = nil
        }
        self.namespaces = namespaces
        return (changed, Set(unknown.keys))
    }

    /// Stores a container's interfaces, `nil` if they could not be read. Returns the container's
    /// VMID if they changed.
    mutating func apply(_ interfaces: [ObservedInterface]?, in number: Int32) -> UInt32? {
        guard let vmid = namespaces[number]?.vmid, containerInterfaces[vmid] != interfaces else {
            return nil
        }
        containerInterfaces[vmid] = interfaces
        return vmid
    }
}
