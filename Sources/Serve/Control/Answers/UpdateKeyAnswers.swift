/// The kinds of client that a TSIG key for dynamic updates can be made for.
package enum UpdateClient: String, Codable, Hashable, Sendable, CaseIterable {
    case kea, traefik, certbot
    case externalDNS = "external-dns"
    case dnsweaver, pipam, nsupdate, proxmox
}

/// A key for dynamic updates, without its secret.
package struct UpdateKeyItem: Codable, Hashable, Sendable {
    /// The key's name, also in signatures.
    package let name: String
    /// The kind of client that it is for.
    package let client: String
    /// Its algorithm, `hmac-sha256`.
    package let algorithm: String
    /// Zones, or names in them, at and below which it may write.
    package let zones: [String]
    /// Networks whose reverse names it may write.
    package let networks: [String]
    /// The types of records that it may write.
    package let types: [String]
    /// How many record sets it has.
    package let sets: Int
    /// When an update last succeeded, in seconds since 1970; `nil` if none is known.
    package var lastSuccessAt: UInt64?

    package init(
        name: String, client: String, algorithm: String, zones: [String], networks: [String],
        types: [String], sets: Int
    ) {
        self.name = name
        self.client = client
        self.algorithm = algorithm
        self.zones = zones
        self.networks = networks
        self.types = types
        self.sets = sets
    }
}

/// The answer of `GET /v1/keys`.
package struct UpdateKeyListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Sorted by name.
    package let keys: [UpdateKeyItem]

    package init(index: UInt64, keys: [UpdateKeyItem]) {
        self.index = index
        self.keys = keys
    }
}

/// The answer of `POST /v1/keys/add`, `set` and `remove`.
package struct UpdateKeyAnswer: EditResponse, Codable, Hashable {
    package let key: UpdateKeyItem
    /// The TSIG secret in base64; missing in a dry run, and for a key that was removed.
    package let secret: String?
    /// What its client needs, with the secret; missing in a dry run, and for a key that was
    /// removed.
    package let settings: String?
    package var edit: EditReport?

    package init(key: UpdateKeyItem, secret: String? = nil, settings: String? = nil) {
        self.key = key
        self.secret = secret
        self.settings = settings
    }
}
