import Documents
import ProviderCatalog
import ProviderDescriptors
package import SettingsSchema

extension ConfigurationKey {
    /// All keys, in the order of the documentation.
    package static let all = groups.flatMap(\.self)

    /// All keys, grouped as in the tables of the documentation.
    package static let groups: [[ConfigurationKey]] =
        [general.keys, proxmox.keys, listening.keys, mapping, network, dns.keys]
        + ProviderGroup.allCases.flatMap(providers)
        + [[nameserver.keys, dnstap.keys, tls.keys, transfers.keys].flatMap(\.self)]
        + [control, web.keys, smartProxy.keys, cluster.keys, later]

    /// The keys of each provider in a group. The group's key `provider` stands before the first.
    private static func providers(in group: ProviderGroup) -> [[ConfigurationKey]] {
        let kinds = ProviderCatalog.kinds(in: group)
        let choice = ConfigurationKey(
            "\(group.rawValue).provider",
            .choice(kinds.filter { !$0.hasNamedServers }.map { $0.name }), default: "(none)",
            "Optional; the provider's section is enough.")
        return kinds.enumerated().map { ($0 == 0 ? [choice] : []) + $1.keys }
    }

    /// The names of the keys and tables directly below `path`, in the order of `all`.
    package static func names(below path: [String]) -> [String] {
        var names: [String] = []
        for key in all where key.path.count > path.count && key.path.starts(with: path) {
            let name = key.path[path.count]
            if !names.contains(name) { names.append(name) }
        }
        return names
    }
}

extension ConfigurationSection {
    /// A table of the configuration, or an empty section for any other value.
    init(_ node: DocumentNode?, path: [String]) {
        self.init(node, path: path, schema: ConfigurationKey.all)
    }
}
