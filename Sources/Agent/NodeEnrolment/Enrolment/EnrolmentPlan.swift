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
    case tidyKeys
    /// Creates the next CA of a rotation, which is trusted but does not issue yet.
    case announceCA
    case promoteCA
    case dropCAs
    /// Writes the CA certificates to the cluster's directory.
    case writeBundle
    case enterCluster
    /// Copies the CA certificates to this node's data directory.
    case copyBundle
    case issueCertificate(reason: String)
    /// Writes this node's entry to the cluster's directory.
    case publish
    /// Answers the agent's certificate signing request in the file of this name.
    case sign(String)
    /// Writes the agent's `ClusterView` to the data directory.
    case copyView
}

/// Decides which enrolment steps are due, from the files read, the request and the time alone.
struct EnrolmentPlan {
    private let survey: EnrolmentSurvey
    private let request: EnrolmentRequest

    init(_ survey: EnrolmentSurvey, _ request: EnrolmentRequest) {
        self.survey = survey
        self.request = request
    }

    /// The steps that are due now, in order; empty if none is. Only the first one is done, then
    /// everything is read again.
    package func steps() throws(OperationError) -> [EnrolmentStep] {
        try checkPlace()
        var steps: [EnrolmentStep] = []
        if survey.identity == nil { steps.append(.createIdentity) }
        guard let document = survey.document else {
            return steps + [
                .foundCluster, .writeBundle, .enterCluster, .copyBundle,
                .issueCertificate(reason: "there was none"), .publish, .copyView,
            ]
        }
        try checkIdentity(document)
        if let forgotten = request.forgotten, survey.nodes.contains(where: { $0.node == forgotten })
        {
            steps.append(.forget(forgotten))
        }
        steps += departed.map(EnrolmentStep.forget)
        let changes = try caSteps(document)
        steps += changes
        if survey.sharedBundle != document.bundle || !changes.isEmpty {
            steps.append(.writeBundle)
        }
        if survey.identity?.cluster == nil { steps.append(.enterCluster) }
        if survey.ownBundle != document.bundle || !changes.isEmpty { steps.append(.copyBundle) }
        if let reason = certificateReason(document) {
            steps.append(.issueCertificate(reason: reason))
        }
        if !steps.isEmpty || !isPublished(document) { steps.append(.publish) }
        steps += survey.requests.map(EnrolmentStep.sign)
        if !steps.isEmpty || survey.view != view(document) { steps.append(.copyView) }
        return steps
    }

    /// The enrolled nodes that the cluster has removed, and whose host is this one or has left
    /// Proxmox. Any other may have been recovered meanwhile, and have the log.
    private var departed: [NodeID] {
        survey.nodes.filter { node in
            survey.formerMembers.contains(node.node) && node.node != survey.identity?.node
                && (node.name == request.name || request.hosts?.lacks(node.name) == true)
        }.map(\.node)
    }

    // MARK: Refusals

    /// Throws if `cluster.json` is missing but no new cluster may be founded: there are traces of
    /// an old one, or the request needs an existing one.
    private func checkPlace() throws(OperationError) {
        guard survey.document == nil else { return }
        let path = "\(request.place.path)/\(ClusterDocument.fileName)"
        if let cluster = survey.identity?.cluster {
            throw .damaged(
                path: path, reason: "missing, and this node belongs to the cluster \(cluster)",
                remedy: ClusterDocument.remedy)
        }
        guard survey.nodes.isEmpty, survey.problems.isEmpty, survey.sharedBundle == nil else {
            throw .damaged(
                path: path, reason: "missing, and there are traces of a cluster beside it",
                remedy: ClusterDocument.remedy)
        }
        guard !request.rotatesCA, request.forgotten == nil else {
            throw .refused(
                reason: "there is no cluster yet", remedy: "run pipam enroll without options first")
        }
    }

    /// Refuses a copied data directory, which would give two hosts one identity. A node whose
    /// replica number has changed is no copy: a recovery gave it a new one.
    private func checkIdentity(_ document: ClusterDocument) throws(OperationError) {
        guard let identity = survey.identity else { return }
        if let own = identity.cluster, own != document.cluster {
            throw NodeIdentity.foreign(own, document.cluster, request.dataDirectory)
        }
        // Whoever forgets the former name says that this is no copy. A lone host has no other one
        // where that could be done.
        let isRenamed =
            request.forgotten == identity.node
            && survey.nodes.contains { $0.node == identity.node && $0.name != request.name }
        for other in survey.nodes where !isRenamed || other.node != identity.node {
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
        if request.forgotten == identity.node, !isRenamed {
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
        if document.authorities.contains(where: isGone) { steps.append(.dropCAs) }
        let isSwapped =
            CAKeys.isOf(survey.keys.next, document.issuer)
            && !CAKeys.isOf(survey.keys.current, document.issuer)
        if isSwapped || (survey.keys.next != nil && document.coming == nil) {
            steps.append(.tidyKeys)
        }
        if document.coming != nil {
            if mayPromote(document) { steps.append(.promoteCA) }
            return steps
        }
        guard request.rotatesCA else { return steps }
        guard !request.place.isOwn || survey.nodes.allSatisfy({ $0.node == survey.identity?.node })
        else {
            throw .refused(
                reason: "members that joined by token would not learn of a new CA",
                remedy: "change it in a cluster of one, or give the cluster a directory")
        }
        guard !document.authorities.contains(where: { $0.state == .leaving && !isGone($0) }) else {
            throw .refused(
                reason: "an earlier CA is still trusted until its last certificate expires",
                remedy: "try again after that; pipam enroll says when")
        }
        return steps + [.announceCA]
    }

    private func isGone(_ ca: ClusterDocument.CA) -> Bool {
        ca.isGone(atSeconds: request.nowSeconds)
    }

    /// Whether all nodes with a valid certificate trust the coming CA, and their agents have had
    /// the time to notice it.
    private func mayPromote(_ document: ClusterDocument) -> Bool {
        guard let coming = document.coming, survey.problems.isEmpty else { return false }
        let latest = request.nowSeconds - request.policy.settleSeconds
        return waiting(for: coming.fingerprint).isEmpty
            && survey.nodes.allSatisfy { $0.publishedSeconds <= latest }
    }

    /// The nodes with a valid certificate that do not trust a CA yet.
    package func waiting(for ca: CertificateFingerprint) -> [PublishedNode] {
        survey.nodes.filter {
            $0.expiresSeconds > request.nowSeconds && !$0.authorities.contains(ca)
        }
    }

    // MARK: This node

    /// Why this node needs a new certificate; `nil` if it does not.
    private func certificateReason(_ document: ClusterDocument) -> String? {
        guard let identity = survey.identity else { return "there was none" }
        guard let credentials = survey.credentials else {
            return survey.credentialProblem ?? "there was none"
        }
        let certificate = credentials.certificate
        let now = survey.plausibleSeconds(request.nowSeconds)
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
        return request.policy.isDue(certificate, issuedBy: issuer, nowSeconds: now)
            ? "two thirds of its lifetime have passed" : nil
    }

    private func isPublished(_ document: ClusterDocument) -> Bool {
        guard let identity = survey.identity, let credentials = survey.credentials,
            let own = survey.nodes.first(where: { $0.node == identity.node })
        else { return false }
        return own.saysTheSame(as: published(identity, credentials, document))
    }

    /// Builds this node's entry for the cluster's directory, which other nodes read.
    package func published(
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
            program: PipamVersion.text, publishedSeconds: request.nowSeconds, vouchedBy: nil,
            version: PublishedNode.version)
    }

    /// The agent's copy of what it needs to know of the cluster.
    package func view(_ document: ClusterDocument) -> ClusterView {
        ClusterView(
            cluster: document.cluster, name: document.name, bootstrapNode: document.bootstrapNode,
            nodes: survey.nodes, firstLevel: document.firstLevel)
    }
}
