import Inventory

/// Checks an extended regular expression of POSIX. Where POSIX leaves the meaning open, as for
/// `a**` or `(a|)`, the verdict is BIND's.
struct PatternCheck {
    /// What came last, which decides what may follow.
    private enum Last {
        /// The pattern's start or a "|", which need something after them.
        case branch
        case openGroup
        /// Something that can be repeated.
        case atom
        /// An anchor or a repetition, which cannot be.
        case fixed
    }

    /// Where the reader is in a range between brackets, such as `a-z`.
    private enum RangePlace { case outside, afterHyphen, afterEnd }

    /// The largest count between braces (RE_DUP_MAX).
    private static let repetitionLimit = 255
    private static let classes: Set<String> = [
        "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space",
        "upper", "xdigit",
    ]

    private var rest: ArraySlice<UInt8>
    private var last = Last.branch
    private var groups = 0
    private var openGroups = 0
    /// The latest character between brackets, at which a range would begin.
    private var rangeStart = 0

    /// Returns how many groups the pattern has. Throws its first fault.
    static func groups(in pattern: ArraySlice<UInt8>) throws(RecordFault) -> Int {
        var check = PatternCheck(rest: pattern)
        while let octet = check.rest.popFirst() { try check.read(octet) }
        try require(check.openGroups == 0, "has a ( without its )")
        try require(check.last != .branch, "has an empty pattern or alternative")
        return check.groups
    }

    private static func require(_ condition: Bool, _ predicate: String) throws(RecordFault) {
        guard condition else { throw SubstitutionCheck.fault(predicate) }
    }

    private mutating func read(_ octet: UInt8) throws(RecordFault) {
        switch Unicode.Scalar(octet) {
        case "\\":
            if let escaped = rest.popFirst(), escaped.isDigit, escaped != UInt8(ascii: "0") {
                try SubstitutionCheck.checkReference(escaped, groups: groups)
            }
            last = .atom
        case "[":
            try readBrackets()
            last = .atom
        case "(":
            groups += 1
            openGroups += 1
            last = .openGroup
        case ")":
            try Self.require(openGroups == 0 || last != .branch, "has an empty alternative")
            openGroups = max(0, openGroups - 1)
            last = .atom
        case "|":
            try Self.require(last == .atom || last == .fixed, "has an empty alternative")
            last = .branch
        case "^", "$": last = .fixed
        case "*", "+", "?": try repeatLast(by: octet)
        case "{" where rest.first?.isDigit == true:
            try repeatLast(by: octet)
            try readCounts()
        default: last = .atom
        }
    }

    private mutating func repeatLast(by sign: UInt8) throws(RecordFault) {
        try Self.require(last == .atom, "has a \(Unicode.Scalar(sign)) with nothing to repeat")
        last = .fixed
    }

    /// Reads the rest of `{2}`, `{2,}` or `{2,5}`.
    private mutating func readCounts() throws(RecordFault) {
        let least = count() ?? 0
        let most = skip(",") ? count() ?? least : least
        try Self.require(
            skip("}") && least <= most && most <= Self.repetitionLimit,
            "has braces without a count such as {2,5}, up to \(Self.repetitionLimit)")
    }

    /// Consumes digits; `nil` if there are none. All counts above the limit give the same number.
    private mutating func count() -> Int? {
        let digits = rest.prefix(while: \.isDigit)
        rest = rest.dropFirst(digits.count)
        guard !digits.isEmpty else { return nil }
        return digits.reduce(0) {
            min(10 * $0 + Int($1 - UInt8(ascii: "0")), Self.repetitionLimit + 1)
        }
    }

    /// Consumes this character if it is the next one.
    private mutating func skip(_ character: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest = rest.dropFirst()
        return true
    }

    // MARK: Brackets

    /// Reads the rest of `[a-z_]`. As the first member, "]" and "-" stand for themselves.
    private mutating func readBrackets() throws(RecordFault) {
        _ = skip("^")
        let start = rest.startIndex
        var place = RangePlace.outside
        while let octet = rest.popFirst() {
            let isFirst = rest.startIndex == start + 1
            switch Unicode.Scalar(octet) {
            case "]" where !isFirst: return
            case "-" where !isFirst && place != .afterHyphen:
                try Self.require(place == .outside, "has a - right after a range")
                place = .afterHyphen
            case "[": try readNamedMember(at: &place)
            default:
                try Self.require(
                    place != .afterHyphen || Int(octet) >= rangeStart,
                    "has a range that runs backwards")
                place = place == .afterHyphen ? .afterEnd : .outside
                rangeStart = Int(octet)
            }
        }
        throw SubstitutionCheck.fault("has a [ without its ]")
    }

    /// Reads the rest of `[.a.]`, `[=a=]` or `[:alpha:]`. BIND passes over any other "[".
    private mutating func readNamedMember(at place: inout RangePlace) throws(RecordFault) {
        guard let mark = rest.first, ".=:".utf8.contains(mark) else { return }
        let inner = rest.dropFirst()
        let end = inner.indices.first { inner[$0...].starts(with: [mark, UInt8(ascii: "]")]) }
        guard let end, end > inner.startIndex else {
            throw SubstitutionCheck.fault("has a class that is empty or not closed")
        }
        let name = inner[..<end]
        rest = inner[(end + 2)...]
        if mark == UInt8(ascii: ".") {
            place = place == .afterHyphen ? .afterEnd : .outside
            // No range can begin at a symbol of several characters.
            rangeStart = name.count == 1 ? Int(name[name.startIndex]) : .max
            return
        }
        try Self.require(place != .afterHyphen, "has a range that ends in a class")
        try Self.require(
            mark == UInt8(ascii: "=")
                || Self.classes.contains(String(decoding: name, as: UTF8.self)),
            "has a class that is none such as [:digit:]")
    }
}
