package import ConfigurationFiles
import Control
import Glibc
package import GuardedFiles
package import Problems

/// Why the web server cannot be prepared. Only root can read all that it needs, so
/// `pipam web prepare` leaves its error in a file for the agent.
package enum PageFailure {
    private static let fileName = "failure"

    /// Saves the error for the agent until `clear`. If saving fails, the caller's log still has it.
    package static func record(_ error: any Error, in folder: String) {
        let octets = Array("\(error)".utf8)
        // The unit tries again every few seconds.
        guard read(in: folder) != octets else { return }
        try? GuardedDirectory(path: folder)?.replace(fileName, with: octets, mode: 0o644)
    }

    /// Removes the recorded error, after `pipam web prepare` has succeeded.
    package static func clear(in folder: String) { unlink("\(folder)/\(fileName)") }

    /// The error for a certificate or key that does not exist.
    package static func missing(_ path: String, of web: Configuration.Web) -> OperationError {
        .refused(
            reason: "there is no \(path) for the page",
            remedy: web.showsProxmoxCertificate
                ? "see systemctl status pve-cluster; pvecm updatecerts makes it"
                : "put it there, or correct web.certificate_file and web.key_file; for the "
                    + "certificate that Proxmox shows, set web.proxmox_certificate = true instead")
    }

    /// What is wrong with the operator's own certificate, as far as this user can tell.
    package static func ofOwnFiles(_ web: Configuration.Web) -> String? {
        guard let certificate = web.certificateFile, let key = web.keyFile else { return nil }
        if let path = [certificate, key].first(where: { !FileContent.exists($0) }) {
            return "\(missing(path, of: web))"
        }
        guard access(certificate, R_OK) == 0, access(key, R_OK) == 0 else { return nil }
        do {
            _ = try ServerCertificateFiles(certificate: certificate, key: key).load()
            return nil
        } catch {
            return "\(error)"
        }
    }

    /// The problem that keeps the web interface from starting; `nil` if none is known.
    package static func problem(_ web: Configuration.Web) -> Problem? {
        (ofOwnFiles(web)
            ?? read(in: PreparedPage.usualFolder).map { String(decoding: $0, as: UTF8.self) })
            .map(Problem.pageUnusable)
    }

    private static func read(in folder: String) -> [UInt8]? {
        try? FileContent(path: "\(folder)/\(fileName)", maximumOctets: 4_096).octets
    }
}
