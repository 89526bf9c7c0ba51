import Inventory
import Records
import TestSupport
import Testing
import Zones

@testable import ClusterState

// What hosts see: guests, links, the SDN and devices.

extension RandomLog {
    func command(sightings kind: EntryKind.Sightings) throws -> Command.Body? {
        switch kind {
        case .guests: return .reportGuests(try reports())
        case .hosts:
            let names = ["pve1"] + half(of: ["pve2", "pve3"])
            return .reportHosts(names.map { Host(name: $0, addresses: [address()]) })
        case .gone: return .reportGone(half(of: half(of: state.guests.keys.sorted())))
        case .sdnPublishing:
            return .reportSDN(
                SDNPublishing(zones: half(of: state.settings.naming.zones), hasReverse: oneIn(2)))
        case .sdn: return .changeSDN(try sdnChange())
        case .links: return .reportLinks(try links())
        case .devices: return .reportDevices(try deviceReport())
        case .resolver:
            let resolver = try pick(after: .edits(.watch)) { state.resolvers.all }
            let zones = Set(half(of: state.zones.zones.keys.sorted()))
            return resolver.map { .reportResolver(WatchedResolver($0.endpoint, zones: zones)) }
        }
    }

    private func reports() throws -> [GuestReport] {
        if state.guests.count < 6 { return try (0..<5).map { _ in try plainReport() } }
        guard !oneIn(6) else {
            // So many guests lose their addresses that the brake holds the change.
            return state.guests.sorted { $0.key < $1.key }.map { _, entry in
                var guest = entry.reported
                for place in guest.interfaces.indices { guest.interfaces[place].addresses = [] }
                return GuestReport(guest: guest, addresses: .observed)
            }
        }
        return try (0..<number(1...4)).map { _ in
            switch number(0...2) {
            case 0: try plainReport()
            case 1: oddReport()
            default: try changedReport()
            }
        }
    }

    private func vmid() -> UInt32 { UInt32(number(100...111)) }

    /// A running guest that gets a name, unless another one has it.
    func plainReport(on host: String = "pve1") throws -> GuestReport {
        var report = try ClusterUnderTest.report(vmid(), on: host, "\(address())")
        if oneIn(3) { report.guest.name = label() }
        if oneIn(4) { report.guest.hostName = label() }
        if oneIn(4) { report.guest.settings.aliases = [label()] }
        if oneIn(2) { report.guest.tags = ["trusted"] }
        if oneIn(3) {
            let text = "2001:db8:0:5::\(number(1...3))/\(any(64, 128))"
            report.guest.interfaces[0].addresses.append(
                GuestAddress(try #require(InterfaceAddress(text)), origin: .agent))
        }
        return report
    }

    private func oddReport() -> GuestReport {
        var report = random.report()
        report.guest.id = GuestID(
            vmid: VMID(vmid(), at: .lone), incarnation: report.guest.id.incarnation)
        return report
    }

    /// A known guest to which something has happened.
    private func changedReport() throws -> GuestReport {
        guard var guest = guest()?.reported, var nic = guest.interfaces.first else {
            return try plainReport()
        }
        let found = nic.addresses.map(\.address.address)
        switch number(0...6) {
        case 0:
            guest.runState = .stopped
            guest.stoppedAtSeconds = cluster.time
            if oneIn(3) { nic.mac = try mac() }
        case 1: guest.name = oneIn(3) ? nil : label()
        case 2: nic.ended = nic.addresses.popLast().map { [EndedAddress($0, .prefixEnded)] } ?? []
        case 3: nic.leases = found.prefix(1).map { Lease($0, lengthSeconds: 600, isGranted: true) }
        case 4:
            nic.heard = [HeardAddress(address(), evidence: .traffic, sinceSeconds: cluster.time)]
            nic.heard[0].isAnnounced = oneIn(2)
            nic.gateways = [address()]
            nic.nextAddresses = [address()]
            if !nic.addresses.isEmpty { nic.addresses[0].isPrimary = true }
        case 5:
            nic.addressesBeforeMove = Array(found.prefix(1))
            nic.addresses = []
        default: nic.addresses.removeAll { $0.address.address.isIPv4 }
        }
        guest.interfaces[0] = nic
        return GuestReport(guest: guest, addresses: .observed)
    }

    private func sdnChange() throws -> SDNChange {
        let subnet = SDNLayout.Subnet(
            vnet: "vnet1", prefix: try pool().subnet, gateway: address(), dhcpRanges: [])
        let vnet = SDNLayout.VNet(zone: "zone1", vlan: nil, lacksDHCP: oneIn(2))
        let layout = SDNLayout(vnets: ["vnet1": vnet], subnets: [subnet])
        let entries = try (0..<3).compactMap { _ in
            SDNEntry(address(), zone: "zone1", mac: try mac(), vmid: vmid(), hostName: label())
        }
        return SDNChange(
            layout: layout, entries: entries,
            removed: half(of: state.sdn.fullChange(at: state.sites.home)?.entries ?? []))
    }

    private func links() throws -> HostLinks {
        var bridge = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: oneIn(2)))
        bridge.addresses = [try #require(InterfaceAddress(address(), prefixLength: 24))]
        var forwarding = LinkForwarding()
        forwarding.role = any(.ordinary, .switchBridge)
        forwarding.isService = oneIn(2)
        forwarding.vlans = PortVLANs(
            native: any(nil, 0, 5), runs: [.init(ids: 5...9, isUntagged: oneIn(2))])
        forwarding.switchVLANs = PortVLANs(native: 7, runs: [], isTunnel: oneIn(2))
        bridge.forwarding = forwarding
        var links = HostLinks(
            node: any("pve1", "pve2"),
            links: [bridge, HostLink(name: "eno1", kind: .nic, master: "vmbr0")],
            hasPendingChanges: oneIn(4))
        links.routers = [address()]
        links.furtherAddresses = [address()]
        links.hearing = .ownVLANs
        let prefix = LinkPrefix(
            try #require(CIDR("2001:db8:0:5::/64")), router: try #require(IPAddress("fe80::1")),
            status: any(.preferred, .ended))
        links.prefixes = [LinkPrefix.Link(bridge: "vmbr0"): [prefix]]
        return links
    }

    /// Some of the MAC addresses are those of guests.
    private func deviceReport() throws -> DeviceReport {
        let devices = try (0..<number(2...8)).map { _ in
            var device = Device(address(), mac: try mac(), isReply: oneIn(3))
            if oneIn(4) { device.conflict = .init(holderMAC: try mac(), seconds: cluster.time) }
            if oneIn(3) {
                device.port = Device.Port(
                    vmid: VMID(vmid(), at: state.sites.home), interface: "net0", vlan: VLANID(20))
            }
            return device
        }
        let scanned = oneIn(4) ? AddressRange(text: "10.0.5.0/24") : nil
        let known = [state.deviceStore.devices, state.deviceStore.behindGuests].flatMap {
            $0.addresses.sorted().flatMap($0.at)
        }
        return DeviceReport(
            devices, in: try pool(), wasAsked: oneIn(3), scanned: scanned,
            silent: half(of: half(of: known)).map(\.key))
    }
}
