/// A problem of a provider's zone that does not prevent writing.
package struct ProviderWarning: Hashable, Sendable, CustomStringConvertible {
    /// Tells it from the zone's other warnings, whatever its words. Mutes store it.
    package let key: String
    /// The reason and the remedy.
    package let error: ProviderError

    package init(key: String, _ error: ProviderError) {
        self.key = key
        self.error = error
    }

    package var description: String { error.description }

    /// The key that versions before 0.8.0 stored in a mute: the words of the reason.
    package var formerKey: String { error.reason.split { !$0.isLetter }.joined(separator: "-") }
}
