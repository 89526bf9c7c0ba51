package import Inventory

/// Why a guest has no name in DNS at all.
package struct MissingName: Hashable, Sendable {
    /// The reasons, as far as they have different remedies.
    package enum Cause: Hashable, CaseIterable, Sendable {
        /// Somebody wants it so: the guest is ignored, hidden or filtered, its network skipped, or
        /// its name given away.
        case chosen
        /// Its addresses are in networks that nobody has mapped or skipped.
        case unmapped
        /// The address that it was heard to use does not count.
        case refused
        /// It is booting or comes from another site, which is no problem yet.
        case booting
        case noDHCPAnswer
        case noAgent, agentNotRunning, locked, noAddress, noUsableName
        /// The token may not ask its guest agent.
        case agentForbidden
        /// Another guest, or a record of the operator's, has its name or address.
        case taken
        case other
    }

    package let cause: Cause
    /// The finding that determines the cause.
    package let reason: Withholding
    /// With `unmapped`: the network, with the bridge and VLAN that the guest has it on.
    package var network: Network?
    /// With `refused`: the address.
    package var refused: RefusedAddress?
    /// With `chosen`: its name, if the operator has given that to something else.
    package var reassigned: ReassignedName?
}

extension ReplicatedState {
    /// Why a guest has no name in DNS; `nil` if it has one, or is not known.
    package func missingName(of id: GuestID) -> MissingName? {
        var validator = HeardAddressValidator(self)
        return missingName(of: id, &validator)
    }

    /// Why a guest has no name in DNS. Use this form for many guests: the shared validator lists
    /// the networks only once.
    package func missingName(of id: GuestID, _ validator: inout HeardAddressValidator)
        -> MissingName?
    {
        guard !hasName(id), let entry = guests[id], let status = publicationStatus(of: id)
        else { return nil }
        let reasons = status.findings.map(\.reason)
        let first = { (kind: Withholding.Kind) in reasons.first { $0.kind == kind } }
        if let reason = first(.chosen) { return MissingName(cause: .chosen, reason: reason) }
        if entry.arrival.source != nil, let reason = reasons.first {
            return MissingName(cause: .booting, reason: reason)
        }
        if first(.skipped) == nil,
            let refused = validator.refusedAddress(of: entry.guest, isNamed: false)
        {
            return MissingName(
                cause: .refused, reason: .heardInVain(refused.heard.address), refused: refused)
        }
        if let reason = first(.taken) {
            let ceded = ReassignedName(reason, of: entry, in: self)
            return MissingName(
                cause: ceded == nil ? .taken : .chosen, reason: reason, reassigned: ceded)
        }
        // Without a usable name, no address is looked up in the mappings.
        let candidates = entry.verdicts(under: settings.naming).filter {
            $0.isAccepted || $0.outcome == .withheld(.noMapping)
        }.filter {
            !entry.guest.awaitsIPv4(beside: $0.found)
                || settings.naming.mapping(for: $0.address) != nil
        }
        let isMapped = candidates.contains { settings.naming.mapping(for: $0.address) != nil }
        // Whoever skips a guest's IPv4 network means its IPv6 addresses too.
        if !isMapped, let network = network(ofFirst: candidates, in: entry.guest),
            first(.skipped) == nil || network.prefix.network.isIPv4
        {
            return MissingName(cause: .unmapped, reason: .noMapping, network: network)
        }
        if let reason = first(.name), isMapped || first(.skipped) == nil {
            return MissingName(cause: .noUsableName, reason: reason)
        }
        if let reason = first(.other) { return MissingName(cause: .other, reason: reason) }
        if let reason = first(.skipped) { return MissingName(cause: .chosen, reason: reason) }
        let guest = entry.guest
        return MissingName(
            cause: guest.causeOfNoAddress,
            reason: first(.address) ?? .noAddress(because: guest.addressProblem))
    }

    /// The network of the first of a guest's addresses, IPv4 before IPv6.
    func network(ofFirst candidates: [AddressVerdict], in guest: Guest) -> Network? {
        guard
            let first = candidates.first(where: { $0.address.address.isIPv4 })
                ?? candidates.first,
            let interface = guest.interfaces.first(where: { $0.key == first.interface })
        else { return nil }
        let address = first.address.address
        let found = first.found.address
        let defaultLength = address.family.usualPrefixLength
        guard
            let prefix = InterfaceAddress(
                address, prefixLength: found.impliesSubnet ? found.prefixLength : defaultLength)?
                .network
        else { return nil }
        // The guest may have a wider mask than its network.
        let declared = configuredNetworks.index.containing(first.address).last {
            !$0.isAmendment && prefix.contains($0.prefix)
        }
        var network = Network(declared?.prefix ?? prefix, in: interface.routingDomain)
        network.bridges = [interface.bridge].compactMap(\.self)
        network.vlan = interface.heard.first { $0.address == found.address }?.tag ?? interface.vlan
        return network
    }
}

extension Guest {
    /// Whether the address is IPv6 and the guest may still get an IPv4 address, whose name the IPv6
    /// one would share.
    fileprivate func awaitsIPv4(beside found: GuestAddress) -> Bool {
        found.address.address.isIPv6
            && (found.origin == .heard || isBooting
                || interfaces.contains(where: \.lacksDHCPAnswer))
    }

    fileprivate var causeOfNoAddress: MissingName.Cause {
        if interfaces.contains(where: \.lacksDHCPAnswer) { return .noDHCPAnswer }
        if isBooting { return .booting }
        if addressProblem == .agentDisabled { return .noAgent }
        if addressProblem == .agentNotRunning { return .agentNotRunning }
        if addressProblem?.isAgentForbidden == true { return .agentForbidden }
        return addressProblem == .locked || isInTransition ? .locked : .noAddress
    }
}

extension Withholding {
    /// What a finding says about a guest that has no name.
    fileprivate enum Kind { case chosen, skipped, taken, name, address, other, incidental }

    fileprivate var kind: Kind {
        switch self {
        case .template, .ignored, .leftOut, .hidden, .moved, .stopped, .destroyed: .chosen
        case .skipped, .unnamedNetwork, .notPrimary: .skipped
        case .nameHeld, .addressHeld, .seenOnSeveralGuests, .staticName, .reserved, .nameFull:
            .taken
        case .noName, .illegalName, .tooLong, .outsideZones: .name
        case .noAddress, .inTransition, .selfAssigned, .notAttached, .linkDown, .notInUse,
            .notReported,
            .maturing, .otherNICUnmapped, .givenUp, .heardInVain, .overridden:
            .address
        case .notTrusted, .delegated, .staticZone, .privateInPublicZone, .braked, .virtualRouter,
            .hostRoute, .movesAbout, .discoveryName:
            .other
        case .notRoutable, .tunnel, .onePerPrefix, .noMapping, .tooManyAddresses,
            .reverseNameKept, .aliasWithoutTarget, .badSettings, .otherNICBesideOwn, .rewritten:
            .incidental
        }
    }
}
