package import Documents
import Glibc
import GuardedFiles
package import OpenSSL
import SettingsSchema

/// How agents on Proxmox hosts read guests if their own files do not say how: from the API of their
/// host, with the token that `pipamctl setup` keeps for the whole cluster.
///
/// The agent's user can read neither the token nor the certificates in Proxmox's file system. Root
/// copies them into the data directory whenever `pipam enroll` runs. `pipam-files.service` copies
/// the token and this host's certificates in between; its copies go first.
package struct ClusterAccess: Equatable {
    /// The file with `user@realm!name=secret`, in the cluster's and in the data directory.
    package static let tokenName = "proxmox-token"
    /// The name of the file with the CA certificates of the Proxmox hosts.
    package static let caName = "proxmox-ca.crt"
    /// The file with this host's API certificate, which may have another CA and host name.
    package static let certificateName = "proxmox.crt"

    /// The size limit of the token, CA and certificate files, in bytes.
    package static let maximumOctets = 1 << 20
    /// The certificates in `/etc/pve/local`, in the order in which pveproxy prefers them.
    package static let hostCertificateNames = ["pveproxy-ssl.pem", "pve-ssl.pem"]
    /// The URLs of this host's own API.
    package static var urls: [String] { ((try? PVEProxySettings.current()) ?? .init()).urls }

    /// The absolute path of the token.
    package let tokenFile: String
    /// The absolute path of the CA file; `nil`: the system's CAs are trusted.
    package let caFile: String?
    /// Fingerprints of the certificates that this host's API may present, the latest first:
    /// pveproxy keeps the previous one until it is restarted.
    package let fingerprints: [CertificateFingerprint]

    /// Reads what root put into the data directory; `nil` if there is no token.
    package init?(in dataDirectory: String) {
        let path = { (name: String) in "\(dataDirectory)/\(name)" }
        guard let tokenFile = Self.tokenFile(dataDirectory) else { return nil }
        self.tokenFile = tokenFile
        let hasCA = FileContent.presence(of: path(Self.caName)) == .there
        caFile = hasCA ? path(Self.caName) : nil
        fingerprints = Self.certificateFiles(dataDirectory).compactMap { path in
            guard let file = try? FileContent(path: path, maximumOctets: Self.maximumOctets)
            else { return nil }
            return try? Certificate(pem: String(decoding: file.octets, as: UTF8.self)).fingerprint
        }
    }

    /// Where this host's certificates may be, the latest first.
    package static func certificateFiles(_ dataDirectory: String) -> [String] {
        hostCertificateNames.map { "\(FileCopies.directory)/\($0)" }
            + ["\(dataDirectory)/\(certificateName)"]
    }

    /// The path of the freshest readable copy of the API token; `nil` if there is none.
    package static func tokenFile(_ dataDirectory: String) -> String? {
        [FileCopies.directory, dataDirectory].map { "\($0)/\(tokenName)" }.first {
            access($0, R_OK) == 0
        }
    }

    /// The URLs, token file, CA file and fingerprint as keys of `[proxmox]`.
    package var entries: [DocumentEntry] {
        let texts = [
            ("token_uuid_file", tokenFile), ("ca_file", caFile),
            ("fingerprint", fingerprints.first?.description),
        ]
        let urls = Self.urls.map { DocumentNode(.string($0), line: 0) }
        return [DocumentEntry(key: "url", line: 0, node: DocumentNode(.list(urls), line: 0))]
            + texts.compactMap { key, text in
                text.map {
                    DocumentEntry(key: key, line: 0, node: DocumentNode(.string($0), line: 0))
                }
            }
    }
}

extension ConfigurationDecoder {
    /// Whether some settings come from the shared settings file. If so, `[proxmox]` may be missing,
    /// since the cluster's API token may be installed later.
    var sharesSettings: Bool {
        document.entries.contains { $0.line >= SharedSettings.firstLine }
    }

    /// Adds the cluster's API URLs and token to `[proxmox]`, unless the file or the environment
    /// sets its own. Also returns the fingerprints of this host's API certificates (`followed`),
    /// unless the file has its own TLS trust settings.
    func withClusterAccess(
        _ section: ConfigurationSection
    ) -> (section: ConfigurationSection, followed: [CertificateFingerprint]) {
        let own = ["url", "user", "realm", "token_id", "token_uuid", "token_uuid_file"]
        guard !surroundings.isForEnrolment, configuration.cluster.role == .full,
            surroundings.mode != nil, !own.contains(where: section.has),
            surroundings.environment[SecretKey.proxmoxToken.variable] == nil,
            let access = ClusterAccess(in: configuration.dataDirectory)
        else { return (section, []) }
        let isTrustGiven = ["ca_file", "fingerprint", "insecure"].contains(where: section.has)
        let entries = access.entries.filter { entry in
            !isTrustGiven || !["ca_file", "fingerprint"].contains(entry.key)
        }
        let table = DocumentNode(.table(section.entries + entries), line: section.line ?? 0)
        return (
            ConfigurationSection(table, path: section.path),
            isTrustGiven ? [] : access.fingerprints
        )
    }
}
