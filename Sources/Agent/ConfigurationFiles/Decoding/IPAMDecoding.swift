import Documents
import Inventory
import SettingsSchema

/// Decodes `[ipam]`. If settings are missing that the earlier Go program did not need, that is a
/// warning and no error, so that its configurations still work.
extension ConfigurationDecoder {
    /// Decodes `[ipam.netbox]`; `nil` if NetBox is not configured or lacks a valid URL or token.
    mutating func decodeNetBox(_ root: ConfigurationSection) -> Configuration.NetBox? {
        guard asksFor("netbox", root) else { return nil }
        let section = root.section("ipam").section("netbox")
        if section.has("fields") {
            configuration.sendsNotes = section.sortedTexts("fields").contains(NetBoxFields.notes)
        }
        let token = secret(.netBoxToken, in: section)
        guard let text = section.text("url") else {
            if !section.has("url") {
                warn(
                    root, "ipam",
                    "guests are not written to NetBox: give ipam.netbox.url and its token")
            }
            return nil
        }
        guard let url = BaseURL(withPath: text) else {
            report(section, "url", BaseURL.wanted(text, example: "https://netbox.example.com"))
            return nil
        }
        guard let token else {
            if !section.has("token"), !section.has("token_file") {
                warn(
                    section, "token",
                    "missing, so guests are not written to NetBox; "
                        + remedy(forMissing: .netBoxToken))
            }
            return nil
        }
        var server = Configuration.NetBox(url: url.text, token: token)
        ConfigurationKey.netBox.read(section, into: &server)
        server.trust = serverTrust(section)
        server.fields = fields(section, among: NetBoxFields.all)
        server.defaults = defaults(section)
        server.claimNetworks = networks(section, "claim_networks") ?? []
        warnOfReaders(section, url)
        return server
    }

    /// The fields that are written; `nil` without the key. Unknown ones are reported.
    mutating func fields(_ section: ConfigurationSection, among known: [String]) -> [String]? {
        guard section.has("fields") else { return nil }
        let fields = section.sortedTexts("fields")
        for field in fields where !known.contains(field) {
            report(
                section, "fields",
                "found \"\(field)\", wanted one of \(known.joined(separator: ", "))")
        }
        return fields
    }

    /// Reads a list of `FIELD=VALUE` into a dictionary by field.
    private mutating func defaults(_ section: ConfigurationSection) -> [String: String] {
        section.sortedTexts("defaults").reduce(into: [:]) { defaults, text in
            let parts = text.split(separator: "=", maxSplits: 1).map { part in
                String(part.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
            }
            guard parts.count == 2, !parts.contains("") else {
                return report(
                    section, "defaults",
                    "found \"\(text)\", wanted FIELD=VALUE, such as \"tenant=sales\"")
            }
            guard !NetBoxFields.all.contains(parts[0]) else {
                return report(
                    section, "defaults",
                    "pipam writes \(parts[0]) itself; remove it from this list")
            }
            defaults[parts[0]] = parts[1]
        }
    }

    /// Warns if the token could be intercepted: over plain HTTP, or over unverified TLS.
    mutating func warnOfReaders(_ section: ConfigurationSection, _ url: BaseURL) {
        let isInsecure = section.boolean("insecure") ?? false
        if !url.isEncrypted, !url.isLoopback, !isInsecure {
            warn(
                section, "url",
                "\(url.origin) carries the token in the clear; write https://, or set insecure = "
                    + "true if the network is yours alone")
        }
        if url.isEncrypted, isInsecure {
            warnOfInsecure(section, exposing: "token")
        }
    }

    /// Whether a server is configured: it has a section, or `provider` names it. `[ipam]` without
    /// either means NetBox, which was once the only choice.
    func asksFor(_ server: String, _ root: ConfigurationSection) -> Bool {
        guard root.has("ipam") else { return false }
        let section = root.section("ipam")
        let isNamed = section.has(server) || section.text("provider")?.lowercased() == server
        return isNamed || server == "netbox" && !section.has("provider") && !section.has("phpipam")
    }
}

extension ConfigurationFile.Loaded {
    /// The warning that NetBox is asked for, but not used for lack of its URL or its token.
    package var netBoxGap: ConfigurationWarning? {
        guard configuration.netBox == nil, configuration.cluster.role == .full else { return nil }
        return warnings.first { $0.key == "ipam" }
            ?? warnings.first { $0.key == "ipam.netbox.token" }
    }
}
