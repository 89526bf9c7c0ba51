package import Inventory

/// An IPv4 address at which a device and another MAC address are known. One of them may have left
/// long ago, so a host probes each by ARP. This type chooses the probes and evaluates the replies.
package struct PossibleDuplicateIP: Sendable {
    /// A MAC address that may have the address.
    package struct Claimant: Hashable, Sendable {
        package let mac: MACAddress
        /// The guest or claim that it belongs to; `nil` for a device or an entry.
        package var user: ExclusiveHolder?
        /// Its other addresses. Linux answers for all of a machine's addresses on each NIC.
        var otherAddresses: [IPAddress] = []

        /// Whether a guest agent or the kernel sees the address, so that nobody has to ask.
        var isObserved: Bool {
            if case .guest(_, _, _, let isObserved) = user { isObserved } else { false }
        }
    }

    /// How many of a device's other addresses are probed to see if it is another's second NIC.
    private static let otherAddressLimit = 4

    package let address: ScopedAddress
    /// The MAC addresses that may have the address: two or more, the most entitled first.
    package let claimants: [Claimant]
    /// The hosts that may ask, each with its link and its own address there.
    package let askers: [HostID: ProbeInterface]
    /// The device table's records of those claimants that are devices.
    private let listings: [DeviceTable.Listing]

    /// `nil` without two claimants, for a floating address, and for the address of a host.
    package init?(at address: ScopedAddress, in state: ReplicatedState) {
        let holder = state.exclusiveHolder(of: address)
        let isRunning = { (id: GuestID) in state.guests[id]?.guest.runState == .running }
        guard state.hostAddresses[address] == nil,
            holder != nil || !state.guests(using: address).contains(where: isRunning)
        else { return nil }
        let listings = state.deviceStore.devices.listings(at: address).filter {
            !state.isGuestMAC($0.device.mac, at: address)
                && !state.mayBeProxy($0.device, at: address)
        }
        let users = [holder].compactMap(\.self) + Self.unnamedGuests(at: address, in: state)
        let others =
            [state.manualEntry(at: address)?.mac].compactMap(\.self) + listings.map(\.device.mac)
        let all =
            users.compactMap { user in user.mac.map { Claimant(mac: $0, user: user) } }
            + others.map { Claimant(mac: $0) }
        var macs: Set<MACAddress> = []
        let distinct = all.filter { !$0.mac.isVirtualRouter && macs.insert($0.mac).inserted }
        guard distinct.count > 1, !listings.isEmpty else { return nil }
        let askers = ProbeInterface.all(for: address, in: state)
        claimants = distinct.map { claimant in
            let otherAddresses = state.deviceStore.devices.addresses(of: claimant.mac).filter {
                other in
                other != address && askers.values.allSatisfy { $0.reaches(other) }
            }
            return Claimant(
                mac: claimant.mac, user: claimant.user,
                otherAddresses: otherAddresses.sorted().prefix(Self.otherAddressLimit).map(
                    \.address))
        }
        self.address = address
        self.askers = askers
        self.listings = listings.filter { macs.contains($0.device.mac) }
    }

    /// The running guests that were heard or scanned at the address, on a NIC that has no other.
    private static func unnamedGuests(at address: ScopedAddress, in state: ReplicatedState)
        -> [ExclusiveHolder]
    {
        let scanned = state.addressTable.sightings(at: address).map(\.device.mac)
        let ids =
            state.guestAddresses.heardOrAnswered[address]
            + scanned.flatMap { state.guestIndex.byMAC[$0]?.sorted() ?? [] }
        let running = ids.compactMap { state.guests[$0] }
            .filter { $0.goneAtSeconds == nil && $0.guest.runState == .running }
        return running.map(\.guest).flatMap { guest in
            guest.interfaces.compactMap { nic -> ExclusiveHolder? in
                guard let mac = nic.mac,
                    nic.addresses.allSatisfy({ $0.address.address.isIPv6 }),
                    scanned.contains(mac) || nic.heard.map(\.address).contains(address.address)
                else { return nil }
                return .guest(guest.id, host: guest.host, mac: mac, isObserved: false)
            }
        }
    }

    /// The conflicts between the claimants that were recorded, and that nobody has ended.
    package var conflicts: [Device.Conflict] {
        listings.compactMap(\.device.conflict).filter { conflict in
            !conflict.isResolved && claimants.contains { $0.mac == conflict.holderMAC }
        }
    }

    /// The ARP probes to send, given the replies so far. Devices come first, since a guest that is
    /// still checking its address for conflicts may drop it on any request.
    package func requests(after answers: Set<Device.Key>) -> [Device.Key] {
        let devices = listings.map(\.device.key)
        guard devices.contains(where: answers.contains) else { return devices }
        let present = activeClaimants(answers)
        return claimants.filter { !$0.isObserved }.map { key(of: $0) }
            + present.dropFirst().flatMap { sameMachineRequests(present[0], $0).joined() }
    }

    /// The claimants that have the address, by these answers.
    package func activeClaimants(_ answers: Set<Device.Key>) -> [Claimant] {
        claimants.filter { $0.isObserved || answers.contains(key(of: $0)) }
    }

    /// What to report after a round: the devices that answered, and conflicts that hold or end.
    package func outcome(of answers: Set<Device.Key>, atSeconds now: UInt64)
        -> [DeviceTable.Listing]
    {
        let present = activeClaimants(answers)
        let conflicting = present.dropFirst().filter { claimant in
            !sameMachineRequests(present[0], claimant).contains { $0.allSatisfy(answers.contains) }
        }
        return listings.compactMap { pool, known in
            var device = Device(known.address, mac: known.mac, isReply: true)
            if conflicting.contains(where: { $0.mac == known.mac }) {
                device.conflict = .init(holderMAC: present[0].mac, seconds: now)
                device.conflict?.isConfirmed = true
            } else if let conflict = known.conflict, !conflict.isResolved {
                device.conflict = .init(holderMAC: conflict.holderMAC, seconds: now)
                device.conflict?.isResolved = true
            }
            return device.conflict != nil || answers.contains(known.key) ? (pool, device) : nil
        }
    }

    /// Pairs of ARP probes that ask both claimants for one of their other addresses. If both probes
    /// of a pair are answered, the claimants are NICs of one machine.
    private func sameMachineRequests(_ first: Claimant, _ second: Claimant) -> [[Device.Key]] {
        if case .guest = first.user { return [] }
        return (first.otherAddresses + second.otherAddresses).map { other in
            [first, second].map { Device.Key(address: other, mac: $0.mac) }
        }
    }

    private func key(of claimant: Claimant) -> Device.Key {
        Device.Key(address: address.address, mac: claimant.mac)
    }
}
