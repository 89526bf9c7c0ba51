import ClusterState
import HostNetwork
import Inventory

// A NIC moves when it gets another bridge or VLAN, or an IPv4 address in another network. What it
// had before may not work afterwards.

extension NICChoice {
    /// The most addresses from before a move that a NIC remembers.
    private static let movedLimit = 16

    /// The value of `GuestInterface.addressesBeforeMove`.
    func addressesBeforeMove(_ judge: HearingJudge) -> [IPAddress] {
        guard judge.rules.followsMoves, let former = facts.former else { return [] }
        let heardEnds = former.ended.map(\.found).filter { $0.origin == .heard && $0.kind != .ipv4 }
        // What a VM uses after its next start, it has made where it is.
        let kept = former.addressesBeforeMove.filter { address in
            !facts.hasJustStarted || !heardEnds.contains { $0.address.address == address }
        }
        var left: [GuestAddress] = []
        if facts.hasOtherLink {
            left = heardEnds + former.addresses.filter { $0.origin != .heard || $0.kind != .ipv4 }
        } else if facts.hasOtherIPv4Network {
            left = former.addresses.filter { $0.origin != .heard }
        }
        let new = Set(left.map(\.address.address)).filter(\.isUsable).subtracting(kept).sorted()
        return (kept + new).filter { !worksAfterMove($0, judge) }.suffix(Self.movedLimit)
    }

    /// The IPv6 addresses from before a move whose prefix no router advertises here: at once those
    /// that were only heard, the others when the guest shows that it has arrived without them.
    func leftOnFormerLink(_ judge: HearingJudge) -> [GuestAddress] {
        guard !interface.addressesBeforeMove.isEmpty else { return [] }
        let hasArrived =
            !facts.reported.sightings(of: .ipv4).isEmpty
            || !facts.reported.sightings(of: .ipv6).isEmpty
            || facts.lacksAgent && facts.port.addresses.contains(where: \.isFirm)
        return interface.addresses(of: .ipv6).filter { found in
            interface.addressesBeforeMove.contains(found.address.address)
                && !facts.reported.has(found.address.address)
                && prefixStatus(of: found, judge)?.isValid != true
                && (found.origin == .heard || hasArrived)
        }
    }

    /// Guests keep an IPv6 address when their cable is moved, so that having it proves little.
    private func worksAfterMove(_ address: IPAddress, _ judge: HearingJudge) -> Bool {
        let reported = facts.reported.sightings(of: address.family).first {
            $0.address.address == address
        }
        guard address.isIPv6 else { return reported != nil }
        if reported != nil, facts.former?.has(address) == false { return true }
        guard facts.isOnConfiguredLink else { return false }
        // The port forgets DHCPv6 when it arrives on another link.
        if facts.port.leases.contains(where: { $0.address == address && $0.isGranted }) {
            return true
        }
        let used =
            reported ?? earlier.first { $0.origin == .heard && $0.address.address == address }
        return used.flatMap { prefixStatus(of: $0, judge) }?.isValid == true
    }
}

extension NICFacts {
    /// The NIC is configured with another bridge or tag. The kernel is no guide here: a port passes
    /// through another VLAN while its guest starts.
    fileprivate var hasOtherLink: Bool {
        former.map { !reported.hasConfiguredLink(of: $0) } ?? false
    }

    /// The kernel has followed the configuration.
    fileprivate var isOnConfiguredLink: Bool {
        guard let link = reported.attachment?.link else { return false }
        return link.bridge == reported.bridge && (reported.configuredTag ?? link.vlan) == link.vlan
    }

    /// The NIC is seen with, or newly configured with, IPv4 addresses in none of its networks.
    fileprivate var hasOtherIPv4Network: Bool {
        guard let former else { return false }
        let present =
            reported.sightings(of: .ipv4).map(\.address.address)
            + newlyConfigured.filter { $0.isIPv4 }
        let before =
            former.sightings(of: .ipv4).isEmpty
            ? former.addresses(of: .ipv4) : former.sightings(of: .ipv4)
        return !present.isEmpty && !before.isEmpty
            && !before.contains { present.contains(where: $0.address.network.contains) }
    }
}
