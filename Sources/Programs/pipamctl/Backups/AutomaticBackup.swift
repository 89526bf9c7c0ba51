import ArgumentParser
import Control
import Glibc
import Installer

/// The backups that the package makes by itself. Each kind is counted apart, so that neither pushes
/// out the other, nor any that a person made.
enum AutomaticBackup: String, CaseIterable, ExpressibleByArgument {
    case daily, upgrade

    /// Where the package puts them.
    static let folder = "/var/backups/pipam"

    /// How many backups of one cluster stay.
    var keptCount: Int { self == .daily ? 14 : 5 }

    /// The file with the key that encrypts them: the host's own, else that of all Proxmox hosts;
    /// `nil` if there is neither. Throws if that cannot be known.
    static func publicKey() throws(ControlError) -> String? {
        guard !exists(ownKey) else { return ownKey }
        guard !isMounted else { return exists(sharedKey) ? sharedKey : nil }
        let copy = "/run/pipam-files/backup.pub"
        guard !exists(copy) else { return copy }
        guard exists("/usr/bin/pmxcfs"), !exists("/run/pipam-files/.members") else { return nil }
        throw .unavailable(
            "/etc/pve is not mounted, and may have the key that encrypts backups",
            remedy: "run systemctl start pve-cluster, or name a file: pipamctl backup FILE")
    }

    /// Puts the key back that a restored automatic backup was encrypted for, unless this host has
    /// one. Returns the path that it wrote.
    static func resumeEncryption(of file: String) throws(ControlError) -> String? {
        guard allCases.contains(where: { file.hasSuffix("-\($0.rawValue).backup") }),
            let key = BackupHead(path: file).publicKey, try publicKey() == nil
        else { return nil }
        let place = try SettingsFile(path: isMounted ? sharedKey : ownKey)
        try place.makeFolder()
        let text = "-----BEGIN PUBLIC KEY-----\n\(key)\n-----END PUBLIC KEY-----\n"
        try place.replace(with: Array(text.utf8))
        return place.path
    }

    private static let ownKey = "/etc/pipam/backup.pub"
    private static let sharedKey = "/etc/pve/pipam/backup.pub"
    private static var isMounted: Bool { exists("/etc/pve/.members") }

    /// A link that leads nowhere counts: it has to fail the backup, and not leave it unencrypted.
    private static func exists(_ path: String) -> Bool {
        var status = stat()
        return lstat(path, &status) == 0 || errno != ENOENT
    }
}
