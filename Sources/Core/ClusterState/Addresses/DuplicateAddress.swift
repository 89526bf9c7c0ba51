package import Inventory

/// An interface of a guest with an address that another guest has too.
package struct DuplicateHolder: Hashable, Sendable, Comparable {
    package let guest: GuestID
    /// The configuration's key, `net0`.
    package let interface: String
    /// The guest runs, so that the address is in use.
    package let isRunning: Bool

    package static func < (left: Self, right: Self) -> Bool {
        (left.guest, left.interface) < (right.guest, right.interface)
    }
}

/// A MAC address or an IP address that several guests have.
package struct DuplicateAddress: Hashable, Sendable {
    /// The MAC or IP address that the guests share.
    package enum Subject: Hashable, Sendable {
        case mac(MACAddress)
        case address(ScopedAddress)
    }

    package let subject: Subject
    /// The interfaces that have the address: at least two, sorted.
    package let holders: [DuplicateHolder]

    /// Whether at least two running guests have the address.
    package var isUsedByRunningGuests: Bool {
        Set(holders.filter(\.isRunning).map(\.guest)).count > 1
    }
}

extension ReplicatedState {
    /// The MAC addresses that several guests have, and the IP addresses at which several answer;
    /// sorted.
    package var duplicateAddresses: [DuplicateAddress] {
        let conflicts = addressTable.conflicts(at: guestAddresses.existing.shared)
        let addresses = conflicts.filter { $0.answering.count > 1 }.map { conflict in
            let holders = conflict.answering.compactMap { use in
                use.guest.map {
                    DuplicateHolder(guest: $0, interface: use.interface?.key ?? "", isRunning: true)
                }
            }
            return DuplicateAddress(subject: .address(conflict.address), holders: holders)
        }
        let macs = guestIndex.sharedMACs.sorted().map { ($0, guestIndex.byMAC[$0] ?? []) }
        return macs.compactMap(duplicate) + addresses
    }

    /// The duplicate for a MAC address; `nil` unless at least two of these guests have it. Ignores
    /// templates, which never run, and NICs missing from the Proxmox configuration, which may be on
    /// a guest's internal network.
    private func duplicate(of mac: MACAddress, among ids: Set<GuestID>) -> DuplicateAddress? {
        let existing = ids.compactMap { guests[$0] }.filter {
            $0.goneAtSeconds == nil && !$0.isDouble
        }
        let holders = existing.map(\.guest).filter { !$0.isTemplate }.flatMap { guest in
            guest.interfaces.filter { $0.mac == mac && !$0.isOtherNIC }.map {
                DuplicateHolder(
                    guest: guest.id, interface: $0.key, isRunning: guest.runState == .running)
            }
        }
        guard Set(holders.map(\.guest)).count > 1 else { return nil }
        return DuplicateAddress(subject: .mac(mac), holders: holders.sorted())
    }
}
