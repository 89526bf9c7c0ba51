extension JSONValue {
    /// The value as a document (RFC 8259), members sorted by name, so that equal values make equal
    /// documents.
    package var octets: [UInt8] {
        var json = JSONWriter()
        write(to: &json)
        return json.octets
    }

    private func write(to json: inout JSONWriter) {
        switch self {
        case .null: json.raw("null")
        case .bool(let flag): json.raw(flag ? "true" : "false")
        case .integer(let number): json.number(number)
        // JSON has no form for infinity and NaN.
        case .real(let number) where !number.isFinite: json.raw("null")
        case .real(let number): json.number(number)
        case .string(let text): json.string(text)
        case .array(let elements):
            json.raw("[")
            for (place, element) in elements.enumerated() {
                if place > 0 { json.raw(",") }
                element.write(to: &json)
            }
            json.raw("]")
        case .object(let members):
            json.raw("{")
            for (place, member) in members.sorted(by: { $0.key < $1.key }).enumerated() {
                if place > 0 { json.raw(",") }
                json.string(member.key)
                json.raw(":")
                member.value.write(to: &json)
            }
            json.raw("}")
        }
    }
}
