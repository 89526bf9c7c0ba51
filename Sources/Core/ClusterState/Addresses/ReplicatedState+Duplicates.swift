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

/// A hardware address or an IP address that several guests have.
package struct DuplicateAddress: Hashable, Sendable {
    /// What they share.
    package enum Subject: Hashable, Sendable, Comparable {
        case mac(MACAddress)
        case address(ScopedAddress)

        package static func < (left: Self, right: Self) -> Bool {
            switch (left, right) {
            case (.mac(let left), .mac(let right)): left.bits < right.bits
            case (.address(let left), .address(let right)): left < right
            case (.mac, .address): true
            case (.address, .mac): false
            }
        }
    }

    package let subject: Subject
    /// At least two, sorted.
    package let holders: [DuplicateHolder]

    /// At least two running guests have it.
    package var isInUseTwice: Bool { Set(holders.filter(\.isRunning).map(\.guest)).count > 1 }
}

extension ReplicatedState {
    /// Hardware and IP addresses that several guests have, sorted. Templates never run, and a
    /// router's virtual address (VRRP) is there to be shared: neither counts.
    package var duplicateAddresses: [DuplicateAddress] {
        var holders: [DuplicateAddress.Subject: Set<DuplicateHolder>] = [:]
        let index = guestAddresses.living
        let sharing = Set(index.shared.flatMap { index[$0] })
            .union(guestsByMAC.values.lazy.filter { $0.count > 1 }.joined())
        for id in sharing {
            guard let entry = guests[id], entry.goneAtSeconds == nil, !entry.guest.isTemplate else {
                continue
            }
            entry.guest.collectSubjects(into: &holders)
        }
        return holders.filter { Set($0.value.map(\.guest)).count > 1 }
            .map { DuplicateAddress(subject: $0.key, holders: $0.value.sorted()) }
            .sorted { $0.subject < $1.subject }
    }
}

extension Guest {
    fileprivate func collectSubjects(
        into holders: inout [DuplicateAddress.Subject: Set<DuplicateHolder>]
    ) {
        // Other cards may be inner networks, whose addresses repeat from guest to guest.
        for interface in interfaces where !interface.isOtherCard {
            let holder = DuplicateHolder(
                guest: id, interface: interface.key, isRunning: runState == .running)
            if let mac = interface.mac { holders[.mac(mac), default: []].insert(holder) }
            for found in interface.addresses
            where hasInUse(found) && found.deviceMAC == nil && !found.address.address.isLinkLocal {
                let address = ScopedAddress(found.address.address, in: interface.routingDomain)
                holders[.address(address), default: []].insert(holder)
            }
        }
    }
}
