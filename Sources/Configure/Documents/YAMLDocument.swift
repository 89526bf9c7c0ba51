import Inventory

/// Reads YAML, and JSON as a subset of it. Scalars have the types of YAML 1.2's core schema
/// (section 10.3), not of YAML 1.1: `no` and `1:30` are texts. Tags are refused, since no key of
/// ours needs one.
package enum YAMLDocument {
    /// How many aliases a document may have. An alias can repeat a value with aliases in it, so the
    /// size may grow exponentially; with 16, a document grows at most some hundred times.
    package static let maximumAliases = 16
    /// How many values a configuration may have. Those of an alias count each time it is used.
    package static let maximumNodes = 65_536
    /// How deep lists and tables may be nested.
    package static let maximumDepth = 32

    /// Parses YAML into a tree; an empty document is an empty table.
    package static func read(_ bytes: [UInt8]) throws(DocumentError) -> DocumentNode {
        _ = try DocumentText.text(of: bytes)
        var builder = try TreeBuilder(bytes, maximumNodes: maximumNodes)
        return try builder.documents(isSingle: true).first ?? DocumentNode(.table([]), line: 1)
    }

    /// Parses all YAML documents of a data file, keeping numbers and booleans as the strings that
    /// were written. The file may be JSON with all of its escapes.
    ///
    /// - Parameter maximumNodes: how many values the documents may have together.
    package static func readTexts(
        _ bytes: [UInt8], maximumNodes: Int
    ) throws(DocumentError) -> [DocumentNode] {
        _ = try DocumentText.text(of: bytes)
        var builder = try TreeBuilder(
            JSONEscapes.joiningSurrogates(in: bytes), maximumNodes: maximumNodes, hasTypes: false)
        return try builder.documents(isSingle: false)
    }

    /// Parses JSON into a tree. Lines that begin with // or # are ignored: JSON has no comments,
    /// but people write them.
    static func readJSON(_ bytes: [UInt8]) throws(DocumentError) -> DocumentNode {
        let isBlank = { (octet: UInt8) in " \t\r".utf8.contains(octet) }
        let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { line in
                let text = line.drop(while: isBlank)
                return text.starts(with: "//".utf8) || text.first == UInt8(ascii: "#") ? [] : line
            }
        guard lines.joined().first(where: { !isBlank($0) }) == UInt8(ascii: "{") else {
            throw DocumentError(line: 1, reason: "not a JSON object: '{' is missing")
        }
        let text = Array(lines.joined(separator: [UInt8(ascii: "\n")]))
        return try read(JSONEscapes.joiningSurrogates(in: text))
    }
}

/// Builds a tree from the parser's events. Each limit is checked before the next event is read, so
/// that a document beyond a limit costs no more than one within it.
private struct TreeBuilder: ~Copyable {
    /// A value, with the number of values in it and the depth of its nesting.
    private struct Subtree {
        let node: DocumentNode
        var count = 1
        var height = 0
    }

    private var parser: YAMLParser
    /// The values for aliases. One is added when it is complete, so none contains itself.
    private var anchors: [String: Subtree] = [:]
    private var aliasCount = 0
    private var nodeCount = 0
    private let maximumNodes: Int
    /// Plain scalars may be numbers and booleans.
    private let hasTypes: Bool

    init(_ bytes: [UInt8], maximumNodes: Int, hasTypes: Bool = true) throws(DocumentError) {
        self.maximumNodes = maximumNodes
        self.hasTypes = hasTypes
        parser = try YAMLParser(bytes)
    }

    /// The documents up to the end of the stream.
    ///
    /// - Parameter isSingle: a second one is an error.
    mutating func documents(isSingle: Bool) throws(DocumentError) -> [DocumentNode] {
        var documents: [DocumentNode] = []
        while true {
            let start = try parser.next()
            guard case .documentStart = start.kind else { return documents }
            guard documents.isEmpty || !isSingle else {
                throw DocumentError(
                    line: start.line,
                    reason: "a second YAML document begins here; remove it")
            }
            documents.append(try subtree(try parser.next(), depth: 0).node)
            // An anchor holds in its own document alone (YAML 1.2 section 3.2.2.2).
            anchors = [:]
            // The end of the document.
            _ = try parser.next()
        }
    }

    /// Reads the value that begins with `event`.
    private mutating func subtree(
        _ event: YAMLParser.Event, depth: Int
    ) throws(DocumentError) -> Subtree {
        let subtree: Subtree
        let name: String?
        switch event.kind {
        case .alias(let anchor):
            return try target(of: anchor, line: event.line, depth: depth)
        case .scalar(let scalar, let anchor):
            try enter(line: event.line, depth: depth)
            let value = try self.value(of: scalar, line: event.line)
            subtree = Subtree(node: DocumentNode(value, line: event.line))
            name = anchor
        case .listStart(let anchor):
            try enter(line: event.line, depth: depth)
            subtree = try list(line: event.line, depth: depth)
            name = anchor
        case .tableStart(let anchor):
            try enter(line: event.line, depth: depth)
            subtree = try table(line: event.line, depth: depth)
            name = anchor
        case .documentStart, .documentEnd, .listEnd, .tableEnd, .streamEnd:
            preconditionFailure("libyaml began a value with \(event.kind)")
        }
        if let name { anchors[name] = subtree }
        return subtree
    }

    /// Reads the rest of a list after its start.
    private mutating func list(line: Int, depth: Int) throws(DocumentError) -> Subtree {
        var elements: [DocumentNode] = []
        var count = 1
        var height = 0
        while true {
            let event = try parser.next()
            if case .listEnd = event.kind { break }
            let element = try subtree(event, depth: depth + 1)
            elements.append(element.node)
            count += element.count
            height = max(height, element.height + 1)
        }
        return Subtree(
            node: DocumentNode(.list(elements), line: line), count: count, height: height)
    }

    /// Reads the rest of a table after its start.
    private mutating func table(line: Int, depth: Int) throws(DocumentError) -> Subtree {
        var entries: [DocumentEntry] = []
        var keys: Set<String> = []
        var count = 1
        var height = 0
        while true {
            let event = try parser.next()
            if case .tableEnd = event.kind { break }
            let key = try Self.key(event)
            guard keys.insert(key).inserted else {
                throw DocumentError(line: line, reason: "key given twice: \(key)")
            }
            let value = try subtree(try parser.next(), depth: depth + 1)
            entries.append(DocumentEntry(key: key, line: event.line, node: value.node))
            count += value.count
            height = max(height, value.height + 1)
        }
        return Subtree(
            node: DocumentNode(.table(entries), line: line), count: count, height: height)
    }

    /// The value that an alias refers to. Its values are counted again.
    private mutating func target(
        of anchor: String, line: Int, depth: Int
    ) throws(DocumentError) -> Subtree {
        aliasCount += 1
        guard aliasCount <= YAMLDocument.maximumAliases else {
            throw DocumentError(
                line: line, reason: "more than \(YAMLDocument.maximumAliases) aliases (*name)",
                isLimit: true)
        }
        guard let subtree = anchors[anchor] else {
            throw DocumentError(
                line: line,
                reason: "an alias (*name) has no &name before it; put a string with * in quotes")
        }
        try enter(
            subtree.count, line: subtree.node.line, depth: depth + subtree.height)
        return subtree
    }

    /// Counts values, and checks the limits for their number and depth.
    private mutating func enter(
        _ count: Int = 1, line: Int, depth: Int
    ) throws(DocumentError) {
        nodeCount += count
        guard nodeCount <= maximumNodes else {
            throw DocumentError(
                line: line, reason: "more than \(maximumNodes) values", isLimit: true)
        }
        guard depth <= YAMLDocument.maximumDepth else {
            throw DocumentError(
                line: line,
                reason: "lists and tables nested more than \(YAMLDocument.maximumDepth) deep",
                isLimit: true)
        }
    }
}

extension TreeBuilder {
    private static func key(_ event: YAMLParser.Event) throws(DocumentError) -> String {
        guard case .scalar(let scalar, _) = event.kind else {
            throw DocumentError(line: event.line, reason: "a key must be a string")
        }
        return try text(of: scalar, line: event.line)
    }

    /// Returns the scalar's text. Throws if it has a NUL, which an escape can produce and which
    /// would end a C string.
    private static func text(
        of scalar: YAMLParser.Scalar, line: Int
    ) throws(DocumentError) -> String {
        guard !scalar.text.utf8.contains(0) else {
            throw DocumentError(
                line: line,
                reason: "a string contains \\0, which is not allowed; remove it")
        }
        return scalar.text
    }

    private func value(
        of scalar: YAMLParser.Scalar, line: Int
    ) throws(DocumentError) -> DocumentNode.Value {
        let text = try Self.text(of: scalar, line: line)
        guard scalar.isPlain else { return .string(text) }
        switch text {
        case "", "~", "null", "Null", "NULL": return .null
        case _ where !hasTypes: return .string(text)
        case "true", "True", "TRUE": return .boolean(true)
        case "false", "False", "FALSE": return .boolean(false)
        default: return Self.number(text) ?? .string(text)
        }
    }

    /// A decimal number; `nil` for text. Fractions are marked, so that they can be refused.
    private static func number(_ text: String) -> DocumentNode.Value? {
        let digits = text.hasPrefix("-") || text.hasPrefix("+") ? text.dropFirst() : text[...]
        guard let first = digits.utf8.first, first.isDigit else { return nil }
        if digits.utf8.allSatisfy(\.isDigit) {
            return Int64(text).map(DocumentNode.Value.integer) ?? .unsupported("a huge number")
        }
        guard Double(text) != nil, !digits.contains("x") else { return nil }
        // Some programs write 12 as 12.0.
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        if parts.count == 2, !parts[1].isEmpty, parts[1].allSatisfy({ $0 == "0" }),
            let whole = Int64(parts[0])
        {
            return .integer(whole)
        }
        return .unsupported("a fraction")
    }
}
