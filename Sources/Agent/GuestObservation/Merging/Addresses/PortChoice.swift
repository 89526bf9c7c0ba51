import ClusterState
import HostNetwork
import Inventory

/// The part of `AddressChoice` for one interface of a VM that nothing sees from inside: it adds
/// what was heard on the port, now and earlier.
struct PortChoice {
    var interface: GuestInterface
    var contests: [AddressContest] = []
    let guest: Guest
    let facts: AddressFacts
    /// The interface as it was known.
    let former: GuestInterface?
    let port: HeardPort
    /// The addresses that the configuration gives the interface.
    let configured: [GuestAddress]
    /// What the port has now, and what it had before the observer or the guest started.
    private(set) var heard: [HeardAddress] = []

    /// - `interface`: with its configured addresses, and those that were seen earlier.
    init(_ interface: GuestInterface, of guest: Guest, _ facts: AddressFacts) {
        (self.interface, self.guest, self.facts) = (interface, guest, facts)
        former = facts.known?.interfaces.first(where: interface.isSameNIC)
        port = facts.ports?[interface.key] ?? HeardPort()
        configured = interface.addresses.filter(\.origin.isConfigured)
        guard facts.ports != nil else { return }
        let earlier = former?.heard ?? []
        heard = port.addresses.map { now in
            earlier.first { $0.address == now.address }.map(now.joined) ?? now
        }
        heard += earlier.filter { port[$0.address] == nil }
    }

    /// Whether the guest may be sending: it runs, or nobody can tell.
    var isAwake: Bool { guest.runState != .stopped }

    mutating func choose(by judge: inout HearingJudge) {
        keepEarlier()
        let tags = Set(heard.filter { $0.address.bitWidth == 32 }.map(\.tag))
        for tag in tags.sorted(by: { $0?.number ?? 0 < $1?.number ?? 0 }) where isAwake {
            guard judge.rules.weighsEvidence || tag == nil && !isKnownOtherwise else { continue }
            var link = LinkChoice(self, tag: tag)
            link.choose(by: &judge)
            self = link.choice
        }
        applyHint()
        if isAwake { chooseIPv6(by: &judge) }
        for found in interface.addresses
        where found.origin == .heard && former?.has(found.address.address) != true {
            judge.give(found.address.address, to: interface, of: guest)
        }
        record()
    }

    /// A source other than the port gives the interface an IPv4 address.
    private var isKnownOtherwise: Bool {
        guest.hasBeenObserved || interface.addresses(32).contains { $0.origin != .heard }
    }

    /// The address would be published as it is configured.
    func counts(configured found: GuestAddress) -> Bool {
        found.origin.isConfigured && !found.isGivenUp && !guest.hasBeenObserved
            && interface.sightings(found.address.address.bitWidth).isEmpty
    }

    // MARK: What was known

    /// Keeps what was heard or hinted at, through stops, reboots and migrations. It gives way to a
    /// configured address that counts.
    private mutating func keepEarlier() {
        let earlier = former?.addresses ?? []
        for (index, found) in interface.addresses.enumerated() where facts.ports != nil {
            interface.addresses[index].isGivenUp =
                found.origin.isConfigured
                && earlier.contains { $0.isGivenUp && $0.address == found.address }
        }
        let families = interface.addresses.filter(counts).map(\.address.address.bitWidth)
        let kept = earlier.filter { found in
            let address = found.address.address
            let isUsed =
                found.origin == .heard && facts.ports != nil
                || found.origin == .neighbour && facts.hints != nil
            return isUsed && (tag(of: address) != nil || !families.contains(address.bitWidth))
        }
        interface.addresses.removeAll { found in
            kept.contains { $0.address.address == found.address.address }
        }
        interface.keep(kept)
    }

    /// The VLAN tag that the guest put on the frames of an address.
    func tag(of address: IPAddress) -> VLANID? { heard.first { $0.address == address }?.tag }

    // MARK: The neighbour table and IPv6

    /// A neighbour table may be long out of date, so it counts only where nothing else does.
    private mutating func applyHint() {
        guard let hint = facts.hints?[interface.key], !guest.hasBeenObserved,
            interface.addresses(32).allSatisfy({ $0.origin == .neighbour }),
            !heard.contains(where: { $0.isFirm && $0.address.bitWidth == 32 })
        else { return }
        interface.addresses.removeAll { $0.origin == .neighbour }
        interface.keep([GuestAddress(hint, origin: .neighbour)])
    }

    /// The latest global address and the latest unique local one, unless IPv6 is known otherwise.
    private mutating func chooseIPv6(by judge: inout HearingJudge) {
        guard !guest.hasBeenObserved, interface.addresses(128).allSatisfy({ $0.origin == .heard })
        else { return }
        let latest = heard.filter { $0.address.bitWidth == 128 && port[$0.address] != nil }
            .sorted { ($0.sinceSeconds, $0.address) > ($1.sinceSeconds, $1.address) }
        for isLocal in [false, true] {
            let isOfKind = { (address: IPAddress) in
                address.bitWidth == 128 && AddressClass.isUniqueLocal(address) == isLocal
            }
            let new = latest.filter { isOfKind($0.address) }.prefix { !interface.has($0.address) }
                .first { judge.objection(to: $0, on: interface, of: guest) == nil }
            guard let new, let address = judge.completed(new, on: interface) else { continue }
            interface.addresses.removeAll { isOfKind($0.address.address) }
            interface.keep([GuestAddress(address, origin: .heard)])
        }
    }

    // MARK: What is stored

    /// Stores the evidence beside the addresses: for `guest show`, for notices, and for the host
    /// that the guest moves to.
    private mutating func record() {
        guard facts.ports != nil else { return }
        let counted = heard.filter { entry in
            interface.addresses.contains {
                $0.origin == .heard && $0.address.address == entry.address
            }
        }
        let others = heard.filter { !counted.contains($0) && isCurrent($0) }
        interface.heard = (counted + others).prefix(HeardAddress.limit)
            .sorted { $0.address < $1.address }
        interface.question = port.questions.last ?? former?.question
        interface.doubt = (port.doubts + [openDoubt].compactMap(\.self)).first { doubt in
            interface.addresses.contains { !$0.isGivenUp && $0.address.address == doubt.old }
                && interface.heard.contains { $0.address == doubt.new } && !interface.has(doubt.new)
        }
    }

    /// It was heard on this port; or on an earlier one, and the guest has been silent there since.
    func isCurrent(_ entry: HeardAddress) -> Bool {
        port[entry.address] != nil
            || isAwake
                && !port.addresses.contains {
                    $0.tag == entry.tag && $0.address.bitWidth == entry.address.bitWidth
                }
    }

    /// A doubt from before the observer started or the guest moved, which nothing has ended.
    private var openDoubt: AddressDoubt? {
        guard let doubt = former?.doubt, port[doubt.old] == nil,
            !port.questions.contains(where: { $0.old == doubt.old && $0.answer != .unclear })
        else { return nil }
        return doubt
    }
}

extension HeardAddress {
    /// With the evidence and the time from before the observer or the guest started.
    fileprivate func joined(with earlier: HeardAddress) -> HeardAddress {
        var joined = earlier.weight > weight ? earlier : self
        joined.sinceSeconds = evidence >= .lease ? sinceSeconds : earlier.sinceSeconds
        joined.prefixLength = prefixLength ?? earlier.prefixLength
        return joined
    }
}
