import Documents
import Inventory

/// The base URL of an HTTP API: scheme, host, port, and for some servers a path.
package struct BaseURL {
    /// Scheme, host and port.
    package let origin: String
    private var path = ""
    /// The URL, without a slash at its end.
    package var text: String { origin + path }
    /// Whether the scheme is https.
    package let isEncrypted: Bool
    /// Whether the URL points to this host's loopback interface.
    package let isLoopback: Bool

    /// Reads `scheme://host[:port]`. A slash at the end and known paths such as `/api2/json` are
    /// dropped. `nil` for anything else, such as user names and queries.
    package init?(_ text: String) {
        var rest = text[...]
        if rest.asciiLowercased.hasPrefix("https://") {
            isEncrypted = true
            rest = rest.dropFirst(8)
        } else if rest.asciiLowercased.hasPrefix("http://") {
            isEncrypted = false
            rest = rest.dropFirst(7)
        } else {
            return nil
        }
        // The fragment that a browser shows in the address of Proxmox's pages.
        if let page = rest.firstIndex(of: "#"), rest[page...].hasPrefix("#v1:") {
            rest = rest[..<page]
        }
        for ending in ["/", "/api2/json", "/servers/localhost", "/api/v1"]
        where rest.hasSuffix(ending) {
            rest = rest.dropLast(ending.count)
        }
        guard let (host, port) = HostAndPort.split(rest), HostAndPort.isHost(host) else {
            return nil
        }
        let portText = port.map { ":\($0)" } ?? ""
        origin = (isEncrypted ? "https://" : "http://") + host.asciiLowercased + portText
        isLoopback = Self.isLoopback(host)
    }

    /// Reads the URL of a server that may be below a path. The API's own path is dropped.
    package init?(withPath text: String) {
        guard !text.utf8.contains(where: { "?#@ ".utf8.contains($0) }),
            let scheme = text.firstRange(of: "://")
        else { return nil }
        let rest = text[scheme.upperBound...]
        let end = rest.firstIndex(of: "/") ?? rest.endIndex
        self.init(String(text[..<end]))
        var path = text[end...]
        while path.hasSuffix("/") { path = path.dropLast() }
        for ending in ["/servers/localhost", "/api/v1", "/api"] where path.hasSuffix(ending) {
            path = path.dropLast(ending.count)
        }
        self.path = String(path)
    }

    /// Reads a Proxmox host without scheme, perhaps without port: the API uses TLS at 8006.
    package static func ofProxmox(_ text: String) -> BaseURL? {
        guard let (host, port) = HostAndPort.split(text[...]), HostAndPort.isHost(host) else {
            return nil
        }
        return BaseURL("https://\(host):\(port ?? 8006)")
    }

    /// Only "localhost" and loopback addresses count, not other names that begin like them.
    private static func isLoopback(_ host: Substring) -> Bool {
        if host.asciiLowercased == "localhost" || host == "[::1]" { return true }
        guard case .v4(let address) = IPAddress(host) else { return false }
        return address.bits >> 24 == 127
    }

    /// The message for an invalid URL. It quotes the text only if no password can be in it.
    package static func wanted(_ text: String, example: String) -> String {
        let mayHoldSecret = text.utf8.contains { "@?#".utf8.contains($0) }
        let found = mayHoldSecret ? "a URL with a user, query or fragment" : "\"\(text)\""
        return "found \(found), wanted a base URL such as \(example)"
    }
}
