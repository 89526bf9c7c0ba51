import ConfigurationFiles
package import GuardedFiles
package import Inventory
package import OpenSSL

/// The tokens that a member has issued. It keeps no secrets, only the keys to check requests, and
/// these only in memory: after a restart no token is valid any more.
package struct TokenStore: Sendable {
    /// Why a request is refused. The sender is told no more than this.
    package enum Refusal: String, Error, Equatable, Sendable {
        /// Never issued, expired, already used, or blocked after wrong HMACs.
        case unknown = "the token is not known here, has expired or was used"
        /// The HMAC is not made with the token's secret.
        case forged = "the request was not made with this token"
        /// The request names another cluster.
        case otherCluster = "the request is for another cluster"
        /// The token is for a site.
        case forSite = "the token is for a site; run pipamctl site join with it"
        /// The token is for a single host.
        case forHost = "the token is for a single host; pipamctl site invite makes one for a site"
        /// The token is for a witness, and the host is none.
        case notWitness = "the token is for a witness; set cluster.role = \"witness\" on that host"
    }

    package static let maximumValidTokens = 16
    /// How many requests with a wrong HMAC invalidate a token.
    package static let maximumFailures = 5

    private struct Entry {
        let cluster: ClusterID
        let hmacKey: [UInt8]
        let expiresSeconds: UInt64
        /// Only a witness may join with it.
        let isForWitness: Bool
        /// Set if a site may join with it.
        let invitation: SiteInvitation?
        var failures = 0
        /// The digest of the one request that it was used for.
        var usedByRequestDigest: [UInt8]?
    }

    private var entries: [[UInt8]: Entry] = [:]

    package init() {}

    /// The number of issued tokens, including used ones until they expire.
    package var count: Int { entries.count }

    /// Issues a token.
    package mutating func issue(
        cluster: ClusterID, addresses: [MemberAddress], ca: CertificateFingerprint,
        nowSeconds: UInt64, lifetimeSeconds: UInt64 = JoinToken.lifetimeSeconds,
        isForWitness: Bool = false, invitation: SiteInvitation? = nil
    ) throws(OperationError) -> JoinToken {
        dropExpired(nowSeconds)
        guard entries.count < Self.maximumValidTokens else {
            throw .refused(
                reason:
                    "\(Self.maximumValidTokens) join tokens are still unused, which is the limit",
                remedy: "use one of them, or wait until some have expired")
        }
        guard (1...MemberAddress.maximumCount).contains(addresses.count) else {
            throw .refused(
                reason: "a token names 1...\(MemberAddress.maximumCount) addresses",
                remedy: "set cluster.advertise")
        }
        let token = JoinToken(
            cluster: cluster, addresses: addresses, ca: ca,
            identifier: RandomOctets.make(JoinToken.identifierOctets),
            expiresSeconds: nowSeconds + lifetimeSeconds,
            secret: RandomOctets.make(JoinToken.secretOctets))
        entries[token.identifier] = Entry(
            cluster: cluster, hmacKey: token.hmacKey, expiresSeconds: token.expiresSeconds,
            isForWitness: isForWitness, invitation: invitation)
        return token
    }

    /// Checks a request, and uses up the token. The same request is accepted again, since an answer
    /// can get lost.
    package mutating func admit(
        _ request: AdmissionRequest, nowSeconds: UInt64
    ) throws(Refusal) {
        let entry = try entry(request.tokenIdentifier, nowSeconds, isSigned: request.hasValidHMAC)
        guard entry.invitation == nil else { throw .forSite }
        guard request.uri.cluster == entry.cluster else { throw .otherCluster }
        guard !entry.isForWitness || request.role == .witness else { throw .notWitness }
        try use(request.tokenIdentifier, for: request.octets)
    }

    /// Checks a site's request, and returns what its token was made for. The token stays valid.
    mutating func invitation(of request: SignedRequest, nowSeconds: UInt64) throws(Refusal)
        -> SiteInvitation
    {
        let entry = try entry(request.tokenIdentifier, nowSeconds, isSigned: request.hasValidHMAC)
        guard let invitation = entry.invitation else { throw .forHost }
        return invitation
    }

    /// Ties a token to whatever these octets identify. Throws if it is tied to something else.
    mutating func use(_ identifier: [UInt8], for user: [UInt8], isTrial: Bool = false)
        throws(Refusal)
    {
        let digest = SHA256Digest.of(user)
        guard let entry = entries[identifier], (entry.usedByRequestDigest ?? digest) == digest
        else {
            throw .unknown
        }
        if !isTrial { entries[identifier]?.usedByRequestDigest = digest }
    }

    /// The entry of a token with whose key a request was signed.
    private mutating func entry(
        _ identifier: [UInt8], _ nowSeconds: UInt64, isSigned: (_ key: [UInt8]) -> Bool
    ) throws(Refusal) -> Entry {
        dropExpired(nowSeconds)
        guard var entry = entries[identifier] else { throw .unknown }
        guard isSigned(entry.hmacKey) else {
            entry.failures += 1
            entries[identifier] = entry.failures < Self.maximumFailures ? entry : nil
            throw .forged
        }
        return entry
    }

    private mutating func dropExpired(_ nowSeconds: UInt64) {
        entries = entries.filter { $0.value.expiresSeconds > nowSeconds }
    }
}
