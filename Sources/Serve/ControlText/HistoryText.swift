package import Control
import TerminalText

extension HistoryItem {
    /// "anna as root", "root", or "-" for what an agent did by itself.
    package var who: String {
        guard let user else { return Wording.nothing }
        return login.map { "\($0) as \(user)" } ?? user
    }

    /// The cause of the change, with the operator's comment if there is one.
    package var why: String { HistoryItem.command(for: cause) + (comment.map { ": \($0)" } ?? "") }

    /// One line, with its end.
    package var line: String {
        let change = "\(subject): \(Wording.list(from)) -> \(Wording.list(to))"
        return "\(Wording.time(time)) \(who) on \(host): \(change) (\(why))".printable + "\n"
    }
}

extension HistoryGap {
    /// What is missing, in one line without its end.
    package var text: String {
        "Missing: the changes of log entries \(after + 1) to \(until), before "
            + "\(Wording.time(time))."
    }
}

/// A change, or a gap between changes.
package enum HistoryEntry: Hashable, Sendable {
    case item(HistoryItem)
    case gap(HistoryGap)
}

extension HistoryAnswer {
    /// The changes with the gaps between them, oldest first.
    package var entries: [HistoryEntry] {
        var rest = gaps[...]
        var entries: [HistoryEntry] = []
        for item in items {
            while let gap = rest.first, gap.until < item.index {
                entries.append(.gap(gap))
                rest.removeFirst()
            }
            entries.append(.item(item))
        }
        return entries + rest.map(HistoryEntry.gap)
    }
}

extension HistoryAnswer: TabularAnswer {
    /// The headings of the table.
    package static let headings = ["TIME", "WHO", "HOST", "WHAT", "OLD", "NEW", "WHY"]

    /// A table of the changes, or a sentence for each if the terminal is too narrow for the table;
    /// and what is missing from it.
    package var text: String {
        var table = TextTable(
            Self.headings, minor: ["WHY", "HOST"], whole: ["TIME", "WHAT", "OLD", "NEW"])
        for item in items {
            table.append([
                Wording.time(item.time), item.who, item.host, item.subject,
                Wording.list(item.from), Wording.list(item.to), item.why,
            ])
        }
        let changes = isTooWide(table) ? items.map(\.line).joined() : table.text
        return (items.isEmpty ? "No changes are known.\n" : changes) + remarks
    }

    /// Names and values that are cut off say nothing. Chosen columns stay a table.
    private func isTooWide(_ table: TextTable) -> Bool {
        let layout = TableLayout.current
        guard let width = layout.width, layout.columns == nil else { return false }
        return table.wholeText.split(separator: "\n").contains { $0.count > width }
    }

    /// The number of each change that can be undone, with the first thing that it changed.
    private var undoLines: [String] {
        (undoable ?? []).compactMap { index in
            items.first { $0.index == index }.map { item in
                let command = HistoryItem.command(for: item.cause)
                return "pipamctl undo \(index) undoes: \(command), \(item.subject)".printable
            }
        }
    }

    private var remarks: String {
        var lines = (holders ?? []).map { "Now: \($0.sentence).".printable }
        lines += (unlisted ?? []).map {
            "Change \($0.index) has \(Wording.count($0.count, "more row")); --json shows all."
        }
        lines += undoLines
        if isCut { lines.append("There are more changes; --limit shows them.") }
        if let begins { lines.append("The history begins at \(Wording.time(begins)).") }
        lines += gaps.map(\.text)
        if !hosts.isEmpty { lines.append("Also asked: \(hosts.joined(separator: ", ")).") }
        return lines.map { $0 + "\n" }.joined()
    }
}
