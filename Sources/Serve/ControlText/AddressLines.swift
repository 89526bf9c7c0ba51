import Control
import TerminalText

/// A network's addresses for a terminal, one line for each. What has no room is cut off.
struct AddressLines {
    /// The minimum width of the HOLDER column, even if lines then exceed the terminal's width.
    private static let narrowestHolder = 20

    private let cells: [[String]]

    init(_ rows: [AddressRow]) {
        cells = [["ADDRESS", "KIND", "HOLDER"]] + rows.map { Self.cells(of: $0).map(\.printable) }
    }

    var text: String {
        let widths = [0, 1].map { column in (cells.map { $0[column].count }.max() ?? 0) + 2 }
        let room =
            TableLayout.current.width.map { max(Self.narrowestHolder, $0 - widths[0] - widths[1]) }
            ?? .max
        let lines = cells.map { row in
            let start = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }
            let holder = row[2].count > room ? "\(row[2].prefix(room - 1))…" : row[2]
            return start.joined() + holder + "\n"
        }
        return lines.joined() + "All about one address: pipamctl search ADDRESS\n"
    }

    private static func cells(of row: AddressRow) -> [String] {
        let uses = [row.holder].compactMap(\.self) + row.others.filter { !$0.isRange }
        guard row.last == nil, let first = uses.first else {
            return [
                shortPlace(of: row), row.holder.map { Wording.words($0.kind) } ?? Wording.nothing,
                row.gapText,
            ]
        }
        // An entry's own device adds nothing but its hints.
        let others = uses.dropFirst().filter { $0.kind != .device || $0.mac != first.mac }.map {
            "\(Wording.words($0.kind)) \($0.label)"
        }
        let own = first.label == Wording.nothing ? [] : [first.label]
        let holder = (own + others).joined(separator: "; also ")
        // The name comes first, since a maker can be told by its beginning.
        let hints = [row.hintedUse?.reportedName, row.hintedUse?.vendor].compactMap(\.self)
        return [
            row.address, row.isConflict ? "conflict" : Wording.words(first.kind),
            (holder.isEmpty ? Wording.nothing : holder)
                + (hints.isEmpty ? "" : " (\(hints.joined(separator: ", ")))"),
        ]
    }

    /// The row's address, or its range in short form: "10.0.5.12-99". The end of a long IPv6 range
    /// is replaced by an ellipsis.
    private static func shortPlace(of row: AddressRow) -> String {
        guard let last = row.last, last != row.address else { return row.address }
        let separator: Character = last.contains(":") ? ":" : "."
        let groups = [row.address, last].map {
            $0.split(separator: separator, omittingEmptySubsequences: false)
        }
        if groups[0].dropLast() == groups[1].dropLast(), let end = groups[1].last {
            return "\(row.address)-\(end)"
        }
        return "\(row.address)-\(separator == ":" ? "…" : last)"
    }
}
