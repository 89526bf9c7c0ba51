/// The operations on keys for dynamic updates.
/// - Group: zones
package enum KeyAPI {
    /// List the keys for dynamic updates, without their secrets.
    /// - ID: listUpdateKeys
    package static let list = ControlOperation<Void, UpdateKeyListAnswer>(
        .get("/v1/keys", reading: .stale, remote: .readOnly))

    /// Make a key for dynamic updates.
    ///
    /// The answer has the secret.
    /// - ID: addUpdateKey
    /// - Example: {name: router, client: kea}
    package static let add = ControlOperation<UpdateKeyRequest, UpdateKeyAnswer>(
        .post("/v1/keys/add", access: .root), defaults: .init(name: ""),
        fields: [name, dryRun, Field("client", \.client, .word).required()] + rights)

    /// Change a key's secret or rights, and remove the records that it may no longer write.
    ///
    /// The answer has the secret.
    /// - ID: setUpdateKey
    /// - Request: UpdateKeySetRequest
    /// - Example: {name: router, zones: [dhcp.example.com]}
    package static let set = ControlOperation<UpdateKeyRequest, UpdateKeyAnswer>(
        .post("/v1/keys/set", access: .root), defaults: .init(name: ""),
        fields: [name, dryRun, Field("client", \.client, .word)] + rights
            + [Field("add", \.adds, .flag), Field("new_secret", \.replacesSecret, .flag)])

    /// Remove a key with its records.
    /// - ID: removeUpdateKey
    /// - Request: UpdateKeyRemoveRequest
    /// - Example: {name: router}
    package static let remove = ControlOperation<UpdateKeyRequest, UpdateKeyAnswer>(
        .post("/v1/keys/remove", access: .root), defaults: .init(name: ""),
        fields: [name, dryRun])

    private static let name = Field<UpdateKeyRequest>("name", \.name, .text(63)).required()
        .checked(by: checkName)
    private static let dryRun = Field<UpdateKeyRequest>("dry_run", \.dryRun, .flag)
    private static let rights: [Field<UpdateKeyRequest>] = [
        Field("zones", \.zones, .texts(256, length: 255)),
        Field("networks", \.networks, .texts(256, length: 64)),
        Field("types", \.types, .texts(32, length: 16)),
    ]

    private static func checkName(_ request: UpdateKeyRequest) throws(ControlError) {
        guard request.name.wholeMatch(of: #/[a-z0-9][a-z0-9\-]*/#) == nil else { return }
        throw .invalid(
            "name is not a valid key name",
            remedy: "use lower-case letters, digits and hyphens, as in router-1")
    }
}

/// The request of `POST /v1/keys/add`, `.../set` and `.../remove`. For what is missing or empty,
/// `add` takes what the client needs, and `set` keeps the key's value unless the client is another.
package struct UpdateKeyRequest: EditRequest, Hashable {
    /// One label, which is also the key's name in signatures.
    /// - Schema: {pattern: '^[a-z0-9][a-z0-9-]*$'}
    package var name: String
    /// The kind of client that gets the key.
    package var client: UpdateClient?
    /// Zones, or names in them, at and below which the key may write.
    package var zones: [String] = []
    /// Networks whose reverse names it may write.
    package var networks: [String] = []
    /// The types of records that it may write.
    package var types: [String] = []
    /// Add the zones, networks and types to those that the key has.
    package var adds = false
    /// Replace the secret, and keep the records. No right may change with it.
    package var replacesSecret = false
    package var dryRun = false

    package init(name: String) { self.name = name }
}
