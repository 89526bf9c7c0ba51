import Control
import Glibc
import GuardedFiles
import TerminalText

/// The backups of one kind in a directory. Their names, such as
/// "pipam-20261224T030000Z-daily.backup", sort chronologically.
struct BackupFolder {
    let path: String
    /// `nil` for the backups that people make.
    let kind: AutomaticBackup?

    static func exists(_ path: String) -> Bool {
        guard let stream = opendir(path) else { return false }
        closedir(stream)
        return true
    }

    /// Makes a directory that only its owner can open, unless it exists.
    static func make(_ path: String) throws(ControlError) {
        guard mkdir(path, 0o700) == 0 || errno == EEXIST, exists(path) else {
            throw BackupFiles.failure("making", path)
        }
    }

    /// The path of a backup that is made now.
    func newPath() -> String { "\(path)/\(name())" }

    /// Removes the oldest backups of this kind and origin, and returns their paths. The one that
    /// was just written stays, whatever the clock says.
    func prune(after new: String, of head: BackupHead, keeping count: Int) throws(ControlError)
        -> [String]
    {
        guard let names = FolderListing.names(in: path) else {
            throw BackupFiles.failure("listing", path)
        }
        let others = names.filter(isDated).map { "\(path)/\($0)" }.filter { $0 != new }
        let isUnfinished = { (path: String) in path.hasSuffix(BackupFiles.unfinished) }
        let own = others.filter { !isUnfinished($0) && BackupHead(path: $0).origin == head.origin }
        // An incomplete file of an earlier time is from a crash.
        let removed = own.dropLast(count - 1) + others.filter { isUnfinished($0) && $0 < new }
        for file in removed where unlink(file) != 0 && errno != ENOENT {
            throw BackupFiles.failure("removing", file)
        }
        return Array(removed)
    }

    private func name() -> String {
        let moment = Wording.time(UInt64(clamping: time(nil))).filter { !"-:".contains($0) }
        return "pipam-\(moment)\(kind.map { "-\($0.rawValue)" } ?? "").backup"
    }

    /// Whether the whole name is one that `name()` makes, or that of its unfinished file. A backup
    /// that somebody has renamed or compressed is theirs.
    private func isDated(_ file: String) -> Bool {
        let ending = file.hasSuffix(BackupFiles.unfinished) ? BackupFiles.unfinished : ""
        let form = Array((name() + ending).utf8)
        let octets = Array(file.utf8)
        let isDigit = { (octet: UInt8) in (0x30...0x39).contains(octet) }
        return octets.count == form.count
            && zip(octets, form).allSatisfy { $0 == $1 || isDigit($0) && isDigit($1) }
    }
}
