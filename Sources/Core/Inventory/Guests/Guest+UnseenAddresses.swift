// A report that is not chosen leaves out the addresses that cannot be seen at the moment, and every
// node adds them from its state.

extension Guest {
    /// Carries over the addresses observed in `former`, so that neither a silent guest agent nor a
    /// stop removes them. If the rules say so, newly configured addresses replace them.
    mutating func keepSightings(
        of former: Guest, silentFor reason: AddressSilence, under rules: DerivationRules
    ) {
        hasBeenObserved = former.hasBeenObserved
        let isBlind = reason == .agentDisabled
        let yields =
            rules.replay.yieldsSightings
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
