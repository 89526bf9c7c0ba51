/// The answer of `POST /v1/web/link`.
package struct LinkAnswer: Codable, Hashable, Sendable {
    /// The page on this host, with a code that works once.
    package let url: String
    /// When the code expires, in seconds since 1970.
    package let expiresAt: UInt64

    package init(url: String, expiresAt: UInt64) {
        self.url = url
        self.expiresAt = expiresAt
    }
}

/// The answer of `POST /v1/web/redeem`.
package struct LinkOwner: Codable, Hashable, Sendable {
    /// The user who made the link.
    package let user: String

    package init(user: String) {
        self.user = user
    }
}
