import Control
import Glibc

/// This host's files as they would be with the settings of a backup. Nothing is written before
/// `write`.
struct RestoredFiles {
    private let host: SetupHost
    /// This host's own configuration file, as it is now.
    private let own: SetupSettings.Document
    /// The file that gets the settings.
    private(set) var document: SetupSettings.Document
    private var secrets: [(file: SettingsFile, text: String)] = []
    private var authorities: [(file: SettingsFile, text: String)] = []

    /// Throws unless the agent reads a file that root's own configuration names: root does not
    /// write wherever the agent says.
    init(_ text: String, _ placement: RestoreAnswer.SettingsPlacement, on host: SetupHost)
        throws(ControlError)
    {
        self.host = host
        own = try SetupSettings.Document(path: host.ownSettings)
        let named = own.text.texts(["cluster", "settings_file"])?.first
        guard [host.ownSettings, host.sharedSettings, named].contains(placement.path) else {
            throw .conflict(
                "the agent reads \(placement.path), which pipamctl does not change",
                remedy: "put the backup's settings there by hand; restore --dry-run prints them")
        }
        document = try SetupSettings.Document(path: placement.path)
        var saved = try SettingsText(Array(text.utf8), path: placement.path)
        if let keys = placement.replacedKeys {
            for key in keys { try document.text.remove(key.split(separator: ".").map(String.init)) }
            // Without a shared file, the page is each host's own choice.
            try saved.remove(["web"])
            try document.text.insert(saved)
        } else {
            document.text = saved
        }
        for saved in placement.authorities { try add(saved) }
    }

    /// The usual file of a secret.
    func path(of secret: RestoreAnswer.NeededSecret) -> String {
        host.secretFile(secret.fileName.filter { $0 != "/" })
    }

    /// Makes the settings find a secret: where they name it, where this host has it, or else in
    /// what `ask` returns. Returns whether they do.
    mutating func supply(_ secret: RestoreAnswer.NeededSecret, ask: () throws -> String?) throws
        -> Bool
    {
        let key = secret.table + [secret.key + "_file"]
        let usual = path(of: secret)
        let present = try SettingsText(document.file.utf8, path: document.file.path)
        if document.text.texts(key)?.first.map(exists) == true { return true }
        var file = present.texts(key)?.first.flatMap { exists($0) ? $0 : nil }
        // The section that is replaced may hold the secret itself.
        let inline = present.texts(secret.table + [secret.key])?.first
        if file == nil, inline != nil || !secret.isPresent && !exists(usual),
            let text = try inline ?? ask()
        {
            secrets.append((try SettingsFile(path: usual), text))
            file = usual
        }
        if file == nil, !secret.isPresent, exists(usual) { file = usual }
        // On Proxmox, agents find the usual file by themselves.
        if let file, !host.isProxmox || file != usual {
            try document.text.set(
                key[key.count - 1], in: secret.table, to: SettingsText.quoted(file))
        } else {
            try document.text.remove(key)
        }
        return file != nil || secret.isPresent
    }

    /// Writes the files, and has `check` judge them. If it throws, all are as they were.
    func write(check: (_ configuration: String) throws(ControlError) -> Void) throws(ControlError) {
        var written: [SettingsFile] = []
        do throws(ControlError) {
            for (file, text) in secrets {
                try host.keep(secret: text, in: file)
                written.append(file)
            }
            let contents = authorities.map { ($0.file, Array($0.text.utf8)) }
            for (file, octets) in contents + [(document.file, document.text.octets)] {
                try file.makeFolder()
                try file.replace(with: octets)
                written.append(file)
            }
            try check(own.file.path)
        } catch {
            // The first error is the one to report.
            for file in written.reversed() { try? file.restore() }
            throw error
        }
    }

    /// Brings a provider's `ca_file` back if it is missing, beside the settings.
    private mutating func add(_ saved: RestoreAnswer.SavedAuthorities) throws(ControlError) {
        guard let named = document.text.texts(saved.table + ["ca_file"])?.first, !exists(named)
        else { return }
        let name = named.split(separator: "/").last ?? ""
        let folder = host.isProxmox ? "/etc/pve/pipam" : "/etc/pipam"
        let file = try SettingsFile(
            path: "\(host.root)\(folder)/\(name)\(name.hasSuffix(".pem") ? "" : ".pem")")
        if file.before == nil { authorities.append((file, saved.pem)) }
        try document.text.set("ca_file", in: saved.table, to: SettingsText.quoted(file.path))
    }

    /// Whether there is such a file; a relative path starts beside the host's own file.
    private func exists(_ path: String) -> Bool {
        access(path.hasPrefix("/") ? path : "\(host.root)/etc/pipam/\(path)", F_OK) == 0
    }
}
