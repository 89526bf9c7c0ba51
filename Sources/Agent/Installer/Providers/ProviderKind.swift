/// A kind of server that `pipamctl provider add` connects, by its name in the settings.
package enum ProviderKind: String, CaseIterable {
    case powerDNS = "powerdns"
    case dynamicUpdate = "rfc2136"
    case netBox = "netbox"
    case phpIPAM = "phpipam"

    /// A provider's secret: how people call it, its key in the settings, and its file.
    struct SecretSetting {
        let title: String
        /// The table of the settings that has `key`.
        let table: [String]
        /// The key with the secret itself; with `_file` appended, the key that names a file.
        let key: String
        /// The name of the file in which agents look for it.
        let fileName: String
    }

    /// The section of the settings.
    var table: [String] { Self.table(of: rawValue) }

    /// The key and the option that say where the server is.
    var addressKey: String { self == .dynamicUpdate ? "server" : "url" }

    /// A value of `addressKey`, for questions and errors.
    package var exampleAddress: String {
        switch self {
        case .powerDNS: "http://10.0.0.53:8081"
        case .dynamicUpdate: "10.0.0.53"
        case .netBox: "https://netbox.example.com"
        case .phpIPAM: "https://ipam.example.com"
        }
    }

    /// Whether a provider can have this name.
    package static func isName(_ name: String) -> Bool {
        Self(rawValue: name) != nil || name.hasPrefix("webhook.") && name != "webhook."
    }

    /// The section of the provider with this name, which may be a webhook's.
    static func table(of name: String) -> [String] {
        let isIPAM = [netBox, phpIPAM].map(\.rawValue).contains(name)
        return [isIPAM ? "ipam" : "dns"] + name.split(separator: ".", maxSplits: 1).map(String.init)
    }

    /// The secret that goes with these settings; `nil` for updates that are not signed.
    func secret(in files: ProviderFiles) -> SecretSetting? {
        let own = { (title: String, key: String, file: String) in
            SecretSetting(title: title, table: table, key: key, fileName: "\(rawValue)-\(file)")
        }
        return switch self {
        case .powerDNS: own("API key", "api_key", "api-key")
        case .netBox: own("token", "token", "token")
        case .phpIPAM where files.text("user") == nil: own("app code", "token", "token")
        case .phpIPAM: own("password", "password", "password")
        case .dynamicUpdate: files.text("key").map { Self.secret(ofKey: $0, in: files) }
        }
    }

    /// The secret of a TSIG key, whose section may be named with or without the dot at the end.
    static func secret(ofKey name: String, in files: ProviderFiles) -> SecretSetting {
        let bare = (name.hasSuffix(".") ? String(name.dropLast()) : name).lowercased()
        let dotted = ["nameserver", "keys", bare + "."]
        return SecretSetting(
            title: "key's secret",
            table: files.has(dotted) ? dotted : ["nameserver", "keys", bare],
            key: "secret", fileName: "tsig-\(bare)")
    }

    /// A remedy of the agent, with this command's options in place of the settings that it names.
    func namingOptions(in text: String) -> String {
        let section = table.joined(separator: ".")
        let options = [
            "url", "server", "key", "user", "app", "cluster", "ca_file", "fingerprint",
        ]
        let kept = text.replacing("\(section).server_id", with: "server_id")
            .replacing(
                "run pipamctl provider add \(rawValue), or put",
                with: "run this again and give the new secret, or put")
        return options.reduce(kept) { text, key in
            text.replacing("\(section).\(key)", with: "--" + key.replacing("_", with: "-"))
        }
    }
}
