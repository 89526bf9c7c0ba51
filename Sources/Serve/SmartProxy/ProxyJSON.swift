import JSON

/// JSON for Foreman, with members in a given order.
enum ProxyJSON: Sendable {
    case null
    case bool(Bool)
    case integer(Int)
    case real(Double)
    case text(String)
    case list([ProxyJSON])
    case object([(name: String, value: ProxyJSON)])

    /// An object with these members in order, omitting those that are `nil`.
    static func members(_ members: KeyValuePairs<String, ProxyJSON?>) -> Self {
        .object(members.compactMap { name, value in value.map { (name, $0) } })
    }

    var octets: [UInt8] {
        var json = JSONWriter()
        write(to: &json)
        return json.octets
    }

    private func write(to json: inout JSONWriter) {
        switch self {
        case .null: json.raw("null")
        case .bool(let flag): json.raw(flag ? "true" : "false")
        case .integer(let number): json.number(number)
        case .real(let number): json.number(number)
        case .text(let text): json.string(text)
        case .list(let values): json.array(values) { $1.write(to: &$0) }
        case .object(let members): json.object(members) { $1.write(to: &$0) }
        }
    }
}
