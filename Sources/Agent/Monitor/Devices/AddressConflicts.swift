package import ClusterMembership
package import ClusterState
package import Inventory

/// The addresses that are in conflict at one moment, for problems, lists and the page's map alike.
/// The address table knows the conflicts of guests. Those of devices also depend on the time and
/// on this host's settings, so the table cannot have them.
package struct AddressConflicts {
    package let state: ReplicatedState
    package let table: AddressTable
    /// The devices that answer at somebody else's address, sorted.
    let ofDevices: [DeviceConflict]
    private let deviceAddresses: Set<ScopedAddress>

    /// - Parameter isListening: whether `listening.devices` is on.
    package init(in state: ReplicatedState, isListening: Bool, atSeconds now: UInt64) {
        self.state = state
        table = state.addressTable
        ofDevices = state.deviceConflicts(isListening: isListening, atSeconds: now)
        deviceAddresses = Set(ofDevices.map(\.address))
    }

    package init(in state: ReplicatedState, files: SettingsProposer?, atSeconds now: UInt64) {
        self.init(in: state, isListening: files.hearsDevices, atSeconds: now)
    }

    /// Whether two uses of an address exclude each other.
    package func includes(_ entry: AddressEntry) -> Bool {
        entry.isConflict || deviceAddresses.contains(entry.address)
    }

    /// The addresses in conflict that meet a condition, sorted.
    package func addresses(where isWanted: (ScopedAddress) -> Bool = { _ in true })
        -> [ScopedAddress]
    {
        deviceAddresses.filter(isWanted)
            .union(table.conflicts(where: isWanted).map(\.address)).sorted()
    }
}
