import ClusterState
import Inventory
import Problems

/// Notices about published addresses that seem stale, but that pipam may not remove: fixed ones in
/// a withdrawn IPv6 prefix, and those of stopped guests that another device now uses.
struct EndingProblems {
    let state: ReplicatedState

    /// The notices about all guests, limited in number for each kind.
    var notices: [Problem] {
        let hasEndedPrefix = state.links.values.flatMap(\.prefixes.values).joined().contains {
            $0.status.isGivenUp
        }
        let validator = HeardAddressValidator(state)
        return (hasEndedPrefix ? Array(state.guests.values) : state.unusualGuests).filter {
            $0.goneAtSeconds == nil && (hasEndedPrefix || $0.guest.stoppedAtSeconds != nil)
        }
        .compactMap { notice(about: $0.guest, validator) }.sorted().limitedByCode(state.mutes)
    }

    /// The notice about one guest; `nil` if nothing speaks against its addresses.
    func notice(about guest: Guest) -> Problem? {
        notice(about: guest, HeardAddressValidator(state))
    }

    private func notice(about guest: Guest, _ validator: HeardAddressValidator) -> Problem? {
        for nic in guest.interfaces {
            for address in nic.addresses.map(\.address.address) {
                let isEnded =
                    validator.prefixStatus(of: address, on: nic, of: guest)?.isGivenUp == true
                let device = validator.device(
                    at: ScopedAddress(address, in: nic.routingDomain), afterStopOf: guest)
                guard isEnded || device != nil, state.isPublished(address, on: nic, of: guest)
                else { continue }
                if isEnded, nic.isConfigured(address) {
                    return notice(about: guest, ended: address, on: nic)
                }
                if let device, !nic.isConfigured(address) {
                    return notice(about: guest, device, on: nic)
                }
            }
        }
        return nil
    }

    private func notice(about guest: Guest, ended address: IPAddress, on nic: GuestInterface)
        -> Problem
    {
        let isSet = guest.overrides.addresses.contains { $0.address.address == address }
        let key = guest.kind == .lxc ? nic.key : "ipconfig\(nic.key.dropFirst(3))"
        return .guestPrefixEnded(guest, address: address, key: isSet ? nil : key)
    }

    private func notice(about guest: Guest, _ device: Device, on nic: GuestInterface) -> Problem {
        let end = guest.stoppedAtSeconds.flatMap {
            nic.lease(of: device.address)?.end(afterStopAt: $0)
        }
        return .guestAddressReused(guest, address: device.address, by: device.mac, leaseEnd: end)
    }
}

extension LinkPrefix.Status {
    /// Whether the router has replaced or withdrawn the prefix. One that is merely no longer
    /// advertised may still work for fixed addresses.
    fileprivate var isGivenUp: Bool { self == .ended || self == .withdrawn }
}
