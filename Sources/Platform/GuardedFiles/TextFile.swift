import CSystemCalls
import FoundationEssentials
import Glibc

/// Decodes the files that people save, and says why octets are no text.
package enum TextFile {
    /// Where and why octets are not UTF-8 text.
    package struct Fault: Equatable, Sendable, CustomStringConvertible {
        /// The first line is 1.
        package let line: Int
        /// A phrase to follow a colon. It quotes nothing, since the text may be a secret.
        package let cause: String

        package var description: String { "line \(line): \(cause)" }
    }

    /// What to do about a fault.
    package static let remedy = "save the file as UTF-8"

    /// The content of a file as UTF-8 without a byte order mark, if it is UTF-8, or UTF-16 with
    /// such a mark. Any other content stays as it is; a reader that needs text asks `fault(in:)`.
    ///
    /// Foundation decodes only what has a path. It gets a copy in memory, since a pipe cannot be
    /// read again, and a file may have changed since its size and permissions were checked.
    package static func utf8(_ content: [UInt8]) -> [UInt8] {
        // Foundation traps on some files of four octets that begin with zeros.
        guard content.first != 0 else { return content }
        let copy = pipam_memory_file(content, content.count)
        guard copy >= 0 else { return content }
        defer { close(copy) }
        var encoding = String.Encoding.utf8
        let url = URL(filePath: "/proc/self/fd/\(copy)")
        let text = try? String(contentsOf: url, usedEncoding: &encoding)
        return text.map { Array($0.utf8) } ?? content
    }

    /// Why the octets are not UTF-8 text; `nil` if they are. NUL is no text: UTF-16 without a byte
    /// order mark would else pass as UTF-8.
    package static func fault(in octets: [UInt8]) -> Fault? {
        let hasNUL = octets.contains(0)
        guard hasNUL || String(validating: octets, as: UTF8.self) == nil else { return nil }
        let lines = octets.split(
            separator: UInt8(ascii: octets.contains(UInt8(ascii: "\n")) ? "\n" : "\r"),
            omittingEmptySubsequences: false)
        let index = lines.firstIndex {
            hasNUL ? $0.contains(0) : String(validating: $0, as: UTF8.self) == nil
        }
        return Fault(
            line: 1 + (index ?? 0),
            cause: hasNUL ? "the file contains a NUL byte, as UTF-16 does" : "not UTF-8 text")
    }
}
