import ClusterState
import HostNetwork
import Inventory

// A NIC moves when it gets another bridge or VLAN, or an IPv4 address in another network. What it
// had before may not work afterwards.

extension NICAddressSelection {
    private static let addressesBeforeMoveLimit = 16

    /// The value of `GuestInterface.addressesBeforeMove`.
    func addressesBeforeMove(_ validator: HeardAddressValidator) -> [IPAddress] {
        guard let former = facts.stored else { return [] }
        let heardEnds = former.ended.map(\.found).filter { $0.origin == .heard && $0.kind != .ipv4 }
        // Forget removed heard addresses when the VM starts: any that it uses from then on were
        // formed on its current link.
        let kept = former.addressesBeforeMove.filter { address in
            !facts.hasJustStarted || !heardEnds.contains { $0.address.address == address }
        }
        var left: [GuestAddress] = []
        if facts.hasChangedLink {
            left = heardEnds + former.addresses.filter { $0.origin != .heard || $0.kind != .ipv4 }
        } else if facts.hasChangedIPv4Network {
            left = former.addresses.filter { $0.origin != .heard }
        }
        let new = Set(left.map(\.address.address)).filter(\.isUsable).subtracting(kept).sorted()
        return (kept + new).filter { !worksAfterMove($0, validator) }.suffix(
            Self.addressesBeforeMoveLimit)
    }

    /// Returns the IPv6 addresses from before a move whose prefix is not advertised on the new
    /// link. Those learned from traffic end at once, the others when the guest is active without
    /// them.
    func addressesOfPreviousLink(_ validator: HeardAddressValidator) -> [GuestAddress] {
        guard !interface.addressesBeforeMove.isEmpty else { return [] }
        let hasArrived =
            !facts.reported.sightings(of: .ipv4).isEmpty
            || !facts.reported.sightings(of: .ipv6).isEmpty
            || facts.lacksAgent && facts.port.addresses.contains(where: \.hasStrongEvidence)
        return interface.addresses(of: .ipv6).filter { found in
            interface.addressesBeforeMove.contains(found.address.address)
                && !facts.reported.has(found.address.address)
                && prefixStatus(of: found, validator)?.isValid != true
                && (found.origin == .heard || hasArrived)
        }
    }

    /// Whether an address is known to work on the new link. For IPv6 it is not enough that the
    /// guest still has it, since guests keep such addresses when they are moved to another link.
    private func worksAfterMove(_ address: IPAddress, _ validator: HeardAddressValidator) -> Bool {
        let reported = facts.reported.sightings(of: address.family).first {
            $0.address.address == address
        }
        guard address.isIPv6 else { return reported != nil }
        if reported != nil, facts.stored?.has(address) == false { return true }
        guard facts.isOnConfiguredLink else { return false }
        // A granted lease must be from this link, since a move clears the port's DHCPv6 state.
        if facts.port.leases.contains(where: { $0.address == address && $0.isGranted }) {
            return true
        }
        let used =
            reported ?? carriedOver.first { $0.origin == .heard && $0.address.address == address }
        return used.flatMap { prefixStatus(of: $0, validator) }?.isValid == true
    }
}

extension NICFacts {
    /// Whether the NIC's configured bridge or VLAN tag has changed. The kernel's view is not used,
    /// since a port passes through another VLAN while its guest starts.
    fileprivate var hasChangedLink: Bool {
        stored.map { !reported.hasConfiguredLink(of: $0) } ?? false
    }

    /// Whether the kernel has the port on the configured bridge and VLAN.
    fileprivate var isOnConfiguredLink: Bool {
        guard let link = reported.attachment?.link else { return false }
        return link.bridge == reported.bridge && (reported.configuredTag ?? link.vlan) == link.vlan
    }

    /// Whether the NIC's observed or newly configured IPv4 addresses are all outside its previous
    /// networks.
    fileprivate var hasChangedIPv4Network: Bool {
        guard let stored else { return false }
        let present =
            reported.sightings(of: .ipv4).map(\.address.address)
            + newlyConfigured.filter { $0.isIPv4 }
        let before =
            stored.sightings(of: .ipv4).isEmpty
            ? stored.addresses(of: .ipv4) : stored.sightings(of: .ipv4)
        return !present.isEmpty && !before.isEmpty
            && !before.contains { present.contains(where: $0.address.network.contains) }
    }
}
