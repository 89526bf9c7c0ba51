import Control
import Documents
import GuardedFiles
import Inventory
package import ProviderDescriptors
import TerminalText

/// What `pipamctl provider add` was asked for. It asks for the rest, and turns all into settings.
package struct ProviderRequest {
    let kind: ProviderKind
    private let address: String?
    private let secretFile: String?
    private let caFile: String?
    private let fingerprint: String?
    /// Further keys of the provider's section. `nil` keeps a value, and an empty text removes it.
    package var values: [(key: String, text: String?)] = []
    /// The name of the TSIG key.
    package var keyName: String?
    package var algorithm: String?
    package var administratorTokenFile: String?
    /// The domains to add to the provider's list of zones.
    package var addedZones: [String] = []

    /// - Parameter secretFile: the file with the secret, or "-"; `nil` to ask for it.
    /// - Parameter caFile: a PEM file with the CA to trust instead of the system's.
    /// - Parameter fingerprint: the SHA-256 of the only certificate to trust.
    package init(
        _ kind: ProviderKind, at address: String? = nil, secretFile: String? = nil,
        caFile: String? = nil, fingerprint: String? = nil
    ) {
        self.kind = kind
        self.address = address
        self.secretFile = secretFile
        self.caFile = caFile
        self.fingerprint = fingerprint
    }

    /// Adds or changes the provider. Prints any error, and then throws `EarlyEnd`.
    package func run(_ options: SessionOptions) async throws(EarlyEnd) {
        try await ProviderSession.run(options) {
            try await ProviderAddition(request: self, session: $0).run()
        }
    }

    /// The files with all that was asked for.
    ///
    /// - Parameter isKeyFree: whether the present TSIG key may go when another takes its place.
    /// - Parameter site: the first site, whose cluster the settings name; `nil` if it is alone.
    func files(_ session: ProviderSession, isKeyFree: Bool, site: String?) throws -> ProviderFiles {
        let present = try ProviderFiles(of: kind.name, on: session.host)
        var files = present
        try set(kind.addressKey, to: try address ?? askForAddress(files, session), in: &files)
        if kind.addressKey == "url" { try settleScheme(in: &files) }
        if let key = kind.clusterNameKey, !present.hasProvider, session.host.isProxmox {
            try set(key, to: site ?? session.host.clusterName, in: &files)
        }
        for (key, text) in values { try set(key, to: text, in: &files) }
        try files.list(addedZones)
        if let fingerprint, fingerprint != files.text("fingerprint") {
            try files.forgetTrust()
            try set("fingerprint", to: fingerprint, in: &files)
        }
        if let path = caFile {
            try files.trust(authorities: try Self.certificates(in: path))
        }
        if kind.usesTSIG {
            try stageKey(in: &files, present, session)
            if isKeyFree, let former = ProviderSecret(of: kind, in: present),
                former.table != ProviderSecret(of: kind, in: files)?.table
            {
                try files.remove(secret: former)
            }
        } else if let setting = ProviderSecret(of: kind, in: files) {
            let former = present.hasProvider ? ProviderSecret(of: kind, in: present) : nil
            // Settings with two kinds of login are refused.
            if let former, former.key != setting.key {
                for key in [former.key, former.key + "_file"] { try files.unset(key) }
            }
            let found = try secret(for: setting, mayKeep: former?.key == setting.key, session)
            try files.use(secret: found?.text, as: setting)
        }
        if let optIn = kind.optIn, !present.hasProvider, session.isAsked {
            try StandardStreams.emit(prose: "\n\(optIn.explanation)\n")
            if try session.questions.ask(optIn.question, "no", SetupQuestions.isYes) {
                try files.set(optIn.key, to: SettingsText.list(optIn.values))
            }
        }
        return files
    }

    private func set(
        _ key: String, of table: [String]? = nil, to text: String?, in files: inout ProviderFiles
    )
        throws(ControlError)
    {
        guard let text, table != nil || text != files.text(key) else { return }
        guard text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
            throw .invalid("--\(key) has a control character", remedy: "give it as one line")
        }
        guard !text.isEmpty else { return try files.unset(key) }
        try files.set(key, in: table, to: SettingsText.quoted(text))
    }

    /// Refuses a URL without a scheme before the secret is asked for. Without TLS, the settings
    /// about certificates go.
    private func settleScheme(in files: inout ProviderFiles) throws(ControlError) {
        let url = files.text("url")?.lowercased() ?? ""
        guard !url.hasPrefix("https://") else { return }
        guard url.hasPrefix("http://") else {
            throw .invalid(
                "the URL begins with neither http:// nor https://",
                remedy: "give it as in --url \(kind.exampleAddress)")
        }
        if (files.text("ca_file") ?? files.text("fingerprint")) != nil { try files.forgetTrust() }
    }

    /// The server's address, if the settings have none.
    private func askForAddress(_ files: ProviderFiles, _ session: ProviderSession) throws -> String?
    {
        guard files.text(kind.addressKey) == nil else { return nil }
        let missing = ControlError.invalid(
            "the server's address is missing",
            remedy: "give it, as in --\(kind.addressKey) \(kind.exampleAddress)")
        guard session.isAsked else { throw missing }
        return try session.questions.ask("The server, such as \(kind.exampleAddress)", "") {
            answer throws(ControlError) in
            guard !answer.isEmpty else { throw missing }
            return answer
        }
    }

    // MARK: Secrets

    /// The secret from its file or from the person; `nil` to keep the present one.
    private func secret(
        for setting: ProviderSecret, mayKeep: Bool, _ session: ProviderSession
    ) throws -> FoundSecret? {
        let name = setting.fileName
        if let secretFile {
            return try session.secret(in: try SecretInput.whole(secretFile), name: name)
        }
        // Whoever adds a zone has not come to change the secret.
        guard session.isAsked && addedZones.isEmpty || session.hasTerminal && !mayKeep else {
            guard !mayKeep else { return nil }
            throw ControlError.invalid(
                "there is no terminal to ask for the \(setting.title) on",
                remedy: "give it with --secret-file")
        }
        let title = setting.title.prefix(1).uppercased() + setting.title.dropFirst()
        return try session.questions.askSecret(
            title + (mayKeep ? " (Enter keeps the present one)" : "")
        ) {
            answer throws(ControlError) in
            answer.isEmpty && mayKeep ? nil : try session.secret(in: Array(answer.utf8), name: name)
        }
    }

    /// Sets the TSIG key. Its name and algorithm may come with the secret.
    private func stageKey(
        in files: inout ProviderFiles, _ present: ProviderFiles, _ session: ProviderSession
    )
        throws
    {
        let former = ProviderSecret(of: kind, in: present)
        // Updates that the settings leave unsigned stay so, unless a key is given.
        if present.hasProvider, former == nil, keyName == nil, secretFile == nil { return }
        let meant = keyName ?? present.text("key") ?? "pipam"
        var setting = ProviderSecret(ofKey: meant, in: present)
        let isOthers = { (table: [String]) in present.has(table) && table != former?.table }
        let found =
            isOthers(setting.table) && secretFile == nil
            ? nil : try secret(for: setting, mayKeep: present.has(setting.table), session)
        let written = found?.keyName.map { ProviderSecret(ofKey: $0, in: present) }
        if keyName != nil, let written, written.fileName != setting.fileName {
            throw ControlError.invalid(
                "the secret is that of a key with another name", remedy: "leave --key out")
        }
        setting = written ?? setting
        let name = String(setting.fileName.trimmingPrefix("tsig-"))
        guard name.utf8.allSatisfy({ KeyText.isBare($0) || $0 == UInt8(ascii: ".") }) else {
            throw ControlError.invalid(
                "the key's name has characters other than letters, digits, dots, - and _",
                remedy: "give the key another name at the server")
        }
        guard found == nil || !isOthers(setting.table) else {
            throw ControlError.conflict(
                "the settings have a key \(name) already, which other servers may use",
                remedy:
                    "to use it as it is, give --key \(name) and no secret; else make a key with "
                    + "another name")
        }
        let usual = present.has(setting.table) ? nil : "hmac-sha256"
        try set(
            "algorithm", of: setting.table, to: algorithm ?? found?.algorithm ?? usual, in: &files)
        if setting.table != former?.table { try set("key", to: name, in: &files) }
        try files.use(secret: found?.text, as: setting)
    }

    /// The certificates in a PEM file, without anything else, such as a private key.
    private static func certificates(in path: String) throws(ControlError) -> String {
        guard let octets = try SettingsFile.read(path).map(TextFile.utf8) else {
            throw .invalid("there is no file \(path)", remedy: "give the CA's certificate")
        }
        var lines: [Substring] = []
        var isInside = false
        for line in String(decoding: octets, as: UTF8.self).split(whereSeparator: \.isNewline) {
            let start = line.firstRange(of: "-----BEGIN CERTIFICATE-----")?.lowerBound
            isInside = isInside || start != nil
            if isInside { lines.append(line[(start ?? line.startIndex)...]) }
            if line.contains("-----END") { isInside = false }
        }
        guard !lines.isEmpty else {
            // DER begins with "0".
            if octets.first != UInt8(ascii: "0") { try PlainText.require(octets, file: path) }
            throw .invalid(
                "\(path) has no certificate in PEM form",
                remedy:
                    "convert one in DER form: openssl x509 -inform der -in FILE -out ca.pem"
            )
        }
        return lines.map { $0 + "\n" }.joined()
    }
}

extension ProviderSession {
    /// The secret in what a person has saved or pasted, for the file of this name.
    func secret(in octets: [UInt8], name: String) throws(ControlError) -> FoundSecret {
        try JSONText.decode(
            FoundSecret.self,
            from: try service.trial(.secret, PastedSecret(name: name, octets: octets)))
    }
}
