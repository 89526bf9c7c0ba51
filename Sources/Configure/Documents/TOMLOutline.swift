/// Where the values and tables of a TOML document are, for edits that keep all the rest.
///
/// Values are not checked, since pipam also accepts words without quotes. Keys are in lower case.
package struct TOMLOutline {
    /// A line `key = value`.
    package struct Value {
        /// The keys from the root: "mapping", "example.com", "networks".
        package let path: [String]
        package let range: Range<Int>
        /// All strings in the value, also those in lists, with their escapes as written.
        package let texts: [String]
        /// The whole lines of key and value.
        package let lines: Range<Int>
    }

    /// A header `[table]`, and what follows it.
    package struct Table {
        package let path: [String]
        /// The range between the brackets.
        package let name: Range<Int>
        /// The whole line of the header.
        package let line: Range<Int>
        /// The offset after the last line that belongs to it.
        package fileprivate(set) var end: Int
    }

    package private(set) var values: [Value] = []
    package private(set) var tables: [Table] = []

    /// Throws if a key, a header or a string is broken, or a bracket is not closed.
    package init(_ bytes: [UInt8]) throws(TOMLScanner.Failure) {
        var scanner = TOMLScanner(bytes)
        scanner.keepsEscapes = true
        scanner.skipByteOrderMark()
        while true {
            scanner.skipBlanks(withNewlines: true)
            guard let byte = scanner.peek else { return }
            let line = scanner.offsetBeforeBlanks
            if byte == UInt8(ascii: "[") {
                tables.append(try scanner.table(onLineAt: line))
            } else {
                values.append(try scanner.value(in: tables.last?.path ?? [], onLineAt: line))
                if !tables.isEmpty { tables[tables.count - 1].end = scanner.offset }
            }
        }
    }
}

extension TOMLScanner {
    fileprivate var offsetBeforeBlanks: Int {
        offset - bytes[..<offset].reversed().prefix(while: " \t".utf8.contains).count
    }

    fileprivate mutating func table(onLineAt line: Int) throws(Failure) -> TOMLOutline.Table {
        advance()
        let isList = consume(UInt8(ascii: "["))
        skipBlanks()
        let start = offset
        let path = try dottedKey().map { $0.lowercased() }
        let name = start..<offsetBeforeBlanks
        try expect("]")
        if isList { try expect("]") }
        skipLine()
        return .init(path: path, name: name, line: line..<offset, end: offset)
    }

    fileprivate mutating func value(in table: [String], onLineAt line: Int) throws(Failure)
        -> TOMLOutline.Value
    {
        let path = try table + dottedKey().map { $0.lowercased() }
        try expect("=")
        // An empty value stands before its comment.
        advance(by: bytes[offset...].prefix(while: " \t".utf8.contains).count)
        var range = offset..<offset
        skipBlanks()
        var texts: [String] = []
        var depth = 0
        while let byte = peek, depth != 0 || byte != UInt8(ascii: "\n") {
            if "\"'".utf8.contains(byte) {
                texts.append(try string(allowsManyLines: true))
            } else {
                advance()
            }
            if "[{".utf8.contains(byte) { depth += 1 }
            if "]}".utf8.contains(byte) { depth -= 1 }
            if byte > UInt8(ascii: " ") { range = range.lowerBound..<offset }
            skipBlanks()
        }
        guard depth == 0 else { throw failure("a ']' or '}' is missing") }
        skipLine()
        return .init(path: path, range: range, texts: texts, lines: line..<offset)
    }

    private mutating func skipLine() {
        while peek != nil, !consume(UInt8(ascii: "\n")) { advance() }
    }
}
