/// One way to end a problem. A string literal is a remedy of one step.
package struct Remedy: Hashable, Sendable {
    /// What to do, in order. A view shows all steps of a remedy, or none.
    package var steps: [Phrase]
    /// The operation that the page offers as a button, in place of the steps that have commands.
    package var action: Problem.Action?

    package init(_ steps: Phrase..., action: Problem.Action? = nil) {
        self.init(steps: steps, action: action)
    }

    package init(steps: [Phrase], action: Problem.Action? = nil) {
        self.steps = steps
        self.action = action
    }

    /// The remedy with these words before its first step, such as "or ".
    package func prefixed(_ words: Phrase) -> Remedy {
        let first: [Phrase] = steps.prefix(1).map { "\(words)\($0)" }
        return Remedy(steps: first + steps.dropFirst(), action: action)
    }
}

extension Remedy: ExpressibleByStringInterpolation {
    package init(stringLiteral literal: String) {
        self.init(steps: [Phrase(stringLiteral: literal)])
    }

    package init(stringInterpolation: Phrase.StringInterpolation) {
        self.init(steps: [Phrase(stringInterpolation: stringInterpolation)])
    }
}

extension [Remedy] {
    /// The remedy of an error that has it only as a string; none if that is empty.
    package init(unstructured text: String) {
        self = text.isEmpty ? [] : ["\(unstructured: text)"]
    }

    /// All steps in one line, for the log and for pipes.
    package var line: String { flatMap(\.steps).map(\.description).joined(separator: "; ") }
}
