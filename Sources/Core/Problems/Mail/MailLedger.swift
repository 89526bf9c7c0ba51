/// What was sent by mail, and when. Each host keeps a copy, and merges the others' into it.
package struct MailLedger: Codable, Equatable, Sendable {
    /// The problems already mailed in one `MailScope`, with a revision for merging copies.
    private struct Section: Codable, Equatable {
        /// Rises with each change. Of two copies, the higher one counts.
        var revision: UInt64 = 0
        var keys: Set<ProblemKey> = []
    }

    /// The shortest time between two mails.
    private static let gapSeconds: UInt64 = 900
    private static let daySeconds: UInt64 = 86_400
    private static let messagesPerDay = 10
    /// After so many messages in a day, the rest is kept for errors.
    private static let noticesPerDay = 5

    private var sections: [MailScope: Section] = [:]
    /// When the cluster's latest messages were sent, in seconds since 1970.
    private var times: Set<UInt64> = []

    package init() {}

    /// The problems that were sent, and have not ended since.
    package subscript(scope: MailScope) -> Set<ProblemKey> { sections[scope]?.keys ?? [] }

    /// Adds what another host knows, except about its own problems.
    package mutating func merge(_ other: MailLedger, atSeconds now: UInt64) {
        for (scope, section) in other.sections
        where scope != .host && section.revision > (sections[scope]?.revision ?? 0) {
            sections[scope] = section
        }
        times.formUnion(other.times)
        times = times(within: Self.daySeconds, of: now)
    }

    /// Records an action, once the mail server has accepted its message.
    package mutating func record(_ action: MailPolicy.Action, atSeconds now: UInt64) {
        for scope in MailScope.allCases {
            let new = action.new.filter { $0.problem.code.mailScope == scope }.flatMap(\.keys)
            let keys = self[scope].union(new).subtracting(action.ended + action.forgotten)
            guard keys != self[scope] else { continue }
            // The time orders the changes of hosts that could not reach each other.
            let revision = max(now, (sections[scope]?.revision ?? 0) &+ 1)
            sections[scope] = Section(revision: revision, keys: keys)
        }
        if action.hasMessage { times = times(within: Self.daySeconds, of: now).union([now]) }
    }

    /// Whether the limits allow another message.
    func hasRoom(forErrors: Bool, atSeconds now: UInt64) -> Bool {
        times(within: Self.gapSeconds, of: now).isEmpty
            && times(within: Self.daySeconds, of: now).count
                < (forErrors ? Self.messagesPerDay : Self.noticesPerDay)
    }

    /// The send times within `seconds` before or after `now`. Times further ahead are ignored, so
    /// that a clock that was years ahead cannot block mail for years.
    private func times(within seconds: UInt64, of now: UInt64) -> Set<UInt64> {
        times.filter { max($0, now) - min($0, now) < seconds }
    }
}
