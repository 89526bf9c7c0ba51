package import Inventory

/// Why an address that was heard on a guest's port is not accepted as the guest's.
package enum HeardAddressRejection: Hashable, Sendable, CustomStringConvertible {
    case onlyReply
    case announcedByOthers
    case notFromMAC
    case otherMAC(MACAddress)
    case vlanNotCarried(VLANID)
    case unmapped
    case prefixEnded
    case formerLink
    case otherNetwork
    case gateway
    case held(by: AddressUse)

    package var description: String {
        switch self {
        case .onlyReply: "seen only in ARP replies, which do not prove that it is the VM's own"
        case .announcedByOthers: "only announced, and another guest announced it too"
        case .notFromMAC: "neither leased nor derived from the MAC address, so it may be temporary"
        case .otherMAC(let mac): "it comes from \(mac), which is not the NIC's MAC address"
        case .vlanNotCarried(let tag): "it has VLAN tag \(tag), which the port does not carry"
        case .unmapped: Withholding.noMapping.description
        case .prefixEnded: EndedAddress.Cause.prefixEnded.description
        case .formerLink: EndedAddress.Cause.moved.description
        case .otherNetwork: "outside the networks of its bridge and VLAN"
        case .gateway: "a gateway's, which counts only from ARP requests"
        case .held(let use): "\(use) has it"
        }
    }
}

/// Decides whether an address that was heard (found in traffic) on a guest's bridge port is
/// accepted as the guest's, using the address table. A guest can forge its own frames, so they
/// never displace another holder. A DHCP server's reply can, if the holder is a guest that is
/// stopped or has given up the address.
package struct HeardAddressValidator {
    let state: ReplicatedState
    private lazy var networks = KnownNetworkIndex(state.networks.all(withHeard: false))
    /// The networks with the bridges of one site, for those sites that were asked about.
    private var networksBySite: [SiteID: KnownNetworkIndex] = [:]
    /// The addresses accepted for guests in reports that have not been applied to the state yet.
    private var reservedInBatch: [ScopedAddress: AddressUse] = [:]

    /// Do not keep the validator for long: it retains a copy of the state.
    package init(_ state: ReplicatedState) {
        self.state = state
    }

    /// Reserves an address for a NIC, so that this validator refuses it to other guests. This
    /// covers the time until the guest's report is applied to the state.
    package mutating func reserve(
        _ address: IPAddress, to interface: GuestInterface, of guest: Guest
    ) {
        reservedInBatch[ScopedAddress(address, in: interface.routingDomain)] =
            AddressUse(heardOn: interface, of: guest.id)
    }

    /// Returns why a NIC may not have an address that was heard on its port; `nil` if it may. An
    /// accepted address gets a name only if `isMapped` is true as well.
    ///
    /// - Parameter hasAnswered: the VM answered a probe for the address that was sent to the NIC's
    ///   MAC address.
    package mutating func rejection(
        of heard: HeardAddress, on interface: GuestInterface, of guest: Guest,
        hasAnswered: Bool = false
    ) -> HeardAddressRejection? {
        guard heard.evidence > .reply else { return .onlyReply }
        if let mac = heard.otherMAC, !hasAnswered { return .otherMAC(mac) }
        if case .v6(let address) = heard.address, !heard.isIPv6Lease {
            guard interface.mac.map(address.isEUI64) ?? false else { return .notFromMAC }
        }
        if let tag = heard.tag, !portForwards(tag, interface, guest) { return .vlanNotCarried(tag) }
        let prefix = prefixStatus(of: heard.address, on: interface, of: guest)
        if let rejection = prefixRejection(of: heard, on: interface, in: prefix) {
            return rejection
        }
        let mayBeUnmapped = heard.address.isIPv4 || state.settings.naming.mayInherit(heard.address)
        guard mayBeUnmapped || isMapped(heard.address, on: interface) else { return .unmapped }
        if let held = rejectionByHolder(of: heard, on: interface, of: guest) { return held }
        if !heard.hasStrongEvidence, !hasAnswered,
            isHeardFromOtherGuest(heard.address, on: interface, of: guest)
        {
            return .announcedByOthers
        }
        return prefix == nil && belongsToOtherLink(heard, interface, at: guest.id.site)
            ? .otherNetwork : nil
    }

    /// Checks an IPv6 address against the status of its prefix in the link's router advertisements.
    /// Returns the reason to reject it, or `nil`.
    private func prefixRejection(
        of heard: HeardAddress, on interface: GuestInterface, in prefix: LinkPrefix.Status?
    ) -> HeardAddressRejection? {
        guard heard.address.isIPv6, prefix?.isValid != true else { return nil }
        if prefix == .ended || prefix != nil && !heard.isIPv6Lease { return .prefixEnded }
        // A guest that moved to another link keeps its old addresses, and may still send from them.
        if interface.addressesBeforeMove.contains(heard.address) { return .formerLink }
        // Unless the DHCPv6 server's reply was seen, a guest could fake a lease of any address.
        let mayBeForged = heard.evidence == .lease && prefix == nil
        return mayBeForged && !isMapped(heard.address, on: interface) ? .otherNetwork : nil
    }

    /// Whether a NIC may get a former IPv6 address back after its VM answered a probe for it.
    package func mayRegain(_ heard: HeardAddress, to interface: GuestInterface, of guest: Guest)
        -> Bool
    {
        let prefix = prefixStatus(of: heard.address, on: interface, of: guest)
        return prefixRejection(of: heard, on: interface, in: prefix) == nil
            && rejectionByHolder(of: heard, on: interface, of: guest) == nil
    }

    /// Whether the address lies in a network whose guests get names.
    package func isMapped(_ address: IPAddress, on interface: GuestInterface) -> Bool {
        let address = ScopedAddress(address, in: interface.routingDomain)
        return state.settings.naming.mapping(for: state.publishedAddress(for: address)) != nil
    }

    /// Whether the address was heard from another guest too.
    package func isHeardFromOtherGuest(
        _ address: IPAddress, on interface: GuestInterface, of guest: Guest
    )
        -> Bool
    {
        state.guestAddresses.heard[ScopedAddress(address, in: interface.routingDomain)]
            .compactMap { state.guests[$0]?.guest }
            .contains { $0.id.vmid != guest.id.vmid && !state.addressTable.isTemplate($0) }
    }

    /// Returns the address with a prefix length: that of its lease, else of its network, else the
    /// family's default. If a guessed length would make it a network or broadcast address, /32 is
    /// used instead, because every address of a routed subnet is usable.
    package mutating func withPrefixLength(
        _ heard: HeardAddress, on interface: GuestInterface
    ) -> InterfaceAddress? {
        let defaultLength = heard.address.family.usualPrefixLength
        let known = network(of: heard.address, on: interface)?.network.prefix.prefixLength
        let found = InterfaceAddress(
            heard.address, prefixLength: heard.prefixLength ?? known ?? defaultLength)
        guard found.map(AddressClass.isNetworkOrBroadcast) == true,
            (heard.prefixLength ?? prefixLength(of: heard.address, on: interface)) == nil
        else { return found }
        return InterfaceAddress(heard.address, prefixLength: 32)
    }

    /// Returns the prefix length of an address's network, if that network was declared or seen on a
    /// link. A domain mapping alone is not enough, since its prefix can have any length.
    package mutating func prefixLength(of address: IPAddress, on interface: GuestInterface) -> Int?
    {
        network(of: address, on: interface).flatMap {
            $0.hasConfiguredPrefix || !$0.ports.isEmpty ? $0.network.prefix.prefixLength : nil
        }
    }

    private mutating func network(of address: IPAddress, on interface: GuestInterface)
        -> KnownNetwork?
    {
        let address = ScopedAddress(address, in: interface.routingDomain)
        return networks.byPrefix.containing(address).authoritativeForPrefix.filter(
            \.network.prefix.fitsOneLink
        )
        .narrowest
    }

    private func rejectionByHolder(
        of heard: HeardAddress, on interface: GuestInterface, of guest: Guest
    ) -> HeardAddressRejection? {
        let address = ScopedAddress(heard.address, in: interface.routingDomain)
        let requester = AddressRequester.heard(heard, on: interface, of: guest)
        if let use = state.addressTable.blockingUse(of: address, for: requester) {
            return use.isGateway ? .gateway : .held(by: use)
        }
        return reservedInBatch[address].flatMap {
            $0.guest?.vmid == guest.id.vmid ? nil : .held(by: $0)
        }
    }

    /// Whether the NIC's bridge port forwards frames with this VLAN tag. A bridge that is not VLAN
    /// aware forwards every tag, unless the port is in a VLAN itself.
    private func portForwards(_ tag: VLANID, _ interface: GuestInterface, _ guest: Guest) -> Bool {
        guard let attachment = interface.attachment, let bridge = attachment.bridge else {
            return false
        }
        return attachment.trunks.contains { $0.contains(tag.number) }
            || attachment.vlan == nil
                && state.links[guest.host]?[bridge]?.kind == .bridge(hasVLANs: false)
    }

    /// Whether the address belongs on another bridge or VLAN. It does if the port has networks of
    /// this family, none of them contains the address, and either one of them was declared or the
    /// address's network is known on other ports.
    private mutating func belongsToOtherLink(
        _ heard: HeardAddress, _ interface: GuestInterface, at site: SiteID
    )
        -> Bool
    {
        guard let bridge = interface.bridge else { return false }
        let address = ScopedAddress(heard.address, in: interface.routingDomain)
        let port = KnownNetwork.Port(bridge: bridge, vlan: heard.tag ?? interface.vlan)
        let local = index(at: site)
        guard let hasDeclared = local.hasDeclared[port]?[address.address.family],
            !local.byPrefix.containing(address).contains(where: { $0.ports.contains(port) })
        else { return false }
        return hasDeclared || networks.byPrefix.containing(address).contains { !$0.ports.isEmpty }
    }

    /// Another site's bridge of the same name may lead anywhere.
    private mutating func index(at site: SiteID) -> KnownNetworkIndex {
        guard !state.sites.others.isEmpty else { return networks }
        let found =
            networksBySite[site] ?? KnownNetworkIndex(state.networks.at(site).all(withHeard: false))
        networksBySite[site] = found
        return found
    }
}

/// Finds known networks by address and by port.
private struct KnownNetworkIndex {
    let byPrefix: PrefixIndex<KnownNetwork>
    /// Whether one of a port's networks is declared, keyed by port and address family.
    private(set) var hasDeclared: [KnownNetwork.Port: [AddressFamily: Bool]] = [:]

    init(_ networks: [KnownNetwork]) {
        byPrefix = PrefixIndex(networks, prefix: { ($0.network.prefix, $0.network.routingDomain) })
        for known in networks {
            let family = known.network.prefix.network.family
            for port in known.ports where hasDeclared[port]?[family] != true {
                hasDeclared[port, default: [:]][family] = known.isDeclared
            }
        }
    }
}

extension ReplicatedState {
    /// Whether hosts may capture frames on a guest's ports. They may not if the guest is ignored,
    /// hidden or excluded by the guest filter.
    package func mayCaptureTraffic(of vmid: VMID) -> Bool {
        guard let entry = guest(numbered: vmid) else { return false }
        return entry.hiding == nil && !entry.guest.settings.isIgnored
            && settings.naming.objection(to: entry.guest) == nil
    }
}
