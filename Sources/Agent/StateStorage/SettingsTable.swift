import Documents

/// One table of a settings file, as it is written. Its keys are sorted.
struct SettingsTable {
    private let heading: String
    private var values: [String: String] = [:]

    /// - Parameter path: the table's dotted name; empty for the keys at the top of a file.
    /// - Parameter name: a last part of the name that needs quotes, such as a domain.
    init(_ path: String, named name: String? = nil) {
        heading = path + (name.map { "." + Self.quoted($0) } ?? "")
    }

    /// The lines, with the heading; none if the table has no key.
    var lines: [String] {
        let entries = values.sorted { $0.key < $1.key }.map { "\($0) = \($1)" }
        return heading.isEmpty || entries.isEmpty ? entries : ["[\(heading)]"] + entries
    }

    /// Sets a string, unless it is `nil` or empty.
    mutating func set(_ key: String, text: (some CustomStringConvertible)?) {
        guard let text = text?.description, !text.isEmpty else { return }
        values[key] = Self.quoted(text)
    }

    /// Sets a number or a truth value, unless it is the default.
    mutating func set<Value: Equatable & LosslessStringConvertible>(
        _ key: String, _ value: Value?, default usual: Value? = nil
    ) {
        if let value, value != usual { values[key] = "\(value)" }
    }

    /// Sets a list of strings. An empty one is left out, unless it differs from no list.
    mutating func set(
        _ key: String, list: [some CustomStringConvertible], evenIfEmpty: Bool = false
    ) {
        guard evenIfEmpty || !list.isEmpty else { return }
        set(key, items: list.map { Self.quoted($0.description) })
    }

    /// Sets a list of values that are TOML already.
    mutating func set(_ key: String, items: [String]) {
        values[key] = "[\(items.joined(separator: ", "))]"
    }

    /// Sets an inline table of strings, unless it is empty.
    mutating func set(_ key: String, pairs: [(String, String)]) {
        guard !pairs.isEmpty else { return }
        let entries = pairs.map { "\(Self.quoted($0)) = \(Self.quoted($1))" }
        values[key] = "{ \(entries.joined(separator: ", ")) }"
    }

    /// A basic string of TOML.
    static func quoted(_ text: String) -> String { TOMLText.quoted(text) }
}
