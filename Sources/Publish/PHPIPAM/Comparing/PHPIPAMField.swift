import ForeignInventory

/// A field of an address that pipam writes, by the API's name for it.
package enum PHPIPAMField: String, CaseIterable, InventoryField {
    case hostname
    case mac
    case owner
    case tag

    /// Always false: pipam does not refill a field that somebody emptied.
    package var isFreeWhenEmpty: Bool { false }

    /// Whether the field holds a fact that only Proxmox knows, such as a MAC address.
    package var isFact: Bool { self == .mac }

    /// Hashes a value to six hexadecimal digits, since a whole mark has to fit 128 characters.
    package static func digest(_ text: String) -> String {
        let digits = String(hash(text) & 0xFF_FFFF, radix: 16)
        return String(repeating: "0", count: 6 - digits.count) + digits
    }
}
