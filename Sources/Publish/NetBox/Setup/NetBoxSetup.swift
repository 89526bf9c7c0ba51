import ForeignInventory
import HTTPClient
package import Inventory
import JSON
package import Planning

/// Checks and prepares what NetBox needs before guests can be synced: two custom fields, and a
/// token with the permissions that pipam needs.
package struct NetBoxSetup: Sendable {
    /// A custom field that NetBox lacks, or that lacks some kinds of objects.
    package struct MissingField: Hashable, Sendable {
        /// The custom field's name at NetBox.
        package let name: String
        /// A description of what the custom field holds.
        package let meaning: String
        fileprivate let type: String
        /// Its id, if it exists but lacks kinds of objects.
        fileprivate let id: Int?
        fileprivate let models: Set<String>
    }

    /// The kinds of objects that bear marks.
    private static let marked: [NetBoxModel] = [.cluster, .machine, .interface, .address]

    /// The permissions that the agent's token needs: all of these, and no others.
    package static let permissions: [(model: NetBoxModel, actions: [String])] = [
        (.machine, ["view", "add", "change", "delete"]),
        (.interface, ["view", "add", "change", "delete"]),
        (.macAddress, ["view", "add", "change", "delete"]),
        (.address, ["view", "add", "change", "delete"]),
        (.cluster, ["view", "add", "change"]),
        (.clusterType, ["view", "add"]),
        (.tag, ["view", "add"]),
        (.prefix, ["view"]), (.addressRange, ["view"]), (.vrf, ["view"]), (.vlan, ["view"]),
        (.vlanGroup, ["view"]),
        (.service, ["view"]), (.customField, ["view"]),
    ]

    private let client: NetBoxClient

    /// Sets up the HTTP client. Throws if the URL or TLS trust is unusable.
    ///
    /// - Parameter token: the token to use; `nil` for that of the settings.
    package init(_ settings: NetBoxSettings, token: Secret? = nil) throws(ProviderError) {
        var settings = settings
        settings.token = token ?? settings.token
        client = try NetBoxClient(settings)
    }

    /// The custom fields that have to be created or extended. Reads only.
    package func missingFields() async throws(ProviderError) -> [MissingField] {
        let known = try await client.list(.customField, fields: "id,name,object_types")
        let wanted = Set(Self.marked.map(\.rawValue))
        let fields = [
            (GuestMark.field, "text", "whose an object is: cluster, VMID and incarnation"),
            (GuestMark.writtenField, "json", "what pipam wrote, to tell it from people's changes"),
        ]
        return fields.compactMap { name, type, meaning in
            let found = known.first { $0["name"]?.text == name }
            let models = Set((found?["object_types"]?.elements ?? []).compactMap(\.text))
            guard !models.isSuperset(of: wanted) else { return nil }
            return MissingField(
                name: name, meaning: meaning, type: type, id: found?["id"]?.integer,
                models: models.union(wanted))
        }
    }

    /// Whether the token may create custom fields. Nothing is written.
    package func mayMakeFields() async throws(ProviderError) -> Bool {
        try await client.probe(.customField, "add").status != 403
    }

    /// Throws unless the token has all of `permissions`. Nothing is written.
    package func checkPermissions() async throws(ProviderError) {
        let missing = try await missingPermissions()
        guard !missing.isEmpty else { return }
        let writes = Self.permissions.flatMap(\.actions).count { $0 != "view" }
        guard missing.count(where: { !$0.contains(".view_") }) < writes else {
            throw ProviderError(
                "the token may not write anything at NetBox",
                remedy: "turn on \"write enabled\" for it; if that is on, give its user the "
                    + "permissions \(missing.joined(separator: ", "))")
        }
        throw ProviderError(
            "the token lacks permissions at NetBox",
            remedy: "give its user \(missing.joined(separator: ", "))")
    }

    /// Creates a custom field, or extends it to more kinds of objects.
    package func make(_ field: MissingField) async throws(ProviderError) {
        let models = JSONValue.array(field.models.sorted().map(JSONValue.string))
        var body: [String: JSONValue] = ["object_types": models]
        if field.id == nil {
            body["name"] = .string(field.name)
            body["type"] = .string(field.type)
            body["group_name"] = .string("pipam")
            body["description"] = .string(field.meaning)
            body["filter_logic"] = .string("exact")
            // People see the mark; what pipam wrote is hidden from them.
            body["ui_visible"] = .string(field.type == "json" ? "hidden" : "if-set")
            body["ui_editable"] = .string(field.type == "json" ? "hidden" : "yes")
        }
        let path = NetBoxModel.customField.path + (field.id.map { "\($0)/" } ?? "")
        let response = try await client.send(
            field.id == nil ? .post : .patch, path, body: .object(body))
        guard response.isSuccess else {
            throw ProviderError(
                response, to: "\(field.id == nil ? "POST" : "PATCH") \(path)",
                needing: NetBoxModel.customField.permission(to: field.id == nil ? "add" : "change"),
                token: client.token)
        }
    }

    /// The permissions that the token lacks, by NetBox's names. Nothing is written.
    package func missingPermissions() async throws(ProviderError) -> [String] {
        var missing: [String] = []
        for (model, actions) in Self.permissions {
            for action in actions {
                let response = try await client.probe(model, action)
                switch response.status {
                case 401, 403:
                    guard case .lacksPermission = NetBoxLogin(response) else {
                        throw ProviderError(
                            response, to: "GET \(model.path)",
                            needing: model.permission(to: action), token: client.token)
                    }
                    missing.append(model.permission(to: action))
                case 500...:
                    throw ProviderError(
                        response, to: model.path, needing: model.permission(to: action),
                        token: client.token)
                default: break
                }
            }
        }
        return missing
    }
}
