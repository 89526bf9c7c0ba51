package import Documents
package import GuardedFiles

/// The settings file that all hosts share: its path, and its present content.
///
/// On Proxmox it is in a file system that is not mounted for some seconds whenever its service
/// restarts, as at every upgrade. Then the directory is empty or gives errors, and the file's
/// content is unknown, not absent: the last known content still counts.
package struct SharedSettingsFile: Equatable, Sendable {
    /// The result of one attempt to read the shared file.
    package enum Sight: Equatable, Sendable {
        /// The file exists and has this content.
        case content([UInt8])
        /// The file does not exist, and its file system is mounted.
        case absent
        /// The file cannot be read; with the reason and the remedy.
        case hidden(reason: String)
    }

    /// The shared file's absolute path.
    package let path: String
    /// Whether `cluster.settings_file` gave the path, in which case a missing file is an error.
    let isNamed: Bool
    /// Where Proxmox's file system is mounted, if the file is in it.
    private let proxmoxRoot: String?

    /// The file that the host's own document names, else the usual one on a Proxmox host; `nil` on
    /// a host that shares none.
    package init?(in document: DocumentNode, proxmoxRoot: String) {
        if case .string(let path) = document["cluster"]?["settings_file"]?.value {
            guard !path.isEmpty else { return nil }
            self.path = path
            isNamed = true
        } else {
            guard FileContent.exists(proxmoxRoot) else { return nil }
            path = "\(proxmoxRoot)/\(SharedSettings.proxmoxName)"
            isNamed = false
        }
        self.proxmoxRoot = path.hasPrefix("\(proxmoxRoot)/") ? proxmoxRoot : nil
    }

    /// Reads the shared file, or its copy if this user may not read the original.
    package func read() -> Sight {
        // Checked before and after, since the file system may be mounted or unmounted in between.
        let wasMounted = isMounted
        do {
            let file = try FileContent(path: path, maximumOctets: ConfigurationFile.maximumOctets)
            return .content(file.utf8)
        } catch {
            guard wasMounted, isMounted else {
                return .hidden(
                    reason: "Proxmox's file system is not mounted; check systemctl status "
                        + "pve-cluster")
            }
            if error.isMissing { return .absent }
            return error.isForbidden && proxmoxRoot != nil
                ? Self.checkCopy(of: path) : .hidden(reason: error.reason)
        }
    }

    /// Reads the copy, for an agent that may not read Proxmox's files.
    static func checkCopy(of path: String, in directory: String = FileCopies.directory) -> Sight {
        guard let copy = FileCopies.copy(of: path, in: directory),
            let file = try? FileContent(path: copy, maximumOctets: ConfigurationFile.maximumOctets)
        else { return .hidden(reason: FileCopies.absence) }
        return .content(file.utf8)
    }

    /// Whether the file system that holds the shared file is mounted.
    package var isMounted: Bool {
        proxmoxRoot.map { ProxmoxFileSystem(root: $0).isMounted } ?? true
    }
}

/// How the shared file was read for a configuration.
package struct SharedSettingsReading: Equatable, Sendable {
    /// The shared settings file that was read.
    package let file: SharedSettingsFile
    /// The file's present content, or why there is none.
    package let sight: SharedSettingsFile.Sight
    /// The content that is used, which may be an earlier one; `nil`: none.
    package let content: [UInt8]?
    /// Why the present content is not used, with the remedy; `nil` if it is.
    package let problem: String?

    /// Whether the present content is used, so that it may be proposed to the cluster.
    package var isCurrent: Bool { problem == nil }
}

/// `shared-settings.json` in the data directory: the last good content of the shared file, for a
/// start of the agent while that file cannot be read.
package struct KeptSharedSettings: Equatable {
    package let version: Int
    /// The path of the shared file.
    package let path: String
    /// The shared file's last good content; `nil`: there was no file.
    package let content: String?

    /// The kept content of the file at `path`; `nil` if there is none, or it cannot be read.
    package static func read(of path: String, in dataDirectory: String) -> KeptSharedSettings? {
        guard let directory = try? GuardedDirectory(path: dataDirectory),
            let kept = try? read(fileName, in: directory, remedy: "remove it"), kept.path == path
        else { return nil }
        return kept
    }

    /// Saves the shared file's content in the data directory, if it is current and has changed.
    package static func keep(
        _ reading: SharedSettingsReading?, in dataDirectory: String
    ) throws(OperationError) {
        guard let reading, reading.isCurrent else { return }
        let kept = KeptSharedSettings(
            version: version, path: reading.file.path,
            content: reading.content.map { String(decoding: SavedText.unmarked($0), as: UTF8.self) }
        )
        guard kept != read(of: reading.file.path, in: dataDirectory) else { return }
        try DataDirectory.open(dataDirectory).replace(fileName, with: kept.octets)
    }
}

extension KeptSharedSettings: VersionedDocument {
    package static let version = 1
    /// The size limit in bytes: the largest configuration, plus room for JSON's escapes.
    package static let maximumOctets = 4 << 20
    static let fileName = "shared-settings.json"

    /// Always `nil`: this document needs no validation beyond decoding.
    package var validationError: String? { nil }
}
