package import ClusterState

extension ClusterSettings {
    /// Keys whose values are lists.
    private static let lists: Set<Substring> = [
        "zones", "reserved_names", "reverse_zones", "skip_cidrs", "trusted_pools",
        "trusted_tags", "services", "mappings", "only_tags", "only_pools", "skip_tags",
        "skip_pools", "gateway", "name_servers", "ranges", "dhcp", "reserved", "bridge",
    ]

    /// The settings as a TOML file, without defaults. Providers stand in comments, since their
    /// sections need keys and tokens that the settings do not have.
    package var fileText: String {
        let defaults = ClusterSettings().lines
        var tables: [String: [String]] = [:]
        for (path, value) in lines.sorted(by: { $0.key < $1.key }) where defaults[path] != value {
            let (table, key) = Self.place(of: path)
            tables[table, default: []].append("\(key) = \(Self.text(value, of: key))")
        }
        return tables.sorted { $0.key < $1.key }.map { table, entries in
            let isProvider =
                table.hasPrefix("ipam.") || table.hasPrefix("dns.") && table != "dns.name_servers"
            return (Self.heading(table) + entries).map { (isProvider ? "# " : "") + $0 + "\n" }
                .joined()
        }.joined(separator: "\n")
    }

    /// Splits a setting's dotted path into its TOML table and key.
    private static func place(of path: String) -> (table: String, key: Substring) {
        let servers = "dns.name_servers"
        if path.hasPrefix(servers) {
            return (servers, quoted(path.dropFirst(servers.count + 1))[...])
        }
        guard let dot = path.lastIndex(of: ".") else { return ("", path[...]) }
        return (String(path[..<dot]), path[dot...].dropFirst())
    }

    private static func heading(_ table: String) -> [String] {
        let mapping = "mapping."
        let network = "network."
        if table.hasPrefix(network) {
            return ["[\(network)\(quoted(table.dropFirst(network.count)))]"]
        }
        guard table.hasPrefix(mapping) else { return table.isEmpty ? [] : ["[\(table)]"] }
        let parts = table.dropFirst(mapping.count).split(separator: "@")
        return parts.prefix(1).map { "[\(mapping)\(quoted($0))]" }
            + parts.dropFirst().map { "routing_domain = \(quoted($0))" }
    }

    /// Formats a value from `lines` as TOML.
    private static func text(_ value: String, of key: Substring) -> String {
        let items = value == noAddresses ? [] : value.split(separator: ", ")
        if key == "ip_map" {
            let pairs = items.map {
                $0.split(separator: " -> ").map(quoted).joined(separator: " = ")
            }
            return "{ \(pairs.joined(separator: ", ")) }"
        }
        if key == "networks" { return "[\(items.map(network).joined(separator: ", "))]" }
        if lists.contains(key) || key.hasPrefix("\"") {
            return "[\(items.map(quoted).joined(separator: ", "))]"
        }
        let isText = ["description", "group", "sdn_zone", "routing_domain"].contains(key)
        return !isText && (Bool(value) != nil || UInt64(value) != nil) ? value : quoted(value[...])
    }

    private static func network(_ text: Substring) -> String {
        let parts = text.split(separator: asService).map(quoted)
        return parts.count == 2
            ? "{ cidr = \(parts[0]), service_record = \(parts[1]) }" : quoted(text)
    }

    private static func quoted(_ text: Substring) -> String {
        "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }
}
