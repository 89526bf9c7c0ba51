import SettingsSchema

extension ConfigurationKey {
    /// Keys of DNS hosts that are written to through providers for external-dns.
    static let webhook = [webhookURL] + webhookView + webhookWriting.keys

    private static let webhookURL = ConfigurationKey(
        "dns.webhook.<name>.url", .text, default: "\"http://127.0.0.1:8888\"",
        "The external-dns webhook provider.")
    private static let webhookView = view(
        of: "dns.webhook.<name>", zones: "(dns.zones)", hasPrivateAddresses: false)
    /// The webhook settings that control writes: approval, timeout and batching.
    static let webhookWriting = SettingList(
        defaults: Configuration.Webhook(
            name: "", view: .init(zones: [], hasPrivateAddresses: false)),
        [
            Setting(
                "dns.webhook.<name>.auto_approve", \.isAutomaticallyApproved, .boolean,
                "Write without waiting for the first pipamctl plan apply."),
            Setting(
                "dns.webhook.<name>.timeout", \.timeout, .seconds(1...60), "Timeout per batch."),
            Setting(
                "dns.webhook.<name>.delay", \.delay, .seconds(0...300),
                "How long changes are batched."),
        ])

    /// Keys that choose the part of our zones that a provider gets.
    ///
    /// - Parameter section: the path of the section that the keys are in.
    /// - Parameter zones: the default of that key.
    /// - Parameter hasPrivateAddresses: the default of that key.
    static func view(
        of section: String, zones: String, hasPrivateAddresses: Bool
    ) -> [ConfigurationKey] {
        [
            ConfigurationKey("\(section).zones", .texts, default: zones, "The zones to write."),
            ConfigurationKey(
                "\(section).mappings", .texts, default: "[]",
                "Write only these mappings' domains; []: all."),
            ConfigurationKey(
                "\(section).only_tags", .texts, default: "[]", "As only_tags, for this provider."),
            ConfigurationKey(
                "\(section).only_pools", .texts, default: "[]",
                "As only_pools, for this provider."),
            ConfigurationKey(
                "\(section).skip_tags", .texts, default: "[]", "As skip_tags, for this provider."),
            ConfigurationKey(
                "\(section).skip_pools", .texts, default: "[]",
                "As skip_pools, for this provider."),
            ConfigurationKey(
                "\(section).ip_map", .translations, default: "{}",
                "As ip_map, and applied after it."),
            ConfigurationKey(
                "\(section).private_addresses", .boolean, default: "\(hasPrivateAddresses)",
                "Also write private addresses (RFC 1918, ULA)."),
        ]
    }
}
