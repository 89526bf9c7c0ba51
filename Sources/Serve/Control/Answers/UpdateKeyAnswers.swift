/// The kinds of client that a TSIG key for dynamic updates can be made for.
package enum UpdateClient: String, Codable, Hashable, Sendable, CaseIterable {
    case kea, traefik, certbot
    case externalDNS = "external-dns"
    case dnsweaver, pipam, nsupdate, proxmox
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
    /// When an update last succeeded, in seconds since 1970; `nil` if none is known.
    package var lastSuccessAt: UInt64?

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
package struct UpdateKeyAnswer: EditResponse, Codable, Hashable {
    package let key: UpdateKeyItem
    /// The TSIG secret in base64; missing for a key that was removed.
    package let secret: String?
    /// The client's configuration, including the secret; missing for a key that was removed.
    package let settings: String?
    package var edit: EditReport?

    package init(key: UpdateKeyItem, secret: String? = nil, settings: String? = nil) {
        (self.key, self.secret, self.settings) = (key, secret, settings)
    }
}
