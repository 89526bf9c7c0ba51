import Glibc

/// The lines for people at the top of a backup, which need no key.
struct BackupHead {
    private static let limitOctets = 8_192

    /// The lines about the cluster, the content and the protection; none if it is no backup.
    let lines: [String]

    init(_ octets: [UInt8]) {
        let all = String(decoding: octets.prefix(Self.limitOctets), as: UTF8.self)
            .split(separator: "\n", omittingEmptySubsequences: false)
        let isBackup = all.first?.hasPrefix("pipam backup ") == true
        lines = all.dropFirst().prefix { isBackup && !$0.isEmpty }
            .filter { !$0.hasPrefix("Checksum") }.map(String.init)
    }

    /// Reads the head of a file; one that cannot be read has no lines.
    init(path: String) {
        var octets = [UInt8](repeating: 0, count: Self.limitOctets)
        let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        defer { close(file) }
        let count = read(file, &octets, octets.count)
        self.init(Array(octets.prefix(max(0, count))))
    }

    /// The cluster and the member that made the backup. A Proxmox host that has lost its state
    /// founds an empty cluster with the former id, but as another member.
    var origin: [String?] { [self["Cluster"], self["Member"]] }

    /// The public key in base64 that the backup is encrypted for; `nil` if it is not encrypted.
    var publicKey: String? {
        guard let words = self["Protection"]?.split(separator: " "), words.first == "encrypted."
        else { return nil }
        return words.last.map(String.init)
    }

    /// What follows a line's name, such as "Cluster".
    subscript(name: String) -> String? {
        lines.first { $0.hasPrefix("\(name): ") }.map { String($0.dropFirst(name.count + 2)) }
    }
}
