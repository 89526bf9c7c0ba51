import Documents
import Inventory
import SettingsSchema

/// Decodes the Proxmox tags and resource pools by which guests are selected and trusted.
extension ConfigurationDecoder {
    /// The filter by tags and pools that a section has.
    mutating func guestFilter(_ section: ConfigurationSection) -> GuestFilter {
        GuestFilter(
            onlyTags: tags(section, "only_tags"), onlyPools: pools(section, "only_pools"),
            skippedTags: tags(section, "skip_tags"), skippedPools: pools(section, "skip_pools"))
    }

    /// Tags of a list, sorted and without duplicates.
    mutating func tags(_ section: ConfigurationSection, _ key: String) -> [String] {
        let tags = Set(Self.separated(section, key)).sorted()
        // PVE::JSONSchema, `PVE_TAG_RE`.
        for tag in tags where !Self.isName(tag, marks: "-_+.") || tag.hasPrefix("-") {
            warn(
                section, key,
                "no guest can have the tag \"\(tag)\"; write each tag as Proxmox shows it, such as "
                    + "no-dns")
        }
        return tags
    }

    /// Pools of a list, sorted and without duplicates.
    mutating func pools(_ section: ConfigurationSection, _ key: String) -> [String] {
        let pools = Set(Self.separated(section, key).map(Self.pool)).sorted()
        // PVE::AccessControl, `verify_poolname`.
        for pool in pools where !Self.isName(pool, marks: "-_./") {
            warn(
                section, key,
                "no pool can have the name \"\(pool)\"; write each pool as Proxmox shows it, such "
                    + "as infra or infra/web")
        }
        return pools
    }

    /// The texts of a list. Each may hold several, separated as Proxmox separates tags: by
    /// semicolons, commas or blanks, which are in no tag and no pool.
    private static func separated(_ section: ConfigurationSection, _ key: String) -> [String] {
        let texts = section.elements(key)?.compactMap(\.text) ?? []
        return texts.flatMap { text -> [String] in
            let parts = text.split { $0 == ";" || $0 == "," || $0.isWhitespace }.map(String.init)
            // An empty text stays: without it, `only_tags = [""]` would publish all guests.
            return parts.isEmpty ? [text] : parts
        }
    }

    /// Normalises a pool's name: the ACL path "/pool/infra" and "infra/" both become "infra".
    private static func pool(_ text: String) -> String {
        var name = text.hasPrefix("/pool/") ? text.dropFirst("/pool/".count) : text[...]
        name = name.drop { $0 == "/" }
        while name.hasSuffix("/") { name = name.dropLast() }
        return name.isEmpty ? text : String(name)
    }

    /// Whether the text is non-empty and has only letters, digits and the characters in `marks`,
    /// perhaps after a site's name and a colon.
    private static func isName(_ text: String, marks: String) -> Bool {
        guard let name = SiteID.split(text, usual: .lone)?.rest else { return false }
        return !name.isEmpty
            && name.utf8.allSatisfy { $0.isLetterOrDigit || marks.utf8.contains($0) }
    }
}
