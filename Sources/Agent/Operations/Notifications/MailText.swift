import AgentStatus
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

    init(_ action: MailPolicy.Action, host: String, page: String?) {
        let new = action.new.filter(\.problem.isError) + action.new.filter { !$0.problem.isError }
        let title = { (key: ProblemKey) in ProblemCode(named: key.code)?.title ?? key.code }
        let headings =
            new.isEmpty
            ? action.ended.map { "Ended: \(title($0))" } : new.map { Self.heading($0.problem) }
        subject = "pipam on \(host): " + Self.list(headings, limit: 1)

        var lines = new.prefix(Self.listed).flatMap(Self.paragraph)
        if new.count > Self.listed { lines += ["\(new.count - Self.listed) more are new.", ""] }
        lines += action.ended.prefix(Self.listed).map { "Ended: \(title($0)) (\($0))" }
        if action.ended.count > Self.listed {
            lines.append("\(action.ended.count - Self.listed) more have ended.")
        }
        if !action.ended.isEmpty { lines.append("") }
        lines += Self.footer(host: host, page: page)
        if !new.isEmpty { lines.append("To accept a problem, see pipamctl problem mute --help.") }
        self.lines = lines.map { String($0.printable.unicodeScalars.prefix(Self.lineCharacters)) }
    }

    /// Where to read on.
    static func footer(host: String, page: String?) -> [String] {
        ["pipamctl status on \(host) lists all problems."] + (page.map { ["Page: \($0)"] } ?? [])
    }

    private static func heading(_ problem: Problem) -> String {
        "\(problem.isError ? "Error" : "Notice"): \(problem.code.title)"
    }

    private static func paragraph(_ problem: Problem, keys: [ProblemKey]) -> [String] {
        // The message names only the first guests of a list.
        let new = problem.items.count > 1 ? [list(keys.map(\.subject), limit: listed)] : []
        return ["\(heading(problem)) (\(problem.code))", "  \(problem.about): \(problem.message)"]
            + new.map { "  New: \($0)" } + ["  Remedy: \(problem.remedy)", ""]
    }

    private static func list(_ items: [String], limit: Int) -> String {
        items.prefix(limit).joined(separator: ", ")
            + (items.count > limit ? ", and \(items.count - limit) more" : "")
    }
}
