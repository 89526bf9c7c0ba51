// Up to level 3 a report leaves out the addresses that cannot be seen at the moment, and every node
// adds them from its state. Logs of those levels have to give the same state for ever, so nothing
// here may change. From level 4 on, `AddressChoice` decides before the report is made.

extension GuestReport {
    /// The report for a cluster at level 7 (see `Level`): without the fields that level 8 added.
    package var atLevelSeven: GuestReport {
        var report = self
        for index in report.guest.interfaces.indices {
            report.guest.interfaces[index].dropLevelEight()
        }
        return report
    }

    /// The report for a cluster at level 5 (see `Level`): without the fields that level 6 added.
    package var atLevelFive: GuestReport {
        var report = self
        for index in report.guest.interfaces.indices {
            report.guest.interfaces[index].dropLevelSix()
        }
        return report
    }

    /// The report for a cluster at level 4 (see `Level`): without the fields that level 5 added.
    package var atLevelFour: GuestReport {
        var report = self
        report.guest.isBooting = false
        report.guest.stoppedAtSeconds = nil
        for index in report.guest.interfaces.indices {
            report.guest.interfaces[index].dropLevelFive()
        }
        return report
    }

    /// The report for a cluster at level 3 (see `Level`): without the fields that level 4 added.
    package var atLevelThree: GuestReport {
        var report = self
        report.isChosen = false
        for index in report.guest.interfaces.indices {
            report.guest.interfaces[index].dropLevelFour()
        }
        return report
    }
}

extension Guest {
    /// Carries over the addresses observed in `former`, so that neither a silent guest agent nor a
    /// stop removes them. If the rules say so, newly configured addresses replace them.
    mutating func keepSightings(
        of former: Guest, silentFor reason: AddressSilence, under rules: DerivationRules
    ) {
        hasBeenObserved = former.hasBeenObserved
        let isBlind = reason == .agentDisabled
        let yields =
            rules.yieldsSightings
            && (isBlind || former.runState == .stopped || runState == .stopped)
        for index in interfaces.indices {
            let interface = interfaces[index]
            var before = former.interfaces.first { $0.isSameNIC(as: interface) }
            if yields {
                let new = interface.newlyConfigured(since: before, isBlind: isBlind)
                if !new.isEmpty { hasBeenObserved = false }
                before?.yieldSightings(to: interface, new)
            }
            if let before { interfaces[index].keepObservations(of: before) }
        }
        if !interfaces.contains(where: \.isOtherNIC) {
            interfaces += former.interfaces.filter(\.isOtherNIC)
        }
    }
}

extension GuestInterface {
    /// Clears the data that cluster level 8 added, which earlier levels cannot store.
    fileprivate mutating func dropLevelEight() {
        nextAddresses = []
        attachment?.linkLosingReplies = nil
        for index in heard.indices { heard[index].isAnnounced = false }
        for index in addresses.indices { addresses[index].isPrimary = false }
    }

    /// Clears the data that cluster level 6 added, which earlier levels cannot store.
    fileprivate mutating func dropLevelSix() {
        usesDHCP = false
        addressesBeforeMove = []
        ended.removeAll(where: \.cause.isOfLevelSix)
        for index in addresses.indices { addresses[index].outlivesPrefix = false }
    }

    /// Clears the data that cluster level 5 added, which earlier levels cannot store.
    fileprivate mutating func dropLevelFive() {
        leases = []
        ended = []
        silent = []
        lacksDHCPAnswer = false
        inheritsVLAN = false
        for index in addresses.indices { addresses[index].isListedLast = false }
    }

    /// Clears the data that cluster level 4 added, which earlier levels cannot store.
    fileprivate mutating func dropLevelFour() {
        question = nil
        doubt = nil
        heard.removeAll { $0.tag != nil || $0.otherMAC != nil }
        for index in heard.indices { heard[index].evidence = min(heard[index].evidence, .lease) }
        for index in addresses.indices {
            addresses[index].isAlsoConfigured = false
            addresses[index].isGivenUp = false
        }
    }

    /// Keeps the addresses that were seen on this interface before.
    fileprivate mutating func keepObservations(of before: GuestInterface) {
        guestName = guestName ?? before.guestName
        let kept = before.addresses.filter(\.origin.isObserved)
        addresses = Set(addresses + kept).sorted()
    }

    /// The configured addresses that `before` did not have; with `isBlind`, all that were not
    /// observed on it. The guest has them from its next start on, or already has them unseen.
    ///
    /// - Parameter isBlind: the guest agent is switched off, so that nothing can contradict them
    ///   any more.
    fileprivate func newlyConfigured(since before: GuestInterface?, isBlind: Bool) -> [IPAddress] {
        let known = (before?.addresses ?? []).filter { !isBlind || $0.origin.isObserved }
        return addresses.filter(\.origin.isConfigured).map(\.address.address).filter { address in
            !known.contains { $0.address.address == address }
        }
    }

    /// Drops the seen addresses that the configuration no longer has, and those of a family in
    /// which it has new ones.
    fileprivate mutating func yieldSightings(to present: GuestInterface, _ new: [IPAddress]) {
        let staying = Set(present.addresses.map(\.address.address))
        let undone = Set(addresses.filter(\.origin.isConfigured).map(\.address.address))
        let families = Set(new.map(\.family))
        addresses.removeAll { found in
            let address = found.address.address
            let isReplaced = families.contains(address.family) && !address.isLinkLocal
            return !staying.contains(address) && (undone.contains(address) || isReplaced)
        }
    }
}
