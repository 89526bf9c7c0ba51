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
                let key = line[mark..<index].split { "#.{, \t".contains($0) }.last
                return key.map { keys.contains($0.lowercased()) } ?? false
            }
            return sign.map { line[...$0] + " (secret)" } ?? String(line)
        }.joined(separator: "\n")
    }
}
