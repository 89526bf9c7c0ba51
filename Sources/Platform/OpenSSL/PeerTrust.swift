/// Which servers are trusted. A server is accepted if its certificate is one of the pinned ones, or
/// if its chain leads to a trusted CA and its names include the host that we connect to.
package struct PeerTrust: Hashable, Sendable {
    /// A file with CAs in PEM form, such as a copy of Proxmox's pve-root-ca.pem.
    package var caFile: String?
    /// Whether the CAs that the operating system trusts are trusted too.
    package var includesSystemRoots: Bool
    /// Certificates accepted whatever their names, dates and issuer say.
    package var pinned: Set<CertificateFingerprint>
    /// Every certificate is accepted. For test setups only: anybody on the way to the server can
    /// then read the token.
    package var acceptsAnyPeer: Bool
    /// A certificate has to be pinned and have a trusted chain, instead of either.
    package var needsBoth = false

    package init(
        caFile: String? = nil, includesSystemRoots: Bool = true,
        pinned: Set<CertificateFingerprint> = [], acceptsAnyPeer: Bool = false
    ) {
        self.caFile = caFile
        self.includesSystemRoots = includesSystemRoots
        self.pinned = pinned
        self.acceptsAnyPeer = acceptsAnyPeer
    }
}

/// Why a server was not accepted.
package struct PeerRefusal: Hashable, Sendable {
    /// The reason if a pin and a chain are needed, and the certificate is not pinned.
    package static let notPinned = "its certificate is not the pinned one"
    /// How the reason ends if both are needed, and only the pin holds.
    package static let despitePin = ", although its certificate is the pinned one"

    /// What is wrong with the chain or the names, in OpenSSL's words.
    package let reason: String
    /// The certificate that the server showed, so that an operator can compare and pin it; `nil`
    /// when it showed none.
    package let fingerprint: CertificateFingerprint?
}
