package import ForeignZones
package import Inventory
package import Planning
package import ProviderDescriptors
package import SettingsSchema

extension PowerDNSSettings: DNSDescriptor, HTTPSDescriptor {
    package static let name = "powerdns"
    package static let product = "PowerDNS"
    package static let exampleAddress = "http://10.0.0.53:8081"
    package static let secrets = [secret]
    package static let keys =
        list.keys
        + ConfigurationKey.zoneSelection(in: section, zones: "(all)", hasPrivateAddresses: true)

    private static let localURL = "http://127.0.0.1:8081"

    private static let secret = SecretKey(
        "API key", key: "api_key", variable: "PIPAM_POWERDNS_API_KEY",
        credential: "powerdns-api-key", form: .apiKey(names: ["api-key", "X-API-Key"]))

    private static let list = SettingList(
        defaults: PowerDNSSettings(baseURL: "", apiKey: .placeholder, zones: []),
        [
            Setting("dns.powerdns.url", .text, default: "(none)", "The API, such as \(localURL)."),
            Setting("dns.powerdns.api_key", .secret, default: "(none)", "The API key."),
            Setting(
                "dns.powerdns.api_key_file", .text, default: "(credential powerdns-api-key)",
                "A file with that key."),
            Setting("dns.powerdns.server_id", \.server, .text, "The server's ID in the API."),
        ] + Setting.trust + [
            .autoApprove,
            Setting(
                "dns.powerdns.create_zones", \.createsZones, .boolean,
                "Create missing zones, except inside or above existing ones."),
            Setting("dns.powerdns.timeout", \.timeout, .seconds(1...60), "Timeout per write."),
            .delay,
        ])

    /// Reads `[dns.powerdns]`; empty without a valid URL.
    package static func decode(
        _ section: ConfigurationSection, by decoder: inout some ProviderDecoder
    ) -> [Self] {
        let key = decoder.secret(secret, in: section)
        if key == nil {
            decoder.require(
                section, "api_key", or: ["api_key_file"], decoder.remedy(forMissing: secret))
        }
        decoder.require(section, "url", or: [], "give the API's base URL, such as \(localURL)")
        guard let url = decoder.url(section, example: localURL) else { return [] }
        // No other version of the API exists, and no proxy's path ends like one.
        guard !url.text.dropLast().hasSuffix("/api/v") else {
            let written = section.text("url") ?? url.text
            decoder.report(section, "url", BaseURL.wanted(written, example: localURL))
            return []
        }
        // The API has no TLS of its own.
        decoder.warnOfExposure(
            of: "key", at: url, section,
            remedy: "put a TLS proxy in front of it and write https://")
        // A missing key was reported. The other keys are still read, for their mistakes.
        var settings = Self(baseURL: url.text, apiKey: key ?? .placeholder, zones: [])
        list.read(section, into: &settings)
        settings.trust = decoder.trust(section)
        (settings.selection, settings.zones) = decoder.servedZones(section)
        settings.nameservers = decoder.nameServers
        return [settings]
    }

    package var address: String { baseURL }
    package var secretOrigin: SecretOrigin? { apiKey.origin }

    /// Makes the provider, which keeps its marks at the server.
    package func makeProvider(marks: any MarkStore) throws(ProviderError) -> PowerDNSProvider {
        try PowerDNSProvider(self)
    }
}
