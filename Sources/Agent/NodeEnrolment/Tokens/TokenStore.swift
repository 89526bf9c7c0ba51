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
        isForWitness: Bool = false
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
            isForWitness: isForWitness)
        return token
    }

    /// Checks a request, and uses up the token. The same request is accepted again, since an answer
    /// can get lost.
    package mutating func admit(
        _ request: AdmissionRequest, nowSeconds: UInt64
    ) throws(Refusal) {
        dropExpired(nowSeconds)
        guard var entry = entries[request.tokenIdentifier] else { throw .unknown }
        guard request.hasValidHMAC(key: entry.hmacKey) else {
            entry.failures += 1
            entries[request.tokenIdentifier] =
                entry.failures < Self.maximumFailures ? entry : nil
            throw .forged
        }
        guard request.uri.cluster == entry.cluster else { throw .otherCluster }
        guard !entry.isForWitness || request.role == .witness else { throw .notWitness }
        let digest = SHA256Digest.of(request.octets)
        guard entry.usedByRequestDigest == nil || entry.usedByRequestDigest == digest else {
            throw .unknown
        }
        entry.usedByRequestDigest = digest
        entries[request.tokenIdentifier] = entry
    }

    private mutating func dropExpired(_ nowSeconds: UInt64) {
        entries = entries.filter { $0.value.expiresSeconds > nowSeconds }
    }
}
