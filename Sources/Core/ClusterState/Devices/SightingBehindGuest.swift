package import Inventory

/// A sighting behind a running guest that may be out of date, so that the guest can be asked.
package struct SightingBehindGuest: Sendable {
    /// Why it is asked for without a scan.
    package enum RecheckReason: Hashable, Sendable {
        /// The guest started, or was renumbered, at this time.
        case guestStart(seconds: UInt64)
        /// The machine with this MAC address uses the address now.
        case usedByOther(MACAddress)
    }

    /// How long a guest's services may take to set their addresses after its start.
    package static let bootSeconds: UInt64 = 600
    /// How long after a start it is still a cause, for a host that could not ask in time.
    private static let recheckAfterStartSeconds: UInt64 = 86_400

    package let guest: Guest
    /// The NIC on whose port to ask.
    package let interface: GuestInterface
    package let pool: ClaimPool
    package let device: Device
    /// `nil` if only a scan asks for it.
    package fileprivate(set) var recheckReason: RecheckReason?

    fileprivate init?(_ listing: DeviceTable.Listing, behind guest: Guest) {
        let seen = listing.device
        let nics = guest.interfaces.filter { !$0.isOtherNIC }
        guard seen.address.isIPv4, !guest.has(seen.address),
            let nic = nics.first(where: { $0.mac == seen.mac })
                ?? nics.first(where: { $0.key == seen.port?.interface }) ?? nics.first
        else { return nil }
        self.guest = guest
        interface = nic
        pool = listing.pool
        device = seen
    }

    /// The sightings behind the running guests that meet a condition, sorted by VMID and address.
    package static func all(
        in state: ReplicatedState, atSeconds now: UInt64, behind isWanted: (Guest) -> Bool
    ) -> [SightingBehindGuest] {
        let tables = [state.deviceStore.behindGuests, state.deviceStore.devices]
        let vmids = tables.flatMap { table in
            table.vmids + table.macs.flatMap { state.guestIndex.byMAC[$0]?.map(\.vmid) ?? [] }
        }
        return Set(vmids).sorted().compactMap { state.guest(numbered: $0) }
            .filter {
                $0.goneAtSeconds == nil && $0.guest.runState == .running && isWanted($0.guest)
            }
            .flatMap { all(behind: $0, in: state, atSeconds: now) }
    }

    private static func all(
        behind entry: GuestEntry, in state: ReplicatedState, atSeconds now: UInt64
    ) -> [SightingBehindGuest] {
        let guest = entry.guest
        let listings = [state.deviceStore.behindGuests, state.deviceStore.devices].flatMap {
            $0.listings(of: guest)
        }
        .filter { state.addressTable.guests(thatSent: $0.device).first?.id == guest.id }
        var keys: Set<Device.Key> = []
        return listings.sorted { $0.device.lastSeconds > $1.device.lastSeconds }
            .filter { keys.insert($0.device.key).inserted }.sorted { $0.device.key < $1.device.key }
            .compactMap { listing in
                guard var sighting = SightingBehindGuest(listing, behind: guest) else { return nil }
                let start = entry.history.startedSeconds.flatMap {
                    listing.device.firstSeconds <= $0.adding(bootSeconds)
                        && now < $0.adding(recheckAfterStartSeconds)
                        ? RecheckReason.guestStart(seconds: $0) : nil
                }
                sighting.recheckReason =
                    sighting.otherUser(in: state).map(RecheckReason.usedByOther) ?? start
                return sighting
            }
    }

    /// The MAC address of another machine that was seen at the address since, or runs with it.
    private func otherUser(in state: ReplicatedState) -> MACAddress? {
        let address = ScopedAddress(device.address, in: pool.routingDomain)
        let later = state.addressTable.sightings(at: address).map(\.device)
            .filter { $0.lastSeconds >= device.lastSeconds }
        let holders = state.addressTable.guests(at: address).filter { $0.runState == .running }
            .flatMap(\.interfaces).filter { $0.has(device.address) }
        return (later.map(\.mac) + holders.compactMap(\.mac)).first { mac in
            mac != device.mac && !guest.interfaces.contains { $0.mac == mac }
        }
    }
}
