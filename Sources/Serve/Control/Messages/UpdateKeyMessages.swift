/// The kinds of client that a key for dynamic updates can be made for.
package enum UpdateClient: String, Codable, Hashable, Sendable, CaseIterable {
    case kea, traefik, certbot
    case externalDNS = "external-dns"
    case dnsweaver, pipam, nsupdate
}

/// The request of `POST /v1/keys/add`, `set` and `remove`. `set` leaves what is missing or empty.
package struct UpdateKeyRequest: Codable, Hashable, Sendable {
    /// One label, which is also the key's name in signatures.
    package let name: String
    package var client: UpdateClient?
    /// Zones, or names in them, at and below which the key may write.
    package var zones: [String]?
    /// Networks whose reverse names it may write.
    package var networks: [String]?
    package var types: [String]?

    package init(name: String) { self.name = name }
}

/// A key for dynamic updates, without its secret.
package struct UpdateKeyItem: Codable, Hashable, Sendable {
    package let name: String
    package let client: String
    package let algorithm: String
    package let zones: [String]
    package let networks: [String]
    package let types: [String]
    /// How many record sets it has.
    package let sets: Int

    package init(
        name: String, client: String, algorithm: String, zones: [String], networks: [String],
        types: [String], sets: Int
    ) {
        (self.name, self.client, self.algorithm) = (name, client, algorithm)
        (self.zones, self.networks, self.types, self.sets) = (zones, networks, types, sets)
    }
}

/// The answer of `GET /v1/keys`.
package struct UpdateKeyListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: UInt64
    /// Sorted by name.
    package let keys: [UpdateKeyItem]

    package init(index: UInt64, keys: [UpdateKeyItem]) { (self.index, self.keys) = (index, keys) }
}

/// The answer of `POST /v1/keys/add`, `set` and `remove`.
package struct UpdateKeyAnswer: Codable, Hashable, Sendable {
    package let key: UpdateKeyItem
    /// In base64; missing for a key that was removed.
    package let secret: String?
    /// What its client needs, with the secret; missing likewise.
    package let settings: String?

    package init(key: UpdateKeyItem, secret: String? = nil, settings: String? = nil) {
        (self.key, self.secret, self.settings) = (key, secret, settings)
    }
}

extension ControlCall<UpdateKeyListAnswer> {
    package static var updateKeys: Self { Self(.updateKeys) }
}

extension ControlCall<UpdateKeyAnswer> {
    /// Makes a key.
    package static func addUpdateKey(_ request: UpdateKeyRequest) throws(ControlError) -> Self {
        try Self(.addUpdateKey, sending: request)
    }

    /// Changes a key's rights.
    package static func setUpdateKey(_ request: UpdateKeyRequest) throws(ControlError) -> Self {
        try Self(.setUpdateKey, sending: request)
    }

    /// Removes a key with its records.
    package static func removeUpdateKey(_ name: String) throws(ControlError) -> Self {
        try Self(.removeUpdateKey, sending: UpdateKeyRequest(name: name))
    }
}
