import Inventory

/// Finds base64 secrets in a message that quotes the configuration, also after they were made a
/// path, or a name in lower case.
enum PastedSecret {
    static let replacement = "(hidden: it looks like a secret)"

    /// The digits of a 128-bit secret, without its padding.
    private static let leastPaddedDigits = 22
    /// The digits of a 192-bit secret, the shortest usual one that needs no padding.
    private static let leastUnpaddedDigits = 32
    /// Random digits change their kind at about every third place, and in lower case at every
    /// fourth. Words and paths do so far less often than at every eighth.
    private static let digitsPerChange = 8

    private static let systemFolders = [
        "etc", "home", "mnt", "opt", "root", "run", "srv", "tmp", "usr", "var",
    ].map { "/\($0)/" }

    /// The text with every such secret replaced.
    ///
    /// - Parameter directory: that of the configuration, with its final slash. Relative paths begin
    ///   with it, and it is no part of a secret.
    static func hidden(in text: String, directory: String) -> String {
        guard directory.utf8.count > 1 else { return hidden(in: text[...]) }
        return text.split(separator: directory, omittingEmptySubsequences: false)
            .map(hidden).joined(separator: directory)
    }

    private static func hidden(in text: Substring) -> String {
        var shown: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while !rest.isEmpty {
            let digits = rest.prefix(while: isDigitOfBase64)
            let padding = rest.dropFirst(digits.count).prefix { $0 == UInt8(ascii: "=") }
            let word = rest.prefix(max(digits.count + padding.count, 1))
            rest = rest.dropFirst(word.count)
            // In `name=value`, the sign is no padding.
            let isPadded = !padding.isEmpty && rest.first?.isLetterOrDigit != true
            let hasSuffix =
                rest.first == UInt8(ascii: ".") && rest.dropFirst().first?.isLetterOrDigit == true
            // A word between two dots is part of a dotted key, and no file's name.
            let isKeyPart = shown.last == UInt8(ascii: ".") && !digits.contains(UInt8(ascii: "/"))
            let isPath =
                systemFolders.contains { digits.starts(with: $0.utf8) } || hasSuffix && !isKeyPart
            let isSecret =
                isPadded && digits.count >= leastPaddedDigits
                || !isPath && digits.count >= leastUnpaddedDigits
                    && (hasLongWord(digits) || looksRandom(digits))
            shown += isSecret ? Array(replacement.utf8) : Array(word)
        }
        return String(decoding: shown, as: UTF8.self)
    }

    private static func isDigitOfBase64(_ octet: UInt8) -> Bool {
        octet.isLetterOrDigit || "+/".utf8.contains(octet)
    }

    /// Whether there is a word with a figure that is too long for a name in a path.
    private static func hasLongWord(_ digits: ArraySlice<UInt8>) -> Bool {
        digits.split(separator: UInt8(ascii: "/")).contains {
            $0.count >= leastPaddedDigits && $0.contains(where: \.isDigit)
        }
    }

    private static func looksRandom(_ digits: ArraySlice<UInt8>) -> Bool {
        let isSmall = { (octet: UInt8) in (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(octet) }
        let changes = zip(digits, zip(digits.dropFirst(), digits.dropFirst(2))).count { one, rest in
            let (next, third) = rest
            guard ![one, next].contains(UInt8(ascii: "/")) else { return false }
            // A capital that begins a word, as in camel case, is no change.
            return [one, next].contains(UInt8(ascii: "+")) || one.isDigit != next.isDigit
                || isSmall(one) && !isSmall(next) && !isSmall(third)
        }
        return changes * digitsPerChange >= digits.count
    }
}
