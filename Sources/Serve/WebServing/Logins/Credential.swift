import HTTPServer
import OpenSSL
import URLEncoding

/// A ticket or an API token of Proxmox. It lives as long as its request, and goes to Proxmox alone.
struct Credential: Sendable, CustomStringConvertible {
    /// The user that it names; only Proxmox can tell whether that is true.
    let user: String
    let isToken: Bool
    /// The HTTP header that authenticates a request to Proxmox with this credential.
    let header: (name: String, value: String)

    private static let maximumOctets = 4_096
    private static let maximumUserOctets = 128

    /// Reads `PVEAPIToken=user@realm!name=secret`. Prometheus and others cannot write the first
    /// `=`, so a blank and `Bearer` do as well.
    init?(authorization text: String) {
        let schemes = ["PVEAPIToken=", "PVEAPIToken ", "Bearer PVEAPIToken=", "Bearer "]
        guard let scheme = schemes.first(where: text.hasPrefix) else { return nil }
        let token = text.dropFirst(scheme.count)
        // As Proxmox splits it: a user's name may have both characters.
        guard let secret = token.lastIndex(of: "="), let name = token[..<secret].lastIndex(of: "!"),
            !token.contains("%")
        else { return nil }
        self.init(
            user: String(token[..<name]), isToken: true, ("Authorization", "PVEAPIToken=\(token)"))
    }

    /// Reads the value of `PVEAuthCookie`: `PVE:user:time::signature`. `nil` also for half a login,
    /// which still lacks its second factor.
    init?(cookie text: Substring) {
        guard let ticket = URLText.decoded(text),
            case let parts = ticket.split(
                separator: ":", omittingEmptySubsequences: false),
            parts.count == 5, parts[0] == "PVE", !parts[1].hasPrefix("!tfa!"),
            let user = URLText.decoded(parts[1])
        else { return nil }
        self.init(
            user: user, isToken: false,
            ("Cookie", "PVEAuthCookie=\(ticket.replacing("%", with: "%25"))"))
    }

    private init?(user: String, isToken: Bool, _ header: (name: String, value: String)) {
        guard header.value.utf8.count <= Self.maximumOctets,
            header.value.utf8.allSatisfy({ (0x21...0x7E).contains($0) }),
            user.contains("@"), user.utf8.count <= Self.maximumUserOctets,
            user.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control })
        else { return nil }
        self.user = user
        self.isToken = isToken
        self.header = header
    }

    /// The credential's SHA-256, used as a cache key so that the secret itself is not stored.
    var digest: [UInt8] { SHA256Digest.of(Array(header.value.utf8)) }

    var description: String { "the login of \(user)" }
}

extension ServedRequest {
    /// The value of the first cookie with this name.
    func cookie(_ name: String) -> Substring? {
        header("Cookie")?.split(separator: ";").lazy.map { $0.drop { $0 == " " } }
            .first { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1)
    }
}
