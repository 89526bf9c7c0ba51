import Documents
import Inventory
import Records
import SettingsSchema

extension ConfigurationDecoder {
    /// The most webhook providers allowed, since each runs a task of its own.
    private static let maximumWebhooks = 50

    /// `[dns.webhook.NAME]`, sorted by name. Zones and mappings must have been decoded before.
    mutating func decodeWebhooks(_ dns: ConfigurationSection) -> [Configuration.Webhook] {
        let section = dns.section("webhook")
        var webhooks: [Configuration.Webhook] = []
        for entry in section.entries where entry.node.isTable {
            let part = ConfigurationSection(entry.node, path: section.path + [entry.key])
            let name = entry.key.asciiLowercased
            guard Self.isPlain(name) else {
                report(
                    part, "", line: entry.line,
                    "wanted a name of letters, digits, '-' and '_', such as [dns.webhook.outside]")
                continue
            }
            webhooks.append(webhook(name, part))
        }
        if webhooks.count > Self.maximumWebhooks {
            report(section, "", "has more than \(Self.maximumWebhooks) providers; merge some")
        }
        return webhooks.sorted { $0.name < $1.name }
    }

    /// Whether a webhook's name is valid: 1 to 50 letters, digits, '-' and '_'.
    private static func isPlain(_ name: String) -> Bool {
        (1...50).contains(name.utf8.count)
            && name.utf8.allSatisfy { $0.isLetterOrDigit || "-_".utf8.contains($0) }
    }

    private mutating func webhook(
        _ name: String, _ section: ConfigurationSection
    ) -> Configuration.Webhook {
        let view = zoneView(section, hasPrivateAddresses: false)
        var webhook = Configuration.Webhook(name: name, view: view)
        webhook.listsZones = !view.zones.isEmpty
        if !webhook.listsZones { webhook.view.zones = configuration.zones.apexes }
        webhook.url = webhookURL(section) ?? webhook.url
        ConfigurationKey.webhookWriting.read(section, into: &webhook)
        return webhook
    }

    /// Reads the webhook's URL, and warns unless it is on loopback: the protocol has no
    /// authentication, so anybody who reaches the port can change all records.
    private mutating func webhookURL(_ section: ConfigurationSection) -> String? {
        guard let text = section.text("url") else { return nil }
        guard let url = BaseURL(withPath: text) else {
            report(section, "url", BaseURL.wanted(text, example: "http://127.0.0.1:8888"))
            return nil
        }
        if !url.isLoopback {
            warn(
                section, "url",
                "\(url.origin) is another host, and the protocol has no password: let the provider "
                    + "listen at 127.0.0.1 on each Proxmox host, or protect its port with a "
                    + "firewall")
        }
        return url.text
    }
}
