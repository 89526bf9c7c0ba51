import ArgumentParser
import Glibc

/// The backups that the package makes by itself. Each kind is counted apart, so that neither pushes
/// out the other, nor any that a person made.
enum AutomaticBackup: String, CaseIterable, ExpressibleByArgument {
    case daily, upgrade

    /// Where the package puts them.
    static let folder = "/var/backups/pipam"

    /// How many backups of one cluster stay.
    var keptCount: Int { self == .daily ? 14 : 5 }

    /// The file with the key that encrypts them: the host's own, else that of all Proxmox hosts;
    /// `nil` if there is neither.
    var publicKey: String? {
        let isMounted = access("/etc/pve/.members", F_OK) == 0
        let shared = isMounted ? "/etc/pve/pipam" : "/run/pipam-files"
        // A link that leads nowhere has to fail the backup, instead of leaving it unencrypted.
        var status = stat()
        return ["/etc/pipam/backup.pub", "\(shared)/backup.pub"].first {
            lstat($0, &status) == 0 || errno != ENOENT
        }
    }
}
