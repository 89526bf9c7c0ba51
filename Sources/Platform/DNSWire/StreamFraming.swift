/// Finds where messages begin and end in a stream: each follows its length in two octets (RFC 1035
/// section 4.2.2, RFC 7766 section 8).
package enum StreamFraming {
    /// The message at the beginning of a stream.
    package enum Head: Equatable, Sendable {
        /// A whole message of this many octets, after its length.
        case message(octets: Int)
        /// A part of a message, or of its length.
        case incomplete
        /// A message longer than the limit. The next one can only be found by reading past it.
        case overlong
    }

    /// The octets of the length before each message.
    package static let lengthOctets = 2

    /// Finds the first message in the octets that were received and not yet consumed.
    ///
    /// - Parameter limit: the longest message that is accepted, in octets.
    package static func head(of octets: Span<UInt8>, limit: Int) -> Head {
        guard octets.count >= lengthOctets else { return .incomplete }
        let length = Int(octets[0]) << 8 | Int(octets[1])
        guard length <= limit else { return .overlong }
        return octets.count - lengthOctets >= length ? .message(octets: length) : .incomplete
    }
}
