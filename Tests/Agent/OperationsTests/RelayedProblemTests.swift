import AgentStatus
import ClusterState
import Control
import Foundation
import Problems
import TerminalText
import Testing

@testable import ControlText
@testable import Operations
@testable import ZonePublishing

/// A host shows the problems of another one in that host's words.
@Suite struct RelayedProblemTests {
    private let explainer = ProblemExplainer(state: ReplicatedState())

    /// What agents reported whose remedies were only strings.
    private func recorded() throws -> [ReportedProblem] {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../Recordings/problems/as-strings.jsonl")
        return try Data(contentsOf: file).split(separator: UInt8(ascii: "\n")).map {
            try JSONText.decode(ReportedProblem.self, from: Array($0))
        }
    }

    @Test func anOlderLeadersProblemKeepsItsWords() throws {
        let known = try recorded().filter { Problem($0)?.code.isKnownToLeader == true }
        #expect(known.count > 10)
        for old in known {
            let shown = explainer.reported(try #require(Problem(old)))
            #expect(shown.message == old.message && shown.remedy == old.remedy)
            #expect(shown.subjects == old.subjects)
            #expect(shown.explanations?.map(\.summary) == old.explanations?.map(\.summary))
            #expect(shown.explanations?.map(\.advice) == old.explanations?.map(\.advice))
            #expect(
                shown.action?.kind
                    == (old.code == "resolver_failing" ? "configure_resolver" : old.action?.kind))
        }
    }

    @Test func noAdviceOfAnOlderAgentIsBroken() throws {
        for old in try recorded() {
            let text = TableLayout.$current.withValue(TableLayout(width: 30, isTerminal: true)) {
                ProblemListAnswer(index: 0, problems: [old], mutes: []).text
            }
            for advice in (old.explanations?.first?.advice ?? []) + [old.remedy] {
                #expect(text.contains(advice + "\n"))
            }
        }
    }

    @Test func aFollowerShowsWhatItsLeaderShows() throws {
        for sample in try ProblemSamples.all() where sample.problem.code.isKnownToLeader {
            #expect(Problem(sample.reported).map(explainer.reported) == sample.reported)
        }
    }

    @Test func aRefusalFromAnOlderHostKeepsItsRemedy() throws {
        let remedy: Remedy = "allow this with: `pipamctl key set a --add`"
        var note = RefusalNote("no", remedy: remedy, key: UpdateKey(name: "a"), from: nil, in: nil)
        note.steps = nil
        let shown = explainer.reported(try #require(RefusalNote.problem([note])))
        #expect(shown.remedy == "allow this with: pipamctl key set a --add")
        #expect(shown.explanations?.first?.advice == ["Allow this with: pipamctl key set a --add"])
    }
}
