package import Inventory
import Zones

/// Why a guest has no name in DNS at all.
package struct Namelessness: Hashable, Sendable {
    /// The reasons, as far as they have different remedies.
    package enum Cause: Hashable, CaseIterable, Sendable {
        /// Somebody wants it so: the guest is ignored, hidden, filtered or outside every mapping.
        case chosen
        case noAgent, agentNotRunning, locked, noAddress, noUsableName
        /// Another guest, or a record of the operator's, has its name or address.
        case taken
        case other
    }

    package let cause: Cause
    /// The finding that decides it.
    package let reason: Withholding
}

extension ReplicatedState {
    /// `nil` for a guest that has a name, or is not known.
    package func namelessness(of id: GuestID) -> Namelessness? {
        guard !zones.hasName(id), let entry = guests[id], let status = publicationStatus(of: id)
        else { return nil }
        let reasons = status.findings.map(\.reason)
        let first = { (kind: Withholding.Kind) in reasons.first { $0.kind == kind } }
        if let reason = first(.chosen) { return Namelessness(cause: .chosen, reason: reason) }
        if let reason = first(.taken) { return Namelessness(cause: .taken, reason: reason) }
        // Without a usable name, no address is looked up in the mappings.
        let counted = entry.verdicts(under: settings.naming, rules).filter(\.isAccepted)
        if !counted.isEmpty, counted.allSatisfy({ settings.naming.mapping(for: $0.address) == nil })
        {
            return Namelessness(cause: .chosen, reason: .noMapping)
        }
        if let reason = first(.name) { return Namelessness(cause: .noUsableName, reason: reason) }
        if let reason = first(.other) { return Namelessness(cause: .other, reason: reason) }
        if let reason = first(.skipped) { return Namelessness(cause: .chosen, reason: reason) }
        let guest = entry.guest
        return Namelessness(
            cause: guest.causeOfNoAddress,
            reason: first(.address) ?? .noAddress(because: guest.addressProblem))
    }
}

extension Guest {
    fileprivate var causeOfNoAddress: Namelessness.Cause {
        if addressProblem == .agentDisabled { return .noAgent }
        if addressProblem == .agentNotRunning { return .agentNotRunning }
        return addressProblem == .locked || isInTransition ? .locked : .noAddress
    }
}

extension Withholding {
    /// What a finding says about a guest that has no name.
    fileprivate enum Kind { case chosen, skipped, taken, name, address, other, incidental }

    fileprivate var kind: Kind {
        switch self {
        case .template, .ignored, .leftOut, .hidden, .stopped, .destroyed: .chosen
        case .skipped, .notPrimary: .skipped
        case .nameHeld, .addressHeld, .seenOnSeveralGuests, .staticName, .reserved, .nameFull:
            .taken
        case .noName, .illegalName, .tooLong, .outsideZones: .name
        case .noAddress, .inTransition, .selfAssigned, .notAttached, .notInUse, .notReported,
            .maturing, .otherCardUnmapped:
            .address
        case .notTrusted, .delegated, .staticZone, .privateInPublicZone, .braked, .virtualRouter,
            .hostRoute, .movesAbout:
            .other
        case .notRoutable, .tunnel, .onePerPrefix, .noMapping, .tooManyAddresses,
            .reverseNameKept, .aliasWithoutTarget, .badSettings, .otherCardBesideOwn, .rewritten:
            .incidental
        }
    }
}
