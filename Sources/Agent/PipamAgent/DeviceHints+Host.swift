import HardwareDatabase
import Inventory
import Monitor

extension DeviceHints {
    /// Creates hints that look up MAC address vendors in this host's hardware database, if it has
    /// one.
    static func ofThisHost() -> Self {
        guard let database = HardwareDatabase() else { return Self() }
        return Self { database.vendor(ofMAC: $0.bits) }
    }
}
