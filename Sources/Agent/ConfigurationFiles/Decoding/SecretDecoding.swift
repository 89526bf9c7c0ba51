import Documents
import GuardedFiles
import Inventory
import SettingsSchema

extension SecretKey {
    static let proxmoxToken = SecretKey(
        "token", key: "token_uuid", variable: "PIPAM_PROXMOX_TOKEN_UUID",
        credential: "proxmox-token",
        form: .proxmoxToken)
}

extension ConfigurationDecoder {
    /// A secret, with the key name and algorithm that were pasted along with it.
    struct FoundSecret {
        var secret: Secret
        /// The name of the token or key that was written with the secret.
        package var owner: String?
        /// The TSIG algorithm that was written with the secret, unchanged.
        package var algorithm: String?

        fileprivate func from(_ origin: SecretOrigin) -> FoundSecret {
            var found = self
            found.secret.origin = origin
            return found
        }
    }

    /// The longest file with a secret in it, which may hold several keys.
    private static let maximumFileOctets = 65_536

    /// The secret from the environment, else from the named file, else from systemd's credential,
    /// else from the configuration itself, else from the cluster's file of the credential's name.
    package mutating func secret(_ key: SecretKey, in section: ConfigurationSection) -> Secret? {
        foundSecret(key, in: section)?.secret
    }

    /// Finds a secret with any name and algorithm beside it. `owner`: the key's name, if known.
    mutating func foundSecret(
        _ key: SecretKey, in section: ConfigurationSection, of owner: String? = nil
    ) -> FoundSecret? {
        guard !surroundings.isForEnrolment else { return Self.placeholder }
        if let trial = surroundings.trial {
            guard trial.name?.asciiLowercased == key.credential.asciiLowercased else {
                return Self.placeholder
            }
            if let text = trial.text { return checked(text, key, owner, section, key.key, "given") }
        }
        let host = LocalHost.name()
        let inline = section.text(key.key)
        if inline != nil { warnOfOpenConfiguration(section, key.key) }
        if let text = surroundings.environment[key.variable], !text.isEmpty {
            return checked(text, key, owner, section, key.key, "in the variable \(key.variable)")?
                .from(.variable(key.variable, host: host))
        }
        let dataDirectory = configuration.dataDirectory
        if let path = section.text(key.key + "_file") {
            // Without a slash it may be the secret itself under the wrong key: do not quote it.
            guard path.contains("/") || FileContent.exists(absolutePath(path)) else {
                report(
                    section, key.key + "_file",
                    "there is no such file in the configuration's directory; to give the secret "
                        + "itself, use "
                        + key.key)
                return nil
            }
            let file = ClusterSecrets.readable(absolutePath(path), dataDirectory: dataDirectory)
            return secret(inFile: file, key, owner, section, key.key + "_file")?
                .from(ClusterSecrets.origin(of: absolutePath(path), dataDirectory: dataDirectory))
        }
        if let directory = surroundings.environment["CREDENTIALS_DIRECTORY"],
            directory.hasPrefix("/"), FileContent.exists("\(directory)/\(key.credential)")
        {
            return secret(inFile: "\(directory)/\(key.credential)", key, owner, section, key.key)?
                .from(.credential(key.credential, host: host))
        }
        if let inline {
            let name = KeyText.text(of: section.path + [key.key])
            return checked(inline, key, owner, section, key.key, "here")?
                .from(.setting(name, path: surroundings.path, host: host))
        }
        guard surroundings.isProxmoxHost,
            let file = ClusterSecrets.file(key.credential, dataDirectory: dataDirectory)
        else { return nil }
        return secret(inFile: file, key, owner, section, key.key)?
            .from(ClusterSecrets.origin(of: file, dataDirectory: dataDirectory))
    }

    /// Warns if others can get at a secret that stands in the configuration itself.
    private mutating func warnOfOpenConfiguration(_ section: ConfigurationSection, _ key: String) {
        let (path, mode) = (surroundings.path, surroundings.mode ?? 0)
        if mode & 0o007 != 0 {
            let change = mode & 0o020 == 0 ? "o=" : "o=,g-w"
            warn(section, key, "every user on this host can read it; chmod \(change) \(path)")
        } else if mode & 0o020 != 0 {
            warn(section, key, "the group of this file can change it; chmod g-w \(path)")
        }
    }

    /// Where a provider's missing secret can be given on this host.
    func remedy(forMissing key: SecretKey) -> String {
        let usual =
            surroundings.isProxmoxHost
            ? "put it into \(ClusterSecrets.folder)/\(key.credential), or " : ""
        return "\(usual)give \(key.key)_file, the environment variable \(key.variable) or the "
            + "systemd credential \(key.credential)"
    }

    /// A dummy (33 bytes in base64) that stands in for secrets that are not needed.
    private static let placeholder = Secret(written: String(repeating: "A", count: 44))
        .map { FoundSecret(secret: $0) }

    private mutating func secret(
        inFile path: String, _ key: SecretKey, _ owner: String?, _ section: ConfigurationSection,
        _ place: String
    ) -> FoundSecret? {
        do {
            let file = try FileContent(path: path, maximumOctets: Self.maximumFileOctets)
            // The group may read it: a file of root's that the agent reads through its group has
            // mode 0640.
            if file.mode & 0o027 != 0 {
                warn(
                    section, place,
                    "users other than its owner can read \(path); chmod o=,g-w \(path)"
                )
            }
            let octets = SavedText.unmarked(file.utf8)
            if let fault = TextFile.fault(in: octets) {
                report(section, place, "\(path), \(fault); \(TextFile.remedy)")
                return nil
            }
            let text = String(decoding: octets, as: UTF8.self)
            return checked(text, key, owner, section, place, "in \(path)")
        } catch {
            report(section, place, "\(path): \(error.reason)")
            return nil
        }
    }

    /// Extracts the secret from pasted text and validates it. Problems are reported at the key
    /// `name`; `place` tells the user where the text came from.
    private mutating func checked(
        _ text: String, _ key: SecretKey, _ owner: String?, _ section: ConfigurationSection,
        _ name: String, _ place: String
    ) -> FoundSecret? {
        let written = WrittenSecret(text, form: key.form, of: owner)
        guard let secret = written.secret(of: key.form) else {
            report(
                section, name,
                "the secret \(place) is empty, or has spaces, several lines or characters other "
                    + "than printable ASCII")
            return nil
        }
        if written.hasUnknownAlgorithm {
            warn(
                section, name,
                "the key \(place) is for an algorithm that pipam lacks, so the other server will "
                    + "refuse its signatures; make a key for hmac-sha256 with tsig-keygen")
        }
        if written.text.hasPrefix("${"), written.text.hasSuffix("}") {
            warn(
                section, name,
                "the secret \(place) is the name of a variable, which pipam does not expand; set "
                    + "\(key.variable) in the agent's environment instead")
        }
        return FoundSecret(secret: secret, owner: written.owner, algorithm: written.algorithm)
    }
}
