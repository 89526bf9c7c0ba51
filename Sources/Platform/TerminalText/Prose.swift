/// Sentences for people. A command in them stays as it can be pasted: on one line, and without a
/// full stop behind it.
package enum Prose {
    /// Longer lines are hard to read, even if the terminal has room.
    private static let widest = 100
    private static let programs: Set<Substring> = [
        "pipamctl", "systemctl", "journalctl", "qm", "pct", "pvesh", "pveum", "pvecm", "pdnsutil",
        "chronyc", "chmod", "chown", "rm",
    ]
    /// "pipam" begins a command only before one of these.
    private static let verbs: Set<Substring> = ["enroll", "clean", "reconcile", "check-config"]

    /// With one of these the sentence goes on after a command, unless it is an option's value.
    private static let resumptions: Set<Substring> = [
        "and", "or", "so", "as", "on", "for", "here", "there", "lists", "shows", "says", "corrects",
    ]

    /// Makes sentences of a clause of a remedy. Firewall rules are too long for one line, so each
    /// gets its own.
    package static func sentences(_ clause: String) -> [String] {
        let commands = clause.dropFirst("run ".count).split(separator: " && ").map(String.init)
        guard clause.hasPrefix("run pvesh "), commands.count > 1 else { return [sentence(clause)] }
        return ["Run these commands:"] + commands
    }

    /// Makes a sentence of a phrase. A name or a command at its beginning stays in lower case.
    package static func sentence(_ phrase: String) -> String {
        let words = phrase.split(separator: " ")
        guard let first = words.first else { return "" }
        let isName =
            first.hasPrefix("pipam") || programs.contains(first)
            || first.contains { $0.isNumber || "._/".contains($0) }
            || ["(VM", "(CT"].contains(words.dropFirst().first)
        let isClosed =
            phrase.hasSuffix(".") || phrase.hasSuffix("?")
            || pieces(of: phrase).last?.contains(" ") == true
        return (isName ? phrase : phrase.prefix(1).uppercased() + phrase.dropFirst())
            + (isClosed ? "" : ".")
    }

    /// The phrase without the final dots of domain names, which read as ends of sentences. From the
    /// first command on it stays as it is.
    package static func undottingNames(in phrase: String) -> String {
        let words = phrase.split(separator: " ", omittingEmptySubsequences: false)
        let prose = words.prefix { !programs.contains($0) }
        let undotted = prose.map { word in
            let name = word.prefix { !",:;".contains($0) }
            guard name.hasSuffix("."), name.dropLast().last?.isLetter == true else { return word }
            return name.dropLast() + word[name.endIndex...]
        }
        return (undotted + words[prose.count...]).joined(separator: " ")
    }

    /// A paragraph with its line end. Without a width it is one line.
    ///
    /// - `hanging`: how much further the lines after the first are indented.
    package static func paragraph(
        _ text: String, indentation: Int = 0, hanging: Int = 0,
        width: Int? = TableLayout.current.width
    ) -> String {
        let (text, margin) = (text.printable, String(repeating: " ", count: indentation))
        guard let room = width.map({ min($0, widest) - indentation }), text.count > room else {
            return margin + text + "\n"
        }
        let gap = "\n" + margin + String(repeating: " ", count: hanging)
        return margin + lines(of: pieces(of: text), width: room - hanging).joined(separator: gap)
            + "\n"
    }

    /// Fills lines with words. A word that is too long gets a line of its own.
    package static func lines(of words: [some StringProtocol], width: Int) -> [String] {
        var lines: [String] = []
        for word in words {
            if let last = lines.last, last.count + 1 + word.count <= width {
                lines[lines.count - 1] += " \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }

    /// The words of a text, with each command as one piece up to the end of its clause.
    private static func pieces(of text: String) -> [String] {
        let words = text.split(separator: " ", omittingEmptySubsequences: false)
        var pieces: [String] = []
        var (isCommand, isQuoted) = (false, false)
        for (word, next) in zip(words, words.dropFirst() + [""]) {
            if isCommand {
                pieces[pieces.count - 1] += " " + word
                if word.hasPrefix("'") { isQuoted = true }
                if word.dropFirst().suffix(2).contains("'") { isQuoted = false }
                let isCited = pieces.last?.hasPrefix("'") == true
                let isLast =
                    word.hasSuffix(",") || word.hasSuffix(";") || word == "&&"
                    || resumptions.contains(next) && !word.hasPrefix("--")
                isCommand = isQuoted || !(isCited || isLast)
            } else {
                isQuoted = word == "'pipamctl"
                isCommand =
                    isQuoted || programs.contains(word) || word == "pipam" && verbs.contains(next)
                    || pieces.last?.hasSuffix(" &&") == true
                pieces.append(String(word))
            }
        }
        return pieces
    }
}
