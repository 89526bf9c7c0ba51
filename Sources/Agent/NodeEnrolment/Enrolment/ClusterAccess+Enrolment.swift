import ConfigurationFiles
import GuardedFiles

extension ClusterAccess {
    /// Copies the token, certificates and secrets from Proxmox's file system into the data
    /// directory if they have changed, and removes those that the cluster has no longer. Returns
    /// what was done in one line; `nil` if there was nothing to do.
    static func copyCredentials(
        from clusterDirectory: ClusterDirectory, to dataDirectory: String
    ) throws(OperationError) -> String? {
        guard let proxmoxRoot = clusterDirectory.proxmoxRoot,
            let shared = try clusterDirectory.open()
        else { return nil }
        let token = try shared.read(tokenName, maximumOctets: maximumOctets)?.octets
        var secrets: [String: [UInt8]] = [:]
        for name in try shared.names(maximum: maximumFiles) where ClusterSecrets.isName(name) {
            secrets[name] = try shared.read(name, maximumOctets: maximumOctets)?.octets
        }
        // The file system may have been unmounted in between; then a missing file means nothing.
        _ = try clusterDirectory.open()
        let data = try DataDirectory.open(dataDirectory)
        let ca = "\(proxmoxRoot)/pve-root-ca.pem"
        let certificates = hostCertificateNames.map { "\(proxmoxRoot)/local/\($0)" }
        // The token comes last, since the agent begins to read guests once it is there.
        let copies = [
            (caName, firstReadableFile([ca])), (certificateName, firstReadableFile(certificates)),
            (tokenName, token),
        ]
        var done = try syncSecrets(secrets, in: data)
        for case (let name, let octets?) in copies {
            let present = try data.read(name, maximumOctets: maximumOctets)?.octets
            guard present != octets else { continue }
            try data.replace(name, with: octets)
            done.append(name)
        }
        if token == nil, try data.read(tokenName, maximumOctets: maximumOctets) != nil {
            try data.remove(tokenName)
            return "removed the agent's Proxmox token, since the cluster has none"
        }
        return done.isEmpty ? nil : "gave the agent \(done.joined(separator: ", "))"
    }

    /// The most files listed in one directory; far more than a cluster's directory has.
    private static let maximumFiles = 1_024

    /// Replaces the copies of the secrets in the data directory. Returns the names of the files
    /// written.
    private static func syncSecrets(
        _ secrets: [String: [UInt8]], in data: GuardedDirectory
    ) throws(OperationError) -> [String] {
        if secrets.isEmpty, try data.subdirectory(ClusterSecrets.keptFolder) == nil { return [] }
        let folder = try data.makeSubdirectory(ClusterSecrets.keptFolder)
        for name in try folder.names(maximum: maximumFiles) where secrets[name] == nil {
            try folder.remove(name)
        }
        var written: [String] = []
        for (name, octets) in secrets.sorted(by: { $0.key < $1.key }) {
            guard try folder.read(name, maximumOctets: maximumOctets)?.octets != octets else {
                continue
            }
            try folder.replace(name, with: octets)
            written.append(name)
        }
        return written
    }

    private static func firstReadableFile(_ paths: [String]) -> [UInt8]? {
        paths.lazy.compactMap {
            try? FileContent(path: $0, maximumOctets: maximumOctets).octets
        }.first
    }
}

extension EnrolmentReport {
    /// Copies the Proxmox token, certificates and secrets to the agent, and returns the report with
    /// the outcome added. A failure is only a warning, since the agent can run without them.
    func copyingProxmoxAccess(from clusterDirectory: ClusterDirectory, to dataDirectory: String)
        -> EnrolmentReport
    {
        var report = self
        do {
            if let line = try ClusterAccess.copyCredentials(
                from: clusterDirectory, to: dataDirectory)
            {
                report.actions.append(line)
            }
        } catch {
            report.warnings.append("the agent was not given access to Proxmox: \(error)")
        }
        return report
    }
}
