package import Inventory

/// Why an address that was heard on a guest's port is not taken for the guest's.
package enum HearingDoubt: Hashable, Sendable, CustomStringConvertible {
    case onlyReply
    case notFromMAC
    case unmapped
    case otherNetwork
    case gateway
    case held(by: AddressUse.User)

    package var description: String {
        switch self {
        case .onlyReply: "only in ARP replies, which machines also send for others"
        case .notFromMAC: "not made of the hardware address, so it may be a temporary one"
        case .unmapped: "inside no network of [mapping]"
        case .otherNetwork: "outside the networks of its bridge and VLAN"
        case .gateway: "a gateway's, which counts only from ARP requests"
        case .held(let user): "\(user) has it"
        }
    }
}

/// Judges what was heard on guests' ports by the address table. A guest can forge every frame, so
/// nothing counts that would take something from anybody.
package struct HearingJudge {
    private let state: ReplicatedState
    private lazy var networks = state.knownNetworks()

    /// Keep it briefly: it holds the state.
    package init(_ state: ReplicatedState) {
        self.state = state
    }

    /// `nil` if the interface may have the address.
    package mutating func doubt(
        about heard: HeardAddress, on interface: GuestInterface, of guest: GuestID
    ) -> HearingDoubt? {
        guard heard.evidence > .reply else { return .onlyReply }
        if case .v6(let address) = heard.address, !(interface.mac.map(address.isEUI64) ?? false) {
            return .notFromMAC
        }
        let address = ScopedAddress(heard.address, in: interface.routingDomain)
        guard AddressClass.rejection(of: heard.address) == nil,
            state.settings.naming.mapping(for: state.published(address)) != nil
        else { return .unmapped }
        let isClaimedForIt = state.hardwareAddresses(keeping: address).contains {
            $0 == interface.mac
        }
        for use in state.uses(of: address) {
            switch use.user {
            case .host: return .held(by: use.user)
            case .guest(let other, _, _, _):
                let isOther = other.vmid != guest.vmid && state.guests[other]?.goneAtSeconds == nil
                if isOther { return .held(by: use.user) }
            case .claim(let claim):
                if !isClaimedForIt, claim.key.mac != interface.mac { return .held(by: use.user) }
            case .reservation: if !isClaimedForIt { return .held(by: use.user) }
            case .gateway: if heard.evidence != .request { return .gateway }
            case .record, .nameServer, .range: break
            }
        }
        return isElsewhere(address, interface) ? .otherNetwork : nil
    }

    /// The address was heard from another guest too.
    package func isShared(_ heard: HeardAddress, on interface: GuestInterface, of guest: GuestID)
        -> Bool
    {
        state.guestAddresses.heard[ScopedAddress(heard.address, in: interface.routingDomain)]
            .contains { $0.vmid != guest.vmid }
    }

    /// The address with the prefix length of its lease, else of its network.
    package mutating func completed(
        _ heard: HeardAddress, on interface: GuestInterface
    ) -> InterfaceAddress? {
        let address = ScopedAddress(heard.address, in: interface.routingDomain)
        let around = networks.filter { $0.network.contains(address) }
        let usual = heard.address.bitWidth == 32 ? 24 : 64
        let known = (around.contains(where: \.isDeclared) ? around.filter(\.isDeclared) : around)
            .map(\.network.prefix).filter(\.isOneNetwork).map(\.prefixLength).max()
        return InterfaceAddress(heard.address, prefixLength: heard.prefixLength ?? known ?? usual)
    }

    /// The port has other networks of this family, which were declared for it, or the address's
    /// network is known to be on other ports.
    private mutating func isElsewhere(_ address: ScopedAddress, _ interface: GuestInterface) -> Bool
    {
        guard let bridge = interface.bridge else { return false }
        let port = KnownNetwork.Port(bridge: bridge, vlan: interface.vlan)
        let here = networks.filter {
            $0.ports.contains(port)
                && $0.network.prefix.network.bitWidth == address.address.bitWidth
        }
        guard !here.isEmpty, !here.contains(where: { $0.network.contains(address) }) else {
            return false
        }
        return here.contains(where: \.isDeclared)
            || networks.contains { $0.network.contains(address) && !$0.ports.isEmpty }
    }
}

extension ReplicatedState {
    /// Whether hosts may listen on a guest's ports: not if it is ignored, hidden or left out.
    package func mayListen(to vmid: UInt32) -> Bool {
        guard rules.hearsGuests, let entry = guest(numbered: vmid) else { return false }
        return entry.hiding == nil && !entry.guest.settings.isIgnored
            && settings.naming.filter.objection(to: entry.guest) == nil
    }
}
