import ConfigurationFiles
import GuardedFiles
import Logging
import Threads

/// Reads the configuration again when root has written new secrets, certificates or settings of
/// pveproxy, so that no host needs a reload by hand.
struct ClusterAccessWatch {
    let dataDirectory: String
    let logger: Logger
    let reload: @Sendable () async -> Void

    func run() async {
        var known = Self.readFiles(dataDirectory)
        while !Task.isCancelled {
            await Task.pause(untilBeat: Beat.interval)
            let found = Self.readFiles(dataDirectory)
            guard found != known, !Task.isCancelled else { continue }
            known = found
            logger.notice("the cluster's access to Proxmox has changed")
            await reload()
        }
    }

    /// The contents of the files; `nil` for one that cannot be read.
    static func readFiles(_ dataDirectory: String) -> [[UInt8]?] {
        let paths =
            [
                "\(dataDirectory)/\(ClusterAccess.caName)",
                FileCopies.readable(PVEProxySettings.path),
            ]
            + ClusterAccess.certificateFiles(dataDirectory)
            + ClusterSecrets.files(dataDirectory: dataDirectory)
        return (paths + [ClusterAccess.tokenFile(dataDirectory)].compactMap(\.self)).map { path in
            try? FileContent(path: path, maximumOctets: 1 << 20).octets
        }
    }
}
