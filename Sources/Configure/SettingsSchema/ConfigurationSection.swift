package import Documents
import Inventory

/// A table of the document and its place, to read keys whose kind was checked before. A value of
/// another kind counts as absent.
package struct ConfigurationSection {
    /// The keys from the root, as written.
    package let path: [String]
    /// The line where the table begins; `nil` if it is not in the document.
    package let line: Int?
    /// The table's keys and values, in the order of the document.
    package let entries: [DocumentEntry]
    /// All keys that the document may have.
    private let schema: [ConfigurationKey]

    /// A table, or an empty section for any other value.
    package init(_ node: DocumentNode?, path: [String], schema: [ConfigurationKey]) {
        self.path = path
        self.schema = schema
        line = path.isEmpty ? nil : node?.line
        if case .table(let entries) = node?.value {
            self.entries = entries
        } else {
            entries = []
        }
    }

    /// Whether there is a key or table of this name, whatever its value.
    package func has(_ key: String) -> Bool { entry(key) != nil }

    /// The line of a key, else that of the section.
    package func line(of key: String) -> Int? { entry(key)?.line ?? line }

    /// The table of that name, empty if there is none.
    package func section(_ key: String) -> ConfigurationSection {
        ConfigurationSection(
            entry(key)?.node, path: path + [entry(key)?.key ?? key], schema: schema)
    }

    /// The table at a path below this one, empty if there is none.
    package func section(at path: some Sequence<String>) -> ConfigurationSection {
        path.reduce(self) { $0.section($1) }
    }

    /// The table of one of `entries`.
    package func section(_ entry: DocumentEntry) -> ConfigurationSection {
        ConfigurationSection(entry.node, path: path + [entry.key], schema: schema)
    }

    /// The text of a key; `nil` for a value of another kind.
    package func text(_ key: String) -> String? { entry(key)?.node.text }

    /// The case that a key names, in any letter case.
    package func choice<Choice: RawRepresentable<String>>(_ key: String) -> Choice? {
        text(key).flatMap { Choice(rawValue: $0.asciiLowercased) }
    }

    /// The boolean of a key; `nil` for a value of another kind.
    package func boolean(_ key: String) -> Bool? {
        if case .boolean(let flag) = entry(key)?.node.value { flag } else { nil }
    }

    /// The number of a key, if it is in the key's range.
    package func integer(_ key: String) -> Int? {
        guard case .integer(let number) = entry(key)?.node.value,
            let range = range(of: key), let value = Int(exactly: number), range.contains(value)
        else { return nil }
        return value
    }

    /// The value of a key in seconds, if it is in the key's range.
    package func seconds(_ key: String) -> Duration? { integer(key).map { .seconds($0) } }

    /// The elements of a list; any other value counts as a list with one element.
    package func elements(_ key: String) -> [DocumentNode]? {
        guard let node = entry(key)?.node else { return nil }
        switch node.value {
        case .list(let elements): return elements
        case .null: return nil
        case .string, .integer, .boolean, .table, .unsupported: return [node]
        }
    }

    /// The texts of a list with their lines; none without the key.
    package func texts(_ key: String) -> [(text: String, line: Int)] {
        (elements(key) ?? []).compactMap { element in element.text.map { ($0, element.line) } }
    }

    /// The texts of a list, sorted and without duplicates.
    package func sortedTexts(_ key: String) -> [String] { Set(texts(key).map(\.text)).sorted() }

    /// The entries of a table of texts, or of a list of `{ from, to }`.
    package func pairs(_ key: String) -> [(from: String, to: String, line: Int)] {
        switch entry(key)?.node.value {
        case .table(let entries):
            entries.compactMap { entry in
                entry.node.text.map { (entry.key, $0, entry.line) }
            }
        case .list(let elements):
            elements.compactMap { element in
                element.texts(ofKeys: ["from", "to"]).map { ($0[0], $0[1], element.line) }
            }
        default:
            []
        }
    }

    private func entry(_ key: String) -> DocumentEntry? {
        let key = key.asciiLowercased
        return entries.first { $0.key.asciiLowercased == key && $0.node.value != .null }
    }

    /// The range that the schema allows for a numeric key; `nil` for other keys.
    private func range(of key: String) -> ClosedRange<Int>? {
        let name = path.map(\.asciiLowercased) + [key]
        switch schema.first(where: { $0.isAt(name) })?.kind {
        case .integer(let range), .seconds(let range), .milliseconds(let range): return range
        default: return nil
        }
    }
}
