import Documents
package import SettingsSchema

extension ConfigurationKey {
    /// All keys, in the order of the documentation.
    package static let all = groups.flatMap(\.self)

    /// All keys, grouped as in the tables of the documentation.
    package static let groups: [[ConfigurationKey]] = [
        general.keys, proxmox.keys, listening.keys, mapping, network, dns.keys,
        powerDNS.keys + view(of: "dns.powerdns", zones: "(all)", hasPrivateAddresses: true),
        dynamicUpdate.keys + view(of: "dns.rfc2136", zones: "(all)", hasPrivateAddresses: true),
        webhook, netBox.keys, phpIPAM.keys,
        [nameserver.keys, dnstap.keys, tls.keys, transfers.keys].flatMap(\.self), control, web.keys,
        smartProxy.keys, cluster.keys, later,
    ]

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
