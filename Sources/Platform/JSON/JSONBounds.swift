extension JSONValue {
    /// The deepest nesting that is read.
    package static let maximumDepth = 64
    /// The most values that are read from one document; an empty array or object counts twice.
    package static let maximumValues = 3_000_000
}

/// Limits on a document that jansson may read.
///
/// jansson nests 2,048 deep and has no limit on the number of values: at 235 octets for an empty
/// object, 32 MiB of "{},{},..." would become 2.4 GiB. So the values are counted first.
enum JSONBounds {
    /// Counts one value for the document, one for each opening bracket and one for each comma.
    /// Invalid JSON is left to jansson, which stops at the first mistake.
    static func check(
        _ octets: [UInt8], maximumValues: Int = JSONValue.maximumValues
    ) throws(JSONError) {
        var depth = 0
        var values = 1
        var position = 0
        while position < octets.count {
            switch octets[position] {
            case UInt8(ascii: "\""):
                position = end(ofString: position + 1, in: octets)
                continue
            case UInt8(ascii: "\\"): position += 1
            case UInt8(ascii: "["), UInt8(ascii: "{"):
                depth += 1
                values += 1
            case UInt8(ascii: "]"), UInt8(ascii: "}"): depth -= 1
            case UInt8(ascii: ","): values += 1
            default: break
            }
            guard depth <= JSONValue.maximumDepth else {
                throw JSONError(
                    reason: "nested more than \(JSONValue.maximumDepth) deep", offset: position)
            }
            guard values <= maximumValues else {
                throw JSONError(reason: "more than \(maximumValues) values", offset: position)
            }
            position += 1
        }
    }
    /// The offset after the string whose text begins at `start`; the end of the document if the
    /// string does not end.
    static func end(ofString start: Int, in octets: [UInt8]) -> Int {
        var position = start
        while position < octets.count {
            let octet = octets[position]
            if octet == UInt8(ascii: "\"") { return position + 1 }
            position += octet == UInt8(ascii: "\\") ? 2 : 1
        }
        return octets.count
    }
}
