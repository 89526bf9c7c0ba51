import Glibc
import GuardedFiles
import Inventory

/// Secrets of providers that are written once for all Proxmox hosts, beside the cluster's token.
///
/// The agent's user cannot read them there. `pipam-files.service` copies them as they change, and
/// `pipam enroll` copies them into the data directory, for a start without Proxmox's file system.
package enum ClusterSecrets {
    /// Where operators put them.
    static let folder = "\(Configuration.Cluster.proxmoxRoot)/priv/pipam"
    /// The folder in the data directory that holds copies of the secrets.
    package static let keptFolder = "secrets"

    /// Whether a file of this name is handed to the agents as a provider's secret. The script
    /// `copy-files` has the same names.
    package static func isName(_ name: String) -> Bool {
        name != ClusterAccess.tokenName && !name.contains("/")
            && (["-token", "-key", "-password"].contains(where: name.hasSuffix)
                || name.hasPrefix("tsig-"))
    }

    /// The latest version of a secret that this process can read; `nil` if there is none.
    static func file(_ name: String, dataDirectory: String) -> String? {
        guard isName(name) else { return nil }
        return [folder, FileCopies.directory, "\(dataDirectory)/\(keptFolder)"]
            .map { "\($0)/\(name)" }.first { access($0, R_OK) == 0 }
    }

    /// Returns the path of a readable copy if `path` names a cluster secret, otherwise `path`.
    static func readable(_ path: String, dataDirectory: String) -> String {
        guard path.hasPrefix("\(folder)/") else { return path }
        return file(String(path.dropFirst(folder.count + 1)), dataDirectory: dataDirectory) ?? path
    }

    /// Where a person changes the secret in this file: of a copy, that is the original.
    static func origin(of path: String, dataDirectory: String) -> SecretOrigin {
        let name = String(path.split(separator: "/").last ?? "")
        let kept = name == ClusterAccess.tokenName ? "" : "/\(keptFolder)"
        let isShared = [folder, FileCopies.directory, dataDirectory + kept].contains {
            path == "\($0)/\(name)"
        }
        return isShared ? .clusterFile("\(folder)/\(name)") : .file(path, host: LocalHost.name())
    }

    /// The files of all secrets that were handed to the agent.
    package static func files(dataDirectory: String) -> [String] {
        let names = [FileCopies.directory, "\(dataDirectory)/\(keptFolder)"]
            .flatMap { FolderListing.names(in: $0) ?? [] }
        return Set(names).sorted().compactMap { file($0, dataDirectory: dataDirectory) }
    }
}
