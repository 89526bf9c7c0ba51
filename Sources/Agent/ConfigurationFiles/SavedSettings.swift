import Documents
import GuardedFiles
import HTTPClient
import Inventory
import OpenSSL
import ProviderCatalog
import ProviderDescriptors
import SettingsSchema

/// The settings that a backup holds beside the state: the file that hosts share, and the keys of
/// this host's own file that could stand there. It has no secret.
package struct SavedSettings: Codable, Equatable, Sendable {
    /// The CAs that a provider's `ca_file` names.
    package struct Authorities: Codable, Equatable, Sendable {
        /// The provider's table, such as `ipam.netbox`.
        package let table: [String]
        package let pem: String
    }

    /// A secret that the settings need.
    package struct NeededSecret: Equatable, Sendable {
        /// The table that has `key`.
        package let table: [String]
        package let key: String
        /// The name of the file in which agents look for it.
        package let fileName: String
    }

    /// The settings as a file.
    package var text: String
    /// The name of the text's format, such as "toml".
    private let format: String
    package private(set) var authorities: [Authorities] = []

    /// Whether the text is TOML, as opposed to YAML and JSON.
    package var isTOML: Bool { format == DocumentFormat.toml.rawValue }

    /// Takes the settings from a configuration's files, and reads the CAs that they name.
    package init(_ loaded: ConfigurationFile.Loaded) {
        (text, format) = Self.text(of: loaded)
        for case let provider as any HTTPSDescriptor in loaded.configuration.providers.all {
            // A file that cannot be read is a problem of its provider already.
            guard let pem = try? provider.trust.caFile.map(Self.certificates) else { continue }
            authorities.append(Authorities(table: type(of: provider).table, pem: pem))
        }
    }

    /// The secrets that the settings need, in the order of the file.
    package var secrets: [NeededSecret] {
        let root = ConfigurationSection(document, path: [])
        let keys = root.section("nameserver").section("keys")
        let sections: [(ConfigurationSection, SecretKey)] =
            ProviderCatalog.kinds.compactMap { kind in
                let section = root.section(at: kind.table)
                return kind.neededSecret(has: section.has).map { (section, $0) }
            } + keys.entries.map { (keys.section($0.key), .transferKey($0.key)) }
        return sections.filter { $0.0.line != nil }.map {
            NeededSecret(table: $0.path, key: $1.key, fileName: $1.credential)
        }
    }

    /// Whether both have the same values, wherever their secrets and CAs are kept.
    package func hasSameValues(as other: SavedSettings) -> Bool {
        Self.values(in: document) == Self.values(in: other.document)
    }

    private var document: DocumentNode? {
        try? DocumentFormat(rawValue: format)?.read(Array(text.utf8)).asMeant()
    }

    /// The lines that a document has in TOML, each with the heading of its table.
    private static func values(in document: DocumentNode?) -> Set<String> {
        let text = document.map { TOMLText.text(of: $0.keeping { !$0.hasSuffix("_file") }) } ?? ""
        return Set(
            text.split(separator: "\n\n").flatMap { block in
                let lines = block.split(separator: "\n")
                let heading = lines.first { $0.hasPrefix("[") } ?? ""
                return lines.map { "\(heading) \($0)" }
            })
    }

    /// The shared file as it was written, followed by what only the host's own file has. If the two
    /// cannot be joined so, they are written anew as one.
    private static func text(of loaded: ConfigurationFile.Loaded) -> (String, format: String) {
        let own = loaded.shareable
        let toml = DocumentFormat.toml
        guard let octets = loaded.shared?.content, let path = loaded.sharedPath,
            case let format = DocumentFormat(path: path), let shared = try? format.read(octets)
        else { return (TOMLText.text(of: own), toml.rawValue) }
        let written = SecretComments.hidden(
            in: String(decoding: SavedText.unmarked(octets), as: UTF8.self))
        let whole = SharedSettings.overlay(shared, on: own).asMeant()
        let rest = TOMLText.text(of: own.lacking(in: shared))
        let joined = rest.isEmpty ? written : "\(written)\n# From \(loaded.path):\n\(rest)"
        guard values(in: try? format.read(Array(joined.utf8)).asMeant()) == values(in: whole) else {
            return (TOMLText.text(of: whole), toml.rawValue)
        }
        return (joined, format.rawValue)
    }

    /// The certificates in a PEM file, without anything else, such as a private key.
    private static func certificates(in path: String) throws -> String {
        let file = try FileContent(
            path: FileCopies.readable(path), maximumOctets: ConfigurationFile.maximumOctets)
        return try Certificate.chain(in: file.octets).map { try $0.pem }.joined()
    }
}

extension ConfigurationFile.Loaded {
    /// The keys of this host's own file that a backup's settings take the place of.
    package var shareableKeys: [[String]] {
        ConfigurationSection(shareable, path: []).entries.map {
            [$0.key] + [SharedSettings.singleKeys[$0.key]].compactMap(\.self)
        }
    }
}

extension SharedSettings {
    /// The keys of a host's own document that the shared file could have, without secrets. Whether
    /// this host serves the page is its own choice.
    static func shareable(in own: DocumentNode) -> DocumentNode {
        let root = ConfigurationSection(own, path: [])
        let entries = root.entries.compactMap { entry -> DocumentEntry? in
            var entry = entry
            entry.key = entry.key.asciiLowercased
            guard entry.key == "nameserver" else { return keys.contains(entry.key) ? entry : nil }
            let inner = root.section(entry.key).entries.filter { $0.key.asciiLowercased == "keys" }
            entry.node.value = .table(inner)
            return inner.isEmpty ? nil : entry
        }
        return DocumentNode(.table(entries), line: own.line)
            .keeping { !SecretComments.keys.contains($0) }
    }
}

extension DocumentNode {
    /// The tree with all its tables, and those other values whose key in lower case passes.
    fileprivate func keeping(_ isKept: (String) -> Bool) -> DocumentNode {
        guard case .table(let entries) = value else { return self }
        let kept = entries.filter { $0.node.isTable || isKept($0.key.asciiLowercased) }.map {
            DocumentEntry(key: $0.key, line: $0.line, node: $0.node.keeping(isKept))
        }
        return DocumentNode(.table(kept), line: line)
    }

    /// The tree without what the other one has too.
    fileprivate func lacking(in other: DocumentNode) -> DocumentNode {
        guard case .table(let entries) = value else { return self }
        let rest = entries.compactMap { entry -> DocumentEntry? in
            guard let others = other[entry.key] else { return entry }
            let node = entry.node.lacking(in: others)
            guard node.isTable, node.value != .table([]) else { return nil }
            return DocumentEntry(key: entry.key, line: entry.line, node: node)
        }
        return DocumentNode(.table(rest), line: line)
    }
}
