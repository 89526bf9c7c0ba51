package import ClusterState
import GuardedFiles
package import Inventory
package import OpenSSL

/// `cluster.json`: the cluster's identity, and the CAs that its members trust. Only root of one of
/// the hosts can write to the directory, so its content is trusted.
package struct ClusterDocument: Equatable, Sendable {
    /// What a CA is used for. The first CA of a cluster is `issuing` from its start.
    ///
    ///     next ──> issuing ──> retiring ──> removed
    package enum CAState: String, Codable, Equatable, Sendable {
        /// Trusted; it issues certificates once every node trusts it.
        case next = "coming"
        /// Issues all certificates.
        case issuing
        /// Trusted until the certificates that it issued have expired.
        case retiring = "leaving"
    }

    /// A CA of the cluster.
    package struct CA: Codable, Equatable, Sendable {
        /// The CA's certificate, in PEM form.
        package let certificate: String
        package let fingerprint: CertificateFingerprint
        /// The CA's stage in a rotation.
        package internal(set) var state: CAState
        /// For a retiring CA: when the last of its certificates expires, in seconds since 1970.
        package internal(set) var untilSeconds: Int64?

        /// Whether the CA is retiring, and all its certificates have expired.
        func isRetired(atSeconds now: Int64) -> Bool {
            state == .retiring && untilSeconds.map { $0 < now } ?? false
        }
    }

    /// The most CAs trusted at once: the issuing one, at most one new one, and retiring ones.
    static let maximumCAs = 4
    /// The longest name of a cluster.
    static let maximumNameOctets = 64

    /// The cluster's identity; the name is only for people.
    package private(set) var cluster: ClusterID
    /// The cluster's display name, after which the initial zone is named.
    package let name: String
    /// The node that bootstraps the Raft log. Written before there is a log.
    package internal(set) var bootstrapNode: NodeID
    /// When the cluster was founded, in seconds since 1970.
    package let createdSeconds: Int64
    /// The feature level that the founder's program supported;
    package let firstLevel: UInt32?
    /// The trusted CAs: the issuing one first, then the others, oldest first.
    package private(set) var authorities: [CA]
    package let version: Int
    /// The clusters that the hosts were in before their site joined or left, the latest last.
    private(set) var formerClusters: [ClusterID]?

    /// So many changes of the cluster may a host miss while it is off.
    private static let formerClusterLimit = 16

    /// Lets the hosts go on in another cluster.
    mutating func become(_ other: ClusterID, foundedBy node: NodeID) {
        formerClusters = ((formerClusters ?? []) + [cluster]).suffix(Self.formerClusterLimit)
        cluster = other
        bootstrapNode = node
    }

    /// A new cluster, founded by `node`.
    package static func make(
        name: String, node: NodeID, ca: Certificate, nowSeconds: Int64
    ) throws(OpenSSLError) -> ClusterDocument {
        ClusterDocument(
            cluster: .random(),
            name: String(decoding: name.utf8.prefix(maximumNameOctets), as: UTF8.self),
            bootstrapNode: node, createdSeconds: nowSeconds,
            firstLevel: DerivationRules.latest.level,
            authorities: [try entry(ca, .issuing)], version: version)
    }

    private static func entry(
        _ certificate: Certificate, _ state: CAState
    ) throws(OpenSSLError) -> CA {
        CA(
            certificate: try certificate.pem, fingerprint: certificate.fingerprint, state: state)
    }

    /// The CA that issues certificates.
    package var issuer: CA {
        guard let issuer = authorities.first(where: { $0.state == .issuing }) else {
            preconditionFailure("a document without an issuer is refused when it is read")
        }
        return issuer
    }

    /// The next CA during a rotation, trusted but not issuing yet.
    package var nextCA: CA? { authorities.first { $0.state == .next } }

    /// The certificates of all CAs, in PEM form.
    package var bundle: String { authorities.map(\.certificate).joined() }

    /// Builds the enrolment reply with a node's new certificate, the CA bundle and the node list.
    func grant(_ certificate: Certificate, nodes: [PublishedNode]) throws(OperationError)
        -> EnrolmentAnswer.Grant
    {
        let pem: String
        do { pem = try certificate.pem } catch { throw .cryptography(error) }
        return .init(
            cluster: cluster, name: name, bootstrapNode: bootstrapNode, certificate: pem,
            bundle: bundle, nodes: nodes)
    }
}

// MARK: - CA rotation

extension ClusterDocument {
    /// Adds a second CA, which is trusted from now on.
    mutating func addNextCA(_ certificate: Certificate) throws(OpenSSLError) {
        precondition(nextCA == nil, "two new CAs would be added at the same time")
        authorities.append(try Self.entry(certificate, .next))
    }

    /// Makes the next CA the issuing one. `untilSeconds` is when the last certificate of the
    /// former one will have expired.
    package mutating func promoteNextCA(untilSeconds: Int64) {
        guard let nextCA else { preconditionFailure("there is no new CA") }
        for index in authorities.indices where authorities[index].state == .issuing {
            authorities[index].state = .retiring
            authorities[index].untilSeconds = untilSeconds
        }
        for index in authorities.indices
        where authorities[index].fingerprint == nextCA.fingerprint {
            authorities[index].state = .issuing
        }
        authorities.sort { $0.state == .issuing && $1.state != .issuing }
    }

    /// Removes retiring CAs whose certificates have all expired.
    mutating func dropExpired(nowSeconds: Int64) {
        authorities.removeAll { $0.isRetired(atSeconds: nowSeconds) }
    }
}

extension ClusterDocument: VersionedDocument {
    static let version = 1
    static let maximumOctets = 32_768
    /// The document's file name in the cluster's directory.
    package static let fileName = "cluster.json"
    static let remedy =
        "restore it from a backup of that directory (pipamctl backup does not hold it); "
        + "to start a new pipam cluster instead, stop the agents on all hosts, run pipam reset "
        + "--alone here, and pipam reset on the others"

    static func read(in shared: GuardedDirectory) throws(OperationError) -> ClusterDocument? {
        try read(fileName, in: shared, remedy: remedy)
    }

    enum CodingKeys: String, CodingKey {
        case version, cluster, name, bootstrapNode, firstLevel, authorities, formerClusters
        case createdSeconds = "created"
    }

    var validationError: String? {
        let states = authorities.map(\.state)
        guard states.filter({ $0 == .issuing }).count == 1, states.first == .issuing,
            states.filter({ $0 == .next }).count <= 1,
            states.count <= Self.maximumCAs
        else { return "it must list exactly one issuing CA, and at most one new CA" }
        for ca in authorities {
            guard let certificate = try? Certificate(pem: ca.certificate),
                certificate.fingerprint == ca.fingerprint
            else { return "the certificate of \(ca.fingerprint) is damaged" }
        }
        return nil
    }
}

extension ClusterID {
    /// The id of a new cluster.
    package static func random() -> ClusterID {
        ClusterID(high: .random(in: .min ... .max), low: .random(in: .min ... .max))
    }
}
