import Documents
import Inventory
import SettingsSchema

/// The file with the settings for names, zones and providers. On Proxmox it is in a folder that is
/// the same on all hosts, so that a change applies everywhere. Its settings go before those in the
/// host's own file.
enum SharedSettings {
    /// Where it is in Proxmox's file system unless the configuration says otherwise.
    static let proxmoxName = "pipam/cluster.toml"
    /// The top-level keys allowed in the shared file; all others belong in each host's own file.
    static let keys: Set<String> = [
        "mapping", "dns", "skip_cidrs", "only_tags", "only_pools", "skip_tags", "skip_pools",
        "ip_map", "stopped", "brake", "ipam", "full_reconcile_interval", "drift_check_interval",
        "name_source", "ipv6_inherit_ipv4_fqdn",
        "hand_over_vote", "network", "listening", "notify", "address_tags",
    ]
    /// Sections of which the shared file may have one key: the TSIG keys, which sign dynamic
    /// updates, and the page's switch.
    static let singleKeys = ["nameserver": "keys", "web": "enabled"]
    /// Keys that are refused, since every member of the Proxmox web server's group can read the
    /// file; and the sections that they are in.
    private static let secrets = [
        "api_key": "dns.", "token": "ipam.", "password": "ipam.", "secret": "nameserver.",
    ]

    /// The host's own document with the shared values in place of its own.
    ///
    /// A failure names key and line in the shared document.
    static func merged(
        _ own: DocumentNode, with shared: DocumentNode, path: String
    ) throws(ConfigurationError) -> DocumentNode {
        guard case .table(let entries) = shared.value else {
            throw .invalid(problems: [
                ConfigurationProblem(
                    path: path, line: shared.line, key: nil,
                    message: "found \(shared.summary), wanted a table")
            ])
        }
        var problems = entries.filter { !keys.contains($0.key) && !hasSingleKey($0) }.map {
            ConfigurationProblem(
                path: path, line: $0.line, key: $0.key, message: remedy(for: $0.key))
        }
        findSecrets(in: entries, below: "", path, &problems)
        guard problems.isEmpty else { throw .invalid(problems: problems) }
        return overlay(moved(effective(shared, beside: own)), on: own)
    }

    /// The host's own document with the shared `web.enabled` alone.
    static func withPageSwitch(_ own: DocumentNode, of shared: DocumentNode) -> DocumentNode {
        guard let isOn = pageSwitch(in: effective(shared, beside: own)) else { return own }
        let table = { DocumentNode(.table([DocumentEntry(key: $0, line: 0, node: $1)]), line: 0) }
        return overlay(
            table("web", table("enabled", DocumentNode(.boolean(isOn), line: 0))), on: own)
    }

    /// The value of `web.enabled` in a document.
    static func pageSwitch(in document: DocumentNode) -> Bool? {
        ConfigurationSection(document.asMeant(), path: []).section("web").boolean("enabled")
    }

    /// The shared document without `[web]` if this host has turned its page off.
    static func effective(_ shared: DocumentNode, beside own: DocumentNode) -> DocumentNode {
        guard pageSwitch(in: own) == false, case .table(let entries) = shared.value else {
            return shared
        }
        return DocumentNode(.table(entries.filter { $0.key != "web" }), line: shared.line)
    }

    /// Whether the entry is a section of `singleKeys` with nothing but that key in it.
    private static func hasSingleKey(_ entry: DocumentEntry) -> Bool {
        guard let key = singleKeys[entry.key], case .table(let inner) = entry.node.value else {
            return false
        }
        return inner.allSatisfy { $0.key == key }
    }

    /// What to do about a key that the file must not have; it may only be misspelt.
    private static func remedy(for key: String) -> String {
        let name = key.asciiLowercased
        guard !keys.contains(name), ConfigurationKey.names(below: []).contains(name) else {
            let meant = EditDistance.nearest(to: key, among: keys)
            return "unknown key" + (meant.map { "; did you mean \($0)?" } ?? "")
        }
        return "belongs to each host's own file, not to the shared one; move it to "
            + "/etc/pipam/config.toml" + (singleKeys[name].map { ", except \(name).\($0)" } ?? "")
    }

    /// Warnings for settings in the host's own file that the shared file overrides with other
    /// values.
    ///
    /// - Parameter paths: those of the two files.
    static func replacements(
        in own: DocumentNode, by shared: DocumentNode, paths: (own: String, shared: String),
        below keys: [String] = []
    ) -> [ConfigurationWarning] {
        guard case .table(let entries) = own.value else { return [] }
        return entries.flatMap { entry -> [ConfigurationWarning] in
            guard let other = shared[entry.key] else { return [] }
            let key = keys + [entry.key]
            if entry.node.isTable, other.isTable {
                return replacements(in: entry.node, by: other, paths: paths, below: key)
            }
            guard !hasSameValue(entry.node, other) else { return [] }
            return [
                ConfigurationWarning(
                    path: paths.own, line: entry.line, key: KeyText.text(of: key),
                    message: "has no effect, since \(paths.shared) has another value; remove it "
                        + "here")
            ]
        }
    }

    /// Whether two values are equal, whatever their lines are.
    private static func hasSameValue(_ one: DocumentNode, _ other: DocumentNode) -> Bool {
        guard case .list(let ones) = one.value, case .list(let others) = other.value else {
            return one.value == other.value
        }
        return ones.map(\.value) == others.map(\.value)
    }

    /// Lines of the shared document get numbers from here on in the merged one, beyond all lines of
    /// the host's own file, so that each problem can name the file that it is in.
    static let firstLine = ConfigurationFile.maximumOctets + 1

    /// The tree with `firstLine` added to every line number, to mark it as from the shared file.
    private static func moved(_ node: DocumentNode) -> DocumentNode {
        let value: DocumentNode.Value =
            switch node.value {
            case .table(let entries):
                .table(
                    entries.map {
                        DocumentEntry(
                            key: $0.key, line: $0.line + firstLine, node: moved($0.node))
                    })
            case .list(let nodes): .list(nodes.map(moved))
            case .string, .integer, .boolean, .null, .unsupported: node.value
            }
        return DocumentNode(value, line: node.line + firstLine)
    }

    /// A problem of the merged document, with the file and line that it is in.
    static func placed(
        _ problem: ConfigurationProblem, path: String
    ) -> ConfigurationProblem {
        guard let line = problem.line, line >= firstLine else { return problem }
        return ConfigurationProblem(
            path: path, line: line - firstLine, key: problem.key, message: problem.message)
    }

    private static func findSecrets(
        in entries: [DocumentEntry], below prefix: String, _ path: String,
        _ problems: inout [ConfigurationProblem]
    ) {
        for entry in entries {
            let section = secrets[entry.key.lowercased()]
            if let section, prefix.lowercased().hasPrefix(section), !entry.node.isTable {
                problems.append(
                    ConfigurationProblem(
                        path: path, line: entry.line, key: prefix + entry.key,
                        message:
                            "the file that hosts share must hold no secret; put it into a file "
                            + "in \(ClusterSecrets.folder), or into each host's own file"))
            }
            if case .table(let inner) = entry.node.value {
                findSecrets(in: inner, below: "\(prefix)\(entry.key).", path, &problems)
            }
        }
    }

    /// Merges tables; any other value replaces the one below.
    static func overlay(_ upper: DocumentNode, on lower: DocumentNode) -> DocumentNode {
        guard case .table(let new) = upper.value, case .table(var entries) = lower.value else {
            return upper
        }
        for entry in new {
            if let index = entries.firstIndex(where: { $0.key == entry.key }) {
                entries[index].line = entry.line
                entries[index].node = overlay(entry.node, on: entries[index].node)
            } else {
                entries.append(entry)
            }
        }
        return DocumentNode(.table(entries), line: lower.line)
    }
}
