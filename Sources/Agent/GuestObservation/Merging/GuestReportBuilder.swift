import HostNetwork
import Inventory
import ProxmoxGuests

/// Builds the report about a guest of this host from the source that knows each part best:
///
///     Proxmox's files      which guests there are, whose they are, how they are set up, pools
///     the kernel           whether they run, in which VLAN they are, what containers have inside
///     Proxmox's API        what guest agents report, disks, and that a VM is paused
struct GuestReportBuilder {
    let site: SiteID
    /// The host's name among the nodes.
    var node: String
    /// The configured routing domains (VRFs), keyed by bridge, vnet or SDN zone.
    let routingDomains: [String: RoutingDomain]
    /// The zones of Proxmox's own networks, by vnet.
    var zones: [String: String]

    /// The configuration from the guest's file.
    func configuration(of host: HostGuest) -> GuestConfiguration {
        GuestConfiguration(host.settings, kind: host.kind)
    }

    /// The guest's ID, including the incarnation that distinguishes guests that reuse a VMID.
    func id(of host: HostGuest, _ configuration: GuestConfiguration) -> GuestID {
        GuestID(vmid: VMID(host.vmid, at: site), incarnation: configuration.incarnation)
    }

    /// Merges the observer's data about a guest with the API's into one report.
    ///
    /// - Parameter report: the API's last report; `nil` if there is none.
    /// - Parameter known: the guest as it is in the state.
    func report(
        of host: HostGuest, as id: GuestID, _ configuration: GuestConfiguration,
        beside report: GuestReport?, known: Guest?
    ) -> GuestReport {
        var guest = Guest(id: id, kind: host.kind, node: node)
        // Ignore a report about an earlier guest with the same VMID.
        let reported = report.flatMap { $0.guest.id == guest.id ? $0 : nil }
        let before = reported?.guest ?? known
        guest.name = configuration.name
        guest.hostName = before?.hostName
        guest.runState = runState(host, before)
        guest.isTemplate = configuration.isTemplate
        guest.lock = configuration.lock
        guest.virtualCPUs =
            configuration.virtualCPUs > 0 ? configuration.virtualCPUs : before?.virtualCPUs ?? 0
        guest.memoryBytes =
            configuration.memoryBytes > 0 ? configuration.memoryBytes : before?.memoryBytes ?? 0
        guest.diskBytes = configuration.knownDiskBytes ?? before?.diskBytes ?? 0
        guest.pool = host.pool
        guest.tags = configuration.tags
        guest.comment = configuration.comment
        let configured = configuration.interfaces.map { interface in
            var interface = withAttachment(interface, host, before)
            interface.routingDomain = routingDomain(of: interface, known)
            return interface
        }
        let (interfaces, knowledge) = addresses(
            of: host, on: configured, reported, known, hasAgent: configuration.isAgentEnabled)
        guest.interfaces = host.kind == .lxc ? interfaces.map(\.withLease) : interfaces
        return GuestReport(guest: guest, addresses: knowledge)
    }

    /// Builds the report about another host's guest, of which only the configuration can be read.
    func configurationOnlyReport(
        _ host: HostGuest, as id: GuestID, _ configuration: GuestConfiguration, known: Guest?
    ) -> GuestReport {
        var report = report(of: host, as: id, configuration, beside: nil, known: known)
        report.guest.runState = .unknown
        report.addresses = .unknown(reason: "\(node) tells nothing of its guests")
        return report
    }

    /// The guest's run state. "Paused" is carried over from `before`, since the kernel does not
    /// show it.
    private func runState(_ host: HostGuest, _ before: Guest?) -> Guest.RunState {
        guard host.isRunning else { return .stopped }
        return before?.runState == .paused ? .paused : .running
    }

    // MARK: Interfaces

    /// The interface with its VLAN and attachment. What the kernel does goes before what was
    /// configured.
    private func withAttachment(
        _ interface: GuestInterface, _ host: HostGuest, _ before: Guest?
    ) -> GuestInterface {
        var interface = interface.assigned(host.assigned[interface.key] ?? [])
        let former = before?.interfaces.first {
            $0.key == interface.key && $0.bridge == interface.bridge
        }
        if var attachment = host.attachments[interface.key] {
            attachment.tag = interface.vlan
            // A bridge with this name is either the one that Proxmox makes for a VLAN of another
            // bridge, or, as its manual suggests, one of the operator's own.
            if let bridge = attachment.bridge, let vlan = attachment.vlan,
                interface.bridge == "\(bridge)v\(vlan)"
            {
                attachment.bridge = interface.bridge
            }
            interface.attachment = attachment
        }
        let live = interface.attachment.flatMap { $0.doubt == nil ? $0 : nil }
        // A tag that was removed from the configuration leaves no VLAN behind.
        let inherited = former?.attachment?.tag == nil ? former?.vlan : nil
        interface.place(in: live.map(\.vlan) ?? interface.vlan ?? inherited)
        return interface
    }

    /// The routing domain of the bridge that the interface is on, or was on before the guest
    /// stopped; if neither is known, that of the configured bridge.
    private func routingDomain(of interface: GuestInterface, _ known: Guest?) -> RoutingDomain {
        let former = known?.interfaces.first {
            $0.key == interface.key && $0.bridge == interface.bridge
        }
        let place = interface.attachment ?? former?.attachment
        let bridge = place.flatMap { $0.doubt == nil ? $0.bridge : nil } ?? interface.bridge
        return routingDomains.of(bridge, vlan: interface.vlan, zone: bridge.flatMap { zones[$0] })
    }

    private func addresses(
        of host: HostGuest, on configured: [GuestInterface], _ reported: GuestReport?,
        _ known: Guest?,
        hasAgent: Bool
    ) -> ([GuestInterface], GuestReport.AddressKnowledge) {
        guard host.isRunning else { return (configured, .unknown(reason: .stopped)) }
        if host.kind == .lxc, let inside = host.containerInterfaces {
            return (AddressMatch.attach(inside, to: configured, origin: .host), .observed)
        }
        guard host.kind == .lxc || hasAgent else {
            return (configured, .unknown(reason: .agentDisabled))
        }
        if let reported, reported.addresses == .observed {
            let seen = reported.guest.interfaces
            return (
                configured.map { $0.addingObservedAddresses(of: seen) } + seen.filter(\.isOtherNIC),
                .observed
            )
        }
        guard host.kind == .qemu else {
            let reason: AddressSilence = "the host cannot look into the container"
            return (configured, reported?.addresses ?? .unknown(reason: reason))
        }
        let knowledge = reported?.addresses ?? lastAddressKnowledge(known, configured)
        // What was said of the VM before its start does not hold any more.
        let isOutdated = [.stopped, .agentDisabled].contains { knowledge == .unknown(reason: $0) }
        return (configured, isOutdated ? .unknown(reason: .notAskedYet) : knowledge)
    }

    /// Why the addresses are not known. Without a new answer, the last reason still holds.
    private func lastAddressKnowledge(
        _ known: Guest?, _ configured: [GuestInterface]
    ) -> GuestReport.AddressKnowledge {
        guard let known else { return .unknown(reason: .notAskedYet) }
        let isEmpty = (known.interfaces + configured).allSatisfy(\.addresses.isEmpty)
        if isEmpty, known.hasBeenObserved, known.addressProblem == nil { return .observed }
        return .unknown(reason: known.addressProblem ?? .notAskedYet)
    }
}

extension GuestInterface {
    /// The interface with a lease of unknown length for its IPv4 address, if it uses DHCP and has
    /// exactly one.
    fileprivate var withLease: GuestInterface {
        guard usesDHCP, sightings(of: .ipv4).count == 1 else { return self }
        var interface = self
        interface.leases = sightings(of: .ipv4).map { Lease($0.address.address, isGranted: true) }
        return interface
    }

    /// The interface with the addresses that were seen on it. An address that was seen replaces the
    /// same address from the configuration.
    fileprivate func addingObservedAddresses(of others: [GuestInterface]) -> GuestInterface {
        guard let other = others.first(where: isSameNIC) else {
            return self
        }
        var interface = self
        interface.guestName = guestName ?? other.guestName
        interface.add(seen: other.addresses.filter(\.origin.isObserved))
        return interface
    }
}

extension GuestConfiguration {
    /// The total disk size; `nil` for disks without a size, and while a restore may not have
    /// written them yet.
    fileprivate var knownDiskBytes: UInt64? {
        diskBytes == 0 && (hasDisks || lock != nil) ? nil : diskBytes
    }
}
