import ClusterState
import ConfigurationFiles
import Glibc
package import GuardedFiles
import OpenSSL

/// Gives a node its identity and certificate: `pipam enroll`.
///
/// At first everything is only read, which needs no lock and no quorum. If something is due, the
/// lock is taken and everything is read again; then one step after the other is done until nothing
/// is due any more.
package struct Enrolment: Sendable {
    /// A limit on the steps of one run, which catches an endless loop. No valid state needs as
    /// many.
    private static let maximumSteps = 64

    private let request: EnrolmentRequest

    package init(_ request: EnrolmentRequest) {
        self.request = request
    }

    /// Performs the enrolment steps that are due. If that is impossible now, but the agent can run
    /// with what it has, the reason becomes a warning and nothing is thrown.
    package func run() async throws(OperationError) -> EnrolmentReport {
        do {
            return try await runOrThrow()
        } catch {
            return try postponeIfTransient(error)
        }
    }

    /// The report if the agent can run although `error` prevented what is due. Throws the error if
    /// the agent cannot run, or if the operator asked for something that cannot wait.
    func postponeIfTransient(_ error: OperationError) throws(OperationError) -> EnrolmentReport {
        guard error.isTransient || error.isAboutRoom || error.isAboutDisk else { throw error }
        return try continueWithCurrentCertificate(despite: error)
    }

    /// As `postponeIfTransient`, for any error.
    func continueWithCurrentCertificate(despite error: OperationError) throws(OperationError)
        -> EnrolmentReport
    {
        guard !request.isDryRun, request.nodeToForget == nil, !request.rotatesCA,
            var report = reportIfAgentCanRun()
        else { throw error }
        report.postponedBy = error
        report.warnings.append(
            "\(error), trying again later: this node runs with its current certificate")
        return report
    }

    private func runOrThrow() async throws(OperationError) -> EnrolmentReport {
        let state = try readState()
        let steps = try EnrolmentPlan(state, request).steps()
        let mustBootstrapAgain = mustBootstrapAgain(state)
        var report = EnrolmentReport()
        if request.isDryRun || (steps.isEmpty && !mustBootstrapAgain) {
            let work = EnrolmentExecutor(request: request, state: state)
            report.actions =
                steps.map(work.describe)
                + (mustBootstrapAgain ? [Self.newBootstrapNodeMessage] : [])
            finish(&report, state)
            return report
        }
        let data = try DataDirectory.open(request.dataDirectory, step: request.step)
        let lock = DirectoryLock(
            on: request.clusterDirectory, timing: request.timing, step: request.step)
        let holder = "\(request.name), process \(getpid())"
        return try await lock.withLock(holder: holder) {
            (shared) throws(OperationError) -> EnrolmentReport in
            try performSteps(data, shared)
        }
    }

    /// Performs the due steps one at a time, reading both directories again after each. The caller
    /// holds the lock.
    private func performSteps(
        _ data: GuardedDirectory, _ shared: GuardedDirectory
    ) throws(OperationError) -> EnrolmentReport {
        var report = EnrolmentReport()
        var request = request
        for _ in 0..<Self.maximumSteps {
            let state = try EnrolmentState.read(request, data: data, shared: shared)
            if let identity = state.identity, mustBootstrapAgain(state) {
                try makeBootstrapNode(identity.node, state, shared)
                report.actions.append(Self.newBootstrapNodeMessage)
                continue
            }
            guard let step = try EnrolmentPlan(state, request).steps().first else {
                finish(&report, state)
                return report
            }
            // The request itself is carried out once, its consequences as often as needed.
            if step == .createNextCA { request.rotatesCA = false }
            if case .forget = step { request.nodeToForget = nil }
            let work = EnrolmentExecutor(request: request, state: state)
            report.actions.append(try work.perform(step, data: data, shared: shared))
        }
        preconditionFailure("\(Self.maximumSteps) steps and no end: \(report.actions)")
    }

    // MARK: Founding the log anew

    private static let newBootstrapNodeMessage =
        "made this host the one that founds the log: no other host is in the cluster"

    /// Whether this host has to found the log anew. The cluster's document names another node as
    /// the founder, and there is no other host or site: this host lost its data directory, as after
    /// a package was purged and installed again. Nobody else has the log or could admit this host.
    /// If this node's log has entries, it continues all the same.
    private func mustBootstrapAgain(_ state: EnrolmentState) -> Bool {
        guard let document = state.document, !request.clusterDirectory.isLocal,
            state.problems.isEmpty, !state.hasOtherSites,
            !state.nodes.isEmpty, state.identity?.predecessor == nil
        else { return false }
        return document.bootstrapNode != state.identity?.node
            && state.nodes.allSatisfy { $0.name == request.name }
    }

    /// Makes `node` the one that bootstraps the Raft log, and removes all other published nodes.
    /// The cluster keeps its ID, so that its records at providers are still its own.
    private func makeBootstrapNode(
        _ node: NodeID, _ state: EnrolmentState, _ shared: GuardedDirectory
    ) throws(OperationError) {
        guard var document = state.document else { return }
        document.bootstrapNode = node
        try shared.replace(ClusterDocument.fileName, with: document.octets)
        let folder = try shared.makeSubdirectory(PublishedNode.folder)
        for former in state.nodes where former.node != node {
            try folder.remove(PublishedNode.fileName(of: former.node))
        }
    }

    // MARK: Reading

    /// Reads the enrolment files of the data directory and of the cluster's directory.
    private func readState() throws(OperationError) -> EnrolmentState {
        let data = try GuardedDirectory(path: request.dataDirectory)
        let shared = try request.clusterDirectory.open()
        let state = try EnrolmentState.read(request, data: data, shared: shared)
        // A file system that was unmounted meanwhile looks like a lost cluster.
        if state.document == nil { _ = try request.clusterDirectory.open() }
        return state
    }

    /// The report if the agent could run with what it has now; `nil` if it could not.
    private func reportIfAgentCanRun() -> EnrolmentReport? {
        guard let data = try? GuardedDirectory(path: request.dataDirectory),
            let state = try? EnrolmentState.read(request, data: data, shared: nil),
            state.isUsable(nowSeconds: request.nowSeconds)
        else { return nil }
        return EnrolmentReport(identity: state.identity, view: state.view)
    }

    /// Completes the report with the node's identity, its view of the cluster, and warnings.
    private func finish(_ report: inout EnrolmentReport, _ state: EnrolmentState) {
        report.identity = state.identity
        report.view = state.view
        report.warnings += state.problems
        guard let document = state.document else { return }
        let plan = EnrolmentPlan(state, request)
        if let nextCA = document.nextCA {
            let waiting = plan.nodesNotTrusting(nextCA.fingerprint).map(\.name)
            report.warnings.append(
                waiting.isEmpty
                    ? """
                    a new CA starts issuing certificates in a minute; run pipam enroll then
                    """
                    : "a new CA waits for pipam enroll on "
                        + waiting.joined(separator: ", "))
        }
        let latest = request.nowSeconds + request.policy.caWarningSeconds
        if let certificate = try? Certificate(pem: document.issuer.certificate),
            certificate.notAfterSeconds < latest
        {
            report.warnings.append(
                "the cluster's CA expires within a year; run pipam enroll --rotate-ca")
        }
        let nodesWithSameName = state.nodes.filter {
            $0.name == request.name && $0.node != state.identity?.node
        }
        for node in nodesWithSameName {
            report.warnings.append(
                """
                \(node.name) was enrolled before as \(node.node); if that one is gone, run \
                pipamctl cluster replace \(node.name)
                """)
        }
    }
}
