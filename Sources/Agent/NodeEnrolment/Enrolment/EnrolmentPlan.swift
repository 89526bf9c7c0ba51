import Inventory
import ClusterState
import Control
import GuardedFiles
import OpenSSL

/// One step of enrolment. Both directories are valid after each step, so the next run can continue
/// after a crash.
enum EnrolmentStep: Equatable {
    case createIdentity
    case forget(NodeID)
    case foundCluster
    /// Moves a promoted CA's key into place, or removes a next key that has no certificate.
    case cleanUpCAKeys
    /// Creates the next CA of a rotation, which is trusted but does not issue yet.
    case createNextCA
    case promoteCA
    case removeRetiredCAs
    /// Writes the CA certificates to the cluster's directory.
    case writeBundle
    case recordClusterID
    /// Copies the CA certificates to this node's data directory.
    case copyBundle
    case issueCertificate(reason: String)
    /// Writes this node's entry to the cluster's directory.
    case publish
    /// Answers the agent's certificate signing request in the file of this name.
    case sign(String)
    /// Writes what the agent knows of other sites to the cluster's directory.
    case shareSites
    /// Writes the agent's `ClusterView` to the data directory.
    case copyView
}

/// Decides which enrolment steps are due, from the files read, the request and the time alone.
struct EnrolmentPlan {
    private let state: EnrolmentState
    private let request: EnrolmentRequest

    init(_ state: EnrolmentState, _ request: EnrolmentRequest) {
        self.state = state
        self.request = request
    }

    /// The steps that are due now, in order; empty if none is. Only the first one is done, then
    /// everything is read again.
    package func steps() throws(OperationError) -> [EnrolmentStep] {
        try checkMayFoundCluster()
        var steps: [EnrolmentStep] = []
        if state.identity == nil { steps.append(.createIdentity) }
        guard let document = state.document else {
            return steps + [
                .foundCluster, .writeBundle, .recordClusterID, .copyBundle,
                .issueCertificate(reason: "there was none"), .publish, .copyView,
            ]
        }
        try checkIdentity(document)
        if let forgotten = request.nodeToForget,
            state.nodes.contains(where: { $0.node == forgotten })
        {
            steps.append(.forget(forgotten))
        }
        steps += removedNodes.map(EnrolmentStep.forget)
        let changes = try caSteps(document)
        steps += changes
        if state.sharedBundle != document.bundle || !changes.isEmpty {
            steps.append(.writeBundle)
        }
        if state.identity?.cluster == nil { steps.append(.recordClusterID) }
        if state.localBundle != document.bundle || !changes.isEmpty { steps.append(.copyBundle) }
        if let reason = reasonForNewCertificate(document) {
            steps.append(.issueCertificate(reason: reason))
        }
        if !steps.isEmpty || !isPublished(document) { steps.append(.publish) }
        steps += state.signingRequestFiles.map(EnrolmentStep.sign)
        if state.sites != state.sharedSites { steps.append(.shareSites) }
        if !steps.isEmpty || state.view != view(document) { steps.append(.copyView) }
        return steps
    }

    /// The enrolled nodes that the cluster has removed, and whose host is this one or has left
    /// Proxmox. Any other may have been recovered meanwhile, and have the log.
    private var removedNodes: [NodeID] {
        state.nodes.filter { node in
            state.formerMembers.contains(node.node) && node.node != state.identity?.node
                && (node.name == request.name || request.hosts?.lacks(node.name) == true)
        }.map(\.node)
    }

    // MARK: Refusals

    /// Throws if `cluster.json` is missing but no new cluster may be founded: there are traces of
    /// an old one, or the request needs an existing one.
    private func checkMayFoundCluster() throws(OperationError) {
        guard state.document == nil else { return }
        let path = "\(request.clusterDirectory.path)/\(ClusterDocument.fileName)"
        if let cluster = state.identity?.cluster {
            throw .damaged(
                path: path, reason: "missing, and this node belongs to the cluster \(cluster)",
                remedy: ClusterDocument.remedy)
        }
        guard state.nodes.isEmpty, state.problems.isEmpty, state.sharedBundle == nil else {
            throw .damaged(
                path: path, reason: "missing, and there are traces of a cluster beside it",
                remedy: ClusterDocument.remedy)
        }
        guard !request.rotatesCA, request.nodeToForget == nil else {
            throw .refused(
                reason: "there is no cluster yet", remedy: "run pipam enroll without options first")
        }
    }

    /// Refuses a copied data directory, which would give two hosts one identity. A node whose
    /// replica number has changed is no copy: a recovery gave it a new one.
    private func checkIdentity(_ document: ClusterDocument) throws(OperationError) {
        guard let identity = state.identity else { return }
        if let own = identity.cluster, own != document.cluster {
            throw NodeIdentity.wrongClusterError(own, document.cluster, request.dataDirectory)
        }
        // Whoever forgets the former name says that this is no copy. A lone host has no other one
        // where that could be done.
        let isRenamed =
            request.nodeToForget == identity.node
            && state.nodes.contains { $0.node == identity.node && $0.name != request.name }
        for other in state.nodes where !isRenamed || other.node != identity.node {
            let isSelf = other.node == identity.node
            guard isSelf ? other.name == request.name : other.replica != identity.replica else {
                throw .refused(
                    reason: "the host \(other.name) is enrolled as \(other.node) with the number "
                        + "\(other.replica), which \(request.dataDirectory) of \(request.name) "
                        + "claims as well",
                    remedy: "if the data directory was copied, run pipam reset on the copy; "
                        + "if the host was renamed, run pipam enroll --forget \(other.node)")
            }
        }
        if request.nodeToForget == identity.node, !isRenamed {
            throw .refused(
                reason: "\(identity.node) is this node itself",
                remedy: "run it on another host, or have this one leave the cluster")
        }
    }

    // MARK: CAs

    private func caSteps(
        _ document: ClusterDocument
    ) throws(OperationError) -> [EnrolmentStep] {
        var steps: [EnrolmentStep] = []
        if document.authorities.contains(where: isRetired) { steps.append(.removeRetiredCAs) }
        let isSwapped =
            CAKeys.keyMatches(state.keys.next, document.issuer)
            && !CAKeys.keyMatches(state.keys.current, document.issuer)
        if isSwapped || (state.keys.next != nil && document.nextCA == nil) {
            steps.append(.cleanUpCAKeys)
        }
        if document.nextCA != nil {
            if mayPromote(document) { steps.append(.promoteCA) }
            return steps
        }
        guard request.rotatesCA else { return steps }
        guard !state.hasOtherSites else {
            throw .refused(
                reason: "the other sites would not learn of a new CA",
                remedy: "replace it while this installation is a pipam of its own")
        }
        guard
            !request.clusterDirectory.isLocal
                || state.nodes.allSatisfy({ $0.node == state.identity?.node })
        else {
            throw .refused(
                reason: "members that joined by token would not learn of a new CA",
                remedy: "change it in a cluster of one, or give the cluster a directory")
        }
        guard !document.authorities.contains(where: { $0.state == .retiring && !isRetired($0) })
        else {
            throw .refused(
                reason: "an earlier CA is still trusted until its last certificate expires",
                remedy: "try again after that; pipam enroll says when")
        }
        return steps + [.createNextCA]
    }

    private func isRetired(_ ca: ClusterDocument.CA) -> Bool {
        ca.isRetired(atSeconds: request.nowSeconds)
    }

    /// Whether all nodes with a valid certificate trust the next CA, and their agents have had
    /// the time to notice it.
    private func mayPromote(_ document: ClusterDocument) -> Bool {
        guard let nextCA = document.nextCA, state.problems.isEmpty else { return false }
        let latest = request.nowSeconds - request.policy.bundlePropagationSeconds
        return nodesNotTrusting(nextCA.fingerprint).isEmpty
            && state.nodes.allSatisfy { $0.publishedSeconds <= latest }
    }

    /// The nodes with a valid certificate that do not trust a CA yet.
    package func nodesNotTrusting(_ ca: CertificateFingerprint) -> [PublishedNode] {
        state.nodes.filter {
            $0.expiresSeconds > request.nowSeconds && !$0.authorities.contains(ca)
        }
    }

    // MARK: This node

    /// Why this node needs a new certificate; `nil` if it does not.
    private func reasonForNewCertificate(_ document: ClusterDocument) -> String? {
        guard let identity = state.identity else { return "there was none" }
        guard let credentials = state.credentials else {
            return state.credentialProblem ?? "there was none"
        }
        let certificate = credentials.certificate
        let now = state.plausibleSeconds(request.nowSeconds)
        guard certificate.uris == [identity.uri(in: document.cluster)] else {
            return "the existing one belongs to another node"
        }
        let issuer = try? Certificate(pem: document.issuer.certificate)
        // Once the CA has expired too, a new certificate would expire no later.
        guard
            certificate.notAfterSeconds > now
                || certificate.notAfterSeconds == issuer?.notAfterSeconds
        else { return "the one before has expired" }
        guard let issuer, certificate.isIssued(by: issuer) else {
            return "another CA issues certificates now"
        }
        guard certificate.notBeforeSeconds <= max(now, issuer.notBeforeSeconds) else {
            return "the one before was made by a clock that was ahead"
        }
        return request.policy.needsRenewal(certificate, issuedBy: issuer, nowSeconds: now)
            ? "two thirds of its lifetime have passed" : nil
    }

    private func isPublished(_ document: ClusterDocument) -> Bool {
        guard let identity = state.identity, let credentials = state.credentials,
            let own = state.nodes.first(where: { $0.node == identity.node })
        else { return false }
        return own.hasSameContent(as: publishedNode(identity, credentials, document))
    }

    /// Builds this node's entry for the cluster's directory, which other nodes read.
    package func publishedNode(
        _ identity: NodeIdentity, _ credentials: CredentialFiles, _ document: ClusterDocument
    ) -> PublishedNode {
        let issuer = document.authorities.first { ca in
            credentials.caCertificates.contains {
                $0.fingerprint == ca.fingerprint && credentials.certificate.isIssued(by: $0)
            }
        }
        let bundle = credentials.caCertificates.map(\.fingerprint)
        return PublishedNode(
            node: identity.node, replica: identity.replica, name: request.name, role: request.role,
            addresses: request.addresses, certificate: credentials.certificate.fingerprint,
            issuer: issuer?.fingerprint ?? document.issuer.fingerprint,
            expiresSeconds: credentials.certificate.notAfterSeconds,
            authorities: bundle.sorted { $0.description < $1.description },
            program: PipamVersion.text, publishedSeconds: request.nowSeconds, admittedBy: nil,
            version: PublishedNode.version)
    }

    /// The agent's copy of what it needs to know of the cluster.
    package func view(_ document: ClusterDocument) -> ClusterView {
        ClusterView(
            cluster: document.cluster, name: document.name, bootstrapNode: document.bootstrapNode,
            nodes: state.nodes, firstLevel: document.firstLevel, sites: state.sites)
    }
}
