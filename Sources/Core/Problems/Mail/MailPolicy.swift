/// Decides which problems this host sends by mail, and when. It holds what a restart may lose;
/// `MailLedger` has the rest. Times are seconds since 1970.
package struct MailPolicy: Sendable {
    /// This host's place in the cluster.
    package enum Role: Sendable { case leader, follower, leaderless }

    /// What is due: a message, a change of the ledger, or nothing.
    package struct Action: Sendable {
        /// The problems to send, each with those of its keys that are new.
        package var new: [(problem: Problem, keys: [ProblemKey])] = []
        /// The errors to report as ended.
        package var ended: [ProblemKey] = []
        /// What leaves the ledger without a message: ended notices, and what was muted.
        package var forgotten: [ProblemKey] = []

        package var hasMessage: Bool { !new.isEmpty || !ended.isEmpty }
        package var isEmpty: Bool { !hasMessage && forgotten.isEmpty }
    }

    /// How long a problem must last before it is mailed, and be absent before it counts as ended.
    private static let standingSeconds: UInt64 = 300
    /// A message waits for the problems that began within this time after its first one.
    private static let gatheringSeconds: UInt64 = 60
    /// After a start or a change of role, no problem counts as ended for this long, so that the
    /// checks have time to detect it again.
    private static let findingSeconds: UInt64 = 600
    /// The most keys tracked for one problem code. More are merged into one with the subject
    /// `many`.
    private static let keysPerCode = 1_000
    private static let many = "(many)"

    private var problems: [(problem: Problem, keys: [ProblemKey])] = []
    private var mutedProblems: [Problem] = []
    /// The keys of `mutedProblems`, of which there may be one for each guest.
    private var muted: Set<ProblemKey> = []
    /// When each current problem began.
    private var since: [ProblemKey: UInt64] = [:]
    /// When each problem was last present, for `standingSeconds`.
    private var lastSeen: [ProblemKey: UInt64] = [:]
    private var role: Role?
    private var roleSince: UInt64 = 0
    /// The time of the last call to `observe`.
    private var now: UInt64 = 0

    package init() {}

    /// Records the problems that this host has now.
    package mutating func observe(_ all: [Problem], as role: Role, atSeconds time: UInt64) {
        if !mutedProblems.elementsEqual(all.filter(\.isMuted)) {
            mutedProblems = all.filter(\.isMuted)
            muted = Set(mutedProblems.flatMap(\.keys))
        }
        let open = all.filter { $0.code.mailScope != nil && !$0.isMuted }
        let counts = Dictionary(open.map { ($0.code, max(1, $0.items.count)) }, uniquingKeysWith: +)
        problems = open.map { problem in
            counts[problem.code, default: 0] > Self.keysPerCode
                ? (problem, [ProblemKey(code: problem.code.name, subject: Self.many)])
                : (problem, problem.keys)
        }
        let former = since
        since = [:]
        // `min` follows a clock that was set back.
        lastSeen = lastSeen.mapValues { min($0, time) }.filter { time - $1 < Self.standingSeconds }
        for (problem, keys) in problems {
            // A guest that joins an older notice has its own five minutes.
            let begin = problem.sinceSeconds.flatMap { $0 >= now ? $0 : nil } ?? time
            for key in keys {
                since[key] = min(former[key] ?? begin, time)
                lastSeen[key] = time
            }
        }
        roleSince = role == self.role ? min(roleSince, time) : time
        self.role = role
        now = time
    }

    /// Decides which new and ended problems to mail, as of the last call to `observe`.
    ///
    /// - Parameter isChecked: whether this host would find the problem now. If not, it cannot end.
    package func action(
        after ledger: MailLedger, isMuted: (ProblemKey) -> Bool, isChecked: (ProblemKey) -> Bool
    ) -> Action {
        let sent = (role == .leader ? MailScope.allCases : [.host]).flatMap { ledger[$0] }
        var action = Action(forgotten: sent.filter { muted.contains($0) && since[$0] == nil })
        for key in gone(of: sent) where isChecked(key) && !muted.contains(key) {
            if ProblemCode(named: key.code)?.severity == .error, !isMuted(key) {
                action.ended.append(key)
            } else {
                action.forgotten.append(key)
            }
        }
        var ages: [UInt64] = []
        var isErrorComing = false
        for (problem, keys) in problems {
            guard let scope = problem.code.mailScope, sends(problem.code) else { continue }
            let unsent = keys.filter { !ledger[scope].contains($0) && !isMuted($0) }
            let due = unsent.filter { age(of: $0) >= Self.standingSeconds }
            if !due.isEmpty { action.new.append((problem, due)) }
            ages += unsent.map(age)
            isErrorComing = isErrorComing || problem.isError && !unsent.isEmpty
        }
        let oldest = ages.max() ?? 0
        let isGathering =
            !action.new.isEmpty
            && ages.contains { $0 < Self.standingSeconds && oldest - $0 <= Self.gatheringSeconds }
        let hasErrors = !action.ended.isEmpty || action.new.contains(where: \.problem.isError)
        // Notices wait for an error that is about to be due, which they would delay otherwise.
        guard !isGathering, hasErrors || !isErrorComing,
            ledger.hasRoom(forErrors: hasErrors, atSeconds: now)
        else { return Action(forgotten: action.forgotten) }
        return action
    }

    private func age(of key: ProblemKey) -> UInt64 { now - since[key, default: now] }

    /// Whether this host, in its current role, is the one that mails problems with this code.
    private func sends(_ code: ProblemCode) -> Bool {
        switch code.mailScope {
        // Without a leader, every host's reports fail.
        case .host: role != .leaderless || code != .guestsNotRecorded
        case .cluster: role == .leader
        case .quorum: role == .leaderless
        case nil: false
        }
    }

    /// Those of the sent problems that have been gone for long enough.
    private func gone(of sent: [ProblemKey]) -> [ProblemKey] {
        guard now - roleSince >= Self.findingSeconds else { return [] }
        let codes = Set(lastSeen.keys.map(\.code))
        return sent.filter {
            $0.subject == Self.many
                ? !codes.contains($0.code)
                : (lastSeen[$0] ?? lastSeen[ProblemKey(code: $0.code, subject: Self.many)]) == nil
        }
        .sorted()
    }
}
