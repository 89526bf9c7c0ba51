import Foundation

/// A small file system in memory.
struct SmallDisk {
    private let path: String

    /// Mounts it on a directory that exists; needs root.
    init(at path: String, megabytes: Int) throws {
        self.path = path
        try Self.run(["mount", "-t", "tmpfs", "-o", "size=\(megabytes)m", "tmpfs", path])
    }

    /// Uses up all free space.
    func fill() throws {
        let file = filler
        guard FileManager.default.createFile(atPath: file, contents: nil) else { throw Failure() }
        let handle = try FileHandle(forWritingTo: URL(fileURLWithPath: file))
        defer { try? handle.close() }
        let chunk = Data(count: 4_096)
        while (try? handle.write(contentsOf: chunk)) != nil {}
    }

    /// Removes what `fill` wrote.
    func empty() throws { try FileManager.default.removeItem(atPath: filler) }

    func remove() { try? Self.run(["umount", "-l", path]) }

    private var filler: String { path + "/filler" }

    private struct Failure: Error {}

    private static func run(_ arguments: [String]) throws {
        let process = try Process.run(
            URL(fileURLWithPath: "/usr/bin/env"), arguments: arguments)
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { throw Failure() }
    }
}
