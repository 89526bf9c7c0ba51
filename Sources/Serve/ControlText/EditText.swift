package import Control
import Problems
import TerminalText

extension EditAnswer {
    /// What was changed or would be, a line for each thing, and the warnings.
    package var text: String {
        let report =
            edit ?? EditReport(.init(rawValue: outcome.rawValue) ?? .done, changes: changes)
        let start = undoes.map { "\($0.sentence(isUndone: outcome == .unchanged))\n" } ?? ""
        let entry =
            outcome == .unchanged ? address.map { "The entry has the address \($0).\n" } : nil
        return start + (tables ?? []).text + report.text + (entry ?? "")
            + section("Warnings", shownWarnings + (report.warnings ?? [])) + differingText
    }

    private var shownWarnings: [String] {
        guard TableLayout.current.isTerminal, let warningSummary else { return warnings }
        return warningSummary + ["to list each line, add: --dry-run | less"]
    }

    /// The output of `problem mute` and `unmute`. A terminal gets a plain sentence, since only
    /// scripts need the problem's code and subject.
    package var mutingText: String {
        guard TableLayout.current.isTerminal, let edit, edit.outcome == .done else { return text }
        let sentence =
            changes.allSatisfy(\.to.isEmpty)
            ? "Unmuted: pipam reports this problem again."
            : "Muted: pipam no longer lists this problem as to do, and sends no mail about it."
        return Prose.paragraph(sentence) + edit.undoText
            + section("Warnings", warnings + (edit.warnings ?? []))
    }

    /// Lists the names that pipam resolves differently from an imported file, with both values, and
    /// how to keep the file's values.
    private var differingText: String {
        let all = differingNames ?? []
        let list = { (texts: [String]) in texts.joined(separator: " ") }
        let ours = all.filter { !$0.records.isEmpty }
        let others = all.filter(\.records.isEmpty)
        let answers = ours.map {
            "\($0.name) is \(list($0.listed)) in the list, and "
                + "\($0.answered.isEmpty ? "unknown" : list($0.answered)) in pipam"
        }
        let commands = ours.flatMap { differing in
            differing.records.map {
                "pipamctl record \($0.isFirst ? "set" : "add") "
                    + list([differing.name, $0.type, $0.data].map(\.shellWord)) + " --replace"
            }
        }
        let rest = furtherDifferingNames.map { "\n\($0) more names differ from the list.\n" }
        return section(
            "Keep these in your resolver, since they are outside pipam's zones",
            others.map { "\($0.name) is \(list($0.listed)) in the list" })
            + section("pipam answers these names differently from the list", prose: answers)
            + section("To keep the list's answers, run", commands) + (rest ?? "")
    }
}

extension [ImportedTable] {
    /// The role of each column, a line for each table.
    var text: String {
        let lines = map { table in
            let columns = table.columns.map {
                "\($0.title.isEmpty ? $0.id : $0.title)=\($0.role.rawValue)"
            }
            return "  \(table.place): \(columns.joined(separator: ", "))".printable + "\n"
        }
        return isEmpty ? "" : "Columns (--column TITLE=ROLE changes one):\n" + lines.joined()
    }
}

extension EditReport {
    /// What was changed or would be, and how to undo it.
    package var text: String {
        switch outcome {
        case .done, .waiting: "Changed:\n" + linesText + undoText
        case .shown: "This would change:\n" + linesText + undoText
        case .unchanged, .refused: "Nothing was changed.\n"
        }
    }

    /// The command that undoes the edit, or that there is none; empty if there is nothing to undo.
    package var undoText: String {
        undo.map { "To undo this: pipamctl undo \($0)\n" }
            ?? (isFinal == true ? "This cannot be undone.\n" : "")
    }

    /// One line per change, and the number of omitted changes.
    var linesText: String {
        let rest =
            furtherChanges > 0 ? ["and \(Wording.count(furtherChanges, "further change"))"] : []
        return (lines + rest).map { $0.printable + "\n" }.joined()
    }
}

extension EditResponse {
    /// Returns `summary`, followed by the changes and how to undo them. A dry run omits `summary`.
    func text(after summary: String) -> String {
        guard let edit, edit.outcome == .shown || !edit.lines.isEmpty else { return summary }
        return edit.outcome == .shown ? edit.text : summary + edit.linesText + edit.undoText
    }
}

extension EditAnswer.Undone {
    fileprivate func sentence(isUndone: Bool) -> String {
        let change = index.map { "change \($0)" } ?? "a change"
        let details = "\(HistoryItem.command(for: request)), by \(user) at \(Wording.time(time))"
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
