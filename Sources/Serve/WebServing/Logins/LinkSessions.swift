import Control
import HTTPServer
import OpenSSL
import URLEncoding

/// Issues and verifies the session cookies of one-time login links. A signed cookie holds the user
/// and expiry, so the server keeps no state and its restart logs nobody out.
struct LinkSessions: Sendable {
    /// The lifetime of a session that was started with a login link.
    static let lifeSeconds: UInt64 = 12 * 3_600

    let secret: [UInt8]

    /// The value of the cookie: `END:USER:SIGNATURE`.
    func cookie(for user: String, nowSeconds: UInt64) -> String {
        let text = "\(nowSeconds + Self.lifeSeconds):\(URLText.encoded(user))"
        return "\(text):\(signature(of: text[...]))"
    }

    /// Verifies a session cookie and returns its user; `nil` if the signature is wrong or the
    /// session has expired.
    func user(of cookie: Substring, nowSeconds: UInt64) -> RemoteUser? {
        guard let last = cookie.lastIndex(of: ":") else { return nil }
        let text = cookie[..<last]
        let given = cookie[last...].dropFirst()
        let parts = text.split(separator: ":", maxSplits: 1)
        guard MessageCode.areEqual(Array(given.utf8), Array(signature(of: text).utf8)),
            parts.count == 2, let end = UInt64(parts[0]), nowSeconds < end
        else { return nil }
        return URLText.decoded(parts[1]).map { RemoteUser($0, right: .change) }
    }

    private func signature(of text: Substring) -> String {
        MessageCode.make(over: Array(text.utf8), secret: secret)
            .map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }
}
