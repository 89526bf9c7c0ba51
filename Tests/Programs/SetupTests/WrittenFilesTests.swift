import Control
import Foundation
import Testing

@testable import pipamctl

/// Files that `pipamctl` writes and removes.
@Suite final class WrittenFilesTests {
    private let folder = NSTemporaryDirectory() + "pipam-written-" + UUID().uuidString

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// The usual umask would take the right to write from others.
    @Test func aNewFileHasItsModeWhateverTheUmask() throws {
        let path = "\(folder)/config.toml"
        try SettingsFile(path: path).replace(with: Array("# new\n".utf8), mode: 0o666)
        let attributes = try FileManager.default.attributesOfItem(atPath: path)
        #expect(attributes[.posixPermissions] as? Int == 0o666)
    }

    @Test func onlyBackupsWithADateMakeRoom() throws {
        let dated = (1...4).map { "pipam-2026122\($0)T030000Z.backup" }
        let copies = [".gz", ".before-upgrade", ".old.backup", ".gz.tmp"].map { dated[0] + $0 }
        let others = ["pipam-0.1-last.backup", "pipam-before-upgrade.backup"] + copies
        for name in dated + others + ["\(dated[0]).tmp"] {
            try Data().write(to: URL(fileURLWithPath: "\(folder)/\(name)"))
        }
        try BackupFiles.prune(folder, keeping: 2)
        let left = try FileManager.default.contentsOfDirectory(atPath: folder)
        #expect(left.sorted() == (dated.suffix(2) + others).sorted())
    }
}
