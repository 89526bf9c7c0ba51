/// Decides which addresses of one guest may be published. Conflicts with other guests are resolved
/// later, by `ZoneSet`.
package struct AddressSelection {
    /// The age at which an IPv6 address cannot be a temporary one (RFC 4941: valid for a week).
    package static let lastingSeconds: UInt64 = 7 * 86_400 + 3_600

    private let guest: Guest
    private let policy: NamingPolicy
    private let nowSeconds: UInt64
    private let firstSeen: (ScopedAddress) -> UInt64
    private let hasMoved: (ScopedAddress) -> Bool

    /// Creates the selection for one guest.
    ///
    /// - Parameter nowSeconds: the time of the command being applied, in seconds since 1970.
    /// - Parameter firstSeen: returns when the guest got an address, in seconds since 1970.
    /// - Parameter hasMoved: returns whether an address came from another guest that is still
    ///   running.
    package init(
        of guest: Guest, under policy: NamingPolicy,
        nowSeconds: UInt64,
        firstSeen: @escaping (ScopedAddress) -> UInt64,
        hasMoved: @escaping (ScopedAddress) -> Bool
    ) {
        self.guest = guest
        self.policy = policy
        self.nowSeconds = nowSeconds
        self.firstSeen = firstSeen
        self.hasMoved = hasMoved
    }

    /// A verdict for each address, by interface and then by address; an address that was found in
    /// several ways counts once per interface.
    package func verdicts() -> [AddressVerdict] {
        let all = verdicts(unplugged: [])
        let unplugged = Set(guest.interfaces.filter(\.isLinkDown).map(\.key))
        guard !unplugged.isEmpty else { return all }
        let plugged = verdicts(unplugged: unplugged)
        return plugged.contains { $0.isAccepted && policy.mapping(for: $0.address) != nil }
            ? plugged : all
    }

    /// Whether an address of a NIC moves between guests, also if the settings withhold it anyway.
    package func isFloating(_ address: IPAddress, on interface: GuestInterface) -> Bool {
        verdicts(on: interface) { AddressClass.rejection(of: $0.address.address) }.contains {
            guard case .floating = $0.outcome else { return false }
            return $0.found.address.address == address
        }
    }

    /// Returns the verdicts for all NICs. On the NICs whose keys are in `unplugged`, only addresses
    /// that the operator has set are accepted.
    private func verdicts(unplugged: Set<String>) -> [AddressVerdict] {
        let own = guest.interfaces.filter { !$0.isOtherNIC }.flatMap(verdicts(on:)).map { verdict in
            verdict.isAccepted && verdict.found.origin != .assigned
                && unplugged.contains(verdict.interface)
                ? verdict.withheld(.linkDown) : verdict
        }
        let others = guest.interfaces.filter(\.isOtherNIC)
        guard !others.isEmpty else { return own }
        let served = Set(own.filter(\.isAccepted).compactMap { policy.network(of: $0.address) })
        return own + others.flatMap { verdicts(onOtherNIC: $0, besides: served) }
    }

    /// Returns the verdicts for a NIC that is not configured in Proxmox. Its address is accepted in
    /// a mapped network in which no configured NIC (netN) has one. If there is such an address, the
    /// NIC's unmapped global IPv6 addresses are accepted too.
    private func verdicts(
        onOtherNIC nic: GuestInterface, besides served: Set<CIDR>
    ) -> [AddressVerdict] {
        let verdicts = verdicts(on: nic)
        let addsMappedNetwork = verdicts.contains { verdict in
            verdict.isAccepted
                && policy.network(of: verdict.address).map { !served.contains($0) } ?? false
        }
        return verdicts.map { verdict in
            guard verdict.isAccepted else { return verdict }
            if let network = policy.network(of: verdict.address) {
                return served.contains(network)
                    ? verdict.withheld(.otherNICBesideOwn(in: network)) : verdict
            }
            let follows = !verdict.isIPv4 && !AddressClass.isUniqueLocal(verdict.address.address)
            return addsMappedNetwork && follows ? verdict : verdict.withheld(.otherNICUnmapped)
        }
    }

    private func verdicts(on interface: GuestInterface) -> [AddressVerdict] {
        verdicts(on: interface) { rejection(of: $0, on: interface) }
    }

    private func verdicts(
        on interface: GuestInterface, rejecting rejection: (GuestAddress) -> Withholding?
    ) -> [AddressVerdict] {
        var found: [IPAddress: GuestAddress] = [:]
        for candidate in interface.addresses {
            let known = found[candidate.address.address]
            if known.map({ $0.origin < candidate.origin }) ?? true {
                found[candidate.address.address] = candidate
            }
        }
        let candidates = found.values.sorted()
        let eligible = candidates.filter { rejection($0) == nil }
        let withheldIPv6 = withheldGeneratedIPv6(among: eligible, on: interface)
        let prefixed = Set(
            eligible.map(\.address).filter { $0.prefixLength < $0.address.bitWidth }
                .map(\.address.family))
        let verdicts = candidates.map { candidate in
            AddressVerdict(
                interface: interface.key, found: candidate,
                address: scoped(candidate, on: interface),
                outcome: outcome(
                    of: candidate, on: interface, rejection: rejection(candidate),
                    besidePrefixes: prefixed,
                    withheldIPv6: withheldIPv6))
        }
        return markingMovedAsFloating(verdicts, on: interface)
    }

    /// Marks addresses that have moved between guests as floating. An address is exempt if it is
    /// configured, or if the NIC has no address of its own in the same network.
    private func markingMovedAsFloating(
        _ verdicts: [AddressVerdict], on interface: GuestInterface
    ) -> [AddressVerdict] {
        let hasMoved = { (verdict: AddressVerdict) in
            verdict.isAccepted && self.hasMoved(verdict.address)
                && !interface.isConfigured(verdict.found.address.address)
        }
        guard verdicts.contains(where: hasMoved) else { return verdicts }
        let own = verdicts.filter { $0.isAccepted && !hasMoved($0) }.map(\.found.address.address)
        return verdicts.map { verdict in
            guard hasMoved(verdict), own.contains(where: verdict.found.address.network.contains)
            else { return verdict }
            return AddressVerdict(
                interface: verdict.interface, found: verdict.found, address: verdict.address,
                outcome: .floating(.movesAbout))
        }
    }

    private func scoped(_ candidate: GuestAddress, on interface: GuestInterface) -> ScopedAddress {
        ScopedAddress(
            policy.selection.published(for: candidate.address.address), in: interface.routingDomain)
    }

    /// Decides whether one address is accepted, floating or withheld.
    ///
    /// - Parameter families: the families in which the NIC has a prefix shorter than /32 or /128.
    private func outcome(
        of candidate: GuestAddress, on interface: GuestInterface, rejection: Withholding?,
        besidePrefixes families: Set<AddressFamily>,
        withheldIPv6: [IPAddress: Withholding]
    ) -> AddressVerdict.Outcome {
        if candidate.origin == .assigned { return .accepted }
        if let rejection { return .withheld(rejection) }
        if let mac = candidate.deviceMAC, mac.isVirtualRouter {
            return .floating(.virtualRouter(mac))
        }
        if candidate.isSingle, families.contains(candidate.address.address.family),
            let reason = floatingReason(candidate, on: interface)
        {
            return .floating(reason)
        }
        if let reason = withheldIPv6[candidate.address.address] {
            return .withheld(reason)
        }
        return .accepted
    }

    /// Returns why an address must be withheld, before the checks for floating and temporary
    /// addresses; `nil` if there is no reason.
    private func rejection(
        of candidate: GuestAddress, on interface: GuestInterface
    ) -> Withholding? {
        let address = candidate.address.address
        if let reason = AddressClass.rejection(of: address) { return reason }
        if AddressClass.isNetworkOrBroadcast(candidate.address) { return .notRoutable }
        if let set = assigned(inPlaceOf: candidate, on: interface) { return .overridden(by: set) }
        let skipped = policy.sites[guest.id.site]?.skipped ?? policy.selection.skipped
        if let network = skipped.first(where: { $0.contains(address) }) {
            return .skipped(by: network)
        }
        if let network = policy.unnamedNetwork(of: scoped(candidate, on: interface)) {
            return .unnamedNetwork(network.name)
        }
        if interface.bridge == nil, !interface.isOtherNIC { return .notAttached }
        if let primary = guest.primaryMAC, interface.mac != primary {
            return .notPrimary(primary)
        }
        if candidate.origin == .heard, address.isIPv4,
            policy.mapping(for: scoped(candidate, on: interface)) == nil
        {
            return .noMapping
        }
        if candidate.isGivenUp { return .givenUp }
        // The reporting host has already weighed this address against earlier observations.
        if candidate.origin == .heard { return nil }
        guard !candidate.origin.isObserved,
            guest.hasBeenObserved
                || !interface.sightings(of: address.family).isEmpty
        else { return nil }
        return candidate.origin.isConfigured ? .notInUse : .notReported
    }

    /// Returns the address that overrides `candidate`: one of the same family that the operator has
    /// set on this NIC, or on another NIC for the same domain.
    private func assigned(
        inPlaceOf candidate: GuestAddress, on interface: GuestInterface
    ) -> IPAddress? {
        guard !guest.overrides.addresses.isEmpty, candidate.origin != .assigned else { return nil }
        let domain = policy.mapping(for: scoped(candidate, on: interface))?.domain
        for other in guest.interfaces {
            let set = other.addresses.first { set in
                set.origin == .assigned
                    && set.address.address.family == candidate.address.address.family
                    && (other.key == interface.key || domain == nil
                        || policy.mapping(for: scoped(set, on: other))?.domain == domain)
            }
            if let set { return set.address.address }
        }
        return nil
    }

    /// Returns why a /32 or /128 is treated as floating on a NIC that also has a shorter prefix;
    /// `nil` if it is not. Programs such as keepalived add and move such addresses. On a NIC
    /// without a shorter prefix, they come from routed hosting or DHCPv6.
    ///
    /// DHCPv6 can also assign a /128 next to SLAAC addresses. A /128 is therefore
    /// the guest's own until it is seen to move between guests.
    private func floatingReason(
        _ candidate: GuestAddress, on interface: GuestInterface
    ) -> Withholding? {
        guard candidate.address.address.isIPv6 else {
            return .hostRoute
        }
        guard hasMoved(scoped(candidate, on: interface)) else { return nil }
        return interface.isConfigured(candidate.address.address) ? nil : .movesAbout
    }

    /// The IPv6 addresses that the guest generated itself, each with the reason why it is withheld.
    /// The one that is published for its prefix is not among them.
    private func withheldGeneratedIPv6(
        among candidates: [GuestAddress], on interface: GuestInterface
    ) -> [IPAddress: Withholding] {
        let configured = Set(
            interface.addresses.filter(\.origin.isConfigured).map(\.address.address))
        var kept: [CIDR: IPAddress] = [:]
        var open: [GuestAddress] = []
        for candidate in candidates {
            guard case .v6(let address) = candidate.address.address else { continue }
            let isKnownStable =
                configured.contains(candidate.address.address)
                || AddressClass.isStable(address, prefixLength: candidate.address.prefixLength)
                || interface.mac.map(address.isEUI64) ?? false
            if isKnownStable {
                kept[candidate.address.network] = candidate.address.address
            } else {
                open.append(candidate)
            }
        }
        return selectOnePerPrefix(open, on: interface, kept: &kept)
    }

    /// Selects at most one generated IPv6 address per prefix, and returns why the others are
    /// withheld. The oldest is selected once it is known not to be temporary, unless `kept` already
    /// has an address for the prefix. Ties go to the one listed last, which on Linux is the stable
    /// one.
    private func selectOnePerPrefix(
        _ open: [GuestAddress], on interface: GuestInterface, kept: inout [CIDR: IPAddress]
    ) -> [IPAddress: Withholding] {
        let byAge = open.map { (since: firstSeen(scoped($0, on: interface)), candidate: $0) }
            .sorted {
                ($0.since, $0.candidate.isListedLast ? 0 : 1, $0.candidate) < (
                    $1.since, $1.candidate.isListedLast ? 0 : 1, $1.candidate
                )
            }
        var verdicts: [IPAddress: Withholding] = [:]
        let prefixes = Dictionary(grouping: byAge, by: \.candidate.address.network)
        for (since, candidate) in byAge {
            let address = candidate.address.address
            let second = prefixes[candidate.address.network]?.dropFirst().first
            let matureAt = maturity(ofAddressSince: since, secondOldestSince: second?.since)
            if let chosen = kept[candidate.address.network] {
                verdicts[address] = .onePerPrefix(kept: chosen)
            } else if matureAt > nowSeconds, !candidate.isListedLast {
                verdicts[address] = .maturing(untilSeconds: matureAt)
            } else {
                kept[candidate.address.network] = address
            }
        }
        return verdicts
    }

    /// Returns when a generated address is known not to be temporary, in seconds since 1970. One
    /// that is older than all others in its prefix qualifies at once: it was either
    /// alone there, or has outlived those that appeared with it.
    private func maturity(ofAddressSince since: UInt64, secondOldestSince second: UInt64?) -> UInt64
    {
        return since < (second ?? .max) ? 0 : since + Self.lastingSeconds
    }
}

extension GuestAddress {
    /// The address was seen as a /32 or /128, without the prefix of a network.
    package var isSingle: Bool {
        origin.isObserved && address.prefixLength == address.address.bitWidth
    }
}

extension Guest {
    /// The MAC address of the only interface whose addresses count; `nil` if those of all do.
    var primaryMAC: MACAddress? {
        settings.primaryMAC.flatMap { mac in
            interfaces.contains { $0.mac == mac } ? mac : nil
        }
    }
}
