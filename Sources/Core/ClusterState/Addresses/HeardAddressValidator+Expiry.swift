package import Inventory
import Zones

// Checks whether an address's IPv6 prefix has expired, or its lease has passed to someone else.

extension HeardAddressValidator {
    /// Returns the status of the advertised prefix that contains a guest's address; `nil` if no
    /// advertisement was seen. The guest's own host normally decides. It may receive nothing from a
    /// stopped guest's VLAN, though, so a host that knows a newer prefix there takes precedence.
    package func prefixStatus(of address: IPAddress, on nic: GuestInterface, of guest: Guest)
        -> LinkPrefix.Status?
    {
        guard address.isIPv6, !address.isLinkLocal else { return nil }
        let status = { (prefixes: [LinkPrefix]) in
            prefixes.filter { $0.prefix.contains(address) }.map(\.status).min {
                $0.rawValue < $1.rawValue
            }
        }
        let ownPrefixes = state.links[guest.host]?.prefixes(on: nic) ?? []
        if let known = status(ownPrefixes), guest.runState != .stopped || nic.vlan == nil {
            return known
        }
        // A bridge of the same name at another site may lead anywhere.
        let atSite = state.links.filter { $0.key.site == guest.id.site }.values
        let newerPrefixes = atSite.map { $0.prefixes(on: nic) }.filter { others in
            others.contains { other in
                other.status == .preferred && !ownPrefixes.contains { $0.prefix == other.prefix }
            } || status(ownPrefixes) == nil
        }
        return status(newerPrefixes.flatMap(\.self)) ?? status(ownPrefixes)
    }

    /// Whether a guest has an address in a mapped network that was not found on this NIC: one that
    /// the operator has set, or one of IPv4 on another NIC.
    package func hasMappedAddress(_ guest: Guest, besides nic: GuestInterface) -> Bool {
        (state.guests[guest.id]?.guest.interfaces ?? []).contains { other in
            other.addresses.contains { found in
                let address = found.address.address
                return (found.origin == .assigned || other.key != nic.key && address.isIPv4)
                    && !found.isGivenUp && isMapped(address, on: other)
            }
        }
    }

    /// Whether another guest runs, and a DHCP server has granted it the address.
    package func isLeasedToOther(_ address: IPAddress, on nic: GuestInterface, than guest: Guest)
        -> Bool
    {
        otherGuests(than: guest, at: address, on: nic).map(\.guest).contains { other in
            other.runState == .running && other.interfaces.contains { $0.isLeased(address) }
        }
    }

    /// Whether a container's address may have come from a DHCP server. That is ruled out while
    /// another running guest has the address. A container that has seized an address therefore does
    /// not win it when the other guest restarts.
    ///
    /// - Parameter isNew: the container has just got the address.
    package func mayBeLeased(
        _ address: IPAddress, on nic: GuestInterface, to guest: Guest, isNew: Bool
    ) -> Bool {
        otherGuests(than: guest, at: address, on: nic).allSatisfy {
            isNew ? $0.guest.runState == .stopped : $0.presence == .stopped
        }
    }

    /// Whether a device or a running guest uses an address of a stopped guest.
    package func isReused(_ address: IPAddress, on nic: GuestInterface, ofStopped guest: Guest)
        -> Bool
    {
        let scoped = ScopedAddress(address, in: nic.routingDomain)
        let ids = state.guests(using: scoped) + state.guestAddresses.heard[scoped]
        return ids.contains { state.guests[$0]?.guest.runState == .running }
            || device(at: scoped, afterStopOf: guest) != nil
    }

    /// Whether a guest has an address as a floating one, and so has another guest that runs, and
    /// that got it later.
    package func hasFailedOver(_ address: IPAddress, on nic: GuestInterface, from guest: Guest)
        -> Bool
    {
        let otherHolders = otherGuests(than: guest, at: address, on: nic)
        guard !otherHolders.isEmpty, let entry = state.guests[guest.id] else { return false }
        let published = state.publishedAddress(for: ScopedAddress(address, in: nic.routingDomain))
        let order = { (entry: GuestEntry) in entry.addressStamps[published]?.order ?? 0 }
        let isFloating = { (entry: GuestEntry) in
            entry.guest.interfaces.contains { state.isFloating(address, on: $0, of: entry) }
        }
        return isFloating(entry)
            && otherHolders.contains {
                $0.guest.runState == .running && order($0) > order(entry) && isFloating($0)
            }
    }

    /// Whether somebody else uses an address that a stopped guest may have leased, or has taken
    /// over its floating one.
    package func hasReusedAddress(_ vmid: VMID) -> Bool {
        guard let guest = state.guest(numbered: vmid)?.reported, guest.runState == .stopped
        else { return false }
        return guest.interfaces.contains { nic in
            nic.addresses.map(\.address.address).contains {
                guest.stoppedAtSeconds != nil && ($0.isIPv4 || nic.lease(of: $0) != nil)
                    && isReused($0, on: nic, ofStopped: guest)
                    || hasFailedOver($0, on: nic, from: guest)
            }
        }
    }

    /// Returns a device that was seen at an address after the guest stopped. Proxy ARP replies are
    /// ignored.
    package func device(at address: ScopedAddress, afterStopOf guest: Guest) -> Device? {
        state.deviceStore.devices.at(address).first { device in
            device.lastSeconds >= (guest.stoppedAtSeconds ?? .max)
                && !state.isGuestMAC(device.mac, at: address)
                && (!device.isReply
                    || !state.deviceStore.devices.hasOtherAddress(device.mac, than: address))
        }
    }

    private func otherGuests(than guest: Guest, at address: IPAddress, on nic: GuestInterface)
        -> [GuestEntry]
    {
        state.guests(using: ScopedAddress(address, in: nic.routingDomain)).filter {
            $0.vmid != guest.id.vmid
        }.compactMap { state.guests[$0] }
    }
}
