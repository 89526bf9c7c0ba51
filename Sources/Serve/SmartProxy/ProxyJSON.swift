/// JSON for Foreman, with members in a given order.
enum ProxyJSON: Sendable {
    case null
    case bool(Bool)
    case number(String)
    case text(String)
    case list([ProxyJSON])
    case object([(name: String, value: ProxyJSON)])

    /// An object with these members in order, omitting those that are `nil`.
    static func members(_ members: KeyValuePairs<String, ProxyJSON?>) -> Self {
        .object(members.compactMap { name, value in value.map { (name, $0) } })
    }

    static func integer(_ number: some BinaryInteger) -> Self { .number("\(number)") }

    var octets: [UInt8] { Array(encoded.utf8) }

    private var encoded: String {
        switch self {
        case .null: "null"
        case .bool(let flag): flag ? "true" : "false"
        case .number(let digits): digits
        case .text(let text): Self.quoted(text)
        case .list(let values): "[" + values.map(\.encoded).joined(separator: ",") + "]"
        case .object(let members):
            "{"
                + members.map { Self.quoted($0.name) + ":" + $0.value.encoded }
                .joined(separator: ",") + "}"
        }
    }

    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": quoted += "\\\""
            case "\\": quoted += "\\\\"
            case _ where scalar.value < 0x20:
                let digits = String(scalar.value, radix: 16)
                quoted += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            default: quoted.unicodeScalars.append(scalar)
            }
        }
        return quoted + "\""
    }
}
