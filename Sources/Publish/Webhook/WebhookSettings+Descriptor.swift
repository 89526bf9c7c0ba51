import Documents
package import ForeignZones
package import Inventory
package import Planning
package import ProviderDescriptors
package import SettingsSchema

extension WebhookSettings: DNSDescriptor {
    package static let name = "webhook"
    package static let product = "the webhook provider"
    package static let exampleAddress = "http://127.0.0.1:8888"
    package static let hasNamedServers = true
    package static let getsNameServers = false
    package static let keys =
        [
            ConfigurationKey(
                "dns.webhook.<name>.url", .text, default: "\"\(exampleAddress)\"",
                "The external-dns webhook provider.")
        ]
        + ConfigurationKey.zoneSelection(
            in: section, zones: "(dns.zones)", hasPrivateAddresses: false) + list.keys

    /// The most webhook providers allowed, since each runs a task of its own.
    private static let maximumWebhooks = 50

    private static let list = SettingList(
        defaults: WebhookSettings(name: "", baseURL: exampleAddress, zones: []),
        [
            .autoApprove,
            Setting(
                "dns.webhook.<name>.timeout", \.timeout, .seconds(1...60), "Timeout per batch."),
            .delay,
        ])

    /// Reads each `[dns.webhook.NAME]`, sorted by name.
    package static func decode(
        _ section: ConfigurationSection, by decoder: inout some ProviderDecoder
    ) -> [Self] {
        var webhooks: [Self] = []
        for entry in section.entries where entry.node.isTable {
            let label = entry.key.asciiLowercased
            guard (1...50).contains(label.utf8.count),
                label.utf8.allSatisfy({ $0.isLetterOrDigit || "-_".utf8.contains($0) })
            else {
                decoder.report(
                    section.section(entry), "", line: entry.line,
                    "wanted a name of letters, digits, '-' and '_', such as [dns.webhook.outside]")
                continue
            }
            webhooks.append(webhook("\(name).\(label)", section.section(entry), &decoder))
        }
        if webhooks.count > maximumWebhooks {
            decoder.report(section, "", "has more than \(maximumWebhooks) providers; merge some")
        }
        return webhooks.sorted { $0.name < $1.name }
    }

    private static func webhook(
        _ name: String, _ section: ConfigurationSection, _ decoder: inout some ProviderDecoder
    ) -> Self {
        var selection = decoder.zoneSelection(section, hasPrivateAddresses: false)
        let listsZones = !selection.zones.isEmpty
        if !listsZones { selection.zones = decoder.forwardZones }
        let url = decoder.url(section, example: exampleAddress)
        if let url, !url.isLoopback {
            decoder.warn(
                section, "url",
                "\(url.origin) is another host, and the protocol has no password: let the provider "
                    + "listen at 127.0.0.1 on each Proxmox host, or protect its port with a "
                    + "firewall")
        }
        var settings = Self(
            name: name, baseURL: url?.text ?? exampleAddress, zones: selection.zones)
        settings.selection = selection
        settings.listsZones = listsZones
        list.read(section, into: &settings)
        return settings
    }

    /// Returns settings with the defaults, since the protocol has no secret.
    package static func abandoned(name: String, address: String, zones: [DomainName]) -> Self? {
        Self(name: name, baseURL: address, zones: zones)
    }

    package var address: String { baseURL }

    /// Makes the provider.
    package func makeProvider(marks: any MarkStore) throws(ProviderError) -> WebhookProvider {
        try WebhookProvider(self, store: marks)
    }
}
