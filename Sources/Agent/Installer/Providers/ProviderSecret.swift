import ProviderDescriptors
import SettingsSchema

/// A provider's secret: how people call it, its key in the settings, and its file.
struct ProviderSecret {
    let title: String
    /// The table of the settings that has `key`.
    let table: [String]
    /// The key with the secret itself; with `_file` appended, the key that names a file.
    let key: String
    /// The name of the file in which agents look for it.
    let fileName: String

    /// The secret that goes with these settings; `nil` if they need none.
    init?(of kind: ProviderKind, in files: ProviderFiles) {
        if kind.usesTSIG {
            guard let name = files.text("key") else { return nil }
            self.init(ofKey: name, in: files)
        } else {
            guard let secret = kind.neededSecret(has: { files.text($0) != nil }) else { return nil }
            self.init(secret, in: kind.table)
        }
    }

    /// The secret of a TSIG key, whose section may be named with or without the dot at the end.
    init(ofKey name: String, in files: ProviderFiles) {
        let bare = (name.hasSuffix(".") ? String(name.dropLast()) : name).lowercased()
        let dotted = ["nameserver", "keys", bare + "."]
        title = "key's secret"
        table = files.has(dotted) ? dotted : ["nameserver", "keys", bare]
        key = "secret"
        fileName = "tsig-\(bare)"
    }

    private init(_ secret: SecretKey, in table: [String]) {
        title = secret.title
        self.table = table
        key = secret.key
        fileName = secret.credential
    }
}
