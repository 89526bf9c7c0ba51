extension Prose {
    /// The programs whose commands may end a sentence, after a colon.
    private static let programs = [
        "pipam ", "pipamctl ", "systemctl ", "journalctl ", "pveum ", "apt ",
    ]

    /// Wraps the sentences of a text that was written for a wider screen. What fits stays as it is,
    /// and so does every indented line, which may be a command or a part of a file.
    ///
    /// - Parameter width: `nil` for no limit.
    package static func fitted(_ text: String, width: Int?) -> String {
        guard let width else { return text }
        return fitted(text.split(separator: "\n", omittingEmptySubsequences: false), width: width)
            .joined(separator: "\n")
    }

    /// The same for lines.
    package static func fitted(_ lines: [Substring], width: Int) -> [String] {
        var paragraphs: [[Substring]] = []
        for line in lines {
            if let last = paragraphs.last?.last, continues(last, with: line) {
                paragraphs[paragraphs.count - 1].append(line)
            } else {
                paragraphs.append([line])
            }
        }
        return paragraphs.flatMap { lines in
            guard lines[0].first != " ", lines.contains(where: { $0.count > width }) else {
                return lines.map(String.init)
            }
            return wrapped(lines.joined(separator: " "), width: width)
        }
    }

    /// Whether a sentence runs on from one line into the next.
    private static func continues(_ line: Substring, with next: Substring) -> Bool {
        guard let first = line.first, first != " ", let last = line.last, !".:?".contains(last),
            let start = next.first, start != " "
        else { return false }
        return command(endingLine: line) == nil && !programs.contains(where: next.hasPrefix)
    }

    /// Fills lines with a paragraph. A command at its end gets a line of its own.
    private static func wrapped(_ paragraph: String, width: Int) -> [String] {
        let command = command(endingLine: paragraph[...])
        let sentence = paragraph.dropLast(command?.count ?? 0)
        var lines = lines(of: sentence.split(separator: " "), width: width)
        if let command {
            lines.append("  " + command)
        } else if paragraph.last == " ", !lines.isEmpty {
            // A prompt ends with a space.
            lines[lines.count - 1] += " "
        }
        return lines
    }

    private static func command(endingLine line: Substring) -> Substring? {
        line.ranges(of: ": ").map { line[$0.upperBound...] }.first { rest in
            programs.contains(where: rest.hasPrefix) && rest.last != "."
        }
    }
}
