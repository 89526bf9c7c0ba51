import ArgumentParser
import Control
import Foundation
import Installer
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

    private func backUp(_ names: [String], of cluster: String = "ours") throws {
        for name in names {
            try Data("pipam backup 2\nCluster: \(cluster)\n\nAA==\n".utf8)
                .write(to: URL(fileURLWithPath: "\(folder)/\(name)"))
        }
    }

    /// The names that are left after `new` was written.
    private func prune(_ kind: AutomaticBackup?, after new: String, keeping count: Int) throws
        -> [String]
    {
        let path = "\(folder)/\(new)"
        _ = try BackupFolder(path: folder, kind: kind)
            .prune(after: path, of: BackupHead(path: path), keeping: count)
        return try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    }

    @Test func onlyBackupsWithADateMakeRoom() throws {
        let dated = (1...4).map { "pipam-2026122\($0)T030000Z.backup" }
        let copies = [".gz", ".before-upgrade", ".old.backup", ".gz.tmp"].map { dated[0] + $0 }
        let others = ["pipam-0.1-last.backup", "pipam-before-upgrade.backup"] + copies
        try backUp(dated + others + ["\(dated[0]).tmp"])
        #expect(try prune(nil, after: dated[3], keeping: 2) == (dated.suffix(2) + others).sorted())
    }

    @Test func aKindRemovesOnlyItsOwnOfTheSameCluster() throws {
        let name = { (day: Int, kind: String) in "pipam-2026122\(day)T030000Z\(kind).backup" }
        let others = [name(1, ""), name(1, "-upgrade"), name(2, "-upgrade")]
        let lost = [name(1, "-daily"), name(2, "-daily")]
        let daily = (3...6).map { name($0, "-daily") }
        try backUp(others + daily)
        try backUp(lost, of: "lost")
        #expect(
            try prune(.daily, after: daily[3], keeping: 2)
                == (others + lost + daily.suffix(2)).sorted())
    }

    @Test func theNewBackupStaysIfTheClockWentBack() throws {
        let names = [1970, 2026, 2027].map { "pipam-\($0)0101T030000Z-daily.backup" }
        try backUp(names)
        #expect(try prune(.daily, after: names[0], keeping: 2) == [names[0], names[2]])
    }

    @Test(arguments: [["status"], ["list", "--keep", "3"], ["restore"]])
    func aCommandsNameIsNoFile(arguments: [String]) throws {
        #expect(throws: (any Error).self) { try Backup.parse(arguments) }
        #expect(try Backup.parse(["./\(arguments[0])"]).file == "./\(arguments[0])")
    }
}
