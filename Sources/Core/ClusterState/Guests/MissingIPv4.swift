package import Inventory
import Records
import Zones

/// Why a running guest has a name only for IPv6, although it is not meant to be IPv6-only.
package enum MissingIPv4: Hashable, Sendable {
    /// Its IPv4 address is in a network that nobody has mapped or skipped.
    case unmapped(Network)
    /// The NIC is configured for IPv4, or was heard to ask for a lease, and has no address.
    case noAddress(on: GuestInterface)
    /// The NIC has lost the guest's last address within a week, and asks for no other.
    case lost(IPAddress, on: GuestInterface)

    /// `nil` if the guest has an A record or no name at all, is booting, or wants no IPv4 address.
    package init?(of id: GuestID, in state: ReplicatedState) {
        let claims = state.zones.hostClaims(of: id)
        guard claims.allSatisfy({ $0.address.isIPv6 }), state.hasName(id),
            let entry = state.guests[id], entry.guest.runState == .running, !entry.guest.isBooting,
            // The brake may hold it, or it may be the operator's.
            claims.allSatisfy({ state.zones.set(RecordSetKey(owner: $0.name, type: .a)) == nil })
        else { return nil }
        let naming = state.settings.naming
        let verdicts = entry.verdicts(under: naming).filter {
            $0.address.address.isIPv4
        }
        let unmapped = verdicts.filter {
            ($0.isAccepted || $0.outcome == .withheld(.noMapping))
                && naming.mapping(for: $0.address) == nil
        }
        if let network = state.network(ofFirst: unmapped, in: entry.guest) {
            self = .unmapped(network)
            return
        }
        let lacking = entry.guest.interfaces.first { nic in
            let own = verdicts.filter { $0.interface == nic.key }.map(\.outcome)
            return !nic.isLinkDown && (nic.usesDHCP || nic.lacksDHCPAnswer || !own.isEmpty)
                && own.allSatisfy { $0 == .withheld(.selfAssigned) || $0 == .withheld(.notInUse) }
        }
        if let lacking {
            self = .noAddress(on: lacking)
            return
        }
        guard let last = entry.history.ipv4Losses.last,
            let nic = entry.guest.interfaces.first(where: { $0.key == last.interface }),
            !nic.isLinkDown
        else { return nil }
        self = .lost(last.address, on: nic)
    }

    /// With `unmapped`, the network.
    package var network: Network? {
        if case .unmapped(let network) = self { network } else { nil }
    }
}
