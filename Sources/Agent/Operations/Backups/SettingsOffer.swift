import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import Documents
import ProviderDescriptors
import StateStorage

/// What a restore says about settings: those of the backup if this host has others, and the secrets
/// that they need. The agent cannot write the files, so `pipamctl` does.
struct SettingsOffer {
    private var text: String?
    private var placement: RestoreAnswer.SettingsPlacement?
    private var secrets: [RestoreAnswer.NeededSecret] = []
    /// The file that counts on this host.
    private let path: String
    /// Whether that file is proposed again by itself, and takes the place of the backup's settings.
    private let overrides: Bool

    /// Compares a backup with this host's files. Throws if the backup's settings are damaged.
    init(_ content: BackupContent, to files: SettingsProposer, among members: Int)
        throws(ControlError)
    {
        let loaded = files.loaded
        let restored = content.state.fileSettings
        path = loaded.shared?.file.path ?? loaded.path
        overrides =
            files.countsByItself(among: members)
            && !restored.differences(from: files.settings).isEmpty
        // A backup before level 9 has only what the state knows of the settings.
        if overrides { text = restored.fileText }
        guard let octets = content.settings else { return }
        let saved = try JSONText.decode(SavedSettings.self, from: octets)
        let present = SavedSettings(loaded)
        let known = present.secrets.filter { secret in
            !loaded.unusedProviders.contains { $0.kind.table == secret.table }
        }
        secrets = saved.secrets.map {
            .init(
                table: $0.table, key: $0.key, fileName: $0.fileName, isPresent: known.contains($0))
        }
        guard !saved.hasSameValues(as: present) else { return }
        text = saved.text
        guard saved.isTOML, DocumentFormat(path: path) == .toml else { return }
        let replaced = loaded.shareableKeys.map { $0.joined(separator: ".") }
        placement = .init(
            path: path, replacedKeys: loaded.shared == nil ? replaced : nil,
            authorities: saved.authorities.map { .init(table: $0.table, pem: $0.pem) })
    }

    /// What a person has to do.
    var problems: [ReportedProblem] { [settingsProblem, secretsProblem].compactMap(\.self) }

    func add(to answer: inout RestoreAnswer) {
        answer.settingsFile = text
        answer.settingsPlacement = placement
        answer.secrets = secrets.isEmpty ? nil : secrets
    }

    private var settingsProblem: ReportedProblem? {
        guard text != nil else { return nil }
        let effect =
            "; the file's settings apply again at once, or wait for pipamctl plan apply if they "
            + "would remove names"
        return ReportedProblem(
            about: "settings",
            message: "\(path) has other settings than the backup\(overrides ? effect : "")",
            remedy: "if the backup is right, "
                + (placement == nil ? "" : "restore again with --write-settings, or ")
                + "put its settings into that file")
    }

    private var secretsProblem: ReportedProblem? {
        let missing = secrets.filter { !$0.isPresent }
        guard !missing.isEmpty else { return nil }
        let names = missing.map { KeyText.text(of: $0.table + [$0.key]) }
        return ReportedProblem(
            about: "secrets",
            message: "a backup holds no secret of another server, and its settings need "
                + names.joined(separator: ", "),
            remedy: "type each when restore asks on a terminal; in a script, first put them into "
                + "these files of /etc/pve/priv/pipam, or outside Proxmox of /etc/pipam: "
                + missing.map(\.fileName).joined(separator: ", "))
    }
}
