import ClusterState
import HostNetwork
import Inventory

/// Chooses the addresses of one NIC. An address begins when a source has it, and stays until an
/// `AddressEnd` applies. Where that leaves none, the best one that was heard begins.
struct NICChoice {
    let facts: NICFacts
    let guest: Guest
    /// Nothing sees the VM from inside, so that its port is the best source.
    let usesPort: Bool
    /// The NIC with the addresses that have begun and not ended.
    private(set) var interface: GuestInterface
    /// The addresses that only memory had at the beginning.
    let earlier: [GuestAddress]
    private(set) var heard: [HeardAddress]
    /// The addresses that have given way to one that was heard.
    private(set) var replaced: [GuestAddress] = []

    init(_ facts: NICFacts, of report: GuestReport, judge: inout HearingJudge) {
        (self.facts, guest, interface) = (facts, report.guest, facts.reported)
        (earlier, heard) = (facts.earlier, facts.heard)
        usesPort = facts.hasPort && report.addresses != .observed
        interface.ended = []
        interface.addresses = (interface.addresses + earlier).map(updated).sorted()
        for rule in AddressEnd.allCases { end(addresses(endedBy: rule, &judge), by: rule) }
        guard usesPort else { return }
        for found in links(judge).compactMap({ $0.beginning(&judge) }) + laterIPv6(&judge) {
            interface.addresses.append(found)
            judge.give(found.address.address, to: interface, of: guest)
        }
        if let hint, interface.addresses(32).isEmpty { interface.addresses.append(hint) }
        // What is heard stands in for the same, configured address.
        let numbers = interface.addresses.filter { $0.origin == .heard }.map(\.address.address)
        interface.addresses.removeAll {
            $0.origin != .heard && numbers.contains($0.address.address)
        }
        interface.addresses = Set(interface.addresses).sorted()
    }

    /// A lease may supply the prefix of an address that was heard without one. A configured address
    /// that was given up begins again when it is heard or answers.
    private func updated(_ found: GuestAddress) -> GuestAddress {
        guard usesPort, facts.isListenedTo else { return found }
        var (found, address) = (found, found.address.address)
        if found.origin == .heard, let length = facts.port[address]?.prefixLength {
            found.address = InterfaceAddress(address, prefixLength: length) ?? found.address
        } else if found.origin.isConfigured {
            let isHeard = facts.port[address].map { $0.tag == nil && $0.evidence > .reply } ?? false
            let isBack = !guest.hasBeenObserved && (isHeard || facts.answers(for: address))
            found.isGivenUp =
                !isBack
                && facts.former?.addresses.contains { $0.isGivenUp && $0.address == found.address }
                    == true
        }
        return found
    }

    /// A configured address stays on the NIC as given up, so that nobody else is given it.
    private mutating func end(_ addresses: [GuestAddress], by rule: AddressEnd) {
        guard !addresses.isEmpty else { return }
        let ended = Set(addresses).intersection(interface.addresses)
        interface.addresses = interface.addresses.compactMap { found in
            guard ended.contains(found) else { return found }
            var givenUp = found
            givenUp.isGivenUp = true
            return found.origin.isConfigured ? givenUp : nil
        }
        if rule == .notAnswering || rule == .missing { replaced += ended }
        guard let cause = rule.storedCause else { return }
        interface.ended += ended.map { EndedAddress($0, cause) }
        let numbers = Set(ended.map(\.address.address))
        heard.removeAll { [facts] in numbers.contains($0.address) && facts.port[$0.address] == nil }
    }

    // MARK: What may begin

    /// Whether the guest may be sending: it runs, or nobody can tell.
    var isAwake: Bool { guest.runState != .stopped }

    /// The links on which IPv4 is heard: the one without a tag, and the guest's own VLANs.
    func links(_ judge: HearingJudge) -> [HeardLink] {
        guard usesPort, facts.isListenedTo, isAwake else { return [] }
        guard judge.rules.weighsEvidence else {
            let isKnown =
                guest.hasBeenObserved || interface.addresses(32).contains { $0.origin != .heard }
            return isKnown ? [] : [HeardLink(self, tag: nil)]
        }
        let tags = Set(heard.compactMap(\.tag)).sorted { $0.number < $1.number }
        return ([nil] + tags).map { HeardLink(self, tag: $0) }
    }

    /// The latest global and the latest unique local address that were heard, where the NIC lacks
    /// them, unless IPv6 is known otherwise. Beside one in a preferred prefix, only another such
    /// counts.
    func laterIPv6(_ judge: inout HearingJudge) -> [GuestAddress] {
        let known = interface.addresses(128).filter { $0.origin != .heard }
        guard usesPort, isAwake, guest.hasBeenObserved ? judge.rules.endsAddresses : known.isEmpty
        else { return [] }
        // A guest agent that is silent has not seen what came later, such as a new prefix.
        let latest = heard.filter { entry in
            guard let since = facts.port[entry.address]?.sinceSeconds else { return false }
            return !guest.hasBeenObserved
                || since >= facts.guest.seenSeconds
                    && !known.contains { $0.address.network.contains(entry.address) }
        }
        .sorted { ($0.sinceSeconds, $0.address) > ($1.sinceSeconds, $1.address) }
        let settled = preferredIPv6(judge).map(\.kind)
        return [AddressKind.global, .uniqueLocal].compactMap { kind in
            latest.filter { AddressKind(of: $0.address) == kind }.prefix {
                settled.contains(kind) || !interface.has($0.address)
            }
            .filter {
                !interface.has($0.address)
                    && judge.objection(to: $0, on: interface, of: guest) == nil
            }
            .compactMap { judge.completed($0, on: interface) }.map {
                GuestAddress($0, origin: .heard)
            }
            .first { !settled.contains(kind) || prefixStatus(of: $0, judge) == .preferred }
        }
    }

    /// The NIC's heard addresses in prefixes that routers prefer.
    func preferredIPv6(_ judge: HearingJudge) -> [GuestAddress] {
        interface.addresses.filter {
            $0.origin == .heard && prefixStatus(of: $0, judge) == .preferred
        }
    }

    /// The neighbour table's address. It may be long out of date, so it counts only where nothing
    /// else does.
    var hint: GuestAddress? {
        guard usesPort, let hint = facts.guest.hints?[interface.key], !guest.hasBeenObserved,
            interface.addresses(32).allSatisfy({ $0.origin == .neighbour }),
            !heard.contains(where: { $0.isFirm && $0.address.bitWidth == 32 })
        else { return nil }
        return GuestAddress(hint, origin: .neighbour)
    }

    /// The address would be published as it is configured.
    func counts(configured found: GuestAddress) -> Bool {
        found.origin.isConfigured && !found.isGivenUp && !guest.hasBeenObserved
            && interface.sightings(found.address.address.bitWidth).isEmpty
    }

    /// The VLAN tag that the guest put on the frames of an address.
    func tag(of address: IPAddress) -> VLANID? { heard.first { $0.address == address }?.tag }

    /// It was heard on this port; or on an earlier one, and the guest has been silent there since.
    func isCurrent(_ entry: HeardAddress) -> Bool {
        facts.port[entry.address] != nil
            || isAwake
                && !facts.port.addresses.contains {
                    $0.tag == entry.tag && $0.address.bitWidth == entry.address.bitWidth
                }
    }
}
