import Control
import HTTPServer
import JSON
import TerminalText
import URLEncoding

/// The unchecked fields of a request's path, query and body.
struct RequestFields: Sendable {
    private var values: [FieldPlace: [String: JSONValue]]
    /// The body, if it is a file.
    private var upload: [UInt8] = []

    /// Throws if the query or the body cannot be parsed. An empty body has no fields.
    init(
        path: [String: String], query: Substring, body: [UInt8], for route: Route
    ) throws(ControlError) {
        values = [.path: path.mapValues(JSONValue.string), .query: try Self.fields(inQuery: query)]
        if route.uploadLimit != nil {
            upload = body
        } else if route.endpoint.kind == .action, !body.isEmpty {
            values[.body] = try Self.fields(inBody: body)
        }
    }

    /// Reads the declared fields. Refuses all others, which are probably misspelt.
    func request<Request, Answer>(
        of operation: ControlOperation<Request, Answer>
    ) throws(ControlError) -> Request {
        var rest = self
        var request = operation.defaults
        for field in operation.fields {
            if let value = try rest.remove(field.name, field.rule, from: operation.place(of: field))
            {
                field.set(&request, value)
            } else if let error = field.ifMissing {
                throw error
            }
            try field.check?(request)
        }
        for place in FieldPlace.allCases {
            try Self.refuse(unknown: rest.values[place] ?? [:], in: place.rawValue)
        }
        if let file = operation.upload {
            guard !upload.isEmpty else { throw file.ifEmpty }
            request[keyPath: file.content] = upload
        }
        return request
    }

    /// Removes a field, and returns its checked value; `nil` if it was not given.
    mutating func remove(
        _ name: String, _ rule: FieldRule, from place: FieldPlace
    ) throws(ControlError) -> FieldValue? {
        guard let value = values[place]?.removeValue(forKey: name) else { return nil }
        return try GivenField(name: name, value: value, isInURL: place != .body).checked(by: rule)
    }

    static func refuse(unknown fields: [String: JSONValue], in place: String) throws(ControlError) {
        guard let name = fields.keys.min() else { return }
        throw .invalid(
            "\(quoted(name)) is not a known field of the \(place)", remedy: "leave it out")
    }

    private static func fields(inQuery query: Substring) throws(ControlError) -> [String: JSONValue]
    {
        guard let fields = URLText.fields(of: query) else {
            throw .invalid("the query is not percent-encoded UTF-8", remedy: "encode it (RFC 3986)")
        }
        var values: [String: JSONValue] = [:]
        for (name, value) in fields {
            guard values.updateValue(.string(value), forKey: name) == nil else {
                throw .invalid("\(quoted(name)) is given twice", remedy: "give it once")
            }
        }
        return values
    }

    private static func fields(inBody body: [UInt8]) throws(ControlError) -> [String: JSONValue] {
        let value: JSONValue
        do {
            value = try JSONValue(parsing: body)
        } catch {
            throw .invalid("the body is not JSON: \(error)", remedy: "send a JSON object")
        }
        guard let members = value.members else {
            throw .invalid("the body is not a JSON object", remedy: "send a JSON object")
        }
        return members
    }

    /// The name of an unknown field, shortened and safe to print.
    private static func quoted(_ name: String) -> String { String(name.prefix(64)).printable }
}
