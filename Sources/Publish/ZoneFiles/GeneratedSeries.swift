import Records

/// The records of a $GENERATE, as BIND has it: `$GENERATE 1-9/2 host$ A 192.0.2.$`. A "$" is the
/// number, `${10,3,x}` the number plus ten in three hexadecimal digits; "$$" is a "$".
struct GeneratedSeries {
    /// The numbers in their order.
    let numbers: StrideThrough<Int>
    let count: Int
    private let words: [RecordWord]

    /// The most records of one series.
    static let countLimit = 65_536
    private static let widthLimit = 63

    /// Throws if it is no series, or too long.
    init(_ words: [RecordWord]) throws(ZoneTextError) {
        guard words.count >= 4, let range = Self.range(words[0].text) else {
            throw ZoneTextError(
                "$GENERATE needs numbers and a record, such as 1-9 host$ A 192.0.2.$")
        }
        count = (range.last - range.first) / range.step + 1
        guard count <= Self.countLimit else {
            throw ZoneTextError("$GENERATE makes more than \(Self.countLimit) records")
        }
        numbers = stride(from: range.first, through: range.last, by: range.step)
        // Quoted text is split into words once more, as BIND does.
        self.words = words.dropFirst().flatMap { word in
            guard word.isQuoted else { return [word] }
            let unescaped = Self.line(of: word.text.replacing(#"\""#, with: "\""))
            // A quote without a partner stays a character of the text.
            return (unescaped?.failure == nil ? unescaped : Self.line(of: word.text))?.words ?? []
        }
    }

    private static func line(of text: String) -> ZoneLineScanner.Line? {
        var scanner = ZoneLineScanner(Array(text.utf8))
        return scanner.next()
    }

    private static func range(_ text: String) -> (first: Int, last: Int, step: Int)? {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        let ends = parts[0].split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count == 2, parts.count <= 2, let first: UInt32 = WrittenNumber.decimal(ends[0]),
            let last: UInt32 = WrittenNumber.decimal(ends[1]), first <= last, last <= Int32.max
        else { return nil }
        let step: UInt32? = parts.count == 1 ? 1 : WrittenNumber.decimal(parts[1])
        guard let step, step > 0 else { return nil }
        return (Int(first), Int(last), Int(step))
    }

    /// The record for one number, its owner first.
    func words(for number: Int) throws(ZoneTextError) -> [RecordWord] {
        try words.map { word throws(ZoneTextError) in
            let text = try Self.text(word.text, number)
            return RecordWord(text, isQuoted: word.isQuoted, isAttached: word.isAttached)
        }
    }

    /// Substitutes the number for each `$` and `${offset,width,base}` in a word.
    private static func text(_ text: String, _ number: Int) throws(ZoneTextError) -> String {
        var rest = text[...]
        var made = ""
        while let character = rest.popFirst() {
            if character == "\\" {
                made.append(character)
                if let next = rest.popFirst() { made.append(next) }
            } else if character != "$" {
                made.append(character)
            } else if rest.first == "$" {
                made.append(rest.removeFirst())
            } else if rest.first == "{", let end = rest.firstIndex(of: "}") {
                let form = rest[rest.index(after: rest.startIndex)..<end]
                if let offset = Int32(form.prefix { $0 != "," }), number + Int(offset) < 0 {
                    throw ZoneTextError(
                        "${\(form)} makes \(number + Int(offset)) of \(number), and only numbers "
                            + "from 0 on can be written")
                }
                guard let digits = digits(of: number, form) else {
                    throw ZoneTextError("${\(form)} is not such as ${0,3,d}")
                }
                rest = rest[rest.index(after: end)...]
                // Nibbles of an even width end with a dot, which only a further label needs.
                let isLabelNext = rest.first.map { $0 != "." } ?? false
                made += digits.last == "." && !isLabelNext ? String(digits.dropLast()) : digits
            } else {
                made += String(number)
            }
        }
        return made
    }

    /// The number in the form of `offset[,width[,base]]`; the sum must not be negative.
    private static func digits(of number: Int, _ form: Substring) -> String? {
        let parts = form.split(separator: ",", omittingEmptySubsequences: false)
        let width = parts.count > 1 ? Int(parts[1]) : 0
        guard parts.count <= 3, let offset = Int32(parts[0]), let width,
            (0...widthLimit).contains(width)
        else { return nil }
        let value = number + Int(offset)
        let digits: String
        switch parts.count > 2 ? parts[2] : "d" {
        case "d": digits = String(value)
        case "o": digits = String(value, radix: 8)
        case "x": digits = String(value, radix: 16)
        case "X": digits = String(value, radix: 16, uppercase: true)
        case "n": return nibbles(String(value, radix: 16), width)
        case "N": return nibbles(String(value, radix: 16, uppercase: true), width)
        default: return nil
        }
        return String(repeating: "0", count: max(0, width - digits.count)) + digits
    }

    /// Digits from the last to the first with dots between them, as in names below ip6.arpa; the
    /// width counts the dots.
    private static func nibbles(_ digits: String, _ width: Int) -> String {
        let count = max(digits.count, (width + 1) / 2)
        let filled = String(repeating: "0", count: count - digits.count) + digits
        let text = filled.reversed().map(String.init).joined(separator: ".")
        return text.count < width ? text + "." : text
    }
}
