import ClusterState
import Control
import Inventory
import Problems
import TerminalText

/// The subject and body of a mail about problems. Against injection, the subject has only pipam's
/// own titles, and no line of the body begins with text from a guest.
package struct MailText {
    /// How many problems a message lists, of the new ones and of the ended ones.
    private static let listed = 50
    private static let lineCharacters = 2_000
    /// The column at which a long step of a remedy, such as a chain of firewall rules, is wrapped.
    private static let stepWidth = 200

    let subject: String
    let lines: [String]

    init(_ action: MailPolicy.Action, host: String, page: String?, explainer: ProblemExplainer) {

        let new = action.new.filter(\.problem.isError) + action.new.filter { !$0.problem.isError }
        let ended = Dictionary(grouping: action.ended) {
            ProblemKey(code: $0.code, subject: $0.head)
        }
        .sorted { $0.key < $1.key }
        let headings =
            new.isEmpty
            ? ended.map { Self.heading(ofEnded: $0.key) } : new.map { Self.heading($0.problem) }
        subject = "pipam on \(host): " + Self.list(headings, limit: 1)

        var lines = new.prefix(Self.listed).flatMap { Self.paragraph($0, keys: $1, explainer) }
        if new.count > Self.listed { lines += ["\(new.count - Self.listed) more are new.", ""] }
        lines += ended.prefix(Self.listed).flatMap {
            Self.paragraph(ended: $0, keys: $1, explainer)
        }
        if ended.count > Self.listed {
            lines.append("\(ended.count - Self.listed) more have ended.")
        }
        if !ended.isEmpty { lines.append("") }
        lines += Self.footer(host: host, page: page)
        if !new.isEmpty {
            lines.append(
                "pipamctl problem list has further remedies, and shows how to mute a problem.")
        }
        self.lines = lines.map { String($0.printable.unicodeScalars.prefix(Self.lineCharacters)) }
    }

    /// The closing lines of a mail, which point to `pipamctl status` and the web page.
    package static func footer(host: String, page: String?) -> [String] {
        ["pipamctl status on \(host) lists all problems."] + (page.map { ["Page: \($0)"] } ?? [])
    }

    private static func heading(_ problem: Problem) -> String {
        "\(problem.isError ? "Error" : "Notice"): \(problem.code.title)"
    }

    private static func heading(ofEnded key: ProblemKey) -> String {
        "Ended: \(ProblemCode(named: key.code)?.title ?? key.code)"
    }

    private static func paragraph(
        _ problem: Problem, keys: [ProblemKey], _ explainer: ProblemExplainer
    )
        -> [String]
    {
        let explanations = explainer.explanations(of: problem, items: keys.map(\.subject))
        // A summary may name only the first of a list, or some that were sent before.
        let isSaid =
            explanations.count > 1
            ? explanations.count == keys.count
            : problem.namesAllItems && Set(keys) == Set(problem.keys)
        let named = list(keys.map { explainer.words(of: $0).joined(separator: " ") }, limit: listed)
        return ["\(heading(problem)) (\(problem.code))"]
            + explanations.flatMap(lines)
            + (problem.items.count < 2 || isSaid ? [] : ["  New in this mail: \(named)"]) + [""]
    }

    private static func lines(of explanation: ReportedProblem.Explanation) -> [String] {
        let sentences =
            [explanation.details].compactMap(\.self) + (explanation.remedies.first?.steps ?? [])
        return ["  \(explanation.summary)"]
            + sentences.flatMap { Prose.lines(of: $0.pieces, width: stepWidth) }.map { "    \($0)" }
    }

    /// The lines that report a group of problems as ended.
    ///
    /// - Parameter group: the code, and the guest, host or zone that all `keys` begin with.
    private static func paragraph(
        ended group: ProblemKey, keys: [ProblemKey], _ explainer: ProblemExplainer
    ) -> [String] {
        let guest = explainer.words(of: group).first.flatMap { $0 == group.head ? nil : ", \($0)" }
        let details = keys.map { explainer.words(of: $0).dropFirst().joined(separator: " ") }
            .filter { !$0.isEmpty }
        return ["\(heading(ofEnded: group))\(guest ?? "") (\(group))"]
            + (details.isEmpty ? [] : ["  For: \(list(details, limit: listed))"])
    }

    private static func list(_ items: [String], limit: Int) -> String {
        items.prefix(limit).joined(separator: ", ")
            + (items.count > limit ? ", and \(items.count - limit) more" : "")
    }
}

extension ProblemExplainer {
    /// The parts of a key's subject, with a guest's name in place of its VMID.
    fileprivate func words(of key: ProblemKey) -> [String] {
        let words = key.subject.split(separator: ",").map(String.init)
        let guest = key.vmid.flatMap { state.guest(numbered: $0)?.guest.label }
        return guest.map { [$0] + words.dropFirst() } ?? words
    }
}
