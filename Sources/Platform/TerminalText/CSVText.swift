/// Writes comma-separated values (RFC 4180) that are safe to open in a spreadsheet.
package enum CSVText {
    /// A spreadsheet treats a field that begins with one of these as a formula.
    private static let formulaStarts: Set<Unicode.Scalar> = ["=", "+", "-", "@", "\t", "\r"]
    /// Spreadsheets of some countries also separate at semicolons and tabs.
    private static let needsQuotes: Set<Unicode.Scalar> = [",", ";", "\t", "\"", "\r", "\n"]

    /// One row, with the line feed at its end. A field that would be a formula gets an apostrophe
    /// in front.
    package static func line(_ fields: [String]) -> String {
        fields.map(field).joined(separator: ",") + "\n"
    }

    private static func field(_ text: String) -> String {
        let isFormula = text.unicodeScalars.first.map(formulaStarts.contains) ?? false
        let safe = isFormula ? "'" + text : text
        let scalars = safe.unicodeScalars
        guard scalars.contains(where: needsQuotes.contains) || scalars.first == " " else {
            return safe
        }
        return "\"" + scalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined() + "\""
    }
}
