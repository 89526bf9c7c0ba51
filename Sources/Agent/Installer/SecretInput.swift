package import Control
import Glibc
import GuardedFiles
import TerminalText

/// Reads a secret that must not be on a command line. No error quotes it.
package enum SecretInput {
    /// Enough for a secret with some empty lines before it.
    private static let maximumOctets = 4096
    /// The longest file that has more than the secret.
    private static let maximumFileOctets = 65_536

    /// Returns the first non-empty line of a file, without white space. Reads standard input if
    /// `path` is `nil`.
    package static func read(_ path: String?) throws(ControlError) -> String {
        let place = path ?? "standard input"
        let file = path.map { open($0, O_RDONLY | O_CLOEXEC) } ?? STDIN_FILENO
        guard file >= 0 else { throw failure(place, errno) }
        defer { if path != nil { close(file) } }
        let text = try utf8(of: try read(file, of: place), place: place, isFile: path != nil)
        let lines = text.split(whereSeparator: { $0 == UInt8(ascii: "\n") })
            .map { $0.filter { $0 > UInt8(ascii: " ") } }
        guard let line = lines.first(where: { !$0.isEmpty }) else {
            throw .invalid(
                "there is no token in \(place)", remedy: "put the token on its first line")
        }
        guard line.count <= ClusterTokenAnswer.maximumOctets else {
            throw .invalid(
                "\(place) does not hold a token",
                remedy: "check that its first line is the token and nothing else")
        }
        return String(decoding: line, as: UTF8.self)
    }

    /// The whole of a file, which may have a name server's keys; "-" is standard input.
    static func whole(_ path: String) throws(ControlError) -> [UInt8] {
        let file = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
        // The path is not quoted unless it looks like one: it may be the secret itself.
        let place = path.contains("/") && !path.hasSuffix("=") ? path : "the secret's file"
        guard file >= 0 else { throw failure(place, errno) }
        defer { if path != "-" { close(file) } }
        guard let octets = OpenFile.read(file, limit: maximumFileOctets) else {
            throw failure(place, errno)
        }
        guard octets.count <= maximumFileOctets else {
            throw .invalid("\(place) is too long for a secret", remedy: "give another file")
        }
        return try utf8(of: octets, place: place, isFile: path != "-")
    }

    /// Decodes a file; standard input must be UTF-8.
    private static func utf8(of octets: [UInt8], place: String, isFile: Bool) throws(ControlError)
        -> [UInt8]
    {
        let text = isFile ? TextFile.utf8(octets) : PlainText.unmarked(octets)
        try PlainText.require(text, file: place)
        return text
    }

    /// Reads until the end of the input, the end of a line with text, or `maximumOctets`.
    private static func read(_ file: Int32, of place: String) throws(ControlError) -> [UInt8] {
        var octets: [UInt8] = []
        var part = [UInt8](repeating: 0, count: maximumOctets)
        while octets.count < maximumOctets {
            let count = Glibc.read(file, &part, maximumOctets - octets.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw failure(place, errno) }
            guard count > 0 else { break }
            octets += part[..<count]
            // At a terminal, people end the line and not the input.
            if octets.contains(where: { $0 > UInt8(ascii: " ") }), octets.last == UInt8(ascii: "\n")
            {
                break
            }
        }
        return octets
    }

    private static func failure(_ place: String, _ code: Int32) -> ControlError {
        .invalid(
            "reading \(place): \(String(cString: strerror(code)))",
            remedy: "check that it can be read")
    }
}
