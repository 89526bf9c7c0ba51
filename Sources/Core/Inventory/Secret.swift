/// A key, token or password. It prints as `(secret)` in log lines, errors and dumps; only `exposed`
/// has the text.
package struct Secret: Hashable, Sendable {
    /// The secret in clear text. Never log it, never put it on a command line.
    package let exposed: String
    /// Where it was read. Secrets with the same text are equal, wherever they came from.
    package var origin = SecretOrigin.given

    /// A dummy secret, for when settings need one but only their other values are used.
    package static let placeholder = Secret()

    private init() { exposed = "-" }

    /// Wraps a secret; `nil` if the text is empty or has anything but visible ASCII, which would
    /// break the header that it is sent in.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return nil }
        exposed = text
    }

    /// Wraps a password, which is sent in base64; `nil` if it is empty or has control characters.
    package init?(password text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else { return nil }
        exposed = text
    }

    package static func == (left: Secret, right: Secret) -> Bool { left.exposed == right.exposed }

    /// Hashes the text alone.
    package func hash(into hasher: inout Hasher) { hasher.combine(exposed) }
}

extension Secret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    package var description: String { "(secret)" }
    package var debugDescription: String { description }
    /// No children, so that `dump` shows nothing either.
    package var customMirror: Mirror { Mirror(self, children: []) }
}
