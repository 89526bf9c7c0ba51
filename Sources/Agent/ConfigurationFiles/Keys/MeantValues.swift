package import Documents
import Inventory
import SettingsSchema

/// Coerces values to the types that their keys require, where that is unambiguous.
extension DocumentNode {
    /// The document with values coerced to their keys' types: "60" becomes 60, `yes` and `no`
    /// become booleans, a string with commas becomes a list. The rest is left to `SchemaCheck`.
    package func asMeant() -> DocumentNode { asMeant(at: []) }

    /// Coerces this subtree's values; `pattern` is its path in the schema.
    private func asMeant(at pattern: [String]) -> DocumentNode {
        if let key = ConfigurationKey.all.first(where: { $0.path == pattern }) {
            return DocumentNode(meant(by: key.kind), line: line)
        }
        guard case .table(let entries) = value else { return self }
        let names = ConfigurationKey.names(below: pattern)
        let wildcard = names.first { $0.hasPrefix("<") }
        let meant = entries.map { entry in
            let name = entry.key.asciiLowercased
            guard let match = names.contains(name) ? name : wildcard else { return entry }
            return DocumentEntry(
                key: entry.key, line: entry.line, node: entry.node.asMeant(at: pattern + [match]))
        }
        return DocumentNode(.table(meant), line: line)
    }

    /// This value coerced to `kind`, or unchanged if that is not possible.
    private func meant(by kind: ConfigurationKey.Kind) -> Value {
        if case .list(let elements) = value, kind == .networks {
            return .list(
                elements.map { element in
                    guard case .string(let text) = element.value else { return element }
                    return DocumentNode(.string(Self.network(text)), line: element.line)
                })
        }
        guard case .string(let written) = value else { return value }
        // Secrets are read elsewhere, since they may also come from a file.
        guard kind != .secret else { return value }
        let text = written.withoutBlanksAround
        switch kind {
        case .boolean:
            return Bool(written: text).map(Value.boolean) ?? value
        case .integer:
            return text.utf8.allSatisfy(\.isDigit) ? Int64(text).map(Value.integer) ?? value : value
        case .seconds:
            return Self.milliseconds(text, unit: "s").flatMap { time in
                time % 1_000 == 0 ? .integer(time / 1_000) : nil
            } ?? value
        case .milliseconds:
            return Self.milliseconds(text, unit: "ms").map(Value.integer) ?? value
        case .texts, .networks:
            guard kind == .networks || text.contains(",") else { return .string(text) }
            return .list(
                text.commaSeparated.map { part in
                    let part = kind == .networks ? Self.network(part) : part
                    return DocumentNode(.string(part), line: line)
                })
        case .text, .optionalText, .choice:
            return .string(text)
        case .secret, .translations:
            return value
        }
    }

    /// The units of times in milliseconds, by the words that systemd has for them.
    private static let units: [String: UInt64] = [
        "ms": 1, "msec": 1,
        "s": 1_000, "sec": 1_000, "second": 1_000, "seconds": 1_000,
        "m": 60_000, "min": 60_000, "minute": 60_000, "minutes": 60_000,
        "h": 3_600_000, "hr": 3_600_000, "hour": 3_600_000, "hours": 3_600_000,
        "d": 86_400_000, "day": 86_400_000, "days": 86_400_000,
    ]

    /// Reads "90", "90s", "1m30s", "1 min 30 s" or "500ms". `unit`: that of a number alone.
    private static func milliseconds(_ text: String, unit: String) -> Int64? {
        let text = text.utf8.allSatisfy(\.isDigit) ? text + unit : text.asciiLowercased
        return WrittenDuration.sum(text, units: units).flatMap(Int64.init(exactly:))
    }

    /// Converts a netmask, as in "10.0.0.0/255.0.0.0", to a prefix length; other text is unchanged.
    package static func network(_ text: String) -> String {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[1].contains("."), let mask = IPv4Address(parts[1]) else {
            return text
        }
        let length = (~mask.bits).leadingZeroBitCount
        return mask.bits.nonzeroBitCount == length ? "\(parts[0])/\(length)" : text
    }
}
