/// A key, token or password. It prints as `(secret)` in log lines, errors and dumps; only `exposed`
/// has the text.
package struct Secret: Hashable, Sendable {
    /// The secret in clear text. Never log it, never put it on a command line.
    package let exposed: String

    /// A dummy secret, for when settings need one but only their other values are used.
    package static let placeholder = Secret()

    private init() { exposed = "-" }

    /// Wraps a secret; `nil` if the text is empty or has anything but visible ASCII, which would
    /// break the header that it is sent in.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return nil }
        exposed = text
    }
}

extension Secret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    package var description: String { "(secret)" }
    package var debugDescription: String { description }
    /// No children, so that `dump` shows nothing either.
    package var customMirror: Mirror { Mirror(self, children: []) }
}
