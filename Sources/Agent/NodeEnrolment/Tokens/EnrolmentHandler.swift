package import ClusterState
package import ConfigurationFiles
package import GuardedFiles
package import Inventory
import OpenSSL
import Synchronization

/// Issues tokens, and answers nodes' requests about their membership. It can sign certificates only
/// if the agent can read the CA's key: in the data directory of a host that founded a cluster
/// there, or that was given the CA. On hosts that share a directory, only root can sign; there it
/// leaves checked requests to `pipam enroll` and waits for the answer.
package final class EnrolmentHandler: Sendable {
    /// The sender of a request, as its certificate shows.
    package enum Caller: Equatable, Sendable {
        /// The sender presented no certificate.
        case unauthenticated
        /// A member with its role.
        case member(NodeID, Configuration.Cluster.Role)
    }

    private let dataDirectory: String
    private let policy: CertificatePolicy
    private let timing: DirectoryLock.Timing
    private let rootSignatureTimeout: Duration
    private let tokens = Mutex(TokenStore())

    /// Creates the handler for a data directory, without reading any file.
    ///
    /// - Parameter wait: how long to wait for root's signature. This has to be shorter than the
    ///   sender waits, so that it is told that root has to sign.
    package init(
        dataDirectory: String, policy: CertificatePolicy = CertificatePolicy(),
        timing: DirectoryLock.Timing = DirectoryLock.Timing(), wait: Duration = .seconds(10)
    ) {
        self.rootSignatureTimeout = wait
        self.dataDirectory = dataDirectory
        self.policy = policy
        self.timing = timing
    }

    /// Issues a token for a host that joins by way of `addresses`.
    package func issueToken(
        addresses: [MemberAddress], nowSeconds: Int64,
        lifetimeSeconds: UInt64 = JoinToken.lifetimeSeconds, isForWitness: Bool = false,
        invitation: SiteInvitation? = nil
    ) throws(OperationError) -> JoinToken {
        guard let data = try GuardedDirectory(path: dataDirectory),
            let cluster = try ClusterView.read(in: data)?.cluster,
            let credentials = try CredentialFiles.read(in: data),
            let ca = credentials.caCertificates.first(
                where: credentials.certificate.isIssued(by:))
        else {
            throw .refused(
                reason: "this host is not a member of a cluster", remedy: "run pipam enroll")
        }
        // Refuse if neither the agent nor root can sign on this host.
        let signsItself = try data.subdirectory(ClusterDirectory.localFolder) != nil
        let rootSigns = try nodeEnrolledByRoot(in: data) != nil
        guard signsItself || rootSigns || invitation != nil else { throw Self.noCA }
        let seconds = UInt64(max(0, nowSeconds))
        return try tokens.withLock { issued throws(OperationError) in
            try issued.issue(
                cluster: cluster, addresses: addresses,
                ca: ca.fingerprint, nowSeconds: seconds,
                lifetimeSeconds: lifetimeSeconds, isForWitness: isForWitness, invitation: invitation
            )
        }
    }

    /// Checks a site's request, and returns what its token was made for.
    package func invitation(of request: SignedRequest, nowSeconds: UInt64) throws(TokenStore
        .Refusal)
        -> SiteInvitation
    {
        try tokens.withLock { issued throws(TokenStore.Refusal) in
            try issued.invitation(of: request, nowSeconds: nowSeconds)
        }
    }

    /// Uses up a checked request's token, unless it is a trial. The installation with this CA may
    /// use it again, since its command may have been interrupted.
    package func use(_ request: SignedRequest, by authority: String, isTrial: Bool)
        throws(TokenStore.Refusal)
    {
        try tokens.withLock { issued throws(TokenStore.Refusal) in
            try issued.use(request.tokenIdentifier, for: Array(authority.utf8), isTrial: isTrial)
        }
    }

    /// Answers a request. Errors become refusals.
    package func answer(
        _ octets: [UInt8], from caller: Caller, nowSeconds: Int64
    ) async -> EnrolmentAnswer {
        guard let peerRequest = EnrolmentPeerRequest(octets: octets) else {
            return .refused(reason: "the request cannot be read", isTransient: false)
        }
        do {
            switch (peerRequest, caller) {
            case (.admission(let request), _):
                return .granted(try await admit(request, nowSeconds: nowSeconds))
            case (.renewal(let request), .member(let node, _)):
                return .granted(try await renew(request, of: node, nowSeconds: nowSeconds))
            case (.authority, .member(_, .full)):
                return .authority(try exportCA())
            case (.authority, .member(_, .witness)):
                return .refused(reason: "a witness is not given the CA's key", isTransient: false)
            case (.renewal, .unauthenticated), (.authority, .unauthenticated):
                return .refused(reason: "only a member may make this request", isTransient: false)
            }
        } catch let refusal as TokenStore.Refusal {
            return .refused(reason: refusal.rawValue, isTransient: false)
        } catch let error as RootSignaturePending {
            return .refused(reason: error.description, isTransient: true)
        } catch let error as OperationError {
            return .refused(reason: "\(error)", isTransient: error.isTransient)
        } catch {
            return .refused(reason: "the certificate cannot be signed now", isTransient: true)
        }
    }

    // MARK: Signing

    private func admit(
        _ request: AdmissionRequest, nowSeconds: Int64
    ) async throws -> EnrolmentAnswer.Grant {
        let seconds = UInt64(max(0, nowSeconds))
        try tokens.withLock { try $0.admit(request, nowSeconds: seconds) }
        guard let data = try GuardedDirectory(path: dataDirectory) else { throw Self.noCA }
        let newcomer = SigningRequest.JoiningNode(
            replica: request.replica, name: request.name, role: request.role,
            addresses: request.addresses, program: request.programVersion)
        let asked = SigningRequest(request.certificateRequest, newcomer: newcomer)
        if let grant = try await requestRootSignature(asked, for: request.uri.node, in: data) {
            return grant
        }
        try checkIdentityIsUnused(request)
        let own = try NodeIdentity.read(in: data)?.node
        return try await sign(
            request.certificateRequest, name: request.name, nowSeconds: nowSeconds
        ) {
            newcomer.publishedNode(
                as: request.uri.node, $0, in: $1, nowSeconds: nowSeconds, admittedBy: own)
        }
    }

    private func checkIdentityIsUnused(_ request: AdmissionRequest) throws(OperationError) {
        let shared = try caDirectory()
        let (nodes, _) = try PublishedNode.readAll(in: shared)
        for other in nodes {
            let isSame = other.node == request.uri.node
            guard isSame == (other.replica == request.replica),
                !isSame || other.name == request.name
            else {
                throw .refused(
                    reason: "this identity is \(other.name)'s",
                    remedy: "run pipam reset on the host that is to join")
            }
        }
    }

    private func renew(
        _ octets: [UInt8], of node: NodeID, nowSeconds: Int64
    ) async throws -> EnrolmentAnswer.Grant {
        guard let request = try? CertificateRequest(der: octets) else {
            throw OperationError.refused(
                reason: "the request is damaged", remedy: "report this as a bug in pipam")
        }
        guard MemberURI(request.uri)?.node == node else {
            throw OperationError.refused(
                reason: "a member may ask for itself only", remedy: "report this as a bug in pipam")
        }
        guard let data = try GuardedDirectory(path: dataDirectory) else { throw Self.noCA }
        let asked = SigningRequest(request, newcomer: nil)
        if let grant = try await requestRootSignature(asked, for: node, in: data) { return grant }
        return try await sign(request, name: "\(node)", nowSeconds: nowSeconds) { _, _ in nil }
    }

    /// Requests the certificate from root's `pipam enroll`; `nil` on a host where root does not
    /// sign. Throws `RootSignaturePending` if root has not answered in time.
    private func requestRootSignature(
        _ request: SigningRequest, for node: NodeID, in data: GuardedDirectory
    ) async throws -> EnrolmentAnswer.Grant? {
        guard try data.subdirectory(ClusterDirectory.localFolder) == nil,
            let own = try nodeEnrolledByRoot(in: data)
        else { return nil }
        guard
            let grant = try await request.submitAndWait(
                in: data, node: node, wait: rootSignatureTimeout)
        else {
            throw RootSignaturePending(host: own.name)
        }
        return grant
    }

    private func sign(
        _ request: CertificateRequest, name: String, nowSeconds: Int64,
        publish: @Sendable (Certificate, ClusterDocument) -> PublishedNode?
    ) async throws -> EnrolmentAnswer.Grant {
        guard let data = try GuardedDirectory(path: dataDirectory) else { throw Self.noCA }
        let policy = policy
        let lock = DirectoryLock(on: try ClusterDirectory.local(in: data), timing: timing)
        return try await lock.withLock(holder: "the agent") {
            (shared) throws(OperationError) -> EnrolmentAnswer.Grant in
            guard let document = try ClusterDocument.read(in: shared),
                let ca = try CAKeys.read(in: shared, isReplicated: false).ca(document.issuer)
            else { throw Self.noCA }
            guard let uri = MemberURI(request.uri), uri.cluster == document.cluster else {
                throw .refused(
                    reason: "the request is for another cluster",
                    remedy: "report this as a bug in pipam")
            }
            let certificate: Certificate
            do throws(OpenSSLError) {
                // Clocks may differ by months, not more: earlier versions measure age from here.
                certificate = try ca.issue(
                    request, uri: uri.text, name: name,
                    nowSeconds: nowSeconds - policy.nodeCertificateSeconds,
                    notAfterSeconds: nowSeconds + policy.nodeCertificateSeconds)
            } catch {
                throw .cryptography(error)
            }
            try publish(certificate, document)?.write(in: shared)
            return try document.grant(certificate, nodes: PublishedNode.readAll(in: shared).nodes)
        }
    }

    /// Reads the CA with its private key, to send it to another full member.
    private func exportCA() throws(OperationError) -> EnrolmentAnswer.CATransfer {
        let shared = try caDirectory()
        guard let document = try ClusterDocument.read(in: shared),
            let ca = try CAKeys.read(in: shared, isReplicated: false).ca(document.issuer)
        else { throw Self.noCA }
        return EnrolmentAnswer.CATransfer(
            document: document, key: ca.keyPEM,
            nodes: try PublishedNode.readAll(in: shared).nodes)
    }

    private func caDirectory() throws(OperationError) -> GuardedDirectory {
        guard let data = try GuardedDirectory(path: dataDirectory),
            let shared = try data.subdirectory(ClusterDirectory.localFolder)
        else { throw Self.noCA }
        return shared
    }

    /// This host's entry in the directory that hosts share, if `pipam enroll` wrote it as root on
    /// this host.
    private func nodeEnrolledByRoot(in data: GuardedDirectory) throws(OperationError)
        -> PublishedNode?
    {
        guard let own = try NodeIdentity.read(in: data)?.node,
            let entry = try ClusterView.read(in: data)?.nodes.first(where: { $0.node == own })
        else { return nil }
        return entry.admittedBy == nil ? entry : nil
    }

    private static let noCA = OperationError.refused(
        reason: "this host cannot sign: it does not hold the CA's key",
        remedy: "ask the cluster's founder, or a full member that was given it")
}

/// Only root can sign on this host, and has not done so yet.
private struct RootSignaturePending: Error, CustomStringConvertible {
    let host: String

    var description: String {
        "the certificate still has to be signed by root: run pipam enroll as root on \(host)"
    }
}
