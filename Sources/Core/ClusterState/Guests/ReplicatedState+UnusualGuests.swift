package import Inventory
import Zones

// Most guests run, have their names, and show nothing odd. Checks for problems look only at the
// others, so that they cost no more in a large cluster than in a small one.

extension ReplicatedState {
    /// The guests that are not `isOrdinary`, in no particular order.
    package var unusualGuests: [GuestEntry] { guestIndex.unusual.compactMap { guests[$0] } }

    /// The guests that may lack a name or a record, in no particular order. All others run, and are
    /// published with an IPv4 address and with all else that they claim.
    package var guestsThatMayLackRecords: [GuestEntry] {
        guestIndex.unusual.union(zones.contestedGuests).compactMap { guests[$0] }
    }

    /// The guests whose NICs may not be where their configurations say, in no particular order.
    package var guestsThatMayDrift: [GuestEntry] {
        let lacksBridge = guestIndex.bridgeCounts.keys.contains { place in
            links[place.host].map { $0[place.bridge] == nil } ?? false
        }
        return lacksBridge ? Array(guests.values) : unusualGuests
    }

    /// How many guests have a name for an address in a network.
    package func namedGuestCount(in pool: ClaimPool) -> Int {
        let contested = zones.contestedGuests
        let claiming = zones.guests(claimingAddressesIn: pool)
        return claiming.count { id in
            !contested.contains(id)
                || guests[id]?.usedAddresses.map(publishedAddress).contains {
                    pool.contains($0) && name(of: $0, for: id) != nil
                } == true
        }
    }
}

extension GuestEntry {
    /// Whether the guest runs, nothing is set for it or was heard of it, its NICs have addresses
    /// and are where they belong, and each of its own names has an IPv4 address.
    func isOrdinary(claiming claims: [StampedClaim]) -> Bool {
        let hosts = claims.lazy.map(\.claim).filter(\.isHost)
        return goneAtSeconds == nil && guest.runState == .running && guest.stoppedAtSeconds == nil
            && guest.overrides.isEmpty && !hosts.isEmpty
            && hosts.allSatisfy { claim in
                hosts.contains { $0.name == claim.name && $0.address?.address.isIPv4 == true }
            }
            && guest.interfaces.allSatisfy {
                $0.heard.isEmpty && $0.silent.isEmpty && !$0.lacksDHCPAnswer
                    && !$0.addresses.isEmpty
            }
            && guest.networkDrift(on: nil).isEmpty
    }
}
