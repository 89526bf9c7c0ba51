import Documents
import OpenSSL
import ProviderCatalog
import ProviderDescriptors
import SettingsSchema

/// Digests of a configuration's provider settings, for hosts to compare: any of them may become the
/// leader, which writes to providers by its own configuration.
package struct ProviderDigests: Codable, Equatable, Sendable {
    /// A digest of each value, by the path of its key.
    private var digests: [String: String] = [:]

    /// All of `[ipam]` is about providers, while `[dns]` has other keys too.
    private static let sections =
        ProviderCatalog.kinds(in: .dns).map { $0.table } + [[ProviderGroup.ipam.rawValue]]
    /// Keys left out of the digests: secrets and connection details may differ between hosts.
    private static let ownKeys = Set(
        ProviderCatalog.kinds.flatMap { $0.secrets }.map(\.key) + ["timeout", "fingerprint"])

    /// Creates the digests of a configuration without providers.
    package init() {}

    init(_ document: DocumentNode) {
        for path in Self.sections {
            let node = path.reduce(Optional(document)) { $0?[$1] }
            if let node { add(node, at: path) }
        }
    }

    private mutating func add(_ node: DocumentNode, at path: [String]) {
        guard case .table(let entries) = node.value else {
            if node.value != .null { digests[KeyText.text(of: path)] = Self.digest(node) }
            return
        }
        for entry in entries
        where !Self.ownKeys.contains(entry.key) && !entry.key.hasSuffix("_file") {
            add(entry.node, at: path + [entry.key])
        }
    }

    private static func digest(_ node: DocumentNode) -> String {
        let text =
            switch node.value {
            case .string(let text): text
            case .list(let nodes): nodes.map(digest).sorted().joined()
            case .table(let entries): entries.map { $0.key + digest($0.node) }.sorted().joined()
            case .integer, .boolean, .null, .unsupported: node.summary
            }
        return Array(SHA256Digest.of(Array(text.utf8)).prefix(8)).hexadecimal
    }

    /// One digest of all settings of a provider, such as "powerdns".
    package func digest(ofProvider name: String) -> String {
        let own = digests.filter { key, _ in
            ["dns.", "ipam."].contains { key.lowercased().hasPrefix("\($0)\(name).") }
        }
        let text = own.map { "\($0.key.lowercased())=\($0.value)" }.sorted().joined()
        return Array(SHA256Digest.of(Array(text.utf8)).prefix(8)).hexadecimal
    }

    /// The provider keys that are missing from one configuration or differ in value; sorted.
    package func differences(from other: ProviderDigests) -> [String] {
        Set(digests.keys).union(other.digests.keys).filter { digests[$0] != other.digests[$0] }
            .sorted()
    }
}
