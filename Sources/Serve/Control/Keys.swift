/// The operations on keys for dynamic updates.
package enum KeyAPI {
    /// The keys, without their secrets.
    package static let list = ControlOperation<Void, UpdateKeyListAnswer>(
        .get("/v1/keys", reading: .stale, remote: .readOnly))

    /// Make a key. The answer has its secret.
    package static let add = ControlOperation<UpdateKeyRequest, UpdateKeyAnswer>(
        .post("/v1/keys/add", access: .root), defaults: .init(name: ""),
        fields: [name, dryRun, Field("client", \.client, .word).required()] + rights)

    /// Change a key's rights, or replace its secret. The answer has its secret.
    package static let set = ControlOperation<UpdateKeyRequest, UpdateKeyAnswer>(
        .post("/v1/keys/set", access: .root), defaults: .init(name: ""),
        fields: [name, dryRun, Field("client", \.client, .word)] + rights
            + [Field("add", \.adds, .flag), Field("new_secret", \.replacesSecret, .flag)])

    /// Remove a key with its records.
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

/// The request of `POST /v1/keys/add`, `.../set` and `.../remove`. `set` keeps the key's present
/// value for each field that is `nil` or empty.
package struct UpdateKeyRequest: EditRequest, Hashable {
    /// One label, which is also the key's name in signatures.
    package var name: String
    package var client: UpdateClient?
    /// Zones, or names in them, at and below which the key may write.
    package var zones: [String] = []
    /// Networks whose reverse names it may write.
    package var networks: [String] = []
    package var types: [String] = []
    /// Whether the lists are added to the key's, instead of replacing them.
    package var adds = false
    package var replacesSecret = false
    package var dryRun = false

    package init(name: String) { self.name = name }
}
