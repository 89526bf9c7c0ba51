/// A command that a person can paste into a shell.
///
/// In a literal, spaces separate the words. An interpolated value never ends a word, whatever it
/// contains: `"pipamctl guest set \(vmid) --name \(name)"` always has six.
package struct ShellCommand: Hashable, Sendable {
    /// The program and its arguments, without quotes.
    package let words: [String]

    package init(words: [String]) {
        self.words = words
    }
}

extension ShellCommand: CustomStringConvertible {
    /// The line to type.
    package var description: String { words.map(\.shellWord).joined(separator: " ") }
}

extension ShellCommand: ExpressibleByStringInterpolation {
    /// Collects the words of a literal.
    package struct StringInterpolation: StringInterpolationProtocol {
        private(set) var words: [String] = []
        private var isInWord = false

        package init(literalCapacity: Int = 0, interpolationCount: Int = 0) {}

        /// Adds words that are separated by spaces.
        package mutating func appendLiteral(_ literal: String) {
            let pieces = literal.split(separator: " ", omittingEmptySubsequences: false)
            for (index, piece) in pieces.enumerated() {
                if index > 0 { isInWord = false }
                if !piece.isEmpty { appendInterpolation(piece) }
            }
        }

        /// Adds a value to the current word, or begins a word with it.
        package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
            words.append((isInWord ? words.removeLast() : "") + value.description)
            isInWord = true
        }

        /// Adds each string as a word of its own.
        package mutating func appendInterpolation(words more: [String]) {
            words += more
            isInWord = false
        }

        /// Adds the words of another command.
        package mutating func appendInterpolation(_ command: ShellCommand) {
            appendInterpolation(words: command.words)
        }
    }

    package init(stringLiteral literal: String) {
        words = literal.split(separator: " ").map(String.init)
    }

    package init(stringInterpolation: StringInterpolation) {
        words = stringInterpolation.words
    }
}

extension CustomStringConvertible {
    /// The text as one word of a command, quoted if the shell needs that.
    package var shellWord: String {
        let text = description
        let isPlain = text.unicodeScalars.allSatisfy { scalar in
            let character = Character(scalar)
            return character.isLetter || character.isNumber || "/.,:_-".contains(character)
        }
        guard !isPlain || text.isEmpty else { return text }
        // By scalars, since a quote and a combining mark are one character.
        return "'" + text.unicodeScalars.map { $0 == "'" ? "'\\''" : String($0) }.joined() + "'"
    }
}
