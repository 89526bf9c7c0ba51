import ClusterState
import Control
import Inventory
import Problems
import TerminalText

/// The words of a mail about problems. The subject has only pipam's own titles, and in the body no
/// text of a guest begins a line.
struct MailText {
    /// How many problems a message lists, of the new ones and of the ended ones.
    private static let listed = 50
    private static let lineCharacters = 2_000

    let subject: String
    let lines: [String]

    init(_ action: MailPolicy.Action, host: String, page: String?, wording: ProblemWording) {
        let new = action.new.filter(\.problem.isError) + action.new.filter { !$0.problem.isError }
        let title = { (key: ProblemKey) in ProblemCode(named: key.code)?.title ?? key.code }
        let headings =
            new.isEmpty
            ? action.ended.map { "Ended: \(title($0))" } : new.map { Self.heading($0.problem) }
        subject = "pipam on \(host): " + Self.list(headings, limit: 1)

        var lines = new.prefix(Self.listed).flatMap { Self.paragraph($0, keys: $1, wording) }
        if new.count > Self.listed { lines += ["\(new.count - Self.listed) more are new.", ""] }
        lines += action.ended.prefix(Self.listed).map { key in
            let guest = UInt32(key.head).flatMap { wording.state.guest(numbered: $0)?.guest.label }
            return "Ended: \(title(key))\(guest.map { ", \($0)" } ?? "") (\(key))"
        }
        if action.ended.count > Self.listed {
            lines.append("\(action.ended.count - Self.listed) more have ended.")
        }
        if !action.ended.isEmpty { lines.append("") }
        lines += Self.footer(host: host, page: page)
        if !new.isEmpty {
            lines.append(
                "pipamctl problem list has further remedies, and shows how to mute a problem.")
        }
        self.lines = lines.map { String($0.printable.unicodeScalars.prefix(Self.lineCharacters)) }
    }

    /// Where to read on.
    static func footer(host: String, page: String?) -> [String] {
        ["pipamctl status on \(host) lists all problems."] + (page.map { ["Page: \($0)"] } ?? [])
    }

    private static func heading(_ problem: Problem) -> String {
        "\(problem.isError ? "Error" : "Notice"): \(problem.code.title)"
    }

    private static func paragraph(_ problem: Problem, keys: [ProblemKey], _ wording: ProblemWording)
        -> [String]
    {
        let subjects = keys.map(\.subject)
        let explanations = wording.explanations(of: problem, items: subjects)
        // One sentence names only the first of a list.
        let isCut = problem.items.count > 1 && (keys.count < problem.items.count || keys.count > 2)
        return ["\(heading(problem)) (\(problem.code))"]
            + explanations.flatMap { ["  \($0.summary)"] + $0.advice.map { "    \($0)" } }
            + (isCut ? ["  New: \(list(subjects, limit: listed))"] : []) + [""]
    }

    private static func list(_ items: [String], limit: Int) -> String {
        items.prefix(limit).joined(separator: ", ")
            + (items.count > limit ? ", and \(items.count - limit) more" : "")
    }
}
