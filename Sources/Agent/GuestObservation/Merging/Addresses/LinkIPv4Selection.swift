import ClusterState
import HostNetwork
import Inventory

/// Chooses an IPv4 address from the traffic captured on one link. A link is either a NIC's untagged
/// traffic or a VLAN that the guest tags itself. Captured traffic gives each link one address.
struct LinkIPv4Selection {
    /// How long after a DHCPRELEASE the address is checked, unless the VM has shut down by then.
    private static let checkDelayAfterReleaseSeconds: UInt32 = 60

    private let selection: NICAddressSelection
    private let tag: VLANID?
    /// The heard addresses that the link could get, strongest evidence first, then oldest first.
    private let candidates: [HeardAddress]

    init(_ selection: NICAddressSelection, tag: VLANID?) {
        self.selection = selection
        self.tag = tag
        // Linux sends ARP for one interface's address on the others too.
        let others = ((selection.facts.guest.stored?.interfaces ?? []) + selection.guest.interfaces)
            .filter { $0.key != selection.interface.key }
        candidates = selection.heard.filter { entry in
            entry.address.isIPv4 && entry.tag == tag && entry.evidence > .reply
                && selection.isCurrent(entry)
                && ((selection.facts.port[entry.address]?.evidence ?? .reply) >= .lease
                    || !others.contains { $0.has(entry.address) })
        }
        .sorted { ($1.weight, $0.sinceSeconds) < ($0.weight, $1.sinceSeconds) }
    }

    private var interface: GuestInterface { selection.interface }
    private var port: HeardPort { selection.facts.port }

    /// The NIC's current IPv4 addresses that belong to this link.
    private var currentAddresses: [GuestAddress] {
        onThisLink(among: interface.addresses(of: .ipv4))
    }

    private func onThisLink(among addresses: [GuestAddress]) -> [GuestAddress] {
        addresses.filter { found in
            guard found.deviceMAC == nil, !found.address.address.isLinkLocal else { return false }
            switch found.origin {
            case .heard: return selection.tag(of: found.address.address) == tag
            case .neighbour: return tag == nil
            case .cloudInit, .configured:
                return tag == nil && selection.isInEffect(configured: found)
            case .agent, .host, .assigned:
                return tag == nil
                    ? !NICName.isVLAN(found.device)
                    : candidates.contains { found.address.network.contains($0.address) }
            }
        }
    }

    // MARK: Removing addresses

    /// Returns the addresses that a new DHCP lease displaces: all on the link, unless one is still
    /// in use. This applies even if the leased address is itself rejected.
    func displacedByLease() -> [GuestAddress] {
        let lease = port.addresses.first {
            $0.tag == tag && $0.evidence >= .lease && !$0.isIPv6Lease
        }
        guard let lease, lease.sinceSeconds >= selection.facts.guest.agentSeenSeconds else {
            return []
        }
        let isWeighed = selection.facts.stored?.heard.contains {
            ($0.address, $0.sinceSeconds) == (lease.address, lease.sinceSeconds)
                && $0.evidence >= .lease
        }
        // An address that the port still lists is in use: it was heard after the lease was granted,
        // or was active when the lease was renewed.
        let isAlive = currentAddresses.map(\.address.address).contains {
            port[$0] != nil || selection.facts.hasAnsweredARP(for: $0)
        }
        return isWeighed == true || isAlive ? [] : includingConfigured(currentAddresses)
    }

    /// Returns the addresses that did not answer an ARP check while a competing address did.
    func notAnswering() -> [GuestAddress] {
        let answered = port.arpResults.filter {
            $0.answer == .new && $0.seconds >= selection.facts.guest.agentSeenSeconds
        }
        return includingConfigured(
            addressesNotHeard.filter { found in
                answered.contains { $0.old == found.address.address }
            })
    }

    /// The addresses that are not configured, have been missing for five minutes, and have a
    /// successor.
    func missing(_ validator: inout HeardAddressValidator) -> [GuestAddress] {
        let missing = addressesNotHeard.filter {
            !$0.origin.isConfigured && port.missing.contains($0.address.address)
        }
        return missing.isEmpty || replacement(&validator) == nil ? [] : includingConfigured(missing)
    }

    /// Returns the link's only address if it comes from captured traffic and a better one was
    /// heard. An ARP request outranks a packet's source address, which outranks a gratuitous ARP.
    /// An address that gets a DNS name outranks one that does not.
    func outweighed(_ validator: inout HeardAddressValidator) -> [GuestAddress] {
        guard currentAddresses.count == 1, let found = currentAddresses.first,
            found.origin == .heard,
            let best = replacement(&validator)
        else { return [] }
        let old = found.address.address
        let isWeaker = selection.heard.contains {
            $0.address == old && $0.weight < best.weight
                && (!$0.hasStrongEvidence || $0.evidence < .request)
        }
        return isWeaker && !isKept(old, beside: best, validator)
            || !validator.isMapped(old, on: interface)
            ? includingConfigured([found]) : []
    }

    /// Whether `old` is kept despite a stronger candidate, because the VM answers ARP for it or is
    /// about to be asked. Against a lease, only an answer counts. Otherwise an address that was
    /// only announced, or that other guests use, is not kept, since it may be floating.
    private func isKept(
        _ old: IPAddress, beside candidate: HeardAddress, _ validator: HeardAddressValidator
    ) -> Bool {
        let answers = selection.facts.hasAnsweredARP(for: old)
        guard candidate.evidence < .lease else { return answers }
        return selection.facts.guest.mayProbe
            && selection.heard.contains {
                $0.address == old && $0.hasStrongEvidence && !isShared($0, validator)
            }
            && (answers || !port.arpResults.contains { $0.old == old })
    }

    private var addressesNotHeard: [GuestAddress] {
        currentAddresses.filter { port[$0.address.address] == nil }
    }

    /// Adds the configured IPv4 addresses when any address ends on the untagged link: a guest that
    /// has switched to another address has given those up too.
    private func includingConfigured(_ ended: [GuestAddress]) -> [GuestAddress] {
        ended.isEmpty || tag != nil
            ? ended : ended + interface.addresses(of: .ipv4).filter(\.origin.isConfigured)
    }

    // MARK: Adding addresses

    /// The address that the link gets, if it has none or one was replaced.
    func addressToAdd(_ validator: inout HeardAddressValidator) -> GuestAddress? {
        guard currentAddresses.isEmpty || !onThisLink(among: selection.replaced).isEmpty,
            let best = bestCandidate(&validator)
        else { return nil }
        return validator.withPrefixLength(best, on: interface).map {
            GuestAddress($0, origin: .heard)
        }
    }

    /// The best of the addresses that the link does not have and may get.
    private func bestCandidate(_ validator: inout HeardAddressValidator) -> HeardAddress? {
        let open = candidates.filter { entry in
            !currentAddresses.contains { $0.address.address == entry.address }
        }
        let usable = open.filter { entry in
            let hasAnswered = port.arpResults.contains {
                $0.new == entry.address && $0.answer == .new
            }
            if entry.otherMAC != nil {
                let hasOwn = open.contains { $0.otherMAC == nil } || !currentAddresses.isEmpty
                guard hasAnswered, !hasOwn, !port.filtersMACs else { return false }
            } else if !entry.hasStrongEvidence, !hasAnswered,
                open.contains(where: \.hasStrongEvidence)
            {
                // Gratuitous ARP may be about a shared address.
                return false
            }
            return validator.rejection(
                of: entry, on: interface, of: selection.guest, hasAnswered: hasAnswered) == nil
        }
        let rank = { [validator] (entry: HeardAddress) in
            (validator.isMapped(entry.address, on: interface) ? 0 : 2)
                + (isShared(entry, validator) ? 1 : 0)
        }
        return usable.min { rank($0) < rank($1) }
    }

    /// Returns the best candidate if its evidence is strong enough to replace a current address
    /// even without a lease or an ARP check.
    private func replacement(_ validator: inout HeardAddressValidator) -> HeardAddress? {
        guard let best = bestCandidate(&validator), best.hasStrongEvidence,
            port[best.address] != nil,
            !isShared(best, validator),
            validator.isMapped(best.address, on: interface)
        else { return nil }
        return best
    }

    private func isShared(_ entry: HeardAddress, _ validator: HeardAddressValidator) -> Bool {
        entry.evidence < .lease
            && validator.isHeardFromOtherGuest(entry.address, on: interface, of: selection.guest)
    }

    /// A configured address in whose place the guest uses another one.
    private var abandonedConfiguredAddress: GuestAddress? {
        tag == nil ? interface.addresses.first(where: \.isGivenUp) : nil
    }

    // MARK: Requests to the observer

    /// Returns a request to check the current address against the others heard on the link; `nil`
    /// if there are no others.
    func changeCheck(_ validator: inout HeardAddressValidator) -> AddressChangeCheck? {
        // Leave out unusable addresses such as 0.0.0.0, which make the observer disconnect.
        let known = currentAddresses.map(\.address.address).filter(\.isUsable)
        let heard = candidates.filter { port[$0.address] != nil }
        var newAddresses = heard.filter { !known.contains($0.address) }
        var old = known.first { port[$0] == nil } ?? known.first
        if newAddresses.isEmpty || old == nil, let abandonedConfiguredAddress,
            abandonedConfiguredAddress.address.address.isUsable
        {
            // The configured address may still be in use alongside the lease that replaced it.
            old = abandonedConfiguredAddress.address.address
            newAddresses = heard
        }
        guard !newAddresses.isEmpty else { return nil }
        var check = AddressChangeCheck(
            key: interface.key, tag: tag, old: old,
            newAddresses: newAddresses.map(\.address).sorted())
        check.networks = Set(
            ([old] + check.newAddresses).compactMap { network(of: $0, &validator) }
        )
        .sorted().suffix(HeardAddress.limit)
        check.agentSeenSeconds = selection.facts.guest.agentSeenSeconds
        check.isShared =
            old.map { validator.isHeardFromOtherGuest($0, on: interface, of: selection.guest) }
            ?? false
        check.awaitsDHCPAck =
            known.isEmpty && newAddresses.contains { $0.hasStrongEvidence && $0.evidence < .grant }
        check.mayProbe = selection.facts.guest.mayProbe && selection.guest.runState != .paused
        return check
    }

    /// Returns the ARP checks to request for the link's addresses. A leased address is checked when
    /// its renewal is overdue, and a configured one when the VM has had time to boot.
    func checks(_ validator: inout HeardAddressValidator) -> [LivenessCheckRequest] {
        guard selection.facts.guest.mayProbe, selection.isRunningWithLinkUp else { return [] }
        let leases = selection.leases(validator)
        return currentAddresses.filter(\.address.address.isUsable).prefix(HeardAddress.limit).map {
            found in
            var check = LivenessCheckRequest(
                key: interface.key, tag: tag, address: found.address.address)
            check.network = network(of: check.address, &validator)
            if let lease = leases.first(where: { $0.address == check.address }) {
                check.delaySeconds =
                    lease.isReleased ? Self.checkDelayAfterReleaseSeconds : lease.overdueSeconds
                check.isLeased = true
            } else if found.origin.isConfigured {
                check.delaySeconds = AddressFacts.BootPhase.lengthSeconds
            }
            if selection.facts.stored?.silent.contains(check.address) == true {
                check.delaySeconds = 0
            }
            return check
        }
    }

    /// The network of an address; `nil` if its prefix is a guess.
    private func network(of address: IPAddress?, _ validator: inout HeardAddressValidator) -> CIDR?
    {
        guard let address else { return nil }
        let leases = selection.heard.compactMap { entry in
            entry.prefixLength.flatMap { InterfaceAddress(entry.address, prefixLength: $0) }
        }
        let reported = interface.addresses.filter { $0.origin > .neighbour }.map(\.address)
        let network =
            (leases + reported).map(\.network).first {
                $0.prefixLength < 32 && $0.contains(address)
            }
            ?? validator.prefixLength(of: address, on: interface).flatMap {
                InterfaceAddress(address, prefixLength: $0)?.network
            }
        return network.flatMap { AddressClass.rejection(of: $0.network) == nil ? $0 : nil }
    }
}

extension Lease {
    /// The time after the last renewal at which the lease counts as expired: its length plus a
    /// margin.
    var overdueSeconds: UInt32? {
        lengthSeconds.map { UInt32(clamping: Int($0) + min(Int($0) / 8, 120) + 5) }
    }
}
