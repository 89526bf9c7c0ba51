package import HTTPClient
package import JSON
package import Planning

/// The server of a provider: turns its failures into `ProviderError`s.
package struct ProviderServer: Sendable {
    /// The name in messages, such as "NetBox".
    let product: String
    let section: String
    /// What else to check if it hangs up on a request.
    private let hangUpAdvice: String?

    /// Names the server for error messages.
    ///
    /// - Parameter section: the section of the configuration that has its URL, such as
    ///   "ipam.netbox".
    package init(_ product: String, section: String, hangUpAdvice: String? = nil) {
        self.product = product
        self.section = section
        self.hangUpAdvice = hangUpAdvice
    }

    /// The error for an answer that redirects, with the URL that should be configured if that is
    /// known.
    ///
    /// - Parameter base: the URL of the settings, without a slash at its end.
    func error(_ redirection: Redirection, from base: String) -> ProviderError {
        let target = redirection.target.isEmpty ? "another URL" : redirection.target
        return ProviderError(
            "\(base) redirects to \(target)",
            remedy: redirection.base.map { "set \(section).url to \($0)" }
                ?? "set \(section).url to where \(product) answers, and let requests under /api/ "
                + "pass there without another login")
    }

    /// What the operator can do about an answer with status 429 or 500 and above. A web page comes
    /// from a proxy in front of the server.
    package func remedy(forFailure response: HTTPResponse) -> String {
        switch response.status {
        case 429: "let the server in front of \(product) accept more requests from pipam"
        case 502...503 where WebPage(response) != nil:
            "check that \(product) runs: what answers is a proxy in front of it"
        case 504: "let the proxy in front of \(product) wait longer for it, such as 120 seconds"
        default: "see the server's log"
        }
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
    func error(_ error: HTTPError) -> ProviderError {
        switch error {
        // These texts are libcurl's.
        case .broken(_, let reason, _) where reason.contains("wrong version number"):
            ProviderError(
                "\(product) speaks no TLS there: \(error.problem)",
                remedy: "write http:// in \(section).url, or point it to the proxy with TLS")
        case .broken(_, let reason, _) where reason.contains("HTTP/0.9"):
            ProviderError(
                "\(product) speaks no plain HTTP there: \(error.problem)",
                remedy: "write https:// in \(section).url, if that port has TLS; else correct the "
                    + "port")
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
        if case .broken = error, let hangUpAdvice {
            return ProviderError(
                .transient, reason: "\(product) does not answer: \(error.problem)",
                remedy: "check that it runs, \(hangUpAdvice), and that \(section).url has the "
                    + "right one of http:// and https://")
        }
        var silence = ProviderError(
            .transient, reason: "\(product) does not answer: \(error)",
            remedy: "check that it runs and that \(section).url points to it")
        silence.cause = "\(product) does not answer: \(error.cause)"
        return silence
    }
}
