import Control
import TerminalText

/// The optional table columns with a device's vendor and the name that the router reports for it.
/// They appear only with `--columns`, since scripts rely on the default columns.
enum HintColumns {
    static let headings = ["VENDOR", "REPORTED NAME"]

    /// The headings to add to a table.
    static var added: [String] { TableLayout.current.columns == nil ? [] : headings }

    /// A row's vendor and reported name; empty if the table lacks these columns.
    static func cells(of use: AddressHolder?) -> [String] {
        added.isEmpty ? [] : [use?.vendor, use?.reportedName].map { $0 ?? Wording.nothing }
    }

    /// The vendor and reported name in brackets, to append to the HOLDER cell on a terminal, which
    /// has no room for two more columns.
    static func remark(on use: AddressHolder?) -> String {
        guard TableLayout.current.isTerminal, added.isEmpty, let use, use.hasHints else {
            return ""
        }
        return " (\([use.vendor, use.reportedName].compactMap(\.self).joined(separator: ", ")))"
    }
}

extension AddressHolder {
    /// Whether the device's vendor or reported name is known.
    fileprivate var hasHints: Bool { vendor != nil || reportedName != nil }
}

extension AddressRow {
    /// The user of the address whose vendor and reported name are shown for the row; `nil` for
    /// guests and hosts. One with another MAC address is skipped, since its data would seem to be
    /// the holder's.
    var hintedUse: AddressHolder? {
        let uses = [holder].compactMap(\.self) + others
        guard let first = uses.first, ![.guest, .host].contains(first.kind) else { return nil }
        return uses.first { $0.hasHints && $0.mac == (first.mac ?? $0.mac) }
    }
}
