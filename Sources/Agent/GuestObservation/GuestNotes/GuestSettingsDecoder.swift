import ConfigurationFiles
import Documents
import Inventory

/// The keys allowed in the `pipam` block of a guest's notes.
enum GuestSettingsKey {
    static let all = ["ignore", "name", "mapping", "aliases", "service", "primary_mac", "tags"]

    /// The key that is meant: letter case, hyphens and the singular of a list do not matter.
    static func normalized(_ text: String) -> String {
        let key = text.asciiLowercased.replacing("-", with: "_")
        return ["alias": "aliases", "tag": "tags", "ignored": "ignore"][key] ?? key
    }
}

/// Decodes the `pipam` block of a guest's notes, up to the first mistake.
enum GuestSettingsDecoder {
    /// Returns the settings. An error has the line in the block and what is wrong there.
    package static func settings(of document: DocumentNode) throws(DocumentError) -> GuestSettings {
        guard case .table(let entries) = document.value else {
            throw DocumentError(line: document.line, reason: "wanted a table")
        }
        var settings = GuestSettings()
        var seen: Set<String> = []
        for entry in entries {
            let key = GuestSettingsKey.normalized(entry.key)
            guard seen.insert(key).inserted else {
                throw DocumentError(
                    line: entry.line, reason: "\(key): given twice; remove one")
            }
            try apply(entry, as: key, to: &settings)
        }
        return settings
    }

    private static func apply(
        _ entry: DocumentEntry, as key: String, to settings: inout GuestSettings
    ) throws(DocumentError) {
        switch key {
        case "ignore":
            settings.isIgnored = try boolean(entry)
        case "name":
            settings.name = try name(entry, unwrappingSingleElement(entry))
        case "mapping":
            settings.mapping = try mapping(entry)
        case "aliases":
            let elements = try list(entry, limit: GuestNotes.maximumAliases)
            var aliases: Set<String> = []
            for element in elements { aliases.insert(try name(entry, element)) }
            settings.aliases = aliases.sorted()
        case "service":
            settings.service = try name(entry, unwrappingSingleElement(entry))
        case "primary_mac":
            settings.primaryMAC = try mac(entry)
        case "tags":
            let elements = try list(entry, limit: GuestNotes.maximumTags)
            var tags: Set<String> = []
            for element in elements { tags.insert(try tag(entry, element)) }
            settings.tags = tags.sorted()
        default:
            throw unknownKey(entry)
        }
    }

    /// Accepts true and false, and other words that people write for them.
    private static func boolean(_ entry: DocumentEntry) throws(DocumentError) -> Bool {
        let flag: Bool? =
            switch entry.node.value {
            case .boolean(let flag): flag
            case .integer(0): false
            case .integer(1): true
            case .string(let text): Bool(written: text.withoutBlanksAround)
            default: nil
            }
        guard let flag else { throw typeMismatch("true or false", entry, entry.node) }
        return flag
    }

    /// The value; a list with one element counts as that element.
    private static func unwrappingSingleElement(_ entry: DocumentEntry) -> DocumentNode {
        guard case .list(let elements) = entry.node.value, elements.count == 1 else {
            return entry.node
        }
        return elements[0]
    }

    /// The elements of a list, or the words of a text, since names and tags have no blanks.
    private static func list(
        _ entry: DocumentEntry, limit: Int
    ) throws(DocumentError) -> [DocumentNode] {
        let elements: [DocumentNode]
        switch entry.node.value {
        case .list(let given):
            elements = given
        case .string(let text):
            elements = text.split { $0 == "," || $0 == ";" || $0.isWhitespace }
                .map { DocumentNode(.string(String($0)), line: entry.node.line) }
        default:
            throw typeMismatch("a list of strings", entry, entry.node)
        }
        guard elements.count <= limit else {
            throw DocumentError(
                line: entry.line,
                reason: "\(entry.key): \(elements.count) entries; at most \(limit) are allowed")
        }
        return elements
    }

    /// A name with or without domain, in lower case. Whether the guest may have it is decided
    /// elsewhere.
    private static func name(
        _ entry: DocumentEntry, _ node: DocumentNode
    ) throws(DocumentError) -> String {
        guard let text = node.text.map(HostNameText.ascii), let name = DomainName(text),
            name != .root
        else {
            throw typeMismatch("a name such as web1 or web1.example.com", entry, node)
        }
        return text.asciiLowercased
    }

    private static func tag(
        _ entry: DocumentEntry, _ node: DocumentNode
    ) throws(DocumentError) -> String {
        guard let text = node.text, (1...GuestNotes.maximumTagOctets).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) && !",;".utf8.contains($0) })
        else {
            throw typeMismatch("a tag without spaces, commas and semicolons", entry, node)
        }
        return text.asciiLowercased
    }

    private static func mac(_ entry: DocumentEntry) throws(DocumentError) -> MACAddress {
        guard let text = entry.node.text, let mac = MACAddress(text) else {
            throw typeMismatch("a MAC address such as bc:24:11:aa:bb:01", entry, entry.node)
        }
        return mac
    }

    /// Decodes the `mapping` table (`"10.0.0.0/8" = "example.com"`), sorted by network.
    private static func mapping(
        _ entry: DocumentEntry
    ) throws(DocumentError) -> [GuestSettings.MappingOverride] {
        guard case .table(let pairs) = entry.node.value else {
            throw typeMismatch("a table \"10.0.0.0/8\" = \"example.com\"", entry, entry.node)
        }
        guard pairs.count <= GuestNotes.maximumMappings else {
            throw DocumentError(
                line: entry.line,
                reason: "mapping: \(pairs.count) entries; at most "
                    + "\(GuestNotes.maximumMappings) are allowed")
        }
        var domains: [CIDR: DomainName] = [:]
        for pair in pairs {
            guard let network = CIDR(pair.key) else {
                throw DocumentError(
                    line: pair.line,
                    reason: "mapping: found \"\(pair.key.prefix(80))\", wanted a network such as "
                        + "10.0.0.0/8")
            }
            guard let text = pair.node.text.map(HostNameText.ascii), HostLabel.isHostName(text),
                let domain = DomainName(text)
            else {
                throw typeMismatch("a domain such as example.com", pair, pair.node)
            }
            guard domains.updateValue(domain, forKey: network) == nil else {
                throw DocumentError(
                    line: pair.line, reason: "mapping: \(network) is listed twice")
            }
        }
        return domains.sorted { $0.key < $1.key }.map { .init(network: $0.key, domain: $0.value) }
    }

    private static func typeMismatch(
        _ wanted: String, _ entry: DocumentEntry, _ node: DocumentNode
    ) -> DocumentError {
        DocumentError(
            line: node.line,
            reason: "\(entry.key.prefix(80)): found \(node.summary), wanted \(wanted)")
    }

    private static func unknownKey(_ entry: DocumentEntry) -> DocumentError {
        let keys = GuestSettingsKey.all
        let nearest = EditDistance.nearest(to: entry.key, among: keys)
        let remedy =
            nearest.map { "did you mean \($0)?" } ?? "known are \(keys.joined(separator: ", "))"
        return DocumentError(
            line: entry.line, reason: "unknown key \(entry.key.prefix(80)); \(remedy)")
    }
}
