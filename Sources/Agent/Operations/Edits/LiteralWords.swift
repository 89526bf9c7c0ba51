import Control
import Problems
import StateStorage

/// Refuses words that would be stored as values, although their author meant something else.
enum LiteralWords {
    /// Whether a value is "none", which clears a value in commands.
    static func isNone(_ value: String?) -> Bool { value?.lowercased() == "none" }

    /// Throws for a placeholder, and for "none".
    ///
    /// - Parameter field: what the values are, such as "alias".
    /// - Parameter clearing: how to remove the value, as a phrase to follow "to have no alias,".
    static func refuse(_ values: [String?], as field: String, clearing: String)
        throws(ControlError)
    {
        for value in values.compactMap(\.self) {
            try ControlError.refusePlaceholder(value, as: field)
            guard isNone(value) else { continue }
            throw .invalid(
                "\"\(value)\" would become the \(field) itself",
                remedy: "to have no \(field), \(clearing)")
        }
    }

    /// How to clear a field for which pipamctl takes "none", and the API an empty value.
    fileprivate static func clearing(_ option: String) -> String {
        commandAdvice(onPage: "erase it", "leave it empty, or give pipamctl \(option) none")
    }
}

extension EntryRequest {
    func refuseLiteralWords() throws(ControlError) {
        try LiteralWords.refuse([name], as: "name", clearing: LiteralWords.clearing("--name"))
        try LiteralWords.refuse(
            aliases ?? [], as: "alias", clearing: LiteralWords.clearing("--alias"))
    }
}

extension NetworkRequest {
    func refuseLiteralWords() throws(ControlError) {
        try LiteralWords.refuse([domain], as: "domain", clearing: LiteralWords.clearing("--domain"))
        try LiteralWords.refuse(
            [searchDomain], as: "search domain", clearing: LiteralWords.clearing("--search-domain"))
        try LiteralWords.refuse(
            bridges ?? [], as: "bridge", clearing: LiteralWords.clearing("--bridge"))
        if let group { try ControlError.refusePlaceholder(group, as: "group") }
    }
}

extension RecordAddRequest {
    /// A comment is free text, so "none" may be meant.
    var literalWarnings: [String] {
        guard let comment, LiteralWords.isNone(comment) else { return [] }
        let clearing = commandAdvice(onPage: "erase it", "give --comment ''")
        return ["\"\(comment)\" is taken as the comment itself; to remove it, \(clearing)"]
    }
}
