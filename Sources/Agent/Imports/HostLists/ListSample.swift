package import Control
import Workbooks

/// The hosts at some of the addresses of a long list, to estimate its size by. All rows of an
/// address are in the sample or none, so repeated rows count as they do in the whole list.
package struct ListSample {
    package private(set) var list = HostList()
    /// One in this many addresses is in the sample.
    package let oneIn: Int

    /// About how many rows are taken.
    private static let rowCount = 1_000
    /// Smaller files are read quickly enough.
    private static let leastOctets = 100 << 10
    /// The smallest `oneIn` for which sampling is worthwhile.
    private static let leastOneIn = 10

    /// `nil` for a short list, and for one whose sample cannot be read. Throws for a workbook that
    /// is damaged or too large.
    package init?(_ octets: [UInt8], columns: String?) throws(ControlError) {
        guard octets.count >= Self.leastOctets else { return nil }
        if var workbook = try Workbook.read(octets) {
            oneIn = workbook.sheets.reduce(0) { $0 + $1.rows.count } / Self.rowCount
            guard oneIn >= Self.leastOneIn else { return nil }
            for place in workbook.sheets.indices {
                workbook.sheets[place].rows.removeAll {
                    !takes($0.cells + $0.merged.filter { $0.rowsAbove > 0 }.map(\.text))
                }
            }
            var choices = try ColumnChoices(columns)
            guard (try? list.read(workbook, &choices)) != nil else { return nil }
        } else {
            let lines = RecordList.lines(of: octets)
            oneIn = lines.count / Self.rowCount
            guard oneIn >= Self.leastOneIn else { return nil }
            let text = lines.filter {
                takes(
                    $0.utf8.split(whereSeparator: ",;\t| ".utf8.contains).compactMap { String($0) })
            }.joined(separator: "\n")
            guard let read = try? HostList(addressesIn: Array(text.utf8), columns: columns) else {
                return nil
            }
            list = read
        }
    }

    /// Whether a row is in the sample, decided by a hash of its addresses. A row without an address
    /// always is, since it may be a header.
    private func takes(_ cells: [String]) -> Bool {
        let addresses = cells.compactMap(AddressCell.firstAddress)
        // Multiplying by the golden ratio keeps consecutive addresses from falling into a pattern.
        let hash = addresses.joined().utf8.reduce(UInt64(0)) {
            ($0 ^ UInt64($1)) &* 0x9E37_79B9_7F4A_7C15
        }
        return Int(hash >> 32).isMultiple(of: oneIn)
    }
}
