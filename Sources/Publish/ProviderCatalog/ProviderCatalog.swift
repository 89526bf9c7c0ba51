import DynamicUpdate
import NetBox
import PHPIPAM
import PowerDNS
package import ProviderDescriptors
import Webhook

/// The kinds of providers that pipam has.
package enum ProviderCatalog {
    /// All kinds, in the order of the manual.
    package static let kinds: [ProviderKind] = [
        PowerDNSSettings.self, DynamicUpdateSettings.self, WebhookSettings.self,
        NetBoxSettings.self, PHPIPAMSettings.self,
    ]

    /// The kind of the provider with this name, such as "powerdns" or "webhook.outside"; `nil` if
    /// no provider can have the name.
    package static func kind(of provider: String) -> ProviderKind? {
        kinds.first { kind in
            guard kind.hasNamedServers else { return provider == kind.name }
            return provider.hasPrefix(kind.name + ".") && provider != kind.name + "."
        }
    }

    /// The path of the section of the provider with this name.
    package static func table(of provider: String) -> [String] {
        [(kind(of: provider)?.group ?? .dns).rawValue]
            + provider.split(separator: ".", maxSplits: 1).map(String.init)
    }

    /// The kinds whose sections are in a group's table.
    package static func kinds(in group: ProviderGroup) -> [ProviderKind] {
        kinds.filter { $0.group == group }
    }
}
