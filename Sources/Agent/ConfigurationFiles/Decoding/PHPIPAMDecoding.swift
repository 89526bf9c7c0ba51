import Documents
import Inventory
import SettingsSchema

extension ConfigurationDecoder {
    /// Decodes `[ipam.phpipam]`; `nil` if phpIPAM is not configured or lacks a valid URL or login.
    mutating func decodePHPIPAM(_ root: ConfigurationSection) -> Configuration.PHPIPAM? {
        guard asksFor("phpipam", root) else { return nil }
        let section = root.section("ipam").section("phpipam")
        require(section, "url", "give the base URL of phpIPAM")
        guard let text = section.text("url") else { return nil }
        guard let url = BaseURL(withPath: text) else {
            report(section, "url", BaseURL.wanted(text, example: "https://ipam.example.com"))
            return nil
        }
        guard let access = access(section) else { return nil }
        var server = Configuration.PHPIPAM(url: url.text, access: access)
        server.app = app(section) ?? server.app
        server.sections = section.has("sections") ? section.sortedTexts("sections") : nil
        server.fields = fields(section, among: Configuration.PHPIPAM.allFields)
        server.trust = serverTrust(section)
        ConfigurationKey.phpIPAM.read(section, into: &server)
        server.claimNetworks = networks(section, "claim_networks") ?? []
        warnOfReaders(section, url)
        return server
    }

    /// The app's id, which becomes part of each request's path.
    private mutating func app(_ section: ConfigurationSection) -> String? {
        guard let app = section.text("app") else { return nil }
        guard app.utf8.allSatisfy({ $0.isLetterOrDigit || "-_".utf8.contains($0) }) else {
            report(section, "app", "found \"\(app)\", wanted an app ID of letters, digits, - and _")
            return nil
        }
        return app
    }

    private mutating func access(_ section: ConfigurationSection) -> Configuration.PHPIPAM.Access? {
        guard let user = section.text("user") else {
            if let code = secret(.phpIPAMToken, in: section) { return .appCode(code) }
            if !section.has("token"), !section.has("token_file") {
                reportMissing(
                    section, "token", or: ["token_file", "user"],
                    "it is the app's code: \(remedy(forMissing: .phpIPAMToken)); or set user")
            }
            return nil
        }
        guard !section.has("token"), !section.has("token_file") else {
            report(
                section, "user",
                "cannot be combined with token; give either the app code or a user")
            return nil
        }
        guard !user.contains(":") else {
            report(section, "user", "the name must not contain a colon; use another phpIPAM user")
            return nil
        }
        guard let password = secret(.phpIPAMPassword, in: section) else {
            require(
                section, "password", or: ["password_file"], remedy(forMissing: .phpIPAMPassword))
            return nil
        }
        return .user(user, password: password)
    }
}
