import Control
import Problems

/// Warns of values that are stored as they are, although their author hardly meant that.
enum LiteralWords {
    /// The words that stand for a value in pipam's remedies and in its manual.
    private static let placeholders: Set = ["NEW-NAME", "NAME", "ALIAS", "DOMAIN"]

    /// A warning for each placeholder, and for "none", which clears a value in other commands.
    ///
    /// - Parameter field: what the values are, such as "alias".
    /// - Parameter clearing: how to remove the value, as a phrase to follow "to remove it,".
    static func warnings(about values: [String?], as field: String, clearing: String) -> [String] {
        values.compactMap(\.self).filter { value in
            value.lowercased() == "none" || placeholders.contains("\(value.prefix { $0 != "." })")
        }
        .map { "\"\($0)\" is taken as the \(field) itself; to remove it, \(clearing)" }
    }
}

extension EntryRequest {
    var literalWarnings: [String] {
        LiteralWords.warnings(
            about: [name], as: "name",
            clearing: commandAdvice(onPage: "erase it", "give --name none"))
            + LiteralWords.warnings(
                about: aliases ?? [], as: "alias",
                clearing: commandAdvice(onPage: "erase it", "give it to --remove-alias"))
    }
}

extension NetworkRequest {
    var literalWarnings: [String] {
        LiteralWords.warnings(
            about: [domain], as: "domain",
            clearing: commandAdvice(onPage: "erase it", "give --domain none"))
    }
}

extension RecordAddRequest {
    var literalWarnings: [String] {
        LiteralWords.warnings(
            about: [comment], as: "comment",
            clearing: commandAdvice(onPage: "erase it", "give --comment ''"))
    }
}
