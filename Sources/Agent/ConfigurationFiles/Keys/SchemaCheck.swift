package import Documents
import Inventory
import SettingsSchema

/// Compares a document with the list of keys, and finds unknown keys, keys given twice, and values
/// of the wrong kind. `ConfigurationDecoder` checks what texts mean.
package struct SchemaCheck {
    /// A problem in the document.
    package struct Finding: Equatable {
        /// The line, counted from 1.
        package let line: Int
        /// The key as documents write it.
        package let key: String
        /// What was found, what was wanted, and what to do.
        package let message: String
        /// For a misspelt key, the path of the one that was probably meant.
        package var meant: [String]?
    }

    /// The problems found so far, in the document's order.
    package private(set) var findings: [Finding] = []

    package init() {}

    /// Checks a table. `pattern` is its path in the list of keys, `shown` its path in the document.
    package mutating func check(_ entries: [DocumentEntry], pattern: [String], shown: [String]) {
        var lines: [String: Int] = [:]
        let names = ConfigurationKey.names(below: pattern)
        for entry in entries {
            let place = shown + [entry.key]
            let name = entry.key.asciiLowercased
            // Domains are compared later: equal ones may be spelt in different ways.
            if let first = lines.updateValue(entry.line, forKey: name), pattern != ["mapping"] {
                report(entry.line, place, "given twice, first in line \(first); remove one")
            }
            let wildcard = names.first { $0.hasPrefix("<") }
            if let match = names.contains(name) ? name : wildcard {
                check(entry, pattern: pattern + [match], shown: place)
            } else {
                report(
                    entry.line, place, "unknown key; " + remedy(for: entry, pattern, among: names))
                findings[findings.count - 1].meant = Self.name(meantBy: entry.key, among: names)
                    .map { shown + [$0] }
            }
        }
    }

    private mutating func check(_ entry: DocumentEntry, pattern: [String], shown: [String]) {
        if entry.node.value == .null { return }
        if let key = ConfigurationKey.all.first(where: { $0.path == pattern }) {
            guard !Self.fits(entry.node.value, key.kind) else { return }
            guard !checkElements(of: entry.node, key, shown: shown) else { return }
            let message =
                key.kind == .secret
                ? "found another kind of value, wanted a string in quotes"
                : "found \(entry.node.summary), wanted \(key.wanted)"
            report(entry.node.line, shown, message)
        } else if case .table(let entries) = entry.node.value {
            check(entries, pattern: pattern, shown: shown)
        } else {
            let names = ConfigurationKey.names(below: pattern).joined(separator: ", ")
            let wanted =
                pattern == ["mapping"]
                ? "a table for each domain, [mapping.\"example.com\"]" : "a table with \(names)"
            report(entry.node.line, shown, "found \(entry.node.kindName), wanted \(wanted)")
        }
    }

    /// Checks each element of a list; false if the value is no such list.
    private mutating func checkElements(
        of node: DocumentNode, _ key: ConfigurationKey, shown: [String]
    ) -> Bool {
        let names: [String]
        switch key.kind {
        case .texts: names = []
        case .networks: names = ["cidr"]
        case .translations: names = ["from", "to"]
        default: return false
        }
        guard case .list(let elements) = node.value else { return false }
        for (index, element) in elements.enumerated() {
            if case .table(let entries) = element.value, !names.isEmpty {
                let optional = key.kind == .networks ? ["service_record"] : []
                let missing = checkElement(entries, names: names, or: optional, shown: shown)
                if let missing {
                    report(element.line, shown, "element \(index + 1) has no \(missing)")
                }
            } else if element.text == nil || key.kind == .translations {
                report(
                    element.line, shown,
                    "found \(element.summary) as element \(index + 1), wanted \(key.wanted)")
            }
        }
        return true
    }

    /// Checks a table in a list, which must have the keys `required` and may have the `optional`
    /// ones, all with texts. Returns a missing key, unless a misspelt one may be in its place.
    private mutating func checkElement(
        _ entries: [DocumentEntry], names required: [String], or optional: [String], shown: [String]
    ) -> String? {
        let names = required + optional
        var missing = names
        for entry in entries {
            let name = entry.key.asciiLowercased
            let place = shown + [entry.key]
            if !names.contains(name) {
                let nearest = EditDistance.nearest(to: entry.key, among: names)
                let remedy =
                    nearest.map { "did you mean \($0)?" }
                    ?? "known here: \(names.joined(separator: ", "))"
                report(entry.line, place, "unknown key; \(remedy)")
            } else if !missing.contains(name) {
                report(entry.line, place, "given twice; remove one")
            } else if entry.node.text == nil {
                report(entry.line, place, "found \(entry.node.summary), wanted a string")
            }
            missing.removeAll { $0 == name }
        }
        let others = entries.count { !optional.contains($0.key.asciiLowercased) }
        return others < required.count ? missing.first : nil
    }

    /// The remedy for an unknown key.
    private func remedy(
        for entry: DocumentEntry, _ pattern: [String], among names: [String]
    ) -> String {
        if case .table = entry.node.value, pattern.first == "mapping" {
            return "a domain with dots is written in quotes, [mapping.\"example.com\"]"
        }
        if let meant = Self.name(meantBy: entry.key, among: names) {
            return "did you mean \(meant)?"
        }
        let name = entry.key.asciiLowercased
        let elsewhere = ConfigurationKey.all.first { $0.path.last == name }
        if let elsewhere {
            return "did you mean \(elsewhere.name)?"
        }
        if let nearest = EditDistance.nearest(
            to: entry.key, among: ConfigurationKey.all.compactMap(\.path.last))
        {
            return "did you mean \(nearest), which belongs in another section?"
        }
        return "known here: \(names.joined(separator: ", "))"
    }

    /// The name that a misspelt key probably stands for; `nil` if none is like it.
    private static func name(meantBy key: String, among names: [String]) -> String? {
        // "key_file" for "api_key_file".
        EditDistance.nearest(to: key, among: names)
            ?? names.first { $0.hasSuffix("_\(key.asciiLowercased)") }
    }

    private mutating func report(_ line: Int, _ shown: [String], _ message: String) {
        findings.append(Finding(line: line, key: KeyText.text(of: shown), message: message))
    }

    private static func fits(_ value: DocumentNode.Value, _ kind: ConfigurationKey.Kind) -> Bool {
        switch (kind, value) {
        case (.secret, .string), (.optionalText, .string), (.boolean, .boolean), (.texts, .string):
            true
        case (.text, .string(let text)):
            !text.isEmpty
        case (.choice(let names), .string(let text)):
            names.contains(text.asciiLowercased)
        case (.integer(let range), .integer(let number)),
            (.seconds(let range), .integer(let number)),
            (.milliseconds(let range), .integer(let number)):
            Int(exactly: number).map(range.contains) ?? false
        case (.texts, .list(let elements)):
            elements.allSatisfy { $0.text != nil }
        case (.networks, .list(let elements)):
            elements.allSatisfy { $0.networkText != nil }
        case (.translations, .table(let entries)):
            entries.allSatisfy { $0.node.text != nil }
        case (.translations, .list(let elements)):
            elements.allSatisfy { $0.texts(ofKeys: ["from", "to"]) != nil }
        default:
            false
        }
    }
}
