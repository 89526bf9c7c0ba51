import ClusterState
import HostNetwork
import Inventory

/// Chooses the addresses of one NIC. An address is added when a source reports it, and stays until
/// an `AddressRemovalRule` rule removes it. If none is left, the best one from captured traffic is
/// added.
struct NICAddressSelection {
    let facts: NICFacts
    let guest: Guest
    /// Whether the VM's port is the best source, because no guest agent reports its addresses now.
    let usesCapture: Bool
    /// The NIC with the addresses chosen so far.
    private(set) var interface: GuestInterface
    /// The addresses carried forward from the cluster state, before any rule removed some.
    let carriedOver: [GuestAddress]
    private(set) var heard: [HeardAddress]
    /// The addresses that have given way to one that was heard.
    private(set) var replaced: [GuestAddress] = []

    init(_ facts: NICFacts, of report: GuestReport, validator: inout HeardAddressValidator) {
        self.facts = facts
        guest = report.guest
        interface = facts.reported
        carriedOver = facts.carriedOver
        heard = facts.heard
        usesCapture = facts.hasTap && report.addresses != .observed
        interface.ended = []
        interface.addresses = (markingExpiredPrefixes(interface.addresses, validator) + carriedOver)
            .map(applyingCapturedEvidence)
            .sorted()
        interface.addressesBeforeMove = addressesBeforeMove(validator)
        for rule in AddressRemovalRule.allCases {
            remove(addresses(endedBy: rule, &validator), by: rule, validator)
        }
        guard usesCapture else { return }
        let ipv6 = newSLAACAddresses(&validator) + newDHCPv6Addresses(&validator)
        for found in links.compactMap({ $0.addressToAdd(&validator) }) + ipv6 {
            interface.addresses.append(found)
            validator.reserve(found.address.address, to: interface, of: guest)
        }
        for found in ipv6AddressesToRestore(validator) {
            interface.addresses.append(found)
            validator.reserve(found.address.address, to: interface, of: guest)
        }
        if let neighbourTableAddress, interface.addresses(of: .ipv4).isEmpty {
            interface.addresses.append(neighbourTableAddress)
        }
        // If an address is both heard and configured, keep only the heard entry.
        let numbers = interface.addresses.filter { $0.origin == .heard }.map(\.address.address)
        interface.addresses.removeAll {
            $0.origin != .heard && numbers.contains($0.address.address)
        }
        interface.addresses = Set(interface.addresses).sorted()
    }

    /// Updates an address with the port's evidence. A lease may supply a heard address's prefix
    /// length. A configured address that was given up counts again once it is heard or answers.
    private func applyingCapturedEvidence(_ found: GuestAddress) -> GuestAddress {
        guard usesCapture, facts.isCaptured else { return found }
        var found = found
        let address = found.address.address
        if found.origin == .heard, let length = facts.port[address]?.prefixLength {
            found.address = InterfaceAddress(address, prefixLength: length) ?? found.address
        } else if found.origin.isConfigured {
            let isHeard = facts.port[address].map { $0.tag == nil && $0.evidence > .reply } ?? false
            let isBack = !guest.hasBeenObserved && (isHeard || facts.hasAnsweredARP(for: address))
            found.isGivenUp =
                !isBack
                && facts.stored?.addresses.contains { $0.isGivenUp && $0.address == found.address }
                    == true
        }
        return found
    }

    /// Removes addresses from the NIC, and records the cause if it is one to store. A configured
    /// address is only marked as given up, so that it is not allocated to anyone else.
    private mutating func remove(
        _ addresses: [GuestAddress], by rule: AddressRemovalRule, _ validator: HeardAddressValidator
    ) {
        guard !addresses.isEmpty else { return }
        let ended = Set(addresses).intersection(interface.addresses)
        interface.addresses = interface.addresses.compactMap { found in
            guard ended.contains(found) else { return found }
            var givenUp = found
            givenUp.isGivenUp = true
            return found.origin.isConfigured ? givenUp : nil
        }
        if rule == .notAnswering || rule == .missing {
            replaced += ended.filter { $0.kind == .ipv4 }
        }
        let stored = ended.compactMap { found in
            storedCause(of: found, endedBy: rule, validator).map { EndedAddress(found, $0) }
        }
        interface.ended += stored
        let numbers = Set(stored.map(\.found.address.address))
        heard.removeAll { [facts] in numbers.contains($0.address) && facts.port[$0.address] == nil }
    }

    // MARK: Candidate addresses

    var mayBeRunning: Bool { guest.runState != .stopped }

    /// The links on which IPv4 is heard: the one without a tag, and the guest's own VLANs.
    var links: [LinkIPv4Selection] {
        guard usesCapture, facts.isCaptured, mayBeRunning else { return [] }
        let tags = Set(heard.compactMap(\.tag)).sorted { $0.number < $1.number }
        return ([nil] + tags).map { LinkIPv4Selection(self, tag: $0) }
    }

    /// The neighbour table's address. It may be long out of date, so it counts only where nothing
    /// else does.
    var neighbourTableAddress: GuestAddress? {
        guard usesCapture, let hint = facts.guest.neighbourAddresses?[interface.key],
            !guest.hasBeenObserved,
            facts.port.checks[hint.address] != .leaseRunOut,
            interface.addresses(of: .ipv4).allSatisfy({ $0.origin == .neighbour }),
            !heard.contains(where: { $0.hasStrongEvidence && $0.address.isIPv4 })
        else { return nil }
        return GuestAddress(hint, origin: .neighbour)
    }

    /// Whether a configured address is in effect: neither given up nor overridden by observation.
    func isInEffect(configured found: GuestAddress) -> Bool {
        found.origin.isConfigured && !found.isGivenUp && !guest.hasBeenObserved
            && interface.sightings(of: found.address.address.family).isEmpty
    }

    /// The VLAN tag that the guest put on the frames of an address.
    func tag(of address: IPAddress) -> VLANID? { heard.first { $0.address == address }?.tag }

    /// Whether a heard address is still relevant: the port reports it, or the guest is not stopped
    /// and the port reports no other address of that family in that VLAN.
    func isCurrent(_ entry: HeardAddress) -> Bool {
        facts.port[entry.address] != nil
            || mayBeRunning
                && !facts.port.addresses.contains {
                    $0.tag == entry.tag && $0.address.family == entry.address.family
                }
    }
}
