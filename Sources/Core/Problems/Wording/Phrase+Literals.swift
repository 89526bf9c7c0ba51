package import Inventory

/// In a literal, backticks enclose a `ShellCommand`:
///
///     "if it is gone for good, run `pipamctl cluster remove \(name)`"
///
/// A backtick in an interpolated value means nothing.
extension Phrase: ExpressibleByStringInterpolation {
    /// Collects the parts of a literal.
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var parts: [Part] = []
        /// The command whose closing backtick is still to come.
        fileprivate var command: ShellCommand.StringInterpolation?

        package init(literalCapacity: Int = 0, interpolationCount: Int = 0) {}

        /// Adds prose, and commands in backticks.
        package mutating func appendLiteral(_ literal: String) {
            let pieces = literal.split(separator: "`", omittingEmptySubsequences: false)
            for (index, piece) in pieces.enumerated() {
                if index > 0 { beginOrEndCommand() }
                if command != nil {
                    command?.appendLiteral(String(piece))
                } else if !piece.isEmpty {
                    parts.append(.prose(String(piece)))
                }
            }
        }

        private mutating func beginOrEndCommand() {
            if let command { parts.append(.command(ShellCommand(words: command.words))) }
            command = command == nil ? ShellCommand.StringInterpolation() : nil
        }

        /// Adds a value to the text, or to the open command.
        package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
            if command != nil {
                command?.appendInterpolation(value)
            } else if !value.description.isEmpty {
                parts.append(.value(value.description))
            }
        }

        /// Adds each string as a word of the open command.
        package mutating func appendInterpolation(words: [String]) {
            assert(command != nil, "words belong between backticks")
            command?.appendInterpolation(words: words)
        }

        /// Adds a command, or adds its words to the open command.
        package mutating func appendInterpolation(_ other: ShellCommand) {
            if command != nil {
                command?.appendInterpolation(other)
            } else {
                parts.append(.command(other))
            }
        }

        /// Adds commands of which each runs only if the one before it succeeds. A shell allows a
        /// line to end after "&&", but not before.
        package mutating func appendInterpolation(chain commands: [ShellCommand]) {
            parts += commands.map { [Part.command($0)] }
                .joined(separator: [Part.verbatim(" &&"), .prose(" ")])
        }

        /// Adds the parts of another phrase.
        package mutating func appendInterpolation(_ phrase: Phrase) {
            parts += phrase.parts
        }

        /// Adds ordinary words that contain no command.
        package mutating func appendInterpolation(prose text: String) {
            parts.append(.prose(text))
        }

        /// Adds a domain name.
        package mutating func appendInterpolation(domain name: some CustomStringConvertible) {
            parts.append(.domainName(name.description))
        }

        /// Adds domain names with commas between them.
        package mutating func appendInterpolation(domains names: [String]) {
            parts += names.map { [Part.domainName($0)] }.joined(separator: [Part.prose(", ")])
        }

        /// Adds a guest by its VMID.
        package mutating func appendInterpolation(guest vmid: VMID) {
            parts.append(.guest(vmid))
        }

        /// Adds words that may contain a command.
        package mutating func appendInterpolation(unstructured text: String) {
            parts.append(.unstructured(text))
        }

        /// Adds text that no view may change.
        package mutating func appendInterpolation(verbatim text: String) {
            parts.append(.verbatim(text))
        }
    }

    package init(stringLiteral literal: String) {
        var interpolation = StringInterpolation()
        interpolation.appendLiteral(literal)
        self.init(stringInterpolation: interpolation)
    }

    package init(stringInterpolation: StringInterpolation) {
        assert(stringInterpolation.command == nil, "a command lacks its closing backtick")
        self.init(parts: stringInterpolation.parts)
    }
}
