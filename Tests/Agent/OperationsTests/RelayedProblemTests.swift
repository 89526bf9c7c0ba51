import AgentStatus
import ClusterState
import Control
import Foundation
import Problems
import TerminalText
import Testing

@testable import ControlText
@testable import Monitor
@testable import Operations
@testable import ZonePublishing

/// A host shows the problems of another one in that host's words.
@Suite struct RelayedProblemTests {
    private let explainer = ProblemExplainer(state: ReplicatedState())

    @Test func aFollowerShowsWhatItsLeaderShows() throws {
        for sample in try ProblemSamples.all() where sample.problem.code.isKnownToLeader {
            #expect(Problem(sample.reported).map(explainer.reported) == sample.reported)
        }
    }
}
