import JSON
import Planning

/// Values for new objects in fields that pipam does not change later, such as a tenant that the
/// rules of a NetBox require.
package struct NetBoxDefaults: Hashable, Sendable {
    /// Fields of NetBox's own, with the kinds of objects that have them.
    private static let models: [String: Set<NetBoxModel>] = [
        "tenant": [.cluster, .machine, .address],
        "description": [.cluster, .machine, .interface, .address],
        "owner": [.cluster, .machine, .interface, .address],
        "role": [.machine], "platform": [.machine], "site": [.machine],
    ]

    private let values: [String: String]

    /// Creates the defaults from the operator's settings.
    ///
    /// - Parameter values: by NetBox's name for a field, or that of a custom field. A value that is
    ///   another object is its slug or name.
    package init(_ values: [String: String] = [:]) {
        self.values = values
    }

    /// Fields of NetBox's own for a new object, as the API accepts them.
    func body(for model: NetBoxModel) -> [String: JSONValue] {
        values.reduce(into: [:]) { body, field in
            guard Self.models[field.key]?.contains(model) ?? false else { return }
            body[field.key] =
                field.key == "description" ? .string(field.value) : Self.object(field)
        }
    }

    /// The default fields of a new object of this kind, as a plan shows them.
    func shown(for model: NetBoxModel) -> [IPAMStep.Field] {
        values.sorted { $0.key < $1.key }.compactMap { name, value in
            Self.models[name]?.contains(model) ?? false ? .init(name, to: value) : nil
        }
    }

    /// Whether `value` equals the configured default for a built-in field of this kind of object.
    func gives(_ value: JSONValue, to field: String, of model: NetBoxModel) -> Bool {
        guard Self.models[field]?.contains(model) ?? false, let given = values[field] else {
            return false
        }
        return [value.text, value["slug"]?.text, value["name"]?.text].contains(given)
    }

    /// A reference to an object, by slug or name. Owners have no slug.
    private static func object(_ field: (key: String, value: String)) -> JSONValue {
        let isSlug = field.value.utf8.allSatisfy {
            (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D || $0 == 0x5F
        }
        return .object([isSlug && field.key != "owner" ? "slug" : "name": .string(field.value)])
    }

    /// A custom field's value by its type; `nil` if the settings do not name it.
    func value(ofCustomField name: String, type: String) -> JSONValue? {
        guard Self.models[name] == nil, let value = values[name] else { return nil }
        return switch type {
        case "integer", "object": Int(value).map(JSONValue.integer) ?? .string(value)
        case "decimal": Double(value).map(JSONValue.real) ?? .string(value)
        case "boolean": JSONValue.flag(value).map(JSONValue.bool) ?? .string(value)
        case "multiselect", "multiobject": .array([.string(value)])
        default: .string(value)
        }
    }
}
