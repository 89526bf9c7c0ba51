package import HTTPClient

/// Text from a server for use in messages: on one line, and shortened.
package enum ServerText {
    /// The longest text, in characters.
    package static let maximumLength = 300
    /// How many octets of a body are read.
    private static let maximumOctets = 4_096

    /// Makes text fit on one line: control characters and runs of spaces become single spaces.
    package static func line(_ text: String) -> String {
        let line = text.unicodeScalars.map { $0.value < 0x20 || $0.value == 0x7F ? " " : $0 }
            .reduce(into: "") { $0.unicodeScalars.append($1) }
        return String(line.prefix(maximumLength)).split(separator: " ").joined(separator: " ")
    }

    /// An answer's body as plain text, or its reason phrase where it has none.
    package static func body(of response: HTTPResponse) -> String {
        let line = line(String(decoding: response.body.prefix(maximumOctets), as: UTF8.self))
        return line.isEmpty ? response.reason : line
    }
}
