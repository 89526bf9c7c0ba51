import JSON

/// What the database puts into a custom field of an address that is created without it.
enum PHPIPAMDefault: Sendable {
    case value(String)
    case timeOfCreation

    /// Reads a column as `SHOW COLUMNS` describes it; `nil` if nothing is filled in.
    init?(column: JSONValue) {
        let type = column["type"]?.text ?? ""
        guard let text = column["Default"]?.text else {
            // A choice that must not be empty gets its first value.
            guard column["Null"]?.text == "NO", type.hasPrefix("enum('") else { return nil }
            self = .value(Self.unquoted(type.drop { $0 != "'" }))
            return
        }
        if type.contains("time"), text.lowercased().hasPrefix("current_timestamp") {
            self = .timeOfCreation
        } else {
            // MariaDB shows the default of a long text as it is written in SQL.
            let isQuoted = type.hasSuffix("text") && text.hasPrefix("'")
            self = .value(isQuoted ? Self.unquoted(text[...]) : text)
        }
    }

    /// Whether a field's value could have come from this default rather than from a person.
    func explains(_ text: String) -> Bool {
        guard case .value(let value) = self else { return true }
        // A browser sends each line break of a form as CRLF.
        let lines = { (text: String) in text.replacing("\r\n", with: "\n") }
        return [value, value.withoutTags].map(lines).contains(lines(text))
    }

    /// The value of the SQL string with which a text begins.
    private static func unquoted(_ sql: Substring) -> String {
        var rest = sql.dropFirst()
        var text = ""
        while var next = rest.popFirst(), next != "'" || rest.first == "'" {
            if next == "\\" || next == "'", let escaped = rest.popFirst() {
                next = ["n": "\n", "r": "\r"][escaped] ?? escaped
            }
            text.append(next)
        }
        return text
    }
}
