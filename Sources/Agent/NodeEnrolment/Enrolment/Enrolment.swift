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
            return try putOff(error)
        }
    }

    /// The report if the agent can run although `error` prevented what is due. Throws the error if
    /// the agent cannot run, or if the operator asked for something that cannot wait.
    func putOff(_ error: OperationError) throws(OperationError) -> EnrolmentReport {
        guard error.isTransient || error.isAboutRoom || error.isAboutDisk else { throw error }
        return try goOn(despite: error)
    }

    /// As `putOff`, for any error.
    func goOn(despite error: OperationError) throws(OperationError) -> EnrolmentReport {
        guard !request.isDryRun, request.forgotten == nil, !request.rotatesCA,
            var report = usableReport()
        else { throw error }
        report.obstacle = error
        report.warnings.append(
            "\(error), trying again later: this node runs with its current certificate")
        return report
    }

    private func runOrThrow() async throws(OperationError) -> EnrolmentReport {
        let survey = try survey()
        let steps = try EnrolmentPlan(survey, request).steps()
        let isLeftAlone = isLeftAlone(survey)
        var report = EnrolmentReport()
        if request.isDryRun || (steps.isEmpty && !isLeftAlone) {
            let work = EnrolmentWork(request: request, survey: survey)
            report.done = steps.map(work.describe) + (isLeftAlone ? [Self.refounding] : [])
            finish(&report, survey)
            return report
        }
        let data = try DataDirectory.open(request.dataDirectory, step: request.step)
        let lock = DirectoryLock(on: request.place, timing: request.timing, step: request.step)
        let holder = "\(request.name), process \(getpid())"
        return try await lock.withLock(holder: holder) {
            (shared) throws(OperationError) -> EnrolmentReport in
            try work(data, shared)
        }
    }

    /// Performs the due steps one at a time, reading both directories again after each. The caller
    /// holds the lock.
    private func work(
        _ data: GuardedDirectory, _ shared: GuardedDirectory
    ) throws(OperationError) -> EnrolmentReport {
        var report = EnrolmentReport()
        var request = request
        for _ in 0..<Self.maximumSteps {
            let survey = try EnrolmentSurvey.read(request, data: data, shared: shared)
            if let identity = survey.identity, isLeftAlone(survey) {
                try found(anewBy: identity.node, survey, shared)
                report.done.append(Self.refounding)
                continue
            }
            guard let step = try EnrolmentPlan(survey, request).steps().first else {
                finish(&report, survey)
                return report
            }
            // The request itself is carried out once, its consequences as often as needed.
            if step == .announceCA { request.rotatesCA = false }
            if case .forget = step { request.forgotten = nil }
            let work = EnrolmentWork(request: request, survey: survey)
            report.done.append(try work.perform(step, data: data, shared: shared))
        }
        preconditionFailure("\(Self.maximumSteps) steps and no end: \(report.done)")
    }

    // MARK: Founding the log anew

    private static let refounding =
        "made this host the one that founds the log: no other host is in the cluster"

    /// Whether this host has to found the log anew. The cluster's document names another node as
    /// the founder, and no other host is enrolled: this host lost its data directory, as after a
    /// package was purged and installed again. Nobody else has the log or could admit this host. If
    /// this node's log has entries, it continues all the same.
    private func isLeftAlone(_ survey: EnrolmentSurvey) -> Bool {
        guard let document = survey.document, !request.place.isOwn, survey.problems.isEmpty,
            !survey.nodes.isEmpty, survey.identity?.predecessor == nil
        else { return false }
        return document.bootstrapNode != survey.identity?.node
            && survey.nodes.allSatisfy { $0.name == request.name }
    }

    /// Makes `node` the one that bootstraps the Raft log, and removes all other published nodes.
    /// The cluster keeps its ID, so that its records at providers are still its own.
    private func found(
        anewBy node: NodeID, _ survey: EnrolmentSurvey, _ shared: GuardedDirectory
    ) throws(OperationError) {
        guard var document = survey.document else { return }
        document.bootstrapNode = node
        try shared.replace(ClusterDocument.fileName, with: document.octets)
        let folder = try shared.makeSubdirectory(PublishedNode.folder)
        for former in survey.nodes where former.node != node {
            try folder.remove(PublishedNode.fileName(of: former.node))
        }
    }

    // MARK: Reading

    /// Reads the enrolment files of the data directory and of the cluster's directory.
    private func survey() throws(OperationError) -> EnrolmentSurvey {
        let data = try GuardedDirectory(path: request.dataDirectory)
        let shared = try request.place.open()
        let survey = try EnrolmentSurvey.read(request, data: data, shared: shared)
        // A file system that was unmounted meanwhile looks like a lost cluster.
        if survey.document == nil { _ = try request.place.open() }
        return survey
    }

    /// The report if the agent could run with what it has now; `nil` if it could not.
    private func usableReport() -> EnrolmentReport? {
        guard let data = try? GuardedDirectory(path: request.dataDirectory),
            let survey = try? EnrolmentSurvey.read(request, data: data, shared: nil),
            survey.isUsable(nowSeconds: request.nowSeconds)
        else { return nil }
        return EnrolmentReport(identity: survey.identity, view: survey.view)
    }

    /// Completes the report with the node's identity, its view of the cluster, and warnings.
    private func finish(_ report: inout EnrolmentReport, _ survey: EnrolmentSurvey) {
        report.identity = survey.identity
        report.view = survey.view
        report.warnings += survey.problems
        guard let document = survey.document else { return }
        let plan = EnrolmentPlan(survey, request)
        if let coming = document.coming {
            let waiting = plan.waiting(for: coming.fingerprint).map(\.name)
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
        let namesakes = survey.nodes.filter {
            $0.name == request.name && $0.node != survey.identity?.node
        }
        for node in namesakes {
            report.warnings.append(
                """
                \(node.name) was enrolled before as \(node.node); if that one is gone, run \
                pipamctl cluster replace \(node.name)
                """)
        }
    }
}
