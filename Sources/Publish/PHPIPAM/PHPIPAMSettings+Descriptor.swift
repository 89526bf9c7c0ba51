package import Inventory
package import Planning
package import ProviderDescriptors
package import SettingsSchema

extension PHPIPAMSettings: IPAMDescriptor, HTTPSDescriptor {
    package static let name = "phpipam"
    package static let product = "phpIPAM"
    package static let exampleAddress = "https://ipam.example.com"
    package static let secrets = [appCode, password]
    package static let keys = list.keys

    private static let appCode = SecretKey(
        "app code", key: "token", variable: "PIPAM_PHPIPAM_TOKEN", credential: "phpipam-token",
        form: .apiKey(names: ["token", "phpipam-token"]))
    private static let password = SecretKey(
        "password", key: "password", variable: "PIPAM_PHPIPAM_PASSWORD",
        credential: "phpipam-password", form: .password)

    private static let list = SettingList(
        defaults: PHPIPAMSettings(baseURL: "", access: .appCode(.placeholder)),
        [
            Setting("ipam.phpipam.url", .text, default: "(none)", "Such as \(exampleAddress)."),
            Setting("ipam.phpipam.app", \.app, .text, "The app ID."),
            Setting("ipam.phpipam.token", .secret, default: "(none)", "The app code."),
            Setting(
                "ipam.phpipam.token_file", .text, default: "(credential phpipam-token)",
                "A file with that code."),
            Setting(
                "ipam.phpipam.user", .text, default: "(none)",
                "The user, for an app without a code."),
            Setting("ipam.phpipam.password", .secret, default: "(none)", "That user's password."),
            Setting(
                "ipam.phpipam.password_file", .text, default: "(credential phpipam-password)",
                "A file with that password."),
            Setting(
                "ipam.phpipam.sections", .texts, default: "(all)",
                "The sections whose subnets pipam uses."),
            Setting(
                "ipam.phpipam.fields", .texts, default: "(all)",
                "Fields to write: hostname, mac, owner, tag."),
        ] + Setting.trust + [
            .autoApprove,
            Setting(
                "ipam.phpipam.timeout", \.timeout, .seconds(5...600),
                "Timeout per request, and a new leader's wait before it writes."),
            .delay,
            Setting(
                "ipam.phpipam.claim_networks", .networks, default: "[]",
                "Networks in which phpIPAM allocates claimed addresses."),
        ])

    /// Returns the password if the section has a user, else the app's code.
    package static func neededSecret(has: (String) -> Bool) -> SecretKey? {
        has("user") ? password : appCode
    }

    /// Reads `[ipam.phpipam]`; empty without a valid URL or login.
    package static func decode(
        _ section: ConfigurationSection, by decoder: inout some ProviderDecoder
    ) -> [Self] {
        decoder.require(section, "url", or: [], "give the base URL of phpIPAM")
        guard let url = decoder.url(section, example: exampleAddress),
            let access = access(section, &decoder)
        else { return [] }
        var settings = Self(baseURL: url.text, access: access)
        list.read(section, into: &settings)
        // The app's id becomes part of each request's path.
        if !settings.app.utf8.allSatisfy({ $0.isLetterOrDigit || "-_".utf8.contains($0) }) {
            decoder.report(
                section, "app",
                "found \"\(settings.app)\", wanted an app ID of letters, digits, - and _")
        }
        settings.sections = section.has("sections") ? Set(section.sortedTexts("sections")) : nil
        settings.fields = decoder.fields(section) ?? settings.fields
        settings.trust = decoder.trust(section)
        settings.claimNetworks = decoder.networks(section, "claim_networks") ?? []
        decoder.warnOfExposure(of: "token", at: url, section)
        return [settings]
    }

    private static func access(
        _ section: ConfigurationSection, _ decoder: inout some ProviderDecoder
    ) -> Access? {
        guard let user = section.text("user") else {
            if let code = decoder.secret(appCode, in: section) { return .appCode(code) }
            decoder.require(
                section, "token", or: ["token_file", "user"],
                "it is the app's code: \(decoder.remedy(forMissing: appCode)); or set user")
            return nil
        }
        guard !section.has("token"), !section.has("token_file") else {
            decoder.report(
                section, "user",
                "cannot be combined with token; give either the app code or a user")
            return nil
        }
        guard !user.contains(":") else {
            decoder.report(
                section, "user", "the name must not contain a colon; use another phpIPAM user")
            return nil
        }
        guard let secret = decoder.secret(password, in: section) else {
            decoder.require(
                section, "password", or: ["password_file"], decoder.remedy(forMissing: password))
            return nil
        }
        return .user(user, password: secret)
    }

    package var address: String { baseURL }

    package var secretOrigin: SecretOrigin? {
        switch access {
        case .appCode(let secret), .user(_, let secret): secret.origin
        }
    }

    /// Makes a `PHPIPAMProvider`.
    package func makeProvider() throws(ProviderError) -> any IPAMProvider {
        try PHPIPAMProvider(self)
    }

    /// Makes a `PHPIPAMAddresses`.
    package func makeAddressServer(claims: @escaping ClaimedAddresses.Lookup) throws(ProviderError)
        -> any AddressServer
    {
        try PHPIPAMAddresses(self, claims: claims)
    }

    /// Throws if the app may only read.
    package func checkWriting() async throws(ProviderError) {
        try await PHPIPAMClient(self).checkWriting()
    }
}
