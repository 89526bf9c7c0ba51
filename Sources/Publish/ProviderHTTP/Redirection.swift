import HTTPClient

/// An answer that redirects to another URL. Redirections are not followed, since a token must not
/// go where a server points; but they often show what the URL in the settings should be.
struct Redirection {
    /// The URL redirected to, without query; empty if the server does not say.
    let target: String
    /// The base URL with which the same request is not redirected; `nil` if another page is meant,
    /// such as one to log in at.
    let base: String?

    /// Parses a redirect; `nil` if the response is not one.
    ///
    /// - Parameter base: the URL of the settings, without a slash at its end.
    /// - Parameter path: the path of the request below `base`, with a slash at its start.
    init?(_ response: HTTPResponse, from base: String, path: String) {
        guard (300...399).contains(response.status) else { return nil }
        let location = Self.withoutQuery(response.header("Location") ?? "")
        let origin = Self.origin(of: base)
        // A URL without host, or without scheme, is relative to that of the request.
        let target =
            location.hasPrefix("//")
            ? "\(origin.prefix { $0 != "/" })\(location)"
            : location.hasPrefix("/") ? "\(origin)\(location)" : location
        self.target = ServerText.line(target)
        let path = Self.withoutQuery(path)
        let found = target.hasSuffix(path) ? String(target.dropLast(path.count)) : nil
        self.base = found.flatMap { $0.contains("://") && $0 != base ? ServerText.line($0) : nil }
    }

    private static func withoutQuery(_ url: String) -> String {
        String(url.prefix { $0 != "?" && $0 != "#" })
    }

    /// Scheme, host and port.
    private static func origin(of url: String) -> String {
        guard let scheme = url.firstRange(of: "://") else { return url }
        let host = url[scheme.upperBound...].prefix { $0 != "/" }
        return "\(url[..<scheme.upperBound])\(host)"
    }
}
