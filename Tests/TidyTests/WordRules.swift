/// What users read has the words that they would search for.
enum WordRules {
    /// The field's word for each of ours that is never right in a text. Others, such as "look",
    /// "question" and "machine", depend on their meaning; GLOSSARY.md has them all.
    static let replacements = [
        "card": "NIC", "cards": "NICs",
        "hardware address": "MAC address", "hardware addresses": "MAC addresses",
        "a look": "a poll", "last look": "last poll", "next look": "next poll",
        "patience": "timeout", "owed": "pending", "homeless": "has no zone at the provider",
        "certificate authority": "CA", "certificate authorities": "CAs",
        "time to live": "TTL", "times to live": "TTLs",
        "notice of changes": "NOTIFY", "notices of changes": "NOTIFY",
        "octet": "byte", "octets": "bytes", "mend": "fix", "mends": "fixes", "mended": "fixed",
    ]
    private static let longestPhrase = 3
    /// Their texts cannot change. Levels 1 to 4 store those of refusals in the replicated state;
    /// Foreman gets the words of its own proxy.
    private static let fixed: Set<Substring> = [
        "Refusal+Legacy.swift", "SnapshotReader.swift", "RecordFinding.swift", "DHCPRoutes.swift",
    ]

    /// The places where a message, the page or the manual has one of these words.
    static func privateWords(_ file: SourceFile) -> [String] {
        let words = texts(of: file).enumerated().flatMap { index, texts in
            // A single word in quotes is a key or a name.
            texts.filter { $0.contains(" ") || !file.path.hasPrefix("Sources/") }
                .flatMap { $0.lowercased().split { !$0.isLetter && $0 != "_" } }
                .map { (line: index + 1, text: $0) }
        }
        return words.indices.filter { firstWords.contains(words[$0].text) }.flatMap { start in
            (1...min(longestPhrase, words.count - start)).compactMap { length in
                let phrase = words[start..<start + length].map(\.text).joined(separator: " ")
                return replacements[phrase].map {
                    "\(file.path):\(words[start].line): write \"\($0)\" for \"\(phrase)\""
                }
            }
        }
    }

    private static let firstWords = Set(replacements.keys.map { $0.prefix { $0 != " " } })

    /// For each line, the pieces that a user reads.
    private static func texts(of file: SourceFile) -> [[Substring]] {
        guard !fixed.contains(file.path.split(separator: "/").last ?? "") else { return [] }
        let isSource = file.path.hasPrefix("Sources/")
        switch file.path.split(separator: ".").last {
        case "swift" where isSource && !file.isGenerated:
            return SwiftCode.strings(file.lines.joined(separator: "\n")).map {
                $0.split(separator: "\"")
            }
        case "js" where isSource:
            return file.lines.map { line in
                let isComment = line.drop { $0 == " " }.first.map("/*".contains) ?? false
                let text = line.replacing(#/\$\{[^}]*\}/#, with: " ")
                return isComment ? [] : pieces(of: text, quotes: "'\"`", inside: true)
            }
        case "yaml" where isSource:
            return file.lines.map { pieces(of: withoutKey($0), quotes: "`\"", inside: false) }
        default:
            let isManual =
                file.path.hasPrefix("docs/") && !file.path.hasPrefix("docs/development/")
                || ["man", "packaging/monitoring"].contains(file.directory)
                || ["README.md", "SECURITY.md", "packaging/config.toml"].contains(file.path)
            return isManual ? file.lines.map { pieces(of: $0, quotes: "`", inside: false) } : []
        }
    }

    /// What stands inside the quotes of a line, or outside.
    private static func pieces(of line: String, quotes: String, inside: Bool) -> [Substring] {
        let parts = line.split(omittingEmptySubsequences: false, whereSeparator: quotes.contains)
        return parts.indices.filter { $0.isMultiple(of: 2) != inside }.map { parts[$0] }
    }

    /// A line of YAML without its key, and without a list of keys or values.
    private static func withoutKey(_ line: String) -> String {
        let value = line.replacing(#/^\s*(- )?[\w$]+(:|$)/#, with: "")
        return value.contains(#/^\s*\[|\]$/#) ? "" : value
    }
}
