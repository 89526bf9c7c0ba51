package import Problems
import Synchronization
import Threads

/// What the agent's retrying loops are failing at, and since when. A failure becomes a problem once
/// it has lasted, so an election or a server's restart raises nothing.
package final class OngoingFailures: Sendable {
    /// Identifies a failure across attempts, even if its wording changes.
    private struct Identity: Hashable {
        let code: ProblemCode
        let subject: Problem.Subject
        let variant: String?

        init(_ problem: Problem) {
            code = problem.code
            subject = problem.subject
            variant = problem.variant
        }
    }

    /// How long a failure lasts before it is a problem. With the five minutes that mail waits, the
    /// owner hears of it within ten.
    package static let lastingSeconds: UInt64 = 120

    /// The latest attempt at some work.
    private struct Attempt {
        /// Each has the time of the first attempt that failed in this way.
        let problems: [Problem]
        let atSeconds: UInt64
        /// The failure is a problem without having lasted.
        var isReportedAtOnce = false
    }

    private let failures = Mutex<[Work: Attempt]>([:])

    package init() {}

    /// Records what the latest attempt at some work failed at. Returns whether that differs from
    /// the attempt before, so that a loop logs a failure once.
    @discardableResult
    package func set(
        _ problems: [Problem], of work: Work, atSeconds now: UInt64 = WallClock.nowSeconds()
    ) -> Bool {
        failures.withLock { failures in
            let former = failures[work]?.problems ?? []
            let starts = Dictionary(former.map { (Identity($0), $0.sinceSeconds ?? now) }) {
                first, _ in first
            }
            let dated = problems.map { problem in
                var dated = problem
                // `min` follows a clock that was set back.
                dated.sinceSeconds = min(starts[Identity(problem)] ?? now, now)
                return dated
            }
            failures[work] = Attempt(
                problems: dated, atSeconds: now,
                isReportedAtOnce: !former.isEmpty && failures[work]?.isReportedAtOnce == true)
            return former.map(\.message) != problems.map(\.message)
        }
    }

    /// Makes the present failure of some work a problem at once, for a person who waits for it.
    package func reportAtOnce(_ work: Work) {
        failures.withLock { $0[work]?.isReportedAtOnce = true }
    }

    /// Records that the work has succeeded, or is not this node's to do any more.
    package func clear(_ work: Work) {
        failures.withLock { $0[work] = nil }
    }

    /// Forgets the failures of all work that needs something which this node lacks now. That has a
    /// problem of its own, and the work gets its full time once it is back.
    package func clear(needing lacking: Set<Work.Need>) {
        failures.withLock { failures in
            failures = failures.filter { work, _ in !lacking.contains { $0 == work.need } }
        }
    }

    /// Whether the latest attempt at some work has failed.
    package func isFailing(_ work: Work) -> Bool {
        failures.withLock { $0[work]?.problems.isEmpty == false }
    }

    /// The failures that have lasted long enough to be problems.
    package func lasting(atSeconds now: UInt64) -> [Problem] {
        failures.withLock { $0 }.sorted { $0.key < $1.key }.flatMap { work, attempt in
            if attempt.isReportedAtOnce { return attempt.problems }
            // A member lags for moments when all is well, and the clock may step meanwhile.
            let end = work == .changingMembers ? min(attempt.atSeconds, now) : now
            return attempt.problems.filter { ($0.sinceSeconds ?? end) + Self.lastingSeconds <= end }
        }
    }
}
