import OpenSSL

/// Which servers are trusted. A server is accepted if its certificate is one of the pinned ones, or
/// if its chain leads to a trusted CA and its names include the host of the URL.
package struct HTTPTrust: Hashable, Sendable {
    /// The path of a file with CAs in PEM form.
    package var caFile: String?
    /// Whether the CAs that the operating system trusts are trusted too.
    package var includesSystemRoots: Bool
    /// SHA-256 fingerprints of certificates that are accepted whatever their names, dates and
    /// issuer say: `AA:BB:...` or 64 hexadecimal digits.
    package var fingerprints: [String]
    /// Every certificate is accepted. For test setups only: anybody on the way to the server can
    /// then read the token.
    package var acceptsAnyServer: Bool
    /// A certificate has to be pinned and have a trusted chain, instead of either.
    package var needsBoth: Bool

    /// Makes a trust policy: by default the system's CAs and nothing else.
    package init(
        caFile: String? = nil, includesSystemRoots: Bool = true,
        fingerprints: [String] = [], acceptsAnyServer: Bool = false, needsBoth: Bool = false
    ) {
        self.caFile = caFile
        self.includesSystemRoots = includesSystemRoots
        self.fingerprints = fingerprints
        self.acceptsAnyServer = acceptsAnyServer
        self.needsBoth = needsBoth
    }

    /// Reads the CA file and the fingerprints.
    func verifier() throws(HTTPError) -> PeerVerifier {
        var pinned: Set<CertificateFingerprint> = []
        for text in fingerprints {
            guard let fingerprint = CertificateFingerprint(text) else {
                throw .invalidRequest(
                    "every request",
                    reason: "\"\(text)\" is not a SHA-256 fingerprint (AA:BB:... of 32 bytes)")
            }
            pinned.insert(fingerprint)
        }
        var trust = PeerTrust(
            caFile: caFile, includesSystemRoots: includesSystemRoots,
            pinned: pinned, acceptsAnyPeer: acceptsAnyServer)
        trust.needsBoth = needsBoth
        do {
            return try PeerVerifier(trust)
        } catch {
            throw .invalidRequest("every request", reason: "\(error)")
        }
    }
}
