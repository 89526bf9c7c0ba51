/// Writes documents as TOML. TOMLKit would sort the keys, but the order of mappings has a meaning.
package enum TOMLText {
    /// The text of a table, in the order of its entries. Empty values are left out.
    package static func text(of document: DocumentNode) -> String {
        blocks(of: document, at: []).joined(separator: "\n")
    }

    /// A block of lines for the table, and one for each table in it.
    private static func blocks(of table: DocumentNode, at path: [String]) -> [String] {
        guard case .table(let entries) = table.value else { return [] }
        let lines = entries.filter { !$0.node.isTable }.compactMap(assignment)
        let inner = entries.flatMap { blocks(of: $0.node, at: path + [$0.key]) }
        // A table without keys still switches its part on.
        guard !lines.isEmpty || inner.isEmpty && !path.isEmpty else { return inner }
        let heading = path.isEmpty ? [] : ["[\(path.map(key).joined(separator: "."))]"]
        return [(heading + lines).map { $0 + "\n" }.joined()] + inner
    }

    private static func assignment(_ entry: DocumentEntry) -> String? {
        inline(entry.node).map { "\(key(entry.key)) = \($0)" }
    }

    private static func inline(_ node: DocumentNode) -> String? {
        switch node.value {
        case .string(let text): quoted(text)
        case .integer(let number): "\(number)"
        case .boolean(let flag): "\(flag)"
        case .list(let nodes): "[\(nodes.compactMap(inline).joined(separator: ", "))]"
        case .table(let entries): "{ \(entries.compactMap(assignment).joined(separator: ", ")) }"
        case .null, .unsupported: nil
        }
    }

    private static func key(_ name: String) -> String {
        KeyText.text(of: [name]) == name ? name : quoted(name)
    }

    /// A basic string of TOML.
    package static func quoted(_ text: String) -> String {
        let escaped = text.unicodeScalars.map { scalar in
            switch scalar {
            case "\"", "\\": return "\\\(scalar)"
            case "\n": return "\\n"
            case "\0"..."\u{1F}", "\u{7F}":
                return "\\u00\(scalar.value < 0x10 ? "0" : "")\(String(scalar.value, radix: 16))"
            default: return String(scalar)
            }
        }
        return "\"\(escaped.joined())\""
    }
}
