import Control
import Glibc
import ProviderCatalog
import TerminalText

/// The files with one provider's settings and secret, as they would be after a command. Nothing is
/// written before `write`.
struct ProviderFiles {
    private let host: SetupHost
    private let provider: String
    private let table: [String]
    /// The file that this host's agent reads.
    private let ownPath: String
    /// The files that can be changed: the shared one, which goes first, and this host's own.
    private var documents: [SetupSettings.Document]
    /// The index of the document that gets new settings; `nil` if that cannot be changed.
    private let target: Int?
    /// Whether the settings go to a file that all hosts read.
    let isShared: Bool
    /// The name of the file with the provider's secret.
    private var secretName: String?
    private var secret: (file: SettingsFile, text: String, title: String)?
    private var authorities: (file: SettingsFile, text: String)?
    /// Files of the provider that its settings no longer need.
    private var obsolete: [String] = []

    init(of provider: String, on host: SetupHost) throws(ControlError) {
        let settings = try SetupSettings(host)
        let table = ProviderCatalog.table(of: provider)
        var shared = settings.shared
        if let named = settings.own.text.texts(["cluster", "settings_file"])?.first {
            shared = named.isEmpty ? nil : try SetupSettings.Document(path: named)
        }
        self.host = host
        self.provider = provider
        self.table = table
        ownPath = settings.path
        documents = [shared, settings.canChangeOwn ? settings.own : nil].compactMap(\.self)
        isShared = shared.map { $0.text.has(table) || !settings.own.text.has(table) } ?? false
        target = documents.isEmpty ? nil : isShared ? 0 : documents.count - 1
    }

    // MARK: Reading

    /// Whether the files have a section for the provider.
    var hasProvider: Bool { has(table) }

    /// Whether any file has a value or table at or below this key.
    func has(_ key: [String]) -> Bool {
        documents.contains {
            $0.text.keys(below: Array(key.dropLast())).contains { $0 == key.last }
        }
    }

    /// The value that counts for a key of the provider's section.
    func text(_ key: String) -> String? { texts(key).first }

    /// The same for a list; empty if it is not set.
    func texts(_ key: String) -> [String] {
        documents.lazy.compactMap { $0.text.texts(table + [key]) }.first ?? []
    }

    /// The file that gets the new secret; `nil` if there is none.
    var secretPath: String? { secret?.file.path }

    // MARK: Changing

    /// Sets a key to a value in TOML, in the provider's section unless another is named.
    mutating func set(_ key: String, in section: [String]? = nil, to value: String)
        throws(ControlError)
    {
        guard let target else {
            throw .conflict(
                "this host uses \(ownPath), which pipamctl cannot change",
                remedy: "set \(table.joined(separator: ".")) there, see pipam.toml(5)")
        }
        try documents[target].text.set(key, in: section ?? table, to: value)
    }

    /// Adds domains to the provider's list of zones. One without a list gets them anyway.
    mutating func list(_ domains: [String]) throws(ControlError) {
        let zones = texts("zones")
        let new = domains.filter { !zones.contains($0) }
        guard !zones.isEmpty, !new.isEmpty else { return }
        try set("zones", to: SettingsText.list(zones + new))
    }

    /// Removes a key of the provider's section from every file.
    mutating func unset(_ key: String) throws(ControlError) { try remove(table + [key]) }

    /// Makes a secret the one that counts, in the usual file. Any file that the settings have named
    /// instead stays as it is: other programs may read it too.
    ///
    /// - Parameter text: `nil` keeps the present secret.
    mutating func use(secret text: String?, as setting: ProviderSecret)
        throws(ControlError)
    {
        secretName = setting.fileName
        guard let text else { return }
        let file = try SettingsFile(path: host.secretFile(setting.fileName))
        var first: CChar = 0
        guard readlink(file.path, &first, 1) < 0 else {
            throw .conflict("\(file.path) is a link to another file", remedy: "remove the link")
        }
        secret = (file, text, setting.title)
        try remove(setting.table + [setting.key])
        let key = setting.table + [setting.key + "_file"]
        for index in documents.indices where documents[index].text.texts(key) != [file.path] {
            try documents[index].text.remove(key)
        }
        guard !host.isProxmox, !has(key) else { return }
        try set(setting.key + "_file", in: setting.table, to: SettingsText.quoted(file.path))
    }

    /// Trusts the certificates of these CAs, in a file that every host and its agent can read.
    mutating func trust(authorities text: String) throws(ControlError) {
        // Agents read the file again only if the settings change, so other content gets a new name.
        let number = text.utf8.reduce(UInt32(0)) { $0 &* 31 &+ UInt32($1) }
        let file = try SettingsFile(path: "\(authorityPrefix)\(String(number, radix: 16)).pem")
        guard self.text("ca_file") != file.path || file.before == nil else { return }
        try forgetTrust()
        obsolete.removeAll { $0 == file.path }
        authorities = (file, text)
        try set("ca_file", to: SettingsText.quoted(file.path))
    }

    /// Removes the settings that say which certificate is trusted.
    mutating func forgetTrust() throws(ControlError) {
        if let path = text("ca_file"), path.hasPrefix(authorityPrefix) { obsolete.append(path) }
        for key in ["ca_file", "fingerprint", "insecure"] { try unset(key) }
    }

    /// Removes the provider's section, and its secret if that is in the usual file.
    mutating func removeProvider(secret: ProviderSecret?) throws(ControlError) {
        try forgetTrust()
        try remove(table)
        if let secret { try remove(secret: secret) }
        let choice = [table[0], "provider"]
        for index in documents.indices {
            if documents[index].text.texts(choice)?.map({ $0.lowercased() }) == [provider] {
                try documents[index].text.remove(choice)
            }
            // An empty [ipam] asks for NetBox.
            if table[0] == "ipam", documents[index].text.keys(below: ["ipam"]).isEmpty {
                try documents[index].text.remove(["ipam"])
            }
        }
    }

    /// Removes the section of a secret, and its usual file.
    mutating func remove(secret: ProviderSecret) throws(ControlError) {
        try remove(secret.table)
        let path = host.secretFile(secret.fileName)
        if access(path, F_OK) == 0 { obsolete.append(path) }
    }

    private mutating func remove(_ key: [String]) throws(ControlError) {
        for index in documents.indices { try documents[index].text.remove(key) }
    }

    /// How the paths of the CA files that this command writes begin.
    private var authorityPrefix: String {
        "\(host.root)/etc/\(host.isProxmox ? "pve/pipam" : "pipam")/\(provider)-ca-"
    }

    // MARK: The result

    private var changed: [SetupSettings.Document] { documents.filter(\.isChanged) }

    /// Whether the secret differs from the one in its file.
    var isSecretNew: Bool {
        secret.map { $0.file.before != Array("\($0.text)\n".utf8) } ?? false
    }

    /// Whether any file would be written or deleted.
    var isChanged: Bool {
        !changed.isEmpty || isSecretNew || authorities != nil || !obsolete.isEmpty
    }

    /// Whether every line of the settings stays as it is.
    var onlyAdds: Bool { changed.allSatisfy(\.onlyAdds) }

    /// The files for `pipam` to try, with the state that the agent at `socket` has.
    func draft(socket: String) -> ProviderDraft {
        var draft = ProviderDraft(
            provider: provider, socket: socket, path: ownPath,
            files: documents.map { .init(path: $0.file.path, octets: $0.text.octets) })
        draft.secretName = secretName
        draft.secret = secret?.text
        draft.authorities = authorities?.text
        return draft
    }

    /// All changes, as they are shown before the question.
    var preview: String {
        var lines = obsolete.map { "\($0) is deleted." }
        if let secret, isSecretNew {
            let verb = secret.file.before == nil ? "goes to" : "replaces the one in"
            lines.append(
                "The \(secret.title) \(verb) \(secret.file.path), which \(host.secretReaders).")
        }
        if let authorities { lines.append("The CA is copied to \(authorities.file.path).") }
        let text = lines.map { $0.printable + "\n" }.joined()
        return changed.map(\.preview).joined() + (text.isEmpty ? "" : "\n" + text)
    }

    /// Writes the files, the settings after those that they name. If one fails, the others are
    /// restored.
    func write() throws(ControlError) {
        var written: [SettingsFile] = []
        do throws(ControlError) {
            // Outside Proxmox, a file with the right content may have the wrong permissions.
            if let secret, isSecretNew || !host.isProxmox {
                try host.keep(secret: secret.text, in: secret.file)
                written.append(secret.file)
            }
            let contents =
                [authorities].compactMap(\.self).map { ($0.file, Array($0.text.utf8)) }
                + changed.map { ($0.file, $0.text.octets) }
            for (file, octets) in contents {
                try file.makeFolder()
                try file.replace(with: octets)
                written.append(file)
            }
        } catch {
            // The first error is the one to report.
            for file in written.reversed() { try? file.restore() }
            throw error
        }
    }

    /// Deletes the files that are no longer needed. An agent with the former settings misses them.
    func deleteObsolete() {
        for path in obsolete where unlink(path) != 0 && errno != ENOENT {
            StandardStreams.complain(
                "pipamctl: deleting \(path): \(String(cString: strerror(errno)))")
        }
    }
}
