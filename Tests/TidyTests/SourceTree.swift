import Foundation

/// A file of the repository.
struct SourceFile: Sendable {
    /// The path from the repository's root, `Sources/Core/Zones/Zone.swift`.
    let path: String
    /// The lines as they stand there.
    let lines: [String]
    /// The lines of a Swift file with comments and the insides of strings blanked; otherwise empty.
    let code: [String]

    /// Takes the text of a file, real or made up.
    init(path: String, text: String) {
        self.path = path
        lines = text.components(separatedBy: "\n")
        code = path.hasSuffix(".swift") ? SwiftCode.blanked(text) : []
    }

    /// Whether a program wrote it: then its style does not matter.
    var isGenerated: Bool { path.hasSuffix(".pb.swift") }

    /// The directory that holds it.
    var directory: String {
        path.split(separator: "/").dropLast().joined(separator: "/")
    }
}

/// The repository that these tests belong to.
enum SourceTree {
    /// The repository's root, with a slash at the end.
    static let root: String = {
        let parts = #filePath.split(separator: "/").dropLast(3)
        return "/" + parts.map { $0 + "/" }.joined()
    }()

    /// The project's own files, without what a user or a build has left in the checkout.
    private static let paths: Result<[String], any Error> = Result {
        let process = Process()
        let output = Pipe()
        process.executableURL = URL(filePath: root + "tools/project-files")
        process.standardOutput = output
        try process.run()
        let listing = output.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { throw ListingFailed() }
        return String(decoding: listing, as: UTF8.self).split(separator: "\n").map(String.init)
    }

    private struct ListingFailed: Error {}

    /// Every text file of the repository, in order of their paths; read once.
    static let files = paths.map { $0.compactMap(read) }

    /// The Swift files.
    static func swiftFiles() throws -> [SourceFile] {
        try files.get().filter { $0.path.hasSuffix(".swift") }
    }

    /// The project's files and folders at the root.
    static func topLevelEntries() throws -> [String] {
        Set(try paths.get().map { String($0.prefix { $0 != "/" }) }).sorted()
    }

    /// The text of one file; `nil` if it is not there or is not text.
    static func read(_ path: String) -> SourceFile? {
        guard let text = try? String(contentsOfFile: root + path, encoding: .utf8) else {
            return nil
        }
        return SourceFile(path: path, text: text)
    }

    /// Whether there is a file or directory at this path.
    static func exists(_ path: String) -> Bool {
        FileManager.default.fileExists(atPath: root + path)
    }
}
