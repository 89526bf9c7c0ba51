package import Control
import TerminalText

extension ReportedProblem {
    /// The problem with its remedy.
    package var line: String { "\(about): \(message)" + (remedy.isEmpty ? "" : "; \(remedy)") }

    /// Older agents send no explanations.
    fileprivate var explained: [Explanation] {
        explanations ?? [Explanation(summary: "\(about): \(message)", advice: [remedy], guest: nil)]
    }
}

extension [ReportedProblem] {
    /// The sentences of their best remedies.
    var advice: [String] { flatMap(\.explained).flatMap(\.advice) }

    /// For a terminal: what is wrong, and below it what to do. Problems with one remedy share a
    /// paragraph. Each begins with an empty line.
    ///
    /// - `pointsOn`: names the command that says more about a guest.
    func paragraphs(pointsOn: Bool = true) -> String {
        var groups: [(summaries: [String], first: ReportedProblem.Explanation)] = []
        for problem in self {
            for one in problem.explained {
                let summary = (problem.severity == "error" ? "Error: " : "") + one.summary
                if let place = groups.firstIndex(where: { $0.first.advice == one.advice }) {
                    groups[place].summaries.append(summary)
                } else {
                    groups.append(([summary], one))
                }
            }
        }
        return groups.map { summaries, first in
            let more =
                first.guest.flatMap { pointsOn ? ["More: pipamctl guest show \($0)"] : nil } ?? []
            return "\n" + summaries.map { Prose.paragraph($0) }.joined()
                + (first.advice + more).map { Prose.paragraph($0, indentation: 2) }.joined()
        }.joined()
    }
}

extension ProblemListAnswer {
    /// Each problem with the command that mutes it, and then the mutes.
    package var text: String {
        guard !TableLayout.current.isTerminal else { return terminalText }
        let standing = problems.map { problem in
            let title = problem.title ?? problem.about
            let isRepeated = problem.message.lowercased().contains(", \(title.lowercased()):")
            return ((isRepeated ? "" : "\(title): ") + problem.message).printable + "\n    "
                + (problem.isMuted == true ? "is muted: " : "pipamctl problem mute ")
                + Self.words(problem.code, problem.subjects).printable + "\n"
        }
        return (standing.isEmpty ? "No problem stands.\n" : standing.joined())
            + section(
                "Muted until pipamctl problem unmute",
                mutes.map { Self.words($0.code, $0.subjects) })
    }

    /// Unlike the status, this has every remedy.
    private var terminalText: String {
        let standing = problems.map { problem in
            let mute =
                "To accept it: pipamctl problem mute \(Self.words(problem.code, problem.subjects))"
            let lines =
                problem.isMuted == true ? ["You have muted this."] : problem.remedies + [mute]
            return problem.explained.map { Prose.paragraph($0.summary) }.joined()
                + lines.map { Prose.paragraph($0, indentation: 2, hanging: 2) }.joined()
        }
        let unmutes = mutes.map {
            "\($0.title): pipamctl problem unmute \(Self.words($0.code, $0.subjects))"
        }
        return (standing.isEmpty ? "There are no problems.\n" : standing.joined(separator: "\n"))
            + section("To see a muted problem again", unmutes)
    }

    /// A code and subjects as words for the shell.
    private static func words(_ code: String?, _ subjects: [String]?) -> String {
        ([code ?? ""] + (subjects ?? []).filter { !$0.isEmpty }).map(\.shellWord).joined(
            separator: " ")
    }
}

extension ReportedProblem {
    /// Every remedy as a sentence.
    var remedies: [String] {
        let vmid = subjects?.count == 1 ? subjects?.first.flatMap { UInt32($0) } : subject?.guest
        let text = vmid.map { remedy.replacing("VMID", with: "\($0)") } ?? remedy
        return text.split(separator: "; ").flatMap { Prose.sentences(String($0)) }
    }
}
