import Foundation

/// Writes octets that are no text.
enum TemporaryFile {
    /// Replaces the content of a file, which keeps its mode.
    static func write(_ octets: [UInt8], to path: String) throws {
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
        defer { try? file.close() }
        try file.truncate(atOffset: 0)
        try file.write(contentsOf: Data(octets))
    }
}
