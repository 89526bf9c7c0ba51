import URLEncoding

/// One field of a request: its name on the wire, the rule for its values, and the property that
/// holds it.
package struct Field<Request: Sendable>: Sendable {
    /// The key path to a property of the request.
    package typealias Path<Value> = any WritableKeyPath<Request, Value> & Sendable
    /// Throws if fields of a request do not go together.
    package typealias Check = @Sendable (Request) throws(ControlError) -> Void

    package let name: String
    package let rule: FieldRule
    /// Reads the field from a request; `nil` if an optional property is not set.
    package let get: @Sendable (Request) -> FieldValue?
    /// Stores a value that has passed `rule` in a request.
    package let set: @Sendable (inout Request, FieldValue) -> Void
    /// The error for a request without this field; `nil` if the field is optional.
    package private(set) var ifMissing: ControlError?
    /// Runs once this field and those before it are read, whether they were given or not.
    package private(set) var check: Check?

    package var isRequired: Bool { ifMissing != nil }

    init<Value>(_ name: String, _ path: Path<Value>, _ format: FieldFormat<Value>) {
        self.name = name
        rule = format.rule
        get = { format.encode($0[keyPath: path]) }
        set = { if let value = format.decode($1) { $0[keyPath: path] = value } }
    }

    init<Value>(_ name: String, _ path: Path<Value?>, _ format: FieldFormat<Value>) {
        self.name = name
        rule = format.rule
        get = { $0[keyPath: path].map(format.encode) }
        set = { $0[keyPath: path] = format.decode($1) }
    }

    func required(remedy: String = "give it") -> Self {
        required(else: .invalid("\(name) is missing", remedy: remedy))
    }

    func required(else error: ControlError) -> Self {
        var field = self
        field.ifMissing = error
        return field
    }

    func checked(by check: @escaping Check) -> Self {
        var field = self
        field.check = check
        return field
    }
}

/// The part of an HTTP request that carries a field.
package enum FieldPlace: String, CaseIterable, Sendable {
    case path, query, body
}

/// The value of a field on its way between a request and JSON or a URL.
package enum FieldValue: Hashable, Sendable, Encodable {
    case text(String)
    case number(Int128)
    case flag(Bool)
    case texts([String])
    case object([String: FieldValue])

    var text: String? { if case .text(let text) = self { text } else { nil } }

    var urlText: String {
        switch self {
        case .text(let text): URLText.encoded(text)
        case .number(let number): "\(number)"
        case .flag(let flag): "\(flag)"
        case .texts, .object: preconditionFailure("only a body can have lists and objects")
        }
    }

    var json: [UInt8] {
        do { return try JSONText.encode(self) } catch { preconditionFailure("\(error)") }
    }

    /// Writes the plain JSON value, without the name of its case.
    package func encode(to encoder: any Encoder) throws {
        switch self {
        case .text(let text): try text.encode(to: encoder)
        case .number(let number): try number.encode(to: encoder)
        case .flag(let flag): try flag.encode(to: encoder)
        case .texts(let texts): try texts.encode(to: encoder)
        case .object(let members): try members.encode(to: encoder)
        }
    }
}
