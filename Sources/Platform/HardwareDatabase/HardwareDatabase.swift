import CSystemd
import Synchronization

/// systemd's hardware database, hwdb(7). The package udev fills it with the IEEE's registry of MAC
/// addresses.
package final class HardwareDatabase: Sendable {
    /// The `sd_hwdb` handle. It is locked because a lookup stores its result in it.
    private let handle: Mutex<OpaquePointer?>

    /// `nil` if this host has no database that can be read.
    package init?() {
        handle = Mutex(nil)
        guard handle.withLock({ sd_hwdb_new(&$0) }) >= 0 else { return nil }
    }

    deinit { handle.withLock { _ = sd_hwdb_unref($0) } }

    /// Who has registered the block of a 48-bit MAC address; `nil` if nobody has.
    package func vendor(ofMAC bits: UInt64) -> String? {
        // The bit above the address keeps its leading zeros.
        let digits = String(bits | 1 << 48, radix: 16, uppercase: true).dropFirst()
        return handle.withLock { handle in
            var value: UnsafePointer<CChar>?
            guard sd_hwdb_get(handle, "OUI:\(digits)", "ID_OUI_FROM_DATABASE", &value) >= 0 else {
                return nil
            }
            return value.map { String(cString: $0) }
        }
    }
}
