package import ConfigurationFiles
package import GuardedFiles
package import Inventory
import OpenSSL

/// Joining a cluster with a token, on the new host, and renewing its certificate later.
package struct TokenEnrolment: Sendable {
    /// A request to a member, and the data that its answer is checked against.
    package struct Pending: Sendable {
        package let identity: NodeIdentity
        /// The request to send; it may be sent again until there is an answer.
        package let peerRequest: [UInt8]
        let uri: MemberURI
        let key: PrivateKey
    }

    private let data: GuardedDirectory

    /// Opens the data directory, and creates it if it does not exist.
    package init(dataDirectory: String) throws(OperationError) {
        data = try DataDirectory.open(dataDirectory)
    }

    /// Prepares to join. Throws if this host belongs to a cluster already.
    package func begin(
        token: JoinToken, name: String, role: Configuration.Cluster.Role,
        addresses: [MemberAddress], nowSeconds: Int64
    ) throws(OperationError) -> Pending {
        guard token.expiresSeconds > UInt64(max(0, nowSeconds)) else {
            throw .refused(
                reason: "the token has expired, or the clock of this host is wrong",
                remedy: "check the clock, and make a new one with pipamctl cluster token")
        }
        guard try data.subdirectory(ClusterDirectory.localFolder) == nil else {
            throw .refused(
                reason: "this host has founded a cluster of its own in \(data.path)",
                remedy: "set cluster.directory = \"\", and run pipam reset")
        }
        let identity = try NodeIdentity.loadOrCreate(in: data, nowSeconds: nowSeconds)
        if let cluster = identity.cluster, cluster != token.cluster {
            throw NodeIdentity.wrongClusterError(cluster, token.cluster, data.path)
        }
        let key = try Self.newKey()
        let request = try AdmissionRequest(
            token: token, identity: identity, key: key, name: name, role: role,
            addresses: addresses)
        return Pending(
            identity: identity, peerRequest: EnrolmentPeerRequest.admission(request).octets,
            uri: request.uri, key: key)
    }

    /// Prepares to renew the certificate, with a new key; `nil` before two thirds of its time are
    /// over.
    package func beginRenewal(nowSeconds: Int64) throws(OperationError) -> Pending? {
        guard let identity = try NodeIdentity.read(in: data), let cluster = identity.cluster,
            let credentials = try CredentialFiles.read(in: data),
            CertificatePolicy().needsRenewal(
                credentials.certificate,
                issuedBy: credentials.caCertificates.first(
                    where: credentials.certificate.isIssued(by:)),
                nowSeconds: nowSeconds)
        else { return nil }
        let key = try Self.newKey()
        let uri = MemberURI(cluster: cluster, node: identity.node)
        do {
            let request = try CertificateRequest(key: key, uri: uri.text)
            return Pending(
                identity: identity,
                peerRequest: EnrolmentPeerRequest.renewal(request: request.der).octets, uri: uri,
                key: key
            )
        } catch {
            throw .cryptography(error)
        }
    }

    /// Checks a member's answer, and stores the certificate and the cluster's data. Throws a
    /// refusal as it was given. After an error, nothing that counts has changed.
    package func finish(
        _ pending: Pending, answer octets: [UInt8], nowSeconds: Int64
    ) throws(OperationError) -> NodeIdentity {
        let grant: EnrolmentAnswer.Grant
        switch EnrolmentAnswer(octets: octets) {
        case .granted(let found):
            grant = found
        case .refused(let reason, let isTransient):
            throw isTransient
                ? .unwritable(path: "the member that was asked", reason: reason)
                : .refused(reason: reason, remedy: "make a new token with pipamctl cluster token")
        case .authority, nil:
            throw .refused(
                reason: "the member's answer cannot be read",
                remedy: "use the same version of pipam on both hosts")
        }
        let certificate = try check(grant, for: pending, nowSeconds: nowSeconds)
        try CredentialFiles.writeBundle(grant.bundle, in: data)
        try CredentialFiles.write(pending.key, certificate, in: data)
        let view = ClusterView(
            cluster: grant.cluster, name: grant.name, bootstrapNode: grant.bootstrapNode,
            nodes: grant.nodes)
        try data.replace(ClusterView.fileName, with: view.octets)
        // Read again: the agent may have counted a start meanwhile.
        var identity = try NodeIdentity.read(in: data) ?? pending.identity
        try identity.recordCluster(grant.cluster, in: data)
        return identity
    }

    /// Checks and stores the answer to the join request in `open`. Since a token is good for one
    /// request, a request that was granted stays there until its certificate is stored. After an
    /// error, such as a wrong clock, it can be sent again.
    package func finish(
        _ pending: Pending, answer octets: [UInt8], nowSeconds: Int64,
        closing open: inout (token: String, pending: Pending)?
    ) throws(OperationError) {
        let asked = open
        open = nil
        do throws(OperationError) {
            _ = try finish(pending, answer: octets, nowSeconds: nowSeconds)
        } catch {
            if case .granted = EnrolmentAnswer(octets: octets) { open = asked }
            throw error
        }
    }

    /// Stores the CA that a full member was given, so that this host can sign too.
    package func storeCA(_ octets: [UInt8]) throws(OperationError) {
        guard case .authority(let handover) = EnrolmentAnswer(octets: octets),
            handover.document.validationError == nil,
            let identity = try NodeIdentity.read(in: data),
            identity.cluster == handover.document.cluster,
            let key = try? PrivateKey(pem: handover.key),
            CAKeys.keyMatches(handover.key, handover.document.issuer)
        else {
            throw .refused(
                reason: "the member sent a CA that is not this cluster's",
                remedy: "report this as a bug in pipam")
        }
        let shared = try data.makeSubdirectory(ClusterDirectory.localFolder)
        try shared.replace(CAKeys.currentName, with: Array(key.pem.utf8))
        try shared.replace(
            EnrolmentState.bundleName, with: Array(handover.document.bundle.utf8))
        let folder = try shared.makeSubdirectory(PublishedNode.folder)
        for node in handover.nodes where node.validationError == nil {
            try folder.replace(PublishedNode.fileName(of: node.node), with: node.octets)
        }
        // The document comes last: without it, the other files do not count.
        try shared.replace(ClusterDocument.fileName, with: handover.document.octets)
    }

    private func check(
        _ grant: EnrolmentAnswer.Grant, for pending: Pending, nowSeconds: Int64
    ) throws(OperationError) -> Certificate {
        guard grant.cluster == pending.uri.cluster,
            let certificate = try? Certificate(pem: grant.certificate),
            let caCertificates = try? Certificate.chain(pem: grant.bundle),
            let publicKey = try? pending.key.publicKey, certificate.publicKey == publicKey,
            certificate.uris == [pending.uri.text],
            caCertificates.contains(where: certificate.isIssued),
            grant.nodes.allSatisfy({ $0.validationError == nil })
        else {
            throw .refused(
                reason: "the member's answer is not for this node",
                remedy: "report this as a bug in pipam")
        }
        guard certificate.notBeforeSeconds <= nowSeconds, nowSeconds < certificate.notAfterSeconds
        else {
            throw .refused(
                reason: "the clock of this host or of the member is wrong: the certificate that "
                    + "was given is not valid at this host's time",
                remedy: "set it (timedatectl), then try the same again")
        }
        return certificate
    }

    private static func newKey() throws(OperationError) -> PrivateKey {
        do { return try PrivateKey.generate() } catch { throw .cryptography(error) }
    }
}
