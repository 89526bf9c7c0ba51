/// People keep a former secret in a comment of their settings.
package enum SecretComments {
    /// The keys of the settings whose values are secrets.
    package static let keys = ["api_key", "token", "token_uuid", "password", "secret"]

    /// A settings file with "(secret)" in place of what a comment assigns to such a key.
    package static func hidden(in text: String) -> String {
        text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { line in
            guard let mark = line.firstIndex(of: "#") else { return String(line) }
            let sign = line[mark...].indices.first { index in
                guard "=:".contains(line[index]) else { return false }
                return isOfSecret(line[mark..<index])
            }
            return sign.map { line[...$0] + " (secret)" } ?? String(line)
        }.joined(separator: "\n")
    }

    /// Whether the text ends with a secret's name, such as `old_api_key` or "API key".
    private static func isOfSecret(_ text: Substring) -> Bool {
        let name = text.split { "#.{,\"' \t".contains($0) }.last ?? ""
        let words = name.lowercased().split { "_-".contains($0) }
        return !["file", "id"].contains(words.last)
            && words.contains { ["key", "token", "password", "secret"].contains($0) }
    }
}
