/// One way to end a problem.
package struct ProblemRemedy: Codable, Hashable, Sendable {
    /// What to do, in order.
    package let steps: [ProblemSentence]
    /// The change that does what the commands of the steps do; missing if no operation does.
    package let action: ReportedProblem.Action?

    package init(steps: [ProblemSentence], action: ReportedProblem.Action? = nil) {
        self.steps = steps
        self.action = action
    }
}

/// A sentence whose commands are marked.
package struct ProblemSentence: Codable, Hashable, Sendable {
    /// A run of a sentence's text.
    /// - Name: SentencePart
    package struct Part: Codable, Hashable, Sendable {
        /// The text to show. A command is quoted for a shell.
        package var text: String
        /// If the part is a command: the program and its arguments, without quotes.
        package var command: [String]?
        /// `true` if the part has to stay on one line; otherwise missing.
        package var isUnbroken: Bool?

        package init(text: String, command: [String]? = nil, isUnbroken: Bool? = nil) {
            self.text = text
            self.command = command
            self.isUnbroken = isUnbroken
        }
    }

    /// Their texts, joined, are the sentence.
    package let parts: [Part]

    package init(parts: [Part]) {
        self.parts = parts
    }
}

extension ProblemSentence {
    package var text: String { parts.map(\.text).joined() }

    /// The text, divided at each space where a line may end.
    package var pieces: [String] {
        var pieces = [""]
        for part in parts {
            let words =
                part.isUnbroken == true
                ? [part.text]
                : part.text.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
            pieces[pieces.count - 1] += words[0]
            pieces += words.dropFirst()
        }
        return pieces
    }
}

extension ReportedProblem {
    /// The explanations, or else one from the message and the remedy: not every answer explains.
    package var explained: [Explanation] {
        if let explanations { return explanations }
        let step = ProblemSentence(parts: [.init(text: remedy, isUnbroken: true)])
        return [
            Explanation(
                summary: "\(about): \(message)", advice: [remedy], guest: nil,
                remedies: [ProblemRemedy(steps: [step], action: action)])
        ]
    }
}
