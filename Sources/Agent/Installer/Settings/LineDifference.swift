import TerminalText

/// The difference between two texts, line by line, as diff(1) shows it.
enum LineDifference {
    /// How many unchanged lines are shown around a change.
    private static let context = 2

    /// Each line begins with "+", "-" or a blank.
    static func text(from old: String, to new: String) -> String {
        let before = lines(old)
        let after = lines(new)
        let difference = after.difference(from: before)
        var removed: Set<Int> = []
        var inserted: Set<Int> = []
        for change in difference {
            switch change {
            case .remove(let offset, _, _): removed.insert(offset)
            case .insert(let offset, _, _): inserted.insert(offset)
            }
        }
        var marked: [(mark: Character, line: Substring)] = []
        var left = 0
        var right = 0
        while left < before.count || right < after.count {
            if removed.contains(left) {
                marked.append(("-", before[left]))
                left += 1
            } else if inserted.contains(right) {
                marked.append(("+", after[right]))
                right += 1
            } else {
                marked.append((" ", before[left]))
                left = left + 1
                right = right + 1
            }
        }
        return hunks(marked)
    }

    private static func hunks(_ lines: [(mark: Character, line: Substring)]) -> String {
        let changed = lines.indices.filter { lines[$0].mark != " " }
        var text = ""
        var last = -1
        for index in lines.indices
        where changed.contains(where: { abs($0 - index) <= context }) {
            if last >= 0, index > last + 1 { text += "  ...\n" }
            text += "  \(lines[index].mark) \(String(lines[index].line).printable)\n"
            last = index
        }
        return text
    }

    private static func lines(_ text: String) -> [Substring] {
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        if lines.last?.isEmpty == true { lines.removeLast() }
        return lines
    }
}
