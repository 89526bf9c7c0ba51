package import Control
import TerminalText

extension EditAnswer {
    /// What was changed or would be, a line for each thing, and the warnings.
    package var text: String {
        var lines = changes.map(\.line)
        if furtherChanges > 0 {
            lines.append("and \(Wording.count(furtherChanges, "further change"))")
        }
        let start = undoes.map { "\($0.sentence(isUndone: outcome == .unchanged))\n" } ?? ""
        let body =
            switch outcome {
            case .done: section("Changed", lines)
            case .shown: section("This would change", lines)
            case .unchanged: "\nNothing was changed.\n"
            }
        return start + body.dropFirst() + section("Warnings", warnings)
    }
}

extension EditAnswer.Change {
    fileprivate var line: String {
        return "\(subject): \(Wording.list(from)) -> \(Wording.list(to))"
    }
}

extension EditAnswer.Undone {
    fileprivate func sentence(isUndone: Bool) -> String {
        let change = index.map { "change \($0)" } ?? "a change"
        let details = "\(Wording.cause(request)), by \(user) at \(Wording.time(time))"
        return
            (isUndone ? "Undone already: \(change) (\(details))." : "Undo \(change) (\(details)).")
            .printable
    }
}

extension GuestOverridesAnswer {
    /// A line for each thing that is set.
    var lines: [String] {
        (name.map { ["name \($0)"] } ?? []) + aliases.map { "alias \($0)" }
            + addresses.map { "address \($0)" }
    }
}
