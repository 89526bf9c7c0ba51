/// The result of reading one guest. It distinguishes a guest whose addresses are unknown from a
/// guest that has none.
package struct GuestReport: Hashable, Sendable {
    /// Whether the addresses in use could be read.
    package enum AddressKnowledge: Hashable, Sendable {
        /// The interfaces have all addresses in use.
        case observed
        /// The addresses could not be read, so what was known before still holds.
        case unknown(reason: AddressSilence)
    }

    /// The guest, with the addresses that the configuration gives and those that were seen.
    package var guest: Guest
    /// Whether `guest` lists every address in use, or the addresses could not be read.
    package var addresses: AddressKnowledge
    /// Whether the reporting host has already merged in earlier evidence. If so, the addresses and
    /// `Guest.hasBeenObserved` are stored as reported, and no earlier address is carried over.
    package var isChosen = false

    package init(guest: Guest, addresses: AddressKnowledge) {
        self.guest = guest
        self.addresses = addresses
    }
}

extension Guest {
    /// Returns this guest with a report applied. Values that are unknown in the report are kept.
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
        if !report.isChosen { updated.keepSightings(of: self, silentFor: reason, under: rules) }
        // An IPv6 address that was only heard says nothing about IPv4.
        let isHeardIPv6 = { (found: GuestAddress) in
            found.origin == .heard && found.address.address.isIPv6
        }
        if updated.interfaces.allSatisfy({ $0.addresses.allSatisfy(isHeardIPv6) }) {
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
}
