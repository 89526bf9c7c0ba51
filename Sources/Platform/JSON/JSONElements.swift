/// Finds the elements of one long array in a document, so that they can be parsed one at a time: a
/// tree of all values takes ten times the memory of the text.
package enum JSONElements {
    /// The octets of each element of the array called `name` in the document, which is an object.
    /// The elements are not parsed here: the document is valid only if each of them is. Everything
    /// around the array is parsed with jansson.
    ///
    /// `nil` if the array cannot be found by its octets alone, since the member is missing, is not
    /// an array, occurs twice or has an escaped name: then the whole document has to be parsed.
    ///
    /// The document may be nested as deep as `JSONValue` allows. Its limit of values holds for the
    /// number of elements, and for each one when it is parsed: together they may have more, since
    /// no tree of all of them is made. Offsets in errors about what is around the array count the
    /// document without the elements.
    package static func ranges(
        of name: String, in octets: [UInt8]
    ) throws(JSONError) -> [Range<Int>]? {
        try JSONBounds.check(octets, maximumValues: .max)
        var scan = Scan(name: Array(name.utf8))
        try scan.walk(octets)
        guard let array = scan.found, !scan.isDoubtful else { return nil }
        let frame = Array(octets[..<array.lowerBound]) + octets[array.upperBound...]
        // Of a name that occurs twice, the last value counts.
        guard try JSONValue(parsing: frame)[name] == .array([]) else { return nil }
        // White space alone between the brackets is an empty array, not an element.
        if scan.ranges.count == 1, octets[scan.ranges[0]].allSatisfy(isSpace) { return [] }
        return scan.ranges
    }

    private static func isSpace(_ octet: UInt8) -> Bool {
        octet == 0x20 || octet == 0x09 || octet == 0x0A || octet == 0x0D
    }

    /// Locates the named array and its elements by punctuation and quotes alone. It does not
    /// validate them; that happens when they are parsed.
    private struct Scan {
        let name: [UInt8]
        /// What is between the array's brackets.
        var found: Range<Int>?
        var ranges: [Range<Int>] = []
        /// Whether the result is unreliable, so that the whole document has to be parsed.
        var isDoubtful = false

        private var depth = 0
        /// Where the content of the array begins; `nil` outside of it.
        private var begin: Int?
        private var elementBegin = 0
        /// The last string directly in the document's object, and whether a colon followed.
        private var string = 0..<0
        private var isAtValue = false

        init(name: [UInt8]) {
            self.name = name
        }

        mutating func walk(_ octets: [UInt8]) throws(JSONError) {
            var position = 0
            while position < octets.count {
                switch octets[position] {
                case UInt8(ascii: "\""):
                    let start = position + 1
                    position = JSONBounds.end(ofString: start, in: octets)
                    if depth == 1 { string = start..<max(start, position - 1) }
                    continue
                case UInt8(ascii: "["), UInt8(ascii: "{"):
                    open(octets, at: position)
                case UInt8(ascii: "]"), UInt8(ascii: "}"):
                    close(octets[position], at: position)
                case UInt8(ascii: ","):
                    if depth == 2, begin != nil {
                        // This element and the one behind the comma are still to come.
                        guard ranges.count + 2 <= JSONValue.maximumValues else {
                            throw JSONError(
                                reason: "more than \(JSONValue.maximumValues) elements",
                                offset: position)
                        }
                        ranges.append(elementBegin..<position)
                        elementBegin = position + 1
                    }
                    if depth == 1 { isAtValue = false }
                case UInt8(ascii: ":"):
                    if depth == 1 { isAtValue = true }
                    // A name with escapes may be the one that we look for.
                    if depth == 1, octets[string].contains(UInt8(ascii: "\\")) { isDoubtful = true }
                default: break
                }
                position += 1
            }
            if begin != nil { isDoubtful = true }
        }

        private mutating func open(_ octets: [UInt8], at position: Int) {
            if depth == 1, isAtValue, octets[string].elementsEqual(name) {
                if octets[position] == UInt8(ascii: "{") || found != nil { isDoubtful = true }
                begin = position + 1
                elementBegin = position + 1
            }
            depth += 1
        }

        private mutating func close(_ octet: UInt8, at position: Int) {
            depth -= 1
            guard depth == 1, let begin else { return }
            if octet != UInt8(ascii: "]") { isDoubtful = true }
            ranges.append(elementBegin..<position)
            found = begin..<position
            self.begin = nil
        }
    }
}
