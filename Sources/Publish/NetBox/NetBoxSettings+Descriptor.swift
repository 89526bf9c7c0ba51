package import Inventory
package import Planning
package import ProviderDescriptors
package import SettingsSchema

extension NetBoxSettings: IPAMDescriptor, HTTPSDescriptor {
    package static let name = "netbox"
    package static let product = "NetBox"
    package static let exampleAddress = "https://netbox.example.com"
    package static let isGroupDefault = true
    package static let clusterNameKey: String? = "cluster"
    package static let secrets = [apiToken]
    package static let keys = list.keys

    package static let optIn: ProviderOptIn? = ProviderOptIn(
        explanation: """
            The guests' notes can go to NetBox as comments. Everybody who reads NetBox or a
            backup of pipam then sees them, with any passwords in them.
            """, question: "Send the notes", key: "fields", values: fieldNames)

    private static let fieldNames = NetBoxField.Choice.allCases.map(\.rawValue)

    private static let apiToken = SecretKey(
        "token", key: "token", variable: "PIPAM_NETBOX_TOKEN", credential: "netbox-token",
        form: .apiKey(names: ["token", "Authorization"]))

    private static let list = SettingList(
        defaults: NetBoxSettings(baseURL: "", token: .placeholder),
        [
            Setting("ipam.netbox.url", .text, default: "(none)", "Such as \(exampleAddress)."),
            Setting("ipam.netbox.token", .secret, default: "(none)", "The API token."),
            Setting(
                "ipam.netbox.token_file", .text, default: "(credential netbox-token)",
                "A file with that token."),
            Setting(
                "ipam.netbox.cluster", \.clusterName, .text,
                "The guests' cluster in NetBox; created if missing."),
            Setting(
                "ipam.netbox.fields", .texts, default: "(all but comments)",
                "Fields to write: \(fieldNames.joined(separator: ", "))."),
            Setting(
                "ipam.netbox.defaults", .texts, default: "[]",
                "Initial values for new objects, such as \"tenant=sales\"."),
        ] + Setting.trust + [
            .autoApprove,
            Setting(
                "ipam.netbox.timeout", \.timeout, .seconds(5...600),
                "Timeout per request, and a new leader's wait before it writes."),
            .delay,
            Setting(
                "ipam.netbox.claim_networks", .networks, default: "[]",
                "Networks in which NetBox allocates claimed addresses. Set the same on "
                    + "every host."),
        ])

    /// Reads `[ipam.netbox]`. A missing URL or token is a warning and no error, since the earlier
    /// Go program's configurations lack them.
    package static func decode(
        _ section: ConfigurationSection, by decoder: inout some ProviderDecoder
    ) -> [Self] {
        if section.has("fields") {
            let notes = NetBoxField.Choice.comments.rawValue
            decoder.requestNotes(section.sortedTexts("fields").contains(notes))
        }
        let token = decoder.secret(apiToken, in: section)
        if !section.has("url") {
            decoder.leaveUnused(
                self, section, nil,
                "guests are not written to NetBox: give ipam.netbox.url and its token")
        }
        guard let url = decoder.url(section, example: exampleAddress) else { return [] }
        guard let token else {
            if !section.has("token"), !section.has("token_file") {
                decoder.leaveUnused(
                    self, section, "token",
                    "missing, so guests are not written to NetBox; "
                        + decoder.remedy(forMissing: apiToken))
            }
            return []
        }
        var settings = Self(baseURL: url.text, token: token)
        list.read(section, into: &settings)
        settings.trust = decoder.trust(section)
        settings.fields = decoder.fields(section) ?? settings.fields
        settings.defaults = NetBoxDefaults(defaults(section, &decoder))
        settings.claimNetworks = decoder.networks(section, "claim_networks") ?? []
        decoder.warnOfExposure(of: "token", at: url, section)
        return [settings]
    }

    /// Reads a list of `FIELD=VALUE` into a dictionary by field.
    private static func defaults(
        _ section: ConfigurationSection, _ decoder: inout some ProviderDecoder
    ) -> [String: String] {
        section.sortedTexts("defaults").reduce(into: [:]) { defaults, text in
            let parts = text.split(separator: "=", maxSplits: 1).map { part in
                String(part.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
            }
            guard parts.count == 2, !parts.contains("") else {
                return decoder.report(
                    section, "defaults",
                    "found \"\(text)\", wanted FIELD=VALUE, such as \"tenant=sales\"")
            }
            guard !fieldNames.contains(parts[0]) else {
                return decoder.report(
                    section, "defaults",
                    "pipam writes \(parts[0]) itself; remove it from this list")
            }
            defaults[parts[0]] = parts[1]
        }
    }

    package var address: String { baseURL }
    package var secretOrigin: SecretOrigin? { token.origin }

    /// Makes a `NetBoxProvider`.
    package func makeProvider() throws(ProviderError) -> any IPAMProvider {
        try NetBoxProvider(self)
    }

    /// Makes a `NetBoxAddresses`.
    package func makeAddressServer(claims: @escaping ClaimedAddresses.Lookup) throws(ProviderError)
        -> any AddressServer
    {
        try NetBoxAddresses(self, claims: claims)
    }

    /// Checks the token's permissions, and looks for pipam's two custom fields.
    package func missingFields() async throws -> MissingFields? {
        let setup = try NetBoxSetup(self)
        try await setup.checkPermissions()
        let names = try await setup.missingFields().map(\.name)
        guard !names.isEmpty else { return nil }
        var preview = self
        preview.awaitsFields = true
        return MissingFields(
            names, mayMake: try await setup.mayMakeFields(), preview: try NetBoxProvider(preview))
    }

    /// Creates the custom fields that NetBox lacks.
    package func makeFields(token: Secret?) async throws {
        let setup = try NetBoxSetup(self, token: token)
        for field in try await setup.missingFields() { try await setup.make(field) }
    }
}
