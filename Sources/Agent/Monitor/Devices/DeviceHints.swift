package import Control
package import Inventory

/// Details that help the user identify a device: the vendor of its MAC address, and the name that
/// the router has for it. They are only shown, never replicated or published.
package struct DeviceHints: Sendable {
    private let registry: (@Sendable (MACAddress) -> String?)?
    package let names = ReportedNames()

    /// The bit of an address that a device has made up itself, as phones do (IEEE 802, U/L).
    private static let locallyAdministered: UInt64 = 0x0200_0000_0000

    /// - Parameter registry: looks up who has registered a MAC address; `nil` without such a
    ///   database.
    package init(registry: (@Sendable (MACAddress) -> String?)? = nil) { self.registry = registry }

    /// The maker of a MAC address, or "private address"; `nil` if it is unknown.
    package func vendor(of mac: MACAddress) -> String? {
        guard let registry else { return nil }
        return registry(mac) ?? (mac.bits & Self.locallyAdministered == 0 ? nil : "private address")
    }

    /// The device's vendor and the router's name for it, as far as they are known.
    package func all(of mac: MACAddress, at address: IPAddress) -> [String] {
        [vendor(of: mac), names.name(of: mac, at: address)].compactMap(\.self)
    }

    /// The row with the hints of its devices and entries.
    package func adding(to row: AddressRow) -> AddressRow {
        var hinted = row
        hinted.holder = row.holder.map { adding(to: $0, at: row.address) }
        hinted.others = row.others.map { adding(to: $0, at: row.address) }
        return hinted
    }

    /// Adds the vendor and the router's name to a device or entry. Skips an address behind a guest,
    /// since the MAC address seen for it is the guest's.
    private func adding(to use: AddressHolder, at text: String) -> AddressHolder {
        guard use.kind == .device || use.kind == .entry, use.vmid == nil,
            let mac = use.mac.flatMap({ MACAddress($0) }), let address = IPAddress(text)
        else { return use }
        var hinted = use
        hinted.vendor = vendor(of: mac)
        hinted.reportedName = names.name(of: mac, at: address)
        return hinted
    }
}
