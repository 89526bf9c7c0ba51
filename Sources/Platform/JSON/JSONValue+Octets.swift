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
        case .array(let elements): json.array(elements) { $1.write(to: &$0) }
        case .object(let members):
            json.object(members.sorted { $0.key < $1.key }) { $1.write(to: &$0) }
        }
    }
}
