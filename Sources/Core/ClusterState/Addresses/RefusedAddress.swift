package import Inventory
import Zones

/// An IPv4 address that a VM was heard to use, but that is not accepted as the VM's.
package struct RefusedAddress: Hashable, Sendable {
    package let interface: GuestInterface
    package let heard: HeardAddress
    package let objection: HeardAddressRejection
}

extension HeardAddressValidator {
    /// Whether anything shows that a NIC has an IPv4 address from a DHCP server: its traffic, its
    /// configuration, or the network's DHCP range.
    package func isFromDHCP(_ address: IPAddress, on nic: GuestInterface) -> Bool {
        nic.usesDHCP || nic.lease(of: address) != nil
            || nic.heard.contains { $0.address == address && $0.evidence >= .lease }
            || state.addressTable.dhcpRange(at: ScopedAddress(address, in: nic.routingDomain))
                != nil
    }

    /// The refused address that leaves an interface of the guest without a name; `nil` if there is
    /// none. Addresses heard beside an accepted one are ignored.
    ///
    /// - Parameter isNamed: the guest has a name for another address. Then announcements do not
    ///   matter, nor do machines behind it.
    package mutating func refusedAddress(of guest: Guest, isNamed: Bool) -> RefusedAddress? {
        var refused: [RefusedAddress] = []
        for interface in guest.interfaces {
            for heard in interface.heard
            where heard.address.isIPv4 && heard.evidence > .reply
                && (!isNamed || heard.hasStrongEvidence)
            {
                guard let objection = reportableRejection(of: heard, on: interface, of: guest)
                else { continue }
                refused.append(
                    RefusedAddress(interface: interface, heard: heard, objection: objection))
            }
        }
        return refused.max { $0.heard.weight < $1.heard.weight }
            ?? guest.interfaces.compactMap { soleReplyOnlyAddress(on: $0, of: guest) }.first
    }

    /// Two addresses of a NIC whose frames do not tell which is the VM's own: the one that it is
    /// known by, which was only the source of packets, and one that it sends ARP requests from.
    /// Either may be a floating address or that of a jail. `nil` if there is no such pair.
    package mutating func ambiguousAddresses(on interface: GuestInterface, of guest: Guest)
        -> (known: IPAddress, other: IPAddress)?
    {
        guard !interface.addresses(of: .ipv4).contains(where: { $0.origin == .assigned }) else {
            return nil
        }
        for known in interface.heard where known.evidence == .traffic {
            guard
                interface.addresses.contains(where: {
                    $0.origin == .heard && $0.address.address == known.address
                })
            else { continue }
            let other = interface.heard.first { other in
                let isSilent =
                    interface.arpResult?.new == other.address && interface.arpResult?.answer == .old
                return other.address.isIPv4 && other.evidence == .request && other.tag == known.tag
                    && !other.isAdded(to: known) && !isSilent && !guest.has(other.address)
                    && isMapped(other.address, on: interface)
                    && !isHeardFromOtherGuest(other.address, on: interface, of: guest)
                    && rejection(of: other, on: interface, of: guest) == nil
            }
            if let other { return (known.address, other.address) }
        }
        return nil
    }

    /// The addresses that a NIC has only replied for, on its port or to a scan.
    package func replyOnlyAddresses(on interface: GuestInterface) -> [HeardAddress] {
        let table = state.deviceStore.behindGuests
        let scanned = Set(interface.mac.map(table.addresses(of:)) ?? []).sorted().flatMap(table.at)
            .filter { device in
                device.mac == interface.mac && device.isReply
                    && !interface.heard.contains { $0.address == device.address }
            }
            .map { HeardAddress($0.address, evidence: .reply, sinceSeconds: $0.firstSeconds) }
        return (interface.heard + scanned).filter {
            $0.address.isIPv4 && $0.evidence == .reply
        }
    }

    /// For a NIC without an IPv4 address, the single unused address that it sends ARP replies for,
    /// if any. A quiet VM is seen only in replies, and so is the second of two NICs in one network,
    /// since Linux sends through the first.
    private func soleReplyOnlyAddress(on interface: GuestInterface, of guest: Guest)
        -> RefusedAddress?
    {
        guard !interface.addresses.contains(where: { $0.address.address.isIPv4 }) else {
            return nil
        }
        let unused = replyOnlyAddresses(on: interface).filter { heard in
            let address = ScopedAddress(heard.address, in: interface.routingDomain)
            return !state.addressTable.isUsed(address, besidesRepliesOf: guest)
        }
        guard unused.count == 1, let heard = unused.first, isMapped(heard.address, on: interface)
        else {
            return nil
        }
        return RefusedAddress(interface: interface, heard: heard, objection: .onlyReply)
    }

    /// Why an address seen in a NIC's traffic is not accepted; `nil` if it is accepted, or if its
    /// refusal is not worth reporting.
    private mutating func reportableRejection(
        of heard: HeardAddress, on interface: GuestInterface, of guest: Guest
    ) -> HeardAddressRejection? {
        let accepted = interface.addresses.filter { found in
            let tag = interface.heard.first { $0.address == found.address.address }?.tag
            return found.address.address.isIPv4 && !found.isGivenUp
                && (tag == heard.tag || found.origin != .heard)
        }
        guard !accepted.isEmpty else {
            // Linux sends ARP for one interface's address on the others too.
            let isOwn = guest.interfaces.flatMap(\.addresses).contains {
                $0.address.address == heard.address
            }
            return isOwn ? nil : rejection(of: heard, on: interface, of: guest)
        }
        // Only another guest takes a chosen address. Beside one that is set, that is no loss.
        guard !accepted.contains(where: { $0.origin == .assigned }),
            accepted.contains(where: { $0.origin == .heard && $0.address.address == heard.address }
            ),
            state.guests(using: ScopedAddress(heard.address, in: interface.routingDomain)).count
                > 1,
            case .held(let use)? = rejection(
                of: heard, on: interface, of: guest, hasAnswered: true),
            let other = use.guest,
            state.guests[other]?.guest.runState != .stopped || !state.zones.hasName(guest.id)
        else { return nil }
        return .held(by: use)
    }
}
