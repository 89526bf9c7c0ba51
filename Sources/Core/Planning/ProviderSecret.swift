/// A key, token or password for a provider's server, redacted when printed.
package struct ProviderSecret: Hashable, Sendable {
    /// The secret in clear text. Never log it.
    package let exposed: String

    /// Wraps a secret; `nil` if it is empty or has anything but visible ASCII.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return nil }
        exposed = text
    }
}

extension ProviderSecret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    package var description: String { "(secret)" }
    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
