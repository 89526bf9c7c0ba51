/// Reads a TOML document once and records the line of every key and list element.
///
/// It checks headers, dotted keys, strings, lists and inline tables (TOML 1.0.0), and accepts only
/// the kinds of values that our keys have. TOMLKit may still refuse the rest.
///
/// The scanner protects TOMLKit's C++ parser, which trusts its input too much: it recurses once for
/// each part of a dotted key, of which one line could hold thousands; a NUL in a text hides the
/// rest of it; and some broken headers and dates fail an assertion.
package struct TOMLScanner {
    /// A mistake in the document, and its line, counted from 1.
    package struct Failure: Error {
        package let line: Int
        package let reason: String
    }

    /// One step on the way from the root to a value.
    enum Step: Hashable {
        case key(String)
        case index(Int)
    }

    /// How deep lists and inline tables may be nested.
    static let maximumDepth = 16
    /// How many parts a dotted key may have, and how many keys may lead to a value.
    static let maximumKeyParts = 16

    let bytes: [UInt8]
    var offset = 0
    var line = 1
    /// Whether escapes in strings stay as they are written, unchecked.
    var keepsEscapes = false
    private var lines: [[Step]: Int] = [:]
    /// The keys that have a value, so no later line may assign or extend them.
    private var assigned: Set<[Step]> = []
    /// The tables that a header opened; each may be opened only once.
    private var opened: Set<[Step]> = []
    /// How many elements each `[[list]]` has so far.
    private var listCounts: [[Step]: Int] = [:]

    /// Accepts any octets, valid or not.
    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// Scans the document and returns the line of each key and list element, counted from 1.
    mutating func scan() throws(Failure) -> [[Step]: Int] {
        var table: [Step] = []
        skipByteOrderMark()
        while true {
            skipBlanks(withNewlines: true)
            guard let byte = peek else { return lines }
            if byte == UInt8(ascii: "[") {
                table = try header()
            } else {
                try assignment(in: table, depth: 0)
            }
            try endOfLine()
        }
    }

    // MARK: Statements

    /// Reads `[a.b]` or `[[a.b]]`. Returns the path of the table that the next keys belong to.
    private mutating func header() throws(Failure) -> [Step] {
        let startLine = line
        advance()
        let isList = consume(UInt8(ascii: "["))
        let parts = try dottedKey()
        try expect("]")
        if isList { try expect("]") }

        var path: [Step] = []
        for (index, part) in parts.enumerated() {
            path.append(.key(part))
            try refuseSecond(path, in: assigned)
            recordLine(path, startLine)
            let isLast = index == parts.count - 1
            if isList && isLast {
                let count = listCounts[path, default: 0]
                listCounts[path] = count + 1
                path.append(.index(count))
                recordLine(path, startLine)
            } else if let count = listCounts[path] {
                path.append(.index(count - 1))
            }
        }
        try refuseSecond(path, in: opened)
        opened.insert(path)
        return path
    }

    /// Reads `a.b = value`.
    private mutating func assignment(in table: [Step], depth: Int) throws(Failure) {
        let startLine = line
        let parts = try dottedKey()
        var path = table
        for part in parts.dropLast() {
            path.append(.key(part))
            try refuseSecond(path, in: assigned)
            recordLine(path, startLine)
        }
        path += parts.suffix(1).map(Step.key)
        guard lines[path] == nil else { throw givenTwice(path) }
        recordLine(path, startLine)
        guard path.count <= 2 * Self.maximumKeyParts else {
            throw failure("tables nested more than \(Self.maximumKeyParts) deep")
        }
        skipBlanks()
        guard peek != UInt8(ascii: ":") else {
            throw failure("'=' is missing; a file with ':' is YAML and ends in .yaml")
        }
        try expect("=")
        skipBlanks()
        try value(at: path, depth: depth)
        assigned.insert(path)
    }

    private mutating func endOfLine() throws(Failure) {
        skipBlanks()
        if peek == UInt8(ascii: "\r") { advance() }
        guard let byte = peek else { return }
        guard byte == UInt8(ascii: "\n") else {
            throw failure(
                "unexpected text follows the value; remove it, or put the whole value in quotes")
        }
    }

    // MARK: Values

    private mutating func value(at path: [Step], depth: Int) throws(Failure) {
        guard depth <= Self.maximumDepth else {
            throw failure("lists and tables nested more than \(Self.maximumDepth) deep")
        }
        switch peek {
        case UInt8(ascii: "["):
            try list(at: path, depth: depth + 1)
        case UInt8(ascii: "{"):
            try inlineTable(at: path, depth: depth + 1)
        case UInt8(ascii: "\""), UInt8(ascii: "'"):
            _ = try string(allowsManyLines: true)
        default:
            try bareValue(at: path)
        }
    }

    private mutating func list(at path: [Step], depth: Int) throws(Failure) {
        advance()
        var index = 0
        while true {
            skipBlanks(withNewlines: true)
            if consume(UInt8(ascii: "]")) { return }
            let elementPath = path + [.index(index)]
            recordLine(elementPath, line)
            try value(at: elementPath, depth: depth)
            index += 1
            skipBlanks(withNewlines: true)
            if consume(UInt8(ascii: "]")) { return }
            try expect(",")
        }
    }

    private mutating func inlineTable(at path: [Step], depth: Int) throws(Failure) {
        advance()
        skipBlanks()
        if consume(UInt8(ascii: "}")) { return }
        while true {
            try assignment(in: path, depth: depth)
            skipBlanks()
            if consume(UInt8(ascii: "}")) { return }
            try expect(",")
            skipBlanks()
        }
    }

    /// Reads `true`, `false` or a decimal number. Fractions and dates are refused: no key of ours
    /// accepts them, and toml++ 3.4.0 fails an assertion at a date whose time does not begin with a
    /// digit. The error does not quote the value, which may be a secret without quotes.
    private mutating func bareValue(at path: [Step]) throws(Failure) {
        let start = offset
        while let byte = peek, !" \t,]}#\r\n".utf8.contains(byte) {
            advance()
        }
        let text = String(decoding: bytes[start..<offset], as: UTF8.self)
        guard !text.isEmpty else { throw failure("a value is missing") }
        // The key is not quoted: with `==` it may be a base64 secret on a line of its own.
        if bytes[..<start].last == UInt8(ascii: "="), text.hasPrefix("=") {
            throw failure("found ==; write key = value")
        }
        let isNumber = !text.hasPrefix("_") && Int64(text.replacing("_", with: "")) != nil
        guard text == "true" || text == "false" || isNumber else {
            throw failure(
                "\(Self.text(of: path)): found neither true nor false nor a whole number; put a "
                    + "string in quotes")
        }
    }

    private static func text(of path: [Step]) -> String {
        KeyText.text(
            of: path.compactMap { step in
                if case .key(let key) = step { key } else { nil }
            })
    }

    // MARK: Keys that are known

    /// Records the line where a key first appears; a later header may continue the same table.
    private mutating func recordLine(_ path: [Step], _ line: Int) {
        if lines[path] == nil { lines[path] = line }
    }

    /// Throws a duplicate key error if `path` is in `known`. toml++ would refuse it too, but its
    /// message repeats parts of the key.
    private func refuseSecond(
        _ path: [Step], in known: Set<[Step]>
    ) throws(Failure) {
        if known.contains(path) { throw givenTwice(path) }
    }

    private func givenTwice(_ path: [Step]) -> Failure {
        failure("\(Self.text(of: path)): given twice; remove one")
    }

    func failure(_ reason: String) -> Failure {
        Failure(line: line, reason: reason)
    }
}
