import ClusterState
import ConfigurationFiles
import Consensus
import GuardedFiles
import Logging
import NodeEnrolment
import StateStorage
import Synchronization

/// Renews this node's certificate in time, on hosts where root does not. This host does it itself
/// if it has the CA's key; otherwise it asks a member that has. A full member also copies the CA,
/// so that the cluster can lose any host.
struct CertificateRenewal: Sendable {
    /// The time between two checks.
    static let interval = Duration.seconds(3_600)
    /// The time between two checks while another member still has to answer.
    static let shortInterval = Duration.seconds(10)
    /// The pause after a failure. One that passes is over before it would be a problem.
    private static let retryInterval = Duration.seconds(30)

    let runtime: ClusterRuntime

    /// Renews what is due, reports failures, and returns when to check again.
    func perform() async -> Duration {
        let failures = runtime.stateStore.failures
        do {
            let isDone = try await renewWhatIsDue()
            failures.clear(.renewingCertificate)
            return isDone ? Self.interval : Self.shortInterval
        } catch {
            if failures.set([.renewalFailing(reason: "\(error)")], of: .renewingCertificate) {
                runtime.logger.warning("certificate renewal failed: \(error), trying again")
            }
            return Self.retryInterval
        }
    }

    /// Renews the certificate and fetches the CA as needed. Returns `false` if another member was
    /// asked but has not delivered yet.
    private func renewWhatIsDue() async throws -> Bool {
        let configuration = runtime.configuration
        // Where the hosts share a directory, root renews the certificate.
        guard ClusterDirectory.configured(configuration.cluster.directory) == nil else {
            return true
        }
        let now = Int64(clamping: await runtime.stateStore.plausibleSeconds())
        if let report = try await Enrolment.enrolStandaloneHost(configuration, nowSeconds: now) {
            for line in report.actions { runtime.logger.notice("certificates: \(line)") }
            if let obstacle = report.postponedBy { throw obstacle }
            return true
        }
        let enrolment = try TokenEnrolment(dataDirectory: configuration.dataDirectory)
        if let pending = try renewal(enrolment, nowSeconds: now) {
            guard let answer = await askMembers(pending.peerRequest) else { return false }
            do throws(OperationError) {
                _ = try enrolment.finish(pending, answer: answer, nowSeconds: now)
            } catch {
                // A good answer that could not be stored is fetched again, and not signed anew.
                if case .refused = error { runtime.openRenewal.withLock { $0 = nil } }
                throw error
            }
            runtime.openRenewal.withLock { $0 = nil }
        }
        return try await fetchCA(enrolment)
    }

    /// The open request, or a new one if renewal is due. An open request is repeated unchanged,
    /// since on some hosts root signs only once a day, and only the request that was there.
    private func renewal(
        _ enrolment: TokenEnrolment, nowSeconds: Int64
    ) throws(OperationError) -> TokenEnrolment.Pending? {
        let due = try enrolment.beginRenewal(nowSeconds: nowSeconds)
        return runtime.openRenewal.withLock { open in
            open = due == nil ? nil : open ?? due
            return open
        }
    }

    /// Copies the CA from another member. Returns `false` if none gave it.
    private func fetchCA(_ enrolment: TokenEnrolment) async throws -> Bool {
        guard runtime.configuration.cluster.role == .full else { return true }
        let data = try DataDirectory.open(runtime.configuration.dataDirectory)
        guard try data.subdirectory(ClusterDirectory.localFolder) == nil else { return true }
        guard let answer = await askMembers(EnrolmentPeerRequest.authority.octets) else {
            return false
        }
        try enrolment.storeCA(answer)
        return true
    }

    /// Sends an enrolment request to each other full member in turn. Returns the first answer that
    /// is not a refusal, or `nil`.
    private func askMembers(_ request: [UInt8]) async -> [UInt8]? {
        let own = runtime.identity.node
        let others = await runtime.stateStore.read { state in
            state.memberList.filter { $0.node != own && $0.kind == .full }
                .compactMap { ReplicaID($0.replica) }
        }
        let octets = PeerRequest.enrolment(request).octets
        for replica in others {
            // Members that do not answer are skipped.
            guard let answer = try? await runtime.ask(replica, octets, within: .seconds(15)) else {
                continue
            }
            if case .refused = EnrolmentAnswer(octets: answer) { continue }
            return answer
        }
        return nil
    }
}
