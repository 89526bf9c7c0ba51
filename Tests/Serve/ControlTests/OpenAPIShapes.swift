import Documents
import Testing

@testable import Control
@testable import ControlServing

/// The constraints on one field, keyed by their keyword in JSON Schema. Those of nested values have
/// a prefix: `items.maxLength`, `first.type`.
typealias FieldShape = [String: String]

/// The parsed OpenAPI document, which gives the fields of requests as shapes.
struct OpenAPIShapes {
    let root: DocumentNode

    private static let keywords = [
        "type", "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems", "enum",
        "default", "additionalProperties",
    ]

    init() throws {
        root = try YAMLDocument.read(Array(OpenAPIDocument.text.utf8))
    }

    func operation(_ endpoint: ControlEndpoint) throws -> DocumentNode {
        try #require(
            root["paths"]?[endpoint.path]?[endpoint.method.lowercased()], "\(endpoint.path)")
    }

    /// The fields of an operation, keyed by place and name: "query limit".
    func fields(of operation: DocumentNode) throws -> [String: FieldShape] {
        var fields: [String: FieldShape] = [:]
        for parameter in try (operation["parameters"]?.children ?? []).map(resolved) {
            var field = try shape(of: #require(parameter["schema"]))
            field["required"] = parameter["required"]?.written ?? "false"
            fields["\(parameter["in"]?.text ?? "") \(parameter["name"]?.text ?? "")"] = field
        }
        if let body = try jsonBody(of: operation) {
            for (name, field) in try properties(of: body) { fields["body \(name)"] = field }
        }
        return fields
    }

    /// The schema of a request's body; `nil` if it has none in JSON.
    func jsonBody(of operation: DocumentNode) throws -> DocumentNode? {
        try (operation["requestBody"]?["content"]?["application/json"]?["schema"]).map(resolved)
    }

    private func shape(of node: DocumentNode) throws -> FieldShape {
        let schema = try resolved(node)
        var result: FieldShape = [:]
        for keyword in Self.keywords { result[keyword] = schema[keyword]?.written }
        if let items = schema["items"] { result.nest(try shape(of: items), as: "items") }
        for (name, field) in try properties(of: schema) { result.nest(field, as: name) }
        return result
    }

    private func properties(of schema: DocumentNode) throws -> [String: FieldShape] {
        var fields: [String: FieldShape] = [:]
        for property in schema["properties"]?.pairs ?? [] {
            fields[property.key] = try shape(of: property.node)
            fields[property.key]?["required"] = "false"
        }
        for name in schema["required"]?.children ?? [] {
            fields[name.written, default: [:]]["required"] = "true"
        }
        return fields
    }

    /// Follows `$ref`. Keywords beside the reference take precedence.
    private func resolved(_ node: DocumentNode) throws -> DocumentNode {
        guard let reference = node["$ref"]?.text else { return node }
        var target = root
        for key in reference.split(separator: "/").dropFirst() {
            target = try #require(target[String(key)], "\(reference)")
        }
        let own = node.pairs.filter { $0.key != "$ref" }
        return DocumentNode(.table(own + (try resolved(target).pairs)), line: node.line)
    }
}

extension DocumentNode {
    /// The entries of a table; none for other values.
    var pairs: [DocumentEntry] { if case .table(let entries) = value { entries } else { [] } }

    /// The elements of a list; none for other values.
    var children: [DocumentNode] { if case .list(let nodes) = value { nodes } else { [] } }

    /// A scalar as text, or the elements of a list with commas between them.
    var written: String {
        switch value {
        case .string(let text): text
        case .integer(let number): "\(number)"
        case .boolean(let flag): "\(flag)"
        case .list(let nodes): nodes.map(\.written).joined(separator: ", ")
        case .table, .null, .unsupported: kindName
        }
    }
}

extension Route {
    /// The declared fields, keyed by place and name: "query limit".
    var fieldShapes: [String: FieldShape] {
        var fields: [String: FieldShape] = [:]
        for parameter in parameters {
            var field = parameter.rule.shape
            field["required"] = "\(parameter.isRequired)"
            field["default"] = parameter.isRequired ? nil : parameter.defaultValue?.written
            fields["\(parameter.place.rawValue) \(parameter.name)"] = field
        }
        if let reading = endpoint.reading {
            fields["query stale"] = [
                "type": "boolean", "required": "false", "default": "\(reading == .stale)",
            ]
        }
        return fields
    }
}

extension FieldRule {
    fileprivate var shape: FieldShape {
        switch self {
        case .flag: ["type": "boolean"]
        case .number(let range):
            ["type": "integer", "minimum": "\(range.lowerBound)", "maximum": "\(range.upperBound)"]
        case .text(let octets): Self.string(1...octets)
        case .phrase(let octets): Self.string(0...octets)
        case .word(let words): ["type": "string", "enum": words.joined(separator: ", ")]
        case .texts(let count, let length), .names(let count, let length):
            [
                "type": "array", "maxItems": "\(count)", "items.type": "string",
                "items.maxLength": "\(length)",
            ]
        case .name, .domainName: Self.string(1...Self.maximumNameOctets)
        case .typedName: Self.string(0...Self.maximumNameOctets)
        case .recordType: Self.string(1...Self.maximumTypeOctets)
        case .address: Self.string("::".count...Self.maximumAddressOctets)
        case .addressRange: Self.rangeShape
        case .network: Self.string(1...Self.maximumNetworkOctets)
        }
    }

    private static func string(_ lengths: ClosedRange<Int>) -> FieldShape {
        var shape = ["type": "string", "maxLength": "\(lengths.upperBound)"]
        if lengths.lowerBound > 0 { shape["minLength"] = "\(lengths.lowerBound)" }
        return shape
    }

    private static var rangeShape: FieldShape {
        var shape = ["type": "object", "additionalProperties": "false"]
        for end in ["first", "last"] {
            shape.nest(address.shape, as: end)
            shape["\(end).required"] = "true"
        }
        return shape
    }
}

extension FieldValue {
    fileprivate var written: String? {
        switch self {
        case .text(let text): text
        case .number(let number): "\(number)"
        case .flag(let flag): "\(flag)"
        case .texts(let texts): texts.joined(separator: ", ")
        case .object: nil
        }
    }
}

extension FieldShape {
    fileprivate mutating func nest(_ inner: FieldShape, as name: String) {
        for (keyword, value) in inner { self["\(name).\(keyword)"] = value }
    }
}
