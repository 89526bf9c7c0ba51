package import AgentStatus
package import Control
package import Problems
import ZonePublishing

/// A snapshot of the agent's problems and state, from which status, health and metrics are built.
package struct Overview: Sendable {
    package let parts: PartStatus.Values
    package let state: StateView
    let signing: SigningHealth
    /// The status of the providers, from the leader; empty if it does not answer.
    package let providers: [StatusAnswer.Provider]
    let nowSeconds: UInt64
    /// Errors found by probes for this request, which are not in the problem registry.
    var findings: [Problem] = []

    package var errors: [Problem] {
        let known = parts.problems.all.filter(\.isError)
        return known
            + findings.filter { found in
                !known.contains { $0.code == found.code && $0.subject == found.subject }
            }
    }
    package var reportedErrors: [ReportedProblem] { errors.map { ReportedProblem($0) } }
    package var reportedNotices: [ReportedProblem] {
        parts.problems.all.filter { !$0.isError && !$0.isMuted }.map { ReportedProblem($0) }
    }
}
