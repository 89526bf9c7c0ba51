import Control
import TerminalText

/// The columns with a device's maker and the router's name for it. Scripts count on a table's
/// columns, so it has these only if `--columns` chooses.
enum HintColumns {
    static let headings = ["VENDOR", "REPORTED NAME"]

    /// The headings to add to a table.
    static var added: [String] { TableLayout.current.columns == nil ? [] : headings }

    /// The cells below `added`.
    static func cells(of use: AddressHolder?) -> [String] {
        added.isEmpty ? [] : [use?.vendor, use?.reportedName].map { $0 ?? Wording.nothing }
    }

    /// What follows the holder on a terminal, which has no room for two more columns.
    static func remark(on use: AddressHolder?) -> String {
        guard TableLayout.current.isTerminal, added.isEmpty, let use, use.hasHints else {
            return ""
        }
        return " (\([use.vendor, use.reportedName].compactMap(\.self).joined(separator: ", ")))"
    }
}

extension AddressHolder {
    fileprivate var hasHints: Bool { vendor != nil || reportedName != nil }
}

extension AddressRow {
    /// The use whose hints stand for the whole row. A rival's would seem to be the holder's.
    var hintedUse: AddressHolder? {
        let uses = [holder].compactMap(\.self) + others
        guard let first = uses.first, ![.guest, .host].contains(first.kind) else { return nil }
        return uses.first { $0.hasHints && $0.mac == first.mac ?? $0.mac }
    }
}
