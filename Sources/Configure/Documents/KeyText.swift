import Inventory

/// Formats the path of a key for messages, such as `proxmox.timeout`.
package enum KeyText {
    /// Joins the parts with dots. Parts that are no bare key of TOML get quotes.
    package static func text(of parts: [String]) -> String {
        parts.map { !$0.isEmpty && $0.utf8.allSatisfy(isBare) ? $0 : "\"\($0)\"" }
            .joined(separator: ".")
    }

    /// Whether the byte is allowed in an unquoted TOML key.
    package static func isBare(_ byte: UInt8) -> Bool {
        byte.isLetterOrDigit || "-_".utf8.contains(byte)
    }
}
