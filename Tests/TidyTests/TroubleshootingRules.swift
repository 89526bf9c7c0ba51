/// Every message to operators has an entry in docs/operating/troubleshooting.md.
enum TroubleshootingRules {
    /// Messages that only pass on other words: those of a problem in the status, or of an error
    /// that has an entry itself.
    private static let passedOn: Set<String> = [
        "\\(error), ignoring", "\\(warning)", "\\(problem)", "\\(problem), retrying",
        "\\(problem.message)",
    ]
    private static let calls = ["logger.warning(", "logger.error(", "logger.critical("]
    /// The most lines that a message takes.
    private static let messageLines = 8

    /// The words that a document explains: what stands in backquotes in the first column of the
    /// tables below a heading.
    static func explained(_ document: SourceFile, below heading: String) -> [String] {
        let lines = document.lines.drop { $0 != heading }.dropFirst().prefix { !$0.hasPrefix("#") }
        return lines.filter { $0.hasPrefix("| `") }.flatMap { line in
            let cell = line.dropFirst(2).firstRange(of: " | ").map { line[..<$0.lowerBound] }
            let parts = (cell ?? line[...]).split(separator: "`", omittingEmptySubsequences: false)
            return parts.indices.filter { $0 % 2 == 1 }.map { String(parts[$0]) }
        }
    }

    /// Log lines of level warning and above that hold none of the explained words.
    static func unexplainedLines(_ file: SourceFile, _ explained: [String]) -> [String] {
        guard file.path.hasPrefix("Sources/"), !file.isGenerated else { return [] }
        return file.lines.indices.compactMap { index in
            let line = file.lines[index]
            guard let call = calls.lazy.compactMap({ line.firstRange(of: $0) }).first else {
                return nil
            }
            let rest = file.lines[(index + 1)...].prefix(messageLines).joined(separator: "\n")
            let text = (line[call.upperBound...] + "\n" + rest).drop { $0 == " " || $0 == "\n" }
            let place = "\(file.path):\(index + 1)"
            guard let message = literal(text[...]) else {
                return "\(place): a log line without a text of its own"
            }
            let isExplained =
                passedOn.contains(message) || explained.contains(where: message.contains)
            return isExplained ? nil : "\(place): \"\(message)\" has no entry"
        }
    }

    /// The content of a string literal that begins here, of one line or several.
    static func literal(_ text: Substring) -> String? {
        if text.hasPrefix("\"\"\"") {
            let body = text.dropFirst(3)
            guard let end = body.firstRange(of: "\"\"\"") else { return nil }
            let lines = body[..<end.lowerBound].split(separator: "\n").map { line in
                String(line.drop { $0 == " " })
            }
            return lines.map { $0.hasSuffix("\\") ? String($0.dropLast()) : $0 }.joined()
        }
        guard text.first == "\"" else { return nil }
        var depth = 0
        var message = ""
        var previous: Character = " "
        for character in text.dropFirst() {
            if character == "(", depth > 0 || previous == "\\" {
                depth += 1
            } else if character == ")", depth > 0 {
                depth -= 1
            } else if character == "\"", depth == 0 {
                return message
            }
            message.append(character)
            previous = character
        }
        return nil
    }

    /// Links of alerts to headings that are not there.
    static func deadRunbooks(_ alerts: SourceFile, headings: Set<String>) -> [String] {
        alerts.lines.compactMap { line in
            guard let match = line.firstMatch(of: #/runbook_url: \S+#(\S+)/#) else { return nil }
            return headings.contains(String(match.1)) ? nil : "\(match.1) is not a heading"
        }
    }

    /// The names of our metrics in some lines.
    static func metrics(in lines: [String]) -> Set<String> {
        Set(
            lines.filter { $0.contains("pipam_") }.flatMap { line in
                line.matches(of: #/\bpipam_[a-z_]+/#).map { String($0.0) }
            })
    }
}
