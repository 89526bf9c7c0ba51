import AgentStatus
import ClusterMembership
import ConfigurationFiles
import Consensus
package import Logging
import Mail
import Problems
import StateStorage
import Threads

/// Sends problems by mail as `MailPolicy` decides, while `notify.enabled` is on.
package struct Notifier: Sendable {
    private static let interval = Duration.seconds(10)
    /// How long after a change of leader a missing problem does not count as ended. A leader needs
    /// this long to find a silent member. Measured on the monotonic clock.
    private static let settling = Duration.seconds(45)
    /// The pause after a failure doubles within these bounds.
    private static let retrySeconds: ClosedRange<UInt64> = 30...300

    private let survey: ProblemSurvey
    private let members: MailExchange
    private let logger: Logger
    private var policy = MailPolicy()
    /// The backoff after a failed attempt, in seconds since 1970. Nothing is sent during it.
    private var pause: Range<UInt64>?

    package init(survey: ProblemSurvey, members: MailExchange, logger: Logger) {
        self.survey = survey
        self.members = members
        self.logger = logger
    }

    private var failures: OngoingFailures { survey.store.stateStore.failures }

    /// Runs until the task is cancelled. While nothing is due, it asks nobody and writes nothing.
    package mutating func run() async {
        var leader: ReplicaID?
        while true {
            await Task.pause(untilBeat: Self.interval)
            guard !Task.isCancelled else { return }
            await members.save()
            guard survey.files?.loaded.configuration.sendsMail == true else {
                policy = MailPolicy()
                failures.clear(.sendingMail)
                continue
            }
            let present = await survey.store.lead.leader
            if present != leader { await members.exchange() }
            leader = present
            let due = await decide()
            if !due.hasMessage { failures.clear(.sendingMail) }
            guard !due.isEmpty, pause?.contains(survey.store.clock()) != true else { continue }
            let others = await members.exchange(isSending: true)
            let isContested = others.contains(where: \.isSending)
            if !isContested { await act(page: members.page() ?? others.compactMap(\.page).min()) }
            await members.exchange()
            // Hosts whose beats coincide would give way to each other for ever.
            if isContested { await Task.pause(for: Self.interval * Int.random(in: 0...1)) }
        }
    }

    /// Sends the mail that is still due given what other members have sent, and records it.
    private mutating func act(page: String?) async {
        await survey.reviewProblems()
        let action = await decide()
        if action.hasMessage {
            let host = survey.peers.nodeName
            let listening = survey.diagnosis.listening
            let text = await survey.store.read {
                MailText(
                    action, host: host, page: page,
                    explainer: ProblemExplainer(state: copy $0, listening: listening))
            }
            do {
                try await LocalMail(host: host, subject: text.subject, lines: text.lines).send()
                logger.notice("mail sent to root", metadata: ["subject": "\(text.subject)"])
                pause = nil
                failures.clear(.sendingMail)
            } catch {
                failures.set([.mailNotSent(reason: "\(error)")], of: .sendingMail)
                if pause == nil, !Task.isCancelled {
                    logger.warning("cannot send a notification: \(error), retrying")
                }
                let seconds = pause.map { UInt64($0.count) * 2 } ?? Self.retrySeconds.lowerBound
                let now = survey.store.clock()
                pause = now..<now + min(seconds, Self.retrySeconds.upperBound)
                return
            }
        }
        await members.record(action)
    }

    private mutating func decide() async -> MailPolicy.Action {
        let lead = await survey.store.lead
        let ledger = await members.ledger
        let parts = survey.parts.current
        // That mail cannot be sent is over when a mail could say so.
        let own = Problem.mailNotSent(reason: "")
        policy.observe(
            parts.problems.all.filter { $0.code != own.code || $0.variant != own.variant },
            as: lead.isOurs ? .leader : lead.leader == nil ? .leaderless : .follower,
            atSeconds: survey.store.clock())
        let isSettled = .now > lead.since + Self.settling
        return policy.action(
            after: ledger, isMuted: parts.problems.mutes.covers,
            isChecked: { isSettled && parts.checks($0) })
    }
}

extension PartStatus.Values {
    /// Whether this problem could be detected now; `false` if Proxmox or the provider that it is
    /// about could not be read.
    fileprivate func checks(_ key: ProblemKey) -> Bool {
        switch ProblemCode(named: key.code)?.part {
        case .proxmox: source.isOff || source.lastSuccessSeconds != nil && source.failure == nil
        case .provider:
            providers[key.head].map { $0.lastSuccessSeconds != nil && $0.failure == nil } ?? true
        default: true
        }
    }
}
