/// One key that a configuration may have. `ConfigurationKey.all` is the only list of them:
/// `make reference` writes it to the manual page and to `docs/reference/configuration.md`.
package struct ConfigurationKey: Equatable, Sendable {
    /// The values that a key may have.
    package enum Kind: Equatable, Sendable {
        case text
        /// A text that may be empty, which means none.
        case optionalText
        /// A string that no message ever quotes.
        case secret
        case boolean
        case integer(ClosedRange<Int>)
        case seconds(ClosedRange<Int>)
        case milliseconds(ClosedRange<Int>)
        case choice([String])
        /// A list of texts; a single text counts as a list of one.
        case texts
        /// A list of networks, each a text or `{ cidr = "..." }`.
        case networks
        /// A table of pairs of addresses or networks, or a list of `{ from, to }`.
        case translations
    }

    /// Whether the key has an effect.
    package enum Support: String, Equatable, Sendable {
        case works
        /// A key of the earlier Go program; its value becomes part of another key.
        case translated
        /// A key of the earlier Go program that is checked and has no effect; a warning says so.
        case waiting
    }

    /// The names from the root to the key; `<domain>` and the like stand for any text.
    package let path: [String]
    /// The type and range of the key's value.
    package let kind: Kind
    /// The default, as TOML, or in words in parentheses.
    package let defaultText: String
    /// What the key is for, in one line of the manual.
    package let meaning: String
    /// Whether the key has an effect, or is accepted for compatibility.
    package let support: Support

    /// The path as documents write it: `mapping.<domain>.networks`.
    package var name: String { path.joined(separator: ".") }

    /// Describes the valid values, for error messages such as "wanted ...".
    package var wanted: String {
        switch kind {
        case .text, .secret: "a string"
        case .optionalText: "a string, empty for none"
        case .boolean: "true or false"
        case .integer(let range): "a whole number, \(Self.text(of: range))"
        case .seconds(let range): "a whole number of seconds, \(Self.text(of: range))"
        case .milliseconds(let range): "a whole number of milliseconds, \(Self.text(of: range))"
        case .choice(let names): names.map { "\"\($0)\"" }.joined(separator: " or ")
        case .texts: "a list of strings"
        case .networks: "a list of networks, each \"10.0.0.0/8\" or { cidr = \"10.0.0.0/8\" }"
        case .translations: "a table \"10.0.0.0/24\" = \"192.0.2.0/24\" or a list of { from, to }"
        }
    }

    /// Whether a path, given in lower case, is that of this key.
    package func isAt(_ path: [String]) -> Bool {
        path.count == self.path.count
            && zip(self.path, path).allSatisfy { $0 == $1 || $0.hasPrefix("<") }
    }

    private static func text(of range: ClosedRange<Int>) -> String {
        "\(range.lowerBound)...\(range.upperBound)"
    }

    /// Declares a key by its dotted name.
    package init(
        _ name: String, _ kind: Kind, default defaultText: String, _ meaning: String,
        _ support: Support = .works
    ) {
        path = name.split(separator: ".").map(String.init)
        self.kind = kind
        self.defaultText = defaultText
        self.meaning = meaning
        self.support = support
    }
}
