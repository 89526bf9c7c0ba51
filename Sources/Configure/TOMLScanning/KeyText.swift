import Inventory

/// Formats the path of a key for messages, such as `proxmox.timeout`.
package enum KeyText {
    /// Joins the parts with dots. Parts that are no bare key of TOML get quotes.
    package static func text(of parts: [String]) -> String {
        parts.map { part in
            let isBare = part.utf8.allSatisfy { $0.isLetterOrDigit || "-_".utf8.contains($0) }
            return isBare && !part.isEmpty ? part : "\"\(part)\""
        }.joined(separator: ".")
    }
}
