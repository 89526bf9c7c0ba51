import ClusterState
import ConfigurationFiles
import FoundationEssentials
import GuardedFiles
import Inventory
import OpenSSL

/// `requests/<uuid>.json` in the data directory: a request that root has to sign, since only root
/// can read the CA's key. `pipam enroll` answers it in `answers/<uuid>.json`.
///
/// The agent has checked the token, or that a node renews its own certificate; root cannot. So root
/// never signs for nodes that enrolled themselves, and records who admitted the others.
struct SigningRequest: Equatable, Sendable {
    static let folder = "requests"
    static let answersFolder = "answers"
    /// The limit on pending signing requests: more than ever wait at one time.
    package static let maximumCount = 32

    /// The certificate signing request, in DER form and base 32.
    package let request: String
    /// The data of a new node; `nil` for a renewal.
    let newcomer: JoiningNode?
    package let version: Int

    /// The data that is published of a node that joins with a token.
    struct JoiningNode: Codable, Equatable, Sendable {
        let replica: ReplicaNumber
        let name: String
        let role: Configuration.Cluster.Role
        let addresses: [MemberAddress]
        let program: String

        /// The node's entry in the cluster's directory, once it has its certificate.
        func publishedNode(
            as node: NodeID, _ certificate: Certificate, in document: ClusterDocument,
            nowSeconds: Int64, admittedBy: NodeID?
        ) -> PublishedNode {
            PublishedNode(
                node: node, replica: replica, name: name, role: role, addresses: addresses,
                certificate: certificate.fingerprint, issuer: document.issuer.fingerprint,
                expiresSeconds: certificate.notAfterSeconds,
                authorities: document.authorities.map(\.fingerprint), program: program,
                publishedSeconds: nowSeconds, admittedBy: admittedBy, version: PublishedNode.version
            )
        }
    }

    init(_ request: CertificateRequest, newcomer: JoiningNode?) {
        self.request = Base32.encode(request.der)
        self.newcomer = newcomer
        version = Self.version
    }

    /// The request; `nil` if its proof of the key is not valid.
    var certificateRequest: CertificateRequest? {
        Base32.decode(request).flatMap { try? CertificateRequest(der: $0) }
    }

    /// A hash that distinguishes this request from an earlier one of the same node.
    package var digest: String { Base32.encode(SHA256Digest.of(Array(request.utf8))) }
}

extension SigningRequest: VersionedDocument {
    static let version = 1
    static let maximumOctets = 32_768

    var validationError: String? {
        guard let newcomer else { return nil }
        guard HostLabel(newcomer.name) != nil, newcomer.program.utf8.count <= 64,
            (1...MemberAddress.maximumCount).contains(newcomer.addresses.count)
        else { return "it names no host" }
        return nil
    }
}

/// The answer that `pipam enroll`, run by root, writes for a `SigningRequest`.
struct SigningAnswer: Equatable, Sendable {
    /// The `digest` of the request that this answers.
    package let digest: String
    /// The signed certificate with the cluster's data; `nil` if root refused.
    package let grant: EnrolmentAnswer.Grant?
    package let refusal: String?
    package let version: Int
}

extension SigningAnswer: VersionedDocument {
    static let version = 1
    static let maximumOctets = EnrolmentAnswer.maximumOctets

    var validationError: String? { (grant == nil) == (refusal == nil) ? "neither yes nor no" : nil }
}

// MARK: - The agent's side

extension SigningRequest {
    /// Asks root and waits for the answer, which is one small file and is polled for; `nil` if
    /// there is none in time. The request remains, and its answer is returned to the next call.
    package func submitAndWait(
        in data: GuardedDirectory, node: NodeID, wait: Duration
    ) async throws(OperationError) -> EnrolmentAnswer.Grant? {
        let name = "\(node).json"
        let deadline = ContinuousClock.now + wait
        let requests = try data.makeSubdirectory(Self.folder)
        let answers = try data.makeSubdirectory(Self.answersFolder)
        if let grant = try consumeAnswer(name, answers) { return grant }
        try requests.replace(name, with: octets)
        while ContinuousClock.now < deadline {
            do {
                try await Task.sleep(for: .milliseconds(200))
            } catch {
                throw .refused(reason: "interrupted", remedy: "ask again")
            }
            if let grant = try consumeAnswer(name, answers) { return grant }
        }
        return nil
    }

    private func consumeAnswer(
        _ name: String, _ answers: GuardedDirectory
    ) throws(OperationError) -> EnrolmentAnswer.Grant? {
        let answer = try SigningAnswer.read(name, in: answers, remedy: "remove it")
        guard let answer, answer.digest == digest else { return nil }
        if let grant = answer.grant { return grant }
        try answers.remove(name)
        throw .refused(
            reason: answer.refusal ?? "pipam enroll refused to sign the certificate",
            remedy: "run pipam enroll as root on that host to see why")
    }
}

// MARK: - Root's side

extension EnrolmentExecutor {
    /// Answers the agent's request in the file of that name. Returns what was done in one line.
    package func answer(
        _ name: String, data: GuardedDirectory, shared: GuardedDirectory
    ) throws(OperationError) -> String {
        let requests = try data.makeSubdirectory(SigningRequest.folder)
        let found = try? SigningRequest.read(name, in: requests, remedy: "")
        guard let found, let request = found.certificateRequest, let uri = MemberURI(request.uri),
            name == "\(uri.node).json"
        else {
            try requests.remove(name)
            return "threw away a damaged request of the agent"
        }
        var grant: EnrolmentAnswer.Grant?
        var refusal: String?
        do {
            grant = try sign(found, request, uri, shared)
        } catch {
            guard !error.isTransient else { throw error }
            refusal = "\(error)"
        }
        let answer = SigningAnswer(
            digest: found.digest, grant: grant, refusal: refusal, version: SigningAnswer.version)
        try data.makeSubdirectory(SigningRequest.answersFolder).replace(name, with: answer.octets)
        try requests.remove(name)
        return refusal.map { "refused to sign for \(uri.node): \($0)" }
            ?? "signed for \(uri.node), which this host vouches for"
    }

    private func sign(
        _ asked: SigningRequest, _ request: CertificateRequest, _ uri: MemberURI,
        _ shared: GuardedDirectory
    ) throws(OperationError) -> EnrolmentAnswer.Grant {
        guard let document = state.document, let own = state.identity,
            let ca = state.keys.ca(document.issuer)
        else {
            throw .refused(
                reason: "the CA's key is missing on the host that was asked",
                remedy: "make the token on another host, or restore it from a file backup of "
                    + "the cluster's directory (/etc/pve/priv/pipam on Proxmox, else cluster/ "
                    + "in data_dir)")
        }
        guard uri.cluster == document.cluster else {
            throw .refused(reason: "the request is for another cluster", remedy: "make a new token")
        }
        let known = state.nodes.first { $0.node == uri.node }
        guard known == nil || known?.admittedBy != nil, uri.node != own.node else {
            throw .refused(
                reason: "\(uri.node) gets its certificate from its own pipam enroll",
                remedy: "run pipam enroll on that host")
        }
        let renewing = known.map {
            SigningRequest.JoiningNode(
                replica: $0.replica, name: $0.name, role: $0.role, addresses: $0.addresses,
                program: $0.program)
        }
        guard let host = asked.newcomer ?? renewing, known == nil || known?.replica == host.replica,
            !state.nodes.contains(where: { $0.replica == host.replica && $0.node != uri.node })
        else {
            throw .refused(
                reason: "the host is not a member, or does not match the member with its ID",
                remedy: "join with a new token from pipamctl cluster token")
        }
        let now = self.request.nowSeconds
        let certificate: Certificate
        do {
            certificate = try ca.issue(
                request, uri: uri.text, name: host.name, nowSeconds: now,
                notAfterSeconds: now + self.request.policy.nodeCertificateSeconds)
        } catch {
            throw .cryptography(error)
        }
        let node = host.publishedNode(
            as: uri.node, certificate, in: document, nowSeconds: now, admittedBy: own.node)
        try node.write(in: shared)
        return try document.grant(
            certificate, nodes: state.nodes.filter { $0.node != node.node } + [node])
    }
}
