import ClusterState
import HostNetwork
import Inventory

/// Chooses the addresses of a guest's interfaces. It is a pure function of the facts and the
/// address table, and the only place that keeps what was known. docs/HOST.md has its rule:
///
/// 1. What the guest agent or the kernel sees now counts.
/// 2. Without that, what was known stays, unless the configuration has changed since, or the guest
///    was stopped and another one has leased it.
/// 3. What is heard later may take its place: `LinkChoice`.
struct AddressChoice {
    private(set) var report: GuestReport
    /// The families whose addresses are out of sight, kept or not.
    private(set) var missing: Set<AddressFacts.Family> = []
    /// What the observer has to find out.
    private(set) var contests: [AddressContest] = []
    private let facts: AddressFacts

    /// - `judge`: learns which addresses the guest gets.
    init(_ facts: AddressFacts, judge: inout HearingJudge) {
        var facts = facts
        facts.known?.yieldToLeases(judge)
        (self.facts, report) = (facts, facts.report)
        report.isChosen = true
        if case .observed = report.addresses, let known = facts.known, !report.guest.isInTransition
        {
            keepMissing(of: known)
        }
        guard case .unknown(let reason) = report.addresses else { return }
        report.guest.hasBeenObserved = false
        if let known = facts.known { keepSightings(of: known, silentFor: reason) }
        guard report.guest.kind == .qemu, !report.guest.settings.isIgnored else { return }
        for index in report.guest.interfaces.indices
        where !report.guest.interfaces[index].isOtherNIC {
            var choice = PortChoice(report.guest.interfaces[index], of: report.guest, facts)
            choice.choose(by: &judge)
            report.guest.interfaces[index] = choice.interface
            contests += choice.contests
        }
    }

    /// A guest that starts waits for DHCP or has not set its fixed address yet, and people who
    /// change an address remove the old one first. So a family that goes out of sight stays until
    /// it is overdue.
    private mutating func keepMissing(of known: Guest) {
        var interfaces = report.guest.interfaces
        // A NIC outside the guest's configuration is in a report only while it has an address.
        for var nic in known.interfaces where nic.isOtherNIC {
            nic.addresses = []
            if !interfaces.contains(where: { $0.key == nic.key }) { interfaces.append(nic) }
        }
        for (index, interface) in interfaces.enumerated() {
            let former = known.interfaces.first(where: interface.isSameNIC)
            for bitWidth in [32, 128] where interface.sightings(bitWidth).isEmpty {
                let heard = former?.addresses(bitWidth).filter { $0.origin == .heard } ?? []
                let lost = (former?.sightings(bitWidth) ?? []) + heard
                let isAwaited =
                    !known.hasBeenObserved
                    && interface.addresses(bitWidth).contains(where: \.origin.isConfigured)
                guard isAwaited || !lost.isEmpty else { continue }
                let family = AddressFacts.Family(interface: interface.key, bitWidth: bitWidth)
                missing.insert(family)
                guard !facts.overdue.contains(family) else { continue }
                interfaces[index].keep(lost)
                interfaces[index].heard += (former?.heard ?? []).filter { entry in
                    heard.contains { $0.address.address == entry.address }
                }
                if isAwaited { report.addresses = .unknown(reason: .starting) }
            }
        }
        report.guest.interfaces = interfaces.filter { !$0.isOtherNIC || !$0.addresses.isEmpty }
            .sorted { $0.key < $1.key }
    }

    /// Neither a silent guest agent nor a stop removes an address. The configuration does, if the
    /// guest gets a new address from it at its next start, or nobody can see it any more.
    private mutating func keepSightings(of known: Guest, silentFor reason: AddressSilence) {
        let isBlind = reason == .agentDisabled
        let yields = isBlind || [known, report.guest].contains { $0.runState == .stopped }
        var hasBeenObserved = known.hasBeenObserved
        for (index, interface) in report.guest.interfaces.enumerated() {
            let former = known.interfaces.first(where: interface.isSameNIC)
            var seen = former?.addresses.filter(\.origin.isObserved) ?? []
            if yields {
                let new = interface.configured(since: former, isBlind: isBlind)
                if !new.isEmpty { hasBeenObserved = false }
                seen.removeAll { interface.outdates($0.address.address, since: former, by: new) }
            }
            report.guest.interfaces[index].guestName = interface.guestName ?? former?.guestName
            report.guest.interfaces[index].keep(seen)
        }
        report.guest.hasBeenObserved = hasBeenObserved
        if !report.guest.interfaces.contains(where: \.isOtherNIC) {
            report.guest.interfaces += known.interfaces.filter(\.isOtherNIC)
        }
    }
}

extension Guest {
    /// Removes from a stopped guest what a running one has leased since, unless it is configured.
    fileprivate mutating func yieldToLeases(_ judge: HearingJudge) {
        guard runState == .stopped, judge.rules.weighsEvidence else { return }
        for (index, interface) in interfaces.enumerated() {
            let lost = interface.addresses(32).map(\.address.address).filter {
                !interface.isConfigured($0) && judge.isLeasedToOther($0, on: interface, than: self)
            }
            guard !lost.isEmpty else { continue }
            interfaces[index].addresses.removeAll { lost.contains($0.address.address) }
            interfaces[index].heard.removeAll { lost.contains($0.address) }
        }
    }
}

extension GuestInterface {
    /// - `bitWidth`: 32 or 128.
    func addresses(_ bitWidth: Int) -> [GuestAddress] {
        addresses.filter { $0.address.address.bitWidth == bitWidth }
    }

    /// It has the address, from any source.
    func has(_ address: IPAddress) -> Bool { addresses.contains { $0.address.address == address } }

    mutating func keep(_ kept: [GuestAddress]) {
        guard !kept.isEmpty else { return }
        addresses = Set(addresses + kept).sorted()
    }

    /// The configured addresses that are new.
    ///
    /// - `isBlind`: the guest agent is switched off, so that those count too that it never saw, and
    ///   that nothing heard has contradicted.
    fileprivate func configured(since former: GuestInterface?, isBlind: Bool) -> [IPAddress] {
        let known = (former?.addresses ?? []).filter {
            !isBlind || !$0.origin.isConfigured || $0.isGivenUp
        }
        return addresses.filter(\.origin.isConfigured).map(\.address.address).filter { address in
            !known.contains { $0.address.address == address }
        }
    }

    /// The configuration has taken the address back, or has a new one of its family.
    fileprivate func outdates(
        _ address: IPAddress, since former: GuestInterface?, by new: [IPAddress]
    ) -> Bool {
        let wasConfigured = former?.addresses.contains {
            $0.origin.isConfigured && $0.address.address == address
        }
        let isReplaced = !address.isLinkLocal && new.contains { $0.bitWidth == address.bitWidth }
        return !has(address) && (wasConfigured ?? false || isReplaced)
    }
}
