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

    /// The change as `history --follow` prints it, with a trailing newline.
    package var line: String {
        guard !TableLayout.current.isTerminal else {
            return Prose.paragraph("\(heading): \(change)", hanging: 2)
        }
        let change = "\(subject): \(Wording.list(from)) -> \(Wording.list(to))"
        return "\(Wording.time(time)) \(who) on \(host): \(change) (\(why))".printable + "\n"
    }

    /// The change's time, user, host and cause, for a terminal.
    fileprivate var heading: String {
        let time = Wording.time(time).dropLast().replacing("T", with: " ")
        let place = host.isEmpty ? "" : " on \(host)"
        return "\(time) UTC, \(user == nil ? "pipam" : who)\(place): \(why)"
    }

    fileprivate var change: String {
        if subject == "level" { return "all hosts now have the features of level \(to.joined())" }
        guard !from.isEmpty else { return "added \(subject): \(Wording.list(to))" }
        guard !to.isEmpty else { return "removed \(subject): \(Wording.list(from))" }
        return "changed \(subject) from \(Wording.list(from)) to \(Wording.list(to))"
    }
}

extension HistoryGap {
    /// Says which log entries are missing from the history, without a trailing newline.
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

    /// A table of the changes, on a terminal a paragraph for each command, and what is missing.
    package var text: String {
        guard !items.isEmpty else { return "No changes are known.\n" + remarks(undo: []) }
        let layout = TableLayout.current
        guard !layout.isTerminal || layout.columns != nil else {
            return paragraphs + remarks(undo: [])
        }
        var table = TextTable(
            Self.headings, minor: ["WHY", "HOST"], whole: ["TIME", "WHAT", "OLD", "NEW"])
        for item in items {
            table.append([
                Wording.time(item.time), item.who, item.host, item.subject,
                Wording.list(item.from), Wording.list(item.to), item.why,
            ])
        }
        return table.text + remarks(undo: undoLines)
    }

    private var paragraphs: String {
        items.indices.map { place in
            let item = items[place]
            let isFirst = place == 0 || items[place - 1].index != item.index
            let isLast = place + 1 == items.count || items[place + 1].index != item.index
            let undo =
                undoable?.contains(item.index) == true
                ? "  To undo this: pipamctl undo \(item.index)\n" : ""
            return (isFirst ? Prose.paragraph(item.heading, hanging: 4) : "")
                + Prose.paragraph(item.change, indentation: 2, hanging: 2) + (isLast ? undo : "")
        }.joined()
    }

    /// One `pipamctl undo` hint for each change that can be undone, naming the first item changed.
    /// Items outside reverse zones are preferred, since PTR records only follow from them.
    private var undoLines: [String] {
        (undoable ?? []).compactMap { index in
            let changed = items.filter { $0.index == index }
            let forward = changed.first {
                $0.zone?.hasSuffix("in-addr.arpa.") != true
                    && $0.zone?.hasSuffix("ip6.arpa.") != true
            }
            return (forward ?? changed.first).map { item in
                let command = HistoryItem.command(for: item.cause)
                return "pipamctl undo \(index) undoes: \(command), \(item.subject)".printable
            }
        }
    }

    /// The notes below the history: current holders, omitted rows, undo hints and gaps.
    private func remarks(undo: [String]) -> String {
        var lines = (holders ?? []).map { "Now: \($0.sentence).".printable }
        lines += (unlisted ?? []).map {
            "Change \($0.index) has \(Wording.count($0.count, "more row")); --json shows all."
        }
        lines += undo
        if isCut { lines.append("There are more changes; --limit shows them.") }
        if let begins { lines.append("The history begins at \(Wording.time(begins)).") }
        lines += gaps.map(\.text)
        if !hosts.isEmpty { lines.append("Also asked: \(hosts.joined(separator: ", ")).") }
        return lines.map { Prose.paragraph($0, hanging: 2) }.joined()
    }
}
