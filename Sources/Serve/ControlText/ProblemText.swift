package import Control
import Problems
import TerminalText

extension ReportedProblem {
    /// The problem with its remedy.
    package var line: String { "\(about): \(message)" + (remedy.isEmpty ? "" : "; \(remedy)") }
}

extension [ProblemSentence] {
    /// An indented paragraph for each sentence. No command is broken.
    func paragraphs(hanging: Int = 2) -> String {
        map { Prose.paragraph(pieces: $0.pieces, indentation: 2, hanging: hanging) }.joined()
    }
}

extension ReportedProblem.Explanation {
    /// The details, and the steps of the best remedy.
    fileprivate var firstSentences: [ProblemSentence] {
        [details].compactMap(\.self) + (remedies.first?.steps ?? [])
    }

    /// The steps of the other remedies.
    var furtherSentences: [ProblemSentence] { remedies.dropFirst().flatMap(\.steps) }
}

extension [ReportedProblem] {
    /// For a terminal: what is wrong, and below it what to do. Problems with one remedy share a
    /// paragraph. Each begins with an empty line.
    ///
    /// - Parameter pointsOn: names the command that says more about a guest.
    func paragraphs(pointsOn: Bool = true) -> String {
        var groups: [(summaries: [String], first: ReportedProblem.Explanation)] = []
        for problem in self {
            for one in problem.explained {
                let summary = (problem.severity == "error" ? "Error: " : "") + one.summary
                let place = groups.firstIndex { $0.first.firstSentences == one.firstSentences }
                if let place {
                    groups[place].summaries.append(summary)
                } else {
                    groups.append(([summary], one))
                }
            }
        }
        return groups.map { summaries, first in
            let more = first.guest.flatMap {
                pointsOn ? pointer("More:", to: "pipamctl guest show \($0)") : nil
            }
            return "\n" + summaries.map { Prose.paragraph($0) }.joined()
                + first.firstSentences.paragraphs(hanging: 0) + (more ?? "")
        }.joined()
    }
}

extension ProblemListAnswer {
    /// The problem codes whose messages, when they list several guests, already contain the title.
    private static let titledLists: [ProblemCode] = [
        .guestNoAgent, .guestAgentNotRunning, .guestLocked, .guestNoAddress, .guestNoUsableName,
    ]

    /// Each problem with the command that mutes it, and then the mutes.
    package var text: String {
        guard !TableLayout.current.isTerminal else { return terminalText }
        let standing = problems.map { problem in
            let title = problem.title ?? problem.about
            let hasTitle =
                problem.subject?.guest == nil
                && Self.titledLists.contains { $0.name == problem.code }
            return ((hasTitle ? "" : "\(title): ") + problem.message).printable + "\n    "
                + (problem.isMuted == true ? "is muted: " : "pipamctl problem mute ")
                + Self.arguments(problem.code, problem.subjects).description.printable + "\n"
        }
        return (standing.isEmpty ? "No problem stands.\n" : standing.joined())
            + section(
                "Muted until pipamctl problem unmute",
                mutes.map { Self.arguments($0.code, $0.subjects).description })
    }

    /// The list for a terminal, with all remedies of each problem; `status` shows only the best.
    private var terminalText: String {
        let standing = problems.map(Self.paragraphs)
        let unmutes = mutes.map {
            pointer(
                "\($0.title):",
                to: "pipamctl problem unmute \(Self.arguments($0.code, $0.subjects))")
        }
        return (standing.isEmpty ? "There are no problems.\n" : standing.joined(separator: "\n"))
            + section("To see a muted problem again", body: unmutes.joined())
    }

    private static func paragraphs(of problem: ReportedProblem) -> String {
        let all = problem.explained
        var text = ""
        for (index, one) in all.enumerated() {
            text += Prose.paragraph(one.summary)
            let sharesWithNext = all.dropFirst(index + 1).first?.remedies == one.remedies
            if problem.isMuted != true, !sharesWithNext {
                text += (one.firstSentences + one.furtherSentences).paragraphs()
            }
        }
        let mute: ShellCommand =
            "pipamctl problem mute \(arguments(problem.code, problem.subjects))"
        return text
            + (problem.isMuted == true
                ? "  You have muted this.\n" : pointer("To accept it:", to: mute))
    }

    /// A code and its subjects, as `problem mute` takes them.
    private static func arguments(_ code: String?, _ subjects: [String]?) -> ShellCommand {
        ShellCommand(words: ([code ?? ""] + (subjects ?? [])).filter { !$0.isEmpty })
    }
}

/// An indented label and its command, which gets a line of its own if both do not fit into one.
private func pointer(_ label: String, to command: ShellCommand) -> String {
    Prose.paragraph(pieces: [label, command.description], indentation: 2, hanging: 2)
}
