import GuardedFiles
import OpenSSL

/// Carries out single steps of a plan, under the cluster's lock.
struct EnrolmentExecutor {
    let request: EnrolmentRequest
    let state: EnrolmentState

    /// Carries out a step, and returns a description in one line.
    package func perform(
        _ step: EnrolmentStep, data: GuardedDirectory,
        shared: GuardedDirectory
    ) throws(OperationError) -> String {
        switch step {
        case .createIdentity:
            try NodeIdentity.make(nowSeconds: request.nowSeconds).write(in: data)
        case .forget(let node):
            try shared.makeSubdirectory(PublishedNode.folder).remove(
                PublishedNode.fileName(of: node))
        case .foundCluster:
            try foundCluster(shared)
        case .cleanUpCAKeys:
            try cleanUpCAKeys(shared)
        case .createNextCA:
            try createNextCA(shared)
        case .promoteCA:
            let until = request.nowSeconds + request.policy.nodeCertificateSeconds
            try updateDocument(shared) { $0.promoteNextCA(untilSeconds: until) }
        case .removeRetiredCAs:
            try updateDocument(shared) { $0.dropExpired(nowSeconds: request.nowSeconds) }
        case .writeBundle:
            let bundle = document().bundle
            try shared.replace(EnrolmentState.bundleName, with: Array(bundle.utf8))
        case .recordClusterID:
            var identity = identity()
            try identity.recordCluster(document().cluster, in: data)
        case .copyBundle:
            try CredentialFiles.writeBundle(document().bundle, in: data)
        case .issueCertificate:
            try issueCertificate(data)
        case .publish:
            try publish(shared)
        case .sign(let name):
            return try answer(name, data: data, shared: shared)
        case .shareSites:
            try state.sites?.write(in: shared)
        case .copyView:
            let view = EnrolmentPlan(state, request).view(document())
            try data.replace(ClusterView.fileName, with: view.octets)
        }
        return describe(step)
    }

    /// The description of a step, in one line.
    func describe(_ step: EnrolmentStep) -> String {
        switch step {
        case .createIdentity: "gave this node an identity in \(request.dataDirectory)"
        case .forget(let node): "forgot the node \(node)"
        case .foundCluster: "founded a cluster in \(request.clusterDirectory.path)"
        case .cleanUpCAKeys: "put the CA's key in its place"
        case .createNextCA:
            "made a new CA, which issues certificates once every node trusts it"
        case .promoteCA: "the new CA issues certificates from now on"
        case .removeRetiredCAs: "an old CA is no longer trusted"
        case .writeBundle: "wrote the CA certificates to \(request.clusterDirectory.path)"
        case .recordClusterID: "entered the cluster"
        case .copyBundle: "copied the CA certificates to \(request.dataDirectory)"
        case .issueCertificate(let reason): "issued a certificate for this node: \(reason)"
        case .publish: "published this node as \(request.name)"
        case .sign: "answered a request of the agent for a signature"
        case .shareSites: "wrote the other sites to \(request.clusterDirectory.path)"
        case .copyView: "told the agent about the cluster"
        }
    }

    // MARK: Results of earlier steps

    private func identity() -> NodeIdentity {
        guard let identity = state.identity else {
            preconditionFailure("a plan gives an identity first")
        }
        return identity
    }

    private func document() -> ClusterDocument {
        guard let document = state.document else {
            preconditionFailure("a plan founds a cluster before it goes on")
        }
        return document
    }

    // MARK: The cluster

    /// Creates a new cluster's CA and its `cluster.json`. Writes the key first: a key without a
    /// document is only a leftover, but a document without its key is a cluster that nobody can
    /// join.
    private func foundCluster(_ shared: GuardedDirectory) throws(OperationError) {
        let ca = try newCA()
        try shared.replace(CAKeys.currentName, with: Array(ca.keyPEM.utf8))
        let document: ClusterDocument
        do {
            document = try ClusterDocument.make(
                name: request.clusterName, node: identity().node,
                ca: ca.certificate, nowSeconds: request.nowSeconds)
        } catch {
            throw .cryptography(error)
        }
        try shared.replace(ClusterDocument.fileName, with: document.octets)
    }

    /// Generates a CA. Its certificate is valid from 1970 on, and so are those that it issues here.
    /// So a host whose clock is behind accepts them, even if this host's clock was ahead when they
    /// were made.
    private func newCA() throws(OperationError) -> CertificateAuthority {
        let start = CertificateAuthority.backdatedSeconds
        let days = Int(max(0, request.nowSeconds - start) / 86_400) + request.policy.caDays
        do {
            return try CertificateAuthority.create(
                name: "pipam \(request.clusterName)".asCommonName, validDays: days,
                nowSeconds: start)
        } catch {
            throw .cryptography(error)
        }
    }

    /// Creates the next CA of a rotation, and adds it to `cluster.json`. The key is written first,
    /// so that a crash cannot leave a CA without its key.
    private func createNextCA(_ shared: GuardedDirectory) throws(OperationError) {
        let ca = try newCA()
        try shared.replace(CAKeys.nextName, with: Array(ca.keyPEM.utf8))
        var document = document()
        do { try document.addNextCA(ca.certificate) } catch { throw .cryptography(error) }
        try shared.replace(ClusterDocument.fileName, with: document.octets)
    }

    private func updateDocument(
        _ shared: GuardedDirectory, _ body: (inout ClusterDocument) -> Void
    ) throws(OperationError) {
        var document = document()
        body(&document)
        try shared.replace(ClusterDocument.fileName, with: document.octets)
    }

    /// Moves the key of a new CA into place once that CA issues certificates. A key without a
    /// certificate was left by a crash, and is removed.
    private func cleanUpCAKeys(_ shared: GuardedDirectory) throws(OperationError) {
        if CAKeys.keyMatches(state.keys.next, document().issuer) {
            try shared.rename(CAKeys.nextName, to: CAKeys.currentName)
        } else {
            try shared.remove(CAKeys.nextName)
        }
    }

    // MARK: This node

    /// Generates this node's key and certificate, and stores them in the data directory.
    private func issueCertificate(_ data: GuardedDirectory) throws(OperationError) {
        let document = document()
        let identity = identity()
        guard let ca = state.keys.ca(document.issuer) else {
            throw .damaged(
                path: "\(request.clusterDirectory.path)/\(CAKeys.currentName)",
                reason: "missing, or not the key of the issuing CA",
                remedy: "restore it from a file backup of the cluster's directory "
                    + "(/etc/pve/priv/pipam on Proxmox, else cluster/ in data_dir)")
        }
        let key: PrivateKey
        let certificate: Certificate
        let now = state.plausibleSeconds(request.nowSeconds)
        do {
            key = try PrivateKey.generate()
            certificate = try ca.issue(
                try key.publicKey, uri: identity.uri(in: document.cluster),
                name: request.name.asCommonName,
                nowSeconds: ca.certificate.notBeforeSeconds,
                notAfterSeconds: now + request.policy.nodeCertificateSeconds)
        } catch {
            throw .cryptography(error)
        }
        try CredentialFiles.write(key, certificate, in: data)
    }

    /// Writes this node's entry to the cluster's directory.
    private func publish(_ shared: GuardedDirectory) throws(OperationError) {
        guard let credentials = state.credentials else {
            preconditionFailure("a plan issues a certificate before it publishes it")
        }
        let node = EnrolmentPlan(state, request).publishedNode(
            identity(), credentials, document())
        try node.write(in: shared)
    }
}

extension String {
    /// At most 64 characters (RFC 5280 appendix A.1, ub-common-name).
    fileprivate var asCommonName: String { String(prefix(64)) }
}
