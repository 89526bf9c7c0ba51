extension CustomStringConvertible {
    /// The text as one word of a command, quoted if the shell needs that.
    package var shellWord: String {
        let isPlain = description.allSatisfy { $0.isLetter || $0.isNumber || "/.,:_-".contains($0) }
        return isPlain ? description : "'\(description.replacing("'", with: "'\\''"))'"
    }
}
