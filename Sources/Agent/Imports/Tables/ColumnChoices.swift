import Control
import Inventory

/// The roles that the user gives to columns: "Service=name,3=unused,2.1=note".
struct ColumnChoices {
    private var choices: [(column: String, role: ColumnRole)] = []
    private var matched: Set<String> = []

    init(_ text: String?) throws(ControlError) {
        var rest = (text ?? "")[...]
        while !rest.isEmpty {
            // A title may have commas, a role has none.
            let column = rest.prefix { $0 != "=" }
            let word = rest[column.endIndex...].dropFirst().prefix { $0 != "," }
            guard let role = ColumnRole(rawValue: String(word).withoutBlanksAround.lowercased())
            else {
                throw .invalid(
                    "\"\(rest[..<word.endIndex])\" gives no role to a column",
                    remedy: "write TITLE=ROLE, with one of these roles: "
                        + ColumnRole.allCases.map(\.rawValue).joined(separator: ", "))
            }
            choices.append((String(column).withoutBlanksAround, role))
            rest = rest[word.endIndex...].dropFirst()
        }
    }

    /// The chosen roles for the table with this number, keyed by position. The last choice counts.
    mutating func roles(in table: Table, number: Int) -> [Int: ColumnRole] {
        let header = Table.Row(line: table.line, cells: table.titles.map(CellText.oneLine))
        var roles: [Int: ColumnRole] = [:]
        for index in 0..<table.width {
            let names = [header[index].lowercased(), "\(index + 1)", "\(number).\(index + 1)"]
            for (column, role) in choices where names.contains(column.lowercased()) {
                roles[index] = role
                matched.insert(column)
            }
        }
        return roles
    }

    /// Throws if a choice was for a column that no table has.
    func checkAllMatched() throws(ControlError) {
        guard let (column, _) = choices.first(where: { !matched.contains($0.column) }) else {
            return
        }
        throw .invalid(
            "the file has no column \"\(column)\"",
            remedy: "give a title or number that a dry run without this choice shows")
    }
}
