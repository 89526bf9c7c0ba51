/// Moves a program's global options behind the subcommand. People write them before it too, as in
/// `git -C path status`.
package struct EarlyOptions: Sendable {
    /// The options as they are written, and whether a value follows.
    private let options: [String: Bool]

    /// Declares the options and whether each has a value: `["--json": false, "--socket": true]`.
    package init(_ options: [String: Bool]) {
        self.options = options
    }

    /// The arguments, with the global options moved from before the command to after it.
    package func behindCommand(_ arguments: [String]) -> [String] {
        var rest = arguments[...]
        while let word = rest.first, let hasValue = options[String(word.prefix { $0 != "=" })] {
            rest = rest.dropFirst(hasValue && !word.contains("=") ? 2 : 1)
        }
        let end = rest.firstIndex(of: "--") ?? rest.endIndex
        return Array(rest[..<end] + arguments[..<rest.startIndex] + rest[end...])
    }
}
