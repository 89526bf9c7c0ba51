/// What was read of one guest. It tells unknown addresses from a guest without addresses.
package struct GuestReport: Hashable, Sendable {
    /// Whether the addresses in use could be read.
    package enum AddressKnowledge: Hashable, Sendable {
        /// The interfaces have all addresses in use.
        case observed
        /// They could not be read, so what was known before still holds.
        case unknown(reason: AddressSilence)
    }

    /// The guest, with the addresses that the configuration gives and those that were seen.
    package var guest: Guest
    /// Whether the addresses seen are all there are.
    package var addresses: AddressKnowledge

    package init(guest: Guest, addresses: AddressKnowledge) {
        self.guest = guest
        self.addresses = addresses
    }
}

extension Guest {
    /// This guest, updated by a report. What the report leaves open stays as it was: neither a
    /// silent guest agent nor a stop removes an address, unless the configuration has another.
    package func updated(by report: GuestReport, under rules: DerivationRules = .latest) -> Guest {
        if isSettled, report.guest.isInTransition { return held(by: report) }
        var updated = report.guest
        updated.isSettled = isSettled || !report.guest.isInTransition
        updated.hostName = updated.hostName ?? hostName
        if updated.runState == .unknown {
            updated.runState = runState
        }
        if updated.node == node {
            for index in updated.interfaces.indices {
                updated.interfaces[index].keepAttachment(of: interfaces)
            }
        }
        guard case .unknown(let reason) = report.addresses else {
            updated.hasBeenObserved = true
            return updated
        }
        updated.hasBeenObserved = hasBeenObserved
        let isBlind = reason == .agentDisabled
        let yields =
            rules.yieldsSightings
            && (isBlind || runState == .stopped || updated.runState == .stopped)
        for index in updated.interfaces.indices {
            let interface = updated.interfaces[index]
            var before = interfaces.first { $0.isSameCard(as: interface) }
            if yields {
                let new = interface.newlyConfigured(since: before, isBlind: isBlind)
                if !new.isEmpty { updated.hasBeenObserved = false }
                before?.yieldSightings(to: interface, new)
            }
            if let before { updated.interfaces[index].keepObservations(of: before) }
        }
        if !updated.interfaces.contains(where: \.isOtherCard) {
            updated.interfaces += interfaces.filter(\.isOtherCard)
        }
        if updated.interfaces.allSatisfy(\.addresses.isEmpty) {
            updated.addressProblem = reason
        }
        return updated
    }

    /// While Proxmox creates, destroys or rolls back a guest, only its lock and its node change.
    private func held(by report: GuestReport) -> Guest {
        var held = self
        held.lock = report.guest.lock
        held.node = report.guest.node
        return held
    }
}

extension GuestInterface {
    /// Keeps the last known attachment if the report has none, as for a stopped guest, unless the
    /// configuration now names another bridge or VLAN.
    fileprivate mutating func keepAttachment(of previous: [GuestInterface]) {
        guard attachment == nil else { return }
        attachment =
            previous.first { before in
                before.key == key && before.bridge == bridge && before.vlan == vlan
            }?.attachment
    }

    /// With another hardware address it is another interface.
    package func isSameCard(as other: GuestInterface) -> Bool {
        key == other.key && mac == other.mac
    }

    /// Keeps the addresses that were seen on this interface before.
    fileprivate mutating func keepObservations(of before: GuestInterface) {
        guestName = guestName ?? before.guestName
        let kept = before.addresses.filter(\.origin.isObserved)
        addresses = Set(addresses + kept).sorted()
    }

    /// The configured addresses that the guest has from its next start on, or has without anybody
    /// being able to see it.
    ///
    /// - `isBlind`: the guest agent is switched off, so that nothing can contradict them any more.
    fileprivate func newlyConfigured(since before: GuestInterface?, isBlind: Bool) -> [IPAddress] {
        let known = (before?.addresses ?? []).filter { !isBlind || $0.origin.isObserved }
        return addresses.filter(\.origin.isConfigured).map(\.address.address).filter { address in
            !known.contains { $0.address.address == address }
        }
    }

    /// Drops the seen addresses that the configuration has taken back, and those of a family in
    /// which it has new ones.
    fileprivate mutating func yieldSightings(to present: GuestInterface, _ new: [IPAddress]) {
        let staying = Set(present.addresses.map(\.address.address))
        let undone = Set(addresses.filter(\.origin.isConfigured).map(\.address.address))
        let families = Set(new.map(\.bitWidth))
        addresses.removeAll { found in
            let address = found.address.address
            let isReplaced = families.contains(address.bitWidth) && !address.isLinkLocal
            return !staying.contains(address) && (undone.contains(address) || isReplaced)
        }
    }

    /// The addresses of a family that were seen in use, without link-local ones.
    ///
    /// - `bitWidth`: 32 or 128.
    package func sightings(_ bitWidth: Int) -> [GuestAddress] {
        addresses.filter {
            $0.origin.isObserved && $0.address.address.bitWidth == bitWidth
                && !$0.address.address.isLinkLocal
        }
    }
}

/// A Proxmox host, which is published under its own name and serves as name server.
package struct Host: Hashable, Sendable {
    /// The node's name in Proxmox.
    package var name: String
    /// Its addresses on the cluster's network, sorted.
    package var addresses: [IPAddress]

    package init(name: String, addresses: [IPAddress]) {
        self.name = name
        self.addresses = addresses
    }
}
