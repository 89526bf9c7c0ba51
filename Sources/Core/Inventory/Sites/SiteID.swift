/// Identifies a site, which is a Proxmox cluster or a lone host, by its name. VMIDs and the names
/// of hosts are unique only within one site.
package struct SiteID: Hashable, Sendable {
    /// Lower-case letters, digits and hyphens; empty for `lone`.
    package let name: String

    /// The site of a pipam that has no other. It gets a name when a second one joins.
    package static let lone = SiteID(unchecked: "")

    /// The longest name. It becomes part of DNS labels, as in "web-lab".
    package static let nameLimitOctets = 24

    private init(unchecked name: String) {
        self.name = name
    }

    /// Reads a name in any letter case; `nil` unless it is a DNS label that begins with a letter.
    package init?(_ text: some StringProtocol) {
        guard text.utf8.count <= Self.nameLimitOctets, text.first?.isLetter == true,
            let label = HostLabel(text)
        else { return nil }
        name = label.text
    }

    /// The routing domain for those of its networks whose prefix another site uses too.
    package var routingDomain: RoutingDomain { RoutingDomain(name) ?? .global }

    /// A VMID or a host's name as people write it: "lab:100", or "100" at the lone site.
    package func qualifying(_ text: String) -> String { name.isEmpty ? text : "\(name):\(text)" }

    /// Splits "lab:100" into site and rest. A text without a colon means `usual`. Returns `nil` if
    /// what precedes the colon can name no site.
    package static func split(_ text: String, usual: SiteID) -> (site: SiteID, rest: Substring)? {
        guard let colon = text.firstIndex(of: ":") else { return (usual, text[...]) }
        return SiteID(text[..<colon]).map { ($0, text[text.index(after: colon)...]) }
    }
}

extension SiteID: CustomStringConvertible {
    package var description: String { name }
}

extension SiteID: Comparable {
    package static func < (left: Self, right: Self) -> Bool { left.name < right.name }
}
