package import HTTPClient
package import Planning

/// The server of a provider: opens connections to it, and turns failures into `ProviderError`s.
package struct ProviderServer: Sendable {
    /// The name in messages, such as "NetBox".
    let product: String
    private let section: String

    /// Names the server for error messages.
    ///
    /// - Parameter section: the section of the configuration that has its URL, such as
    ///   "ipam.netbox".
    package init(_ product: String, section: String) {
        self.product = product
        self.section = section
    }

    /// Creates an HTTP client without connecting, and returns it with the URL less its trailing
    /// slash. Throws if the URL or TLS trust is unusable.
    package func connect(
        to url: String, trust: HTTPTrust, connections: Int
    ) throws(ProviderError) -> (client: HTTPClient, base: String) {
        guard url.hasPrefix("http://") || url.hasPrefix("https://") else {
            throw ProviderError(
                "\"\(url)\" is not an http:// or https:// URL", remedy: "correct \(section).url")
        }
        var settings = HTTPClient.Settings()
        settings.trust = trust
        settings.maximumConnections = connections
        do {
            return (try HTTPClient(settings), url.hasSuffix("/") ? String(url.dropLast()) : url)
        } catch {
            throw ProviderError(
                "no connection to \(product) can be made: \(error)",
                remedy: "correct the settings of \(section)")
        }
    }

    /// Throws if an answer redirects, with the URL that should be configured if that is known.
    ///
    /// - Parameter base: the URL of the settings, without a slash at its end.
    /// - Parameter path: the request's path below `base`, with a slash at its start.
    package func checkPlace(
        of response: HTTPResponse, from base: String, path: String
    ) throws(ProviderError) {
        guard let redirection = Redirection(response, from: base, path: path) else { return }
        let target = redirection.target.isEmpty ? "another URL" : redirection.target
        throw ProviderError(
            "\(base) redirects to \(target)",
            remedy: redirection.base.map { "set \(section).url to \($0)" }
                ?? "set \(section).url to where \(product) answers, and let requests under /api/ "
                + "pass there without another login")
    }

    /// Parses a response body as JSON. `call` is method and path, for the error's text.
    package func document(
        _ octets: [UInt8], call: String
    ) throws(ProviderError) -> JSONValue {
        do {
            return try JSONValue(parsing: octets)
        } catch {
            throw malformed(call, at: WebPage(octets).map { "\($0) came instead" } ?? "\(error)")
        }
    }

    /// The error for an answer that lacks the documented form. `place` is where in the document.
    package func malformed(_ call: String, at place: String) -> ProviderError {
        ProviderError(
            "\(call): not understood: \(place)",
            remedy: "check that \(section).url points to \(product)")
    }

    /// The error for a request that got no answer.
    package func error(_ error: HTTPError) -> ProviderError {
        switch error {
        case .unreachable, .timedOut, .busy, .broken:
            silence(error)
        case .untrusted(_, let reason, _):
            ProviderError(
                "the certificate of \(product) is not trusted: \(error)",
                remedy: remedy(for: CertificateProblem(reason: reason)))
        case .tooLarge, .invalidRequest:
            ProviderError(
                "the request to \(product) cannot be sent: \(error)", remedy: "check \(section).url"
            )
        case .cancelled:
            ProviderError(.cancelled, reason: "\(error)")
        }
    }

    private func remedy(for problem: CertificateProblem) -> String {
        guard !section.hasPrefix("dns.webhook") else {
            return "add its CA to this host's trust store"
        }
        let both = "\(section).ca_file and \(section).fingerprint must both hold"
        return switch problem {
        case .notPinned: "\(both); if it is the right server, correct or remove the fingerprint"
        case .onlyPinned: "\(both); to trust the fingerprint alone, remove ca_file"
        case .expired, .notYetValid, .otherName, .notTrusted:
            "set \(section).ca_file to its CA, or pin \(section).fingerprint"
        }
    }

    /// The transient error for a server that does not answer.
    private func silence(_ error: HTTPError) -> ProviderError {
        var silence = ProviderError(
            .transient, reason: "\(product) does not answer: \(error)",
            remedy: "check that it runs and that \(section).url points to it")
        silence.cause = "\(product) does not answer: \(error.cause)"
        return silence
    }
}
