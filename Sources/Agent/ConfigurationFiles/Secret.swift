/// A password or token. It prints as `(secret)` in log lines, errors and dumps; only `exposed` has
/// the text.
package struct Secret: Hashable, Sendable {
    /// The secret in clear text. Never log it, never put it on a command line.
    package let exposed: String

    /// The longest secret that is accepted, in octets.
    package static let maximumOctets = 4_096

    /// Accepts printable ASCII of 1...4,096 octets; white space at either end, as an editor leaves
    /// it in a file, is dropped. `nil` for anything else: it would break the header that it is sent
    /// in.
    package init?(_ text: some StringProtocol) {
        let isBlank: (UInt8) -> Bool = { $0 == 0x20 || (0x09...0x0D).contains($0) }
        let octets = text.utf8.drop(while: isBlank).reversed().drop(while: isBlank).reversed()
        guard (1...Self.maximumOctets).contains(octets.count),
            octets.allSatisfy({ (0x21...0x7E).contains($0) })
        else { return nil }
        exposed = String(decoding: octets, as: UTF8.self)
    }
}

extension Secret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    /// A fixed placeholder that does not reveal the secret.
    package var description: String { "(secret)" }

    /// A fixed placeholder that does not reveal the secret.
    package var debugDescription: String { description }

    /// No children, so that `dump` shows nothing either.
    package var customMirror: Mirror { Mirror(self, children: [:]) }
}
