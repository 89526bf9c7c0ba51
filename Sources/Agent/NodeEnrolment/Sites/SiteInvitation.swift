package import Inventory
import OpenSSL

/// What a token for a site was made for.
package struct SiteInvitation: Equatable, Sendable {
    /// The name that the site gets.
    package let site: SiteID
    /// The name that home has, or gets with it.
    package let home: SiteID

    package init(_ site: SiteID, beside home: SiteID) {
        self.site = site
        self.home = home
    }
}

/// A request that proves that its sender has a token. The sender has shown no certificate, so
/// nothing reads the content before the HMAC was checked.
package struct SignedRequest: Sendable {
    let tokenIdentifier: [UInt8]
    private let hmac: [UInt8]
    package let content: [UInt8]

    private static let hmacOctets = 32

    /// Signs the content with the token's key.
    package init(_ content: [UInt8], token: JoinToken) {
        tokenIdentifier = token.identifier
        hmac = MessageCode.make(over: Self.covered(content), secret: token.hmacKey)
        self.content = content
    }

    /// Reads a received request; `nil` if it is too short.
    package init?(octets: [UInt8]) {
        let start = JoinToken.identifierOctets + Self.hmacOctets
        guard octets.count >= start else { return nil }
        tokenIdentifier = Array(octets[..<JoinToken.identifierOctets])
        hmac = Array(octets[JoinToken.identifierOctets..<start])
        content = Array(octets[start...])
    }

    /// The request in wire format.
    package var octets: [UInt8] { tokenIdentifier + hmac + content }

    func hasValidHMAC(key: [UInt8]) -> Bool {
        MessageCode.isValid(hmac, over: Self.covered(content), secret: key)
    }

    /// The prefix keeps a host's request from passing for a site's.
    private static func covered(_ content: [UInt8]) -> [UInt8] { Array("site ".utf8) + content }
}
