package import Inventory

/// A named device that seems to have left the address of its entry. ARP can be forged, so only the
/// operator moves the entry.
package struct MovedDevice: Sendable {
    package let entry: ManualEntry
    /// The sighting at its new address.
    package let seen: Device
    /// Another device that was seen at the entry's address since.
    package let successor: MACAddress?

    /// How long a device must be unseen at an address to count as gone from it. Sightings are
    /// recorded only once a day, so a shorter gap proves nothing.
    private static let absenceSeconds: UInt64 = 2 * 86_400

    /// All such devices, sorted by their entries' addresses.
    package static func all(in state: ReplicatedState) -> [MovedDevice] {
        state.entries.all.values.filter { $0.mac != nil }.compactMap { MovedDevice($0, in: state) }
            .sorted { $0.entry.address < $1.entry.address }
    }

    private init?(_ stored: ManualEntry, in state: ReplicatedState) {
        guard let mac = stored.mac, !state.isGuestNIC(mac),
            state.deviceStore.devices.hasOtherAddress(mac, than: stored.address),
            let entry = state.manualEntry(at: stored.address), entry.name != nil
        else { return nil }
        let atEntry = state.deviceStore.devices.at(entry.address)
        let oldSighting = atEntry.first { $0.mac == mac }
        let last = oldSighting?.lastSeconds ?? 0
        let successor = atEntry.first { $0.mac != mac && $0.lastSeconds >= last }
        let otherAddresses = state.deviceStore.devices.addresses(of: mac).filter { other in
            AddressSpace(other) == AddressSpace(entry.address)
                && state.entries.all[other]?.mac != mac
                // A router has one MAC address in many networks.
                && (successor != nil
                    || state.deviceStore.devices.shareNetwork(other, entry.address))
        }
        let latest = otherAddresses.flatMap(state.deviceStore.devices.at).filter { $0.mac == mac }
            .max { ($0.lastSeconds, $0.address) < ($1.lastSeconds, $1.address) }
        guard let latest,
            Self.hasReplaced(latest, than: oldSighting)
                || successor != nil && latest.lastSeconds >= last
        else { return nil }
        // A Wi-Fi repeater goes on with its other clients' addresses while one is switched off.
        let isShared = state.deviceStore.devices.addresses(of: mac).contains { third in
            third != entry.address && third.address != latest.address
                && state.deviceStore.devices.shareNetwork(third, entry.address)
                && state.deviceStore.devices.at(third).contains {
                    $0.mac == mac && $0.lastSeconds.adding(Self.absenceSeconds) > latest.lastSeconds
                        && ($0.overlaps(latest) || oldSighting?.overlaps($0) == true)
                }
        }
        // With one client, it goes on with its own address.
        let isOwnAddress =
            oldSighting.map { oldSighting in
                latest.firstSeconds <= oldSighting.firstSeconds
                    || latest.firstSeconds.adding(Self.absenceSeconds) <= oldSighting.lastSeconds
            } ?? false
        guard !isShared && !isOwnAddress || successor != nil else { return nil }
        self.entry = entry
        seen = latest
        self.successor = successor?.mac
    }

    /// Whether a device's new address has replaced its former one, rather than both being in use.
    private static func hasReplaced(_ device: Device, than former: Device?) -> Bool {
        guard let last = former?.lastSeconds else { return true }
        return device.firstSeconds > last || device.lastSeconds > last.adding(absenceSeconds)
    }
}

extension Device {
    /// Whether both addresses were in use at the same time.
    fileprivate func overlaps(_ other: Device) -> Bool {
        firstSeconds <= other.lastSeconds && other.firstSeconds <= lastSeconds
    }
}
