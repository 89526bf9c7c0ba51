package import ClusterMembership
import ClusterState
import ConfigurationFiles
import GuardedFiles
package import Logging
import NodeEnrolment
import Problems
import StateStorage
import Threads

/// Keeps the record of which problems were mailed (`MailLedger`) in `mail.json`, and exchanges it
/// with the other members. That needs no leader, unlike the replicated log (decision 38).
package actor MailExchange {
    /// What two members send each other.
    struct Report: Codable {
        let ledger: MailLedger
        /// The host is about to send a message, so no other may.
        let isSending: Bool
        /// The URL of its page, if it serves one.
        let page: String?
    }

    private struct File: VersionedDocument {
        static let name = "mail.json"
        static let version = 1
        static let maximumOctets = 16 << 20

        var version: Int = 1
        var cluster: String?
        var ledger = MailLedger()
        var validationError: String? { nil }
    }

    /// Returns the URL of this host's web page; `nil` if it serves none.
    let page: @Sendable () -> String?
    private let cluster: ClusterRuntime
    private let logger: Logger
    private var file = File()
    private var isSaved = true
    private var isSending = false

    /// Reads `mail.json`. If it is damaged, current problems may be mailed once more.
    package init(cluster: ClusterRuntime, logger: Logger, page: @escaping @Sendable () -> String?) {
        self.cluster = cluster
        self.logger = logger
        self.page = page
        do {
            let directory = try DataDirectory.open(cluster.configuration.dataDirectory)
            file = try File.read(File.name, in: directory, remedy: "delete it") ?? File()
        } catch {
            logger.warning("cannot read which problems were sent: \(error), ignoring")
        }
    }

    /// Which problems were mailed; empty if the file is from a former cluster of this host.
    var ledger: MailLedger { file.cluster == clusterID ? file.ledger : MailLedger() }

    private var clusterID: String? { cluster.start.view.map { "\($0.cluster)" } }

    private var report: [UInt8] {
        PeerJSON.encode(Report(ledger: ledger, isSending: isSending, page: page()))
    }

    /// Merges another member's report, and returns this host's.
    package func answer(_ octets: [UInt8]) -> [UInt8] {
        _ = merge(octets)
        return report
    }

    /// Exchanges reports with every member that answers, and returns theirs. Of two hosts that call
    /// this with `isSending` at once, at least one sees it of the other.
    @discardableResult
    func exchange(isSending: Bool = false) async -> [Report] {
        self.isSending = isSending
        let cluster = cluster
        let request = PeerRequest.mail(report).octets
        let members = await cluster.stateStore.read(\.memberList)
        let answers = await members.filter { $0.node != cluster.identity.node }
            .concurrentMap { await cluster.answer(of: $0, to: request) ?? [] }
        return answers.compactMap(merge)
    }

    func record(_ action: MailPolicy.Action) {
        update { $0.record(action, atSeconds: WallClock.nowSeconds()) }
    }

    /// Saves the ledger if that failed before, as on a full disk.
    func save() {
        if !isSaved { write() }
    }

    private func update(_ change: (inout MailLedger) -> Void) {
        var new = ledger
        change(&new)
        guard new != ledger else { return }
        file = File(cluster: clusterID, ledger: new)
        write()
    }

    private func write() {
        do {
            try DataDirectory.open(cluster.configuration.dataDirectory)
                .replace(File.name, with: file.octets)
            isSaved = true
            cluster.stateStore.failures.clear(.keepingMailLedger)
        } catch {
            cluster.stateStore.failures.set(
                [.notWritten(.mail, reason: "\(error)")], of: .keepingMailLedger)
            if isSaved {
                logger.warning("cannot save which problems were sent: \(error), retrying")
            }
            isSaved = false
        }
    }

    private func merge(_ octets: [UInt8]) -> Report? {
        guard let other = PeerJSON.decode(Report.self, octets) else { return nil }
        update { $0.merge(other.ledger, atSeconds: WallClock.nowSeconds()) }
        return other
    }
}
