import InternationalNames
import Inventory
import Records

/// Cuts a zone file into its entries, and these into words: comments are left out, lines between
/// parentheses joined (RFC 1035 section 5.1). Lines end as they do on Unix, Windows or an old Mac.
struct ZoneLineScanner {
    /// One entry of a zone file, a record or a directive, split into words.
    struct Line {
        /// Where it begins; the first line is 1.
        let number: Int
        /// Whether the entry begins with white space, and so inherits the previous owner.
        let isIndented: Bool
        /// Whether it begins with a no-break space, which may or may not be an indent.
        let followsNoBreakSpace: Bool
        /// At least one, unless there is a failure.
        let words: [RecordWord]
        /// The IDNA (ASCII) form of each non-ASCII word that has one, keyed by the word's text.
        let names: [String: String]
        /// Something was left out behind a semicolon.
        let hasComment: Bool
        /// A word without quotes ends at a semicolon, and the rest is taken for a comment.
        let isCutShort: Bool
        /// Why the entry cannot be read; `nil` if it can.
        let failure: String?
    }

    /// The longest entry: more than the data of any record needs, with every octet escaped.
    static let lineLimitOctets = 300_000

    private let octets: [UInt8]
    /// Whether escapes in names are octal, as Windows DNS writes them: "print\040server" has a
    /// space.
    private let isOctal: Bool
    private var position = 0
    /// The current line number.
    private var number = 1

    /// The start of the second line of a Windows DNS zone file, which identifies such a file.
    private static let windowsHead = Array(";  Database file ".utf8)
    /// How much of the file is searched for `windowsHead`.
    private static let headOctets = 64
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    /// Control-Z, the end of a file in old programs of Windows.
    private static let endOfFile: UInt8 = 0x1A
    /// What web pages put in the place of spaces: U+00A0, U+200B and U+202F.
    private static let blanks: [[UInt8]] = [
        [0xC2, 0xA0], [0xE2, 0x80, 0x8B], [0xE2, 0x80, 0xAF],
    ]
    /// The blanks that have a width: a space, a tab, U+00A0 and U+202F.
    private static let wideBlanks: [[UInt8]] = [[0x20], [0x09], [0xC2, 0xA0], [0xE2, 0x80, 0xAF]]
    /// The typographic quotes of word processors, in UTF-8. They are rejected, to avoid guessing
    /// where a text ends.
    private static let lookalikes: [[UInt8]] = [
        [0xE2, 0x80, 0x98], [0xE2, 0x80, 0x99], [0xE2, 0x80, 0x9C], [0xE2, 0x80, 0x9D],
        [0xE2, 0x80, 0x9E],
    ]

    init(_ octets: [UInt8]) {
        self.octets = octets
        isOctal = octets.prefix(Self.headOctets).split { $0 == 0x0A || $0 == 0x0D }
            .contains { $0.starts(with: Self.windowsHead) }
        if octets.starts(with: Self.byteOrderMark) { position = Self.byteOrderMark.count }
    }

    /// The next entry that is not empty; `nil` at the end.
    mutating func next() -> Line? {
        while position < octets.count {
            var entry = Entry(number: number)
            let blank = Self.wideBlanks.first(where: octets[position...].starts(with:)) ?? []
            read(&entry)
            entry.followsNoBreakSpace = blank.count > 1
            entry.isIndented = blank.count > 1 ? Self.lacksOwner(entry.words) : !blank.isEmpty
            if entry.failure != nil || !entry.words.isEmpty { return entry.line }
        }
        return nil
    }

    /// Whether words behind a no-break space lack an owner. Web pages indent with such spaces, but
    /// one may also have strayed before a name. A number counts as a name.
    private static func lacksOwner(_ words: [RecordWord]) -> Bool {
        guard let first = words.first?.text else { return false }
        let isType = { (text: String) in RecordType(mnemonic: text.uppercased()) != nil }
        // A TTL and a class may stand before the type, and data follows it.
        let head = words.dropFirst().dropLast().prefix(3)
        return head.contains { !$0.isQuoted && isType($0.text) } ? first == "IN" : isType(first)
    }

    /// Reads up to the end of an entry; after a failure, up to the end of its line.
    private mutating func read(_ entry: inout Entry) {
        while position < octets.count {
            let octet = octets[position]
            position += 1
            if isLineEnd(octet) {
                number += 1
                if entry.isQuoted {
                    entry.failure =
                        entry.failure ?? "a quoted text must end on the line where it starts"
                }
                entry.close()
                guard entry.depth > 0, entry.failure == nil else { return }
            } else if entry.failure == nil {
                parse(octet, &entry)
            }
        }
        if entry.isQuoted { entry.failure = entry.failure ?? "a quote is missing at the end" }
        if entry.depth > 0 { entry.failure = entry.failure ?? "a parenthesis is not closed" }
        entry.close()
    }

    /// Whether the octet just read ends a line. After a CR, also consumes a following LF.
    private mutating func isLineEnd(_ octet: UInt8) -> Bool {
        guard octet == UInt8(ascii: "\r") else { return octet == UInt8(ascii: "\n") }
        if position < octets.count, octets[position] == UInt8(ascii: "\n") { position += 1 }
        return true
    }

    private mutating func parse(_ octet: UInt8, _ entry: inout Entry) {
        switch octet {
        case UInt8(ascii: "\\"): parseEscape(&entry)
        case UInt8(ascii: "\""): entry.quote()
        case _ where entry.isQuoted: entry.append(octet)
        case UInt8(ascii: " "), UInt8(ascii: "\t"): entry.close()
        case UInt8(ascii: ";"):
            entry.hasComment = true
            entry.isCutShort = entry.isCutShort || entry.isOpen
            entry.close()
            skipComment()
        case UInt8(ascii: "("):
            entry.close()
            entry.depth += 1
        case UInt8(ascii: ")"):
            entry.close()
            entry.depth -= 1
            if entry.depth < 0 { entry.failure = "a parenthesis is closed that was not opened" }
        case Self.endOfFile where position == octets.count || octets[position] == 0x0A: break
        case 0x80...0xFF where stands(one: Self.lookalikes) != nil:
            entry.failure = "a quote is a typographic one; replace it with a straight quote"
        case 0x80...0xFF where stands(one: Self.blanks) != nil:
            position += (stands(one: Self.blanks)?.count ?? 1) - 1
            entry.close()
        default: entry.append(octet)
        }
        if entry.size > Self.lineLimitOctets {
            entry.failure = "an entry is longer than \(Self.lineLimitOctets) bytes"
        }
    }

    /// Returns whichever of these UTF-8 sequences starts at the octet just read, if any.
    private func stands(one characters: [[UInt8]]) -> [UInt8]? {
        characters.first { octets[(position - 1)...].starts(with: $0) }
    }

    /// Adds the escape after a backslash to the current word; the escaped character is never
    /// syntax. Of a decimal escape, only the first digit needs to be consumed here.
    private mutating func parseEscape(_ entry: inout Entry) {
        guard position < octets.count, ![0x0A, 0x0D].contains(octets[position]) else {
            entry.failure = "nothing follows a backslash"
            return
        }
        if isOctal, !entry.isQuoted, let value = octalNumber() {
            position += 3
            let digits = String(value)
            let zeros = String(repeating: "0", count: 3 - digits.count)
            for octet in "\\\(zeros)\(digits)".utf8 { entry.append(octet) }
            return
        }
        let octet = octets[position]
        position += 1
        if (0x20...0x7E).contains(octet) { entry.append(UInt8(ascii: "\\")) }
        entry.append(octet)
    }

    /// The octet that the next three digits stand for, if they are octal.
    private func octalNumber() -> UInt8? {
        let digits = octets[position...].prefix(3)
        guard digits.count == 3, digits.allSatisfy(\.isDigit) else { return nil }
        return UInt8(String(decoding: digits, as: UTF8.self), radix: 8)
    }

    private mutating func skipComment() {
        while position < octets.count, ![0x0A, 0x0D].contains(octets[position]) { position += 1 }
    }
}

extension ZoneLineScanner {
    /// An entry as far as it was read.
    private struct Entry {
        let number: Int
        var isIndented = false
        var followsNoBreakSpace = false
        var hasComment = false
        var isCutShort = false
        /// The number of open parentheses.
        var depth = 0
        var failure: String?
        private(set) var size = 0
        private(set) var words: [RecordWord] = []
        private var names: [String: String] = [:]
        /// Whether a word has begun and not ended yet.
        private(set) var isOpen = false
        private(set) var isQuoted = false
        /// Whether the current quoted word follows the previous word without a space.
        private var isAttached = false
        private var text: [UInt8] = []
        /// The word as it was written, if it has letters that are not ASCII.
        private var letters: [UInt8] = []

        init(number: Int) {
            self.number = number
        }

        var line: Line {
            Line(
                number: number, isIndented: isIndented, followsNoBreakSpace: followsNoBreakSpace,
                words: words, names: names, hasComment: hasComment, isCutShort: isCutShort,
                failure: failure)
        }

        /// Adds an octet to the current word. Tabs and non-ASCII octets become decimal escapes;
        /// other control characters fail the entry.
        mutating func append(_ octet: UInt8) {
            isOpen = true
            if octet > 0x7F, letters.isEmpty { letters = text }
            if octet > 0x7F || !letters.isEmpty { letters.append(octet) }
            switch octet {
            case 0x20...0x7E: text.append(octet)
            case UInt8(ascii: "\t"): text += "\\009".utf8
            case 0x80...0xFF: text += "\\\(octet)".utf8
            default: failure = "byte \(octet) is not text"
            }
            size += 1
        }

        /// A quote ends the word before it, and begins or ends its own.
        mutating func quote() {
            guard !isQuoted else {
                isOpen = true
                close()
                return
            }
            let isNext = isOpen
            close()
            isQuoted = true
            isAttached = isNext
        }

        /// The IDNA form of the current word; `nil` if it is ASCII, quoted, not UTF-8 or not a
        /// valid name.
        private var name: String? {
            guard !letters.isEmpty, !isQuoted,
                let written = String(validating: letters, as: UTF8.self)
            else { return nil }
            return try? InternationalName.ascii(written)
        }

        /// Ends the current word, if any, and adds it to `words`.
        mutating func close() {
            if isOpen {
                let word = RecordWord(
                    String(decoding: text, as: UTF8.self), isQuoted: isQuoted,
                    isAttached: isAttached)
                if let name { names[word.text] = name }
                words.append(word)
            }
            text.removeAll(keepingCapacity: true)
            letters.removeAll()
            isOpen = false
            isQuoted = false
            isAttached = false
        }
    }
}
