import Control
import Documents
import Inventory

/// A configuration in TOML. Single values can be changed; everything else stays as it was written,
/// comments and order included.
struct SettingsText {
    private(set) var octets: [UInt8]
    /// The file's path, for error messages.
    let path: String
    private var values: [TOMLOutline.Value] = []
    private var tables: [TOMLOutline.Table] = []

    /// Throws if it is no TOML. This does not find all mistakes; `pipam check-config` does.
    init(_ octets: [UInt8], path: String) throws(ControlError) {
        self.octets = octets
        self.path = path
        try PlainText.require(octets, file: path)
        try scan()
    }

    /// Whether the file has no settings, or does not exist.
    var isSilent: Bool { values.isEmpty && tables.isEmpty }

    /// The texts in the value of a key; `nil` without the key.
    func texts(_ key: [String]) -> [String]? {
        values.first { $0.path == Self.folded(key) }?.texts
    }

    /// Whether there is a value at or below this key.
    func has(_ key: [String]) -> Bool {
        values.contains { $0.path.starts(with: Self.folded(key)) }
    }

    /// The keys directly below one, in the order of the file, each once.
    func keys(below key: [String]) -> [String] {
        let key = Self.folded(key)
        var seen: Set<String> = []
        return
            (tables.map { ($0.name.lowerBound, $0.path) }
            + values.map { ($0.range.lowerBound, $0.path) })
            .sorted { $0.0 < $1.0 }
            .compactMap { $0.1.starts(with: key) ? $0.1.dropFirst(key.count).first : nil }
            .filter { seen.insert($0).inserted }
    }

    /// Sets a key to a value, given as TOML. Throws if the form of the file does not allow it.
    mutating func set(_ key: String, in table: [String], to value: String) throws(ControlError) {
        let place = Self.folded(table)
        if let old = values.first(where: { $0.path == place + [key] }) {
            octets.replaceSubrange(old.range, with: value.utf8)
        } else if let old = tables.last(where: { $0.path == place }) {
            let isEnded = old.end == 0 || octets[old.end - 1] == UInt8(ascii: "\n")
            octets.insert(
                contentsOf: ((isEnded ? "" : "\n") + "\(key) = \(value)\n").utf8, at: old.end)
        } else if values.contains(where: { isAbout($0.path, place) }) {
            throw byHand("[\(KeyText.text(of: table))] \(key) = \(value)")
        } else {
            if let last = octets.last {
                octets += (last == UInt8(ascii: "\n") ? "\n" : "\n\n").utf8
            }
            octets += "[\(KeyText.text(of: table))]\n\(key) = \(value)\n".utf8
        }
        try scan()
    }

    /// The value of a key that is `true` or `false`; `nil` for any other.
    func flag(_ key: [String]) -> Bool? {
        values.first { $0.path == Self.folded(key) }.flatMap { value in
            Bool(String(decoding: octets[value.range], as: UTF8.self).filter(\.isLetter))
        }
    }

    /// Renames a table and keeps its content.
    mutating func rename(_ table: [String], to new: [String]) throws(ControlError) {
        let place = Self.folded(table)
        let headers = tables.filter { $0.path.starts(with: place) }
        guard headers.count == 1, headers[0].path == place else {
            throw byHand("[\(KeyText.text(of: new))] in place of [\(KeyText.text(of: table))]")
        }
        octets.replaceSubrange(headers[0].name, with: KeyText.text(of: new).utf8)
        try scan()
    }

    /// Removes a key, or a table with all that is in it. Lines with only a comment stay.
    mutating func remove(_ key: [String]) throws(ControlError) {
        let place = Self.folded(key)
        let lines =
            values.filter { $0.path.starts(with: place) }.map(\.lines)
            + tables.filter { $0.path.starts(with: place) }.map(\.line)
        for range in lines.sorted(by: { $0.lowerBound > $1.lowerBound }) {
            octets.removeSubrange(range)
            if tables.contains(where: { $0.line == range }) { closeGap(at: range.lowerBound) }
        }
        try scan()
    }

    /// Adds all of another file, after the keys at the top of this one and before its tables.
    mutating func insert(_ other: SettingsText) throws(ControlError) {
        let offset = tables.first?.line.lowerBound ?? octets.count
        octets.insert(contentsOf: Array("\n".utf8) + other.octets + "\n".utf8, at: offset)
        try scan()
    }

    /// Removes the empty line before a table that is gone, unless it still separates something.
    private mutating func closeGap(at offset: Int) {
        for end in ["\n", "\r\n"].map({ Array($0.utf8) }) {
            let isAfterEmptyLine = octets[..<offset].suffix(2 * end.count).elementsEqual(end + end)
            guard isAfterEmptyLine, offset == octets.count || octets[offset...].starts(with: end)
            else { continue }
            return octets.removeSubrange(offset - end.count..<offset)
        }
    }

    /// The text with "(secret)" in place of every key, token and password, to be shown.
    var withoutSecrets: String {
        let keys = SecretComments.keys
        var shown = octets
        for value in values.reversed() {
            let written = String(decoding: octets[value.range], as: UTF8.self).lowercased()
            let isInTable = written.hasPrefix("{") && keys.contains { written.contains($0) }
            if isInTable || keys.contains(where: { $0 == value.path.last }) {
                shown.replaceSubrange(value.range, with: "(secret)".utf8)
            }
        }
        return SecretComments.hidden(in: String(decoding: shown, as: UTF8.self))
    }

    /// A text without control characters in TOML.
    static func quoted(_ text: String) -> String {
        "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }

    /// A list of texts in TOML.
    static func list(_ texts: [String]) -> String {
        "[" + texts.map(quoted).joined(separator: ", ") + "]"
    }

    /// Whether either key path is a prefix of the other: the value then lies in the table or
    /// replaces it, as with dotted keys and inline tables.
    private func isAbout(_ path: [String], _ table: [String]) -> Bool {
        let isInside = path.starts(with: table)
        return isInside || table.starts(with: path)
    }

    /// The error that asks the user to make the edit `what` manually.
    private func byHand(_ what: String) -> ControlError {
        .conflict(
            "\(path) has a form that pipamctl cannot change",
            remedy: "change it by hand: \(what)")
    }

    /// Lowercases a key path, since pipam's keys are case-insensitive.
    private static func folded(_ path: [String]) -> [String] { path.map { $0.lowercased() } }

    private mutating func scan() throws(ControlError) {
        do {
            let outline = try TOMLOutline(octets)
            values = outline.values
            tables = outline.tables
        } catch {
            throw .conflict(
                "\(path):\(error.line): \(error.reason)",
                remedy: "correct it; pipam check-config says what is wrong")
        }
    }
}
