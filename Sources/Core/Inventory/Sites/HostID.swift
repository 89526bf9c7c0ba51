/// A host's name together with its site, since two sites may both have a host "pve".
package struct HostID: Hashable, Sendable {
    package let site: SiteID
    /// The node's name as the site's own Proxmox knows it.
    package let name: String

    package init(_ name: String, at site: SiteID) {
        self.site = site
        self.name = name
    }

    /// Reads "lab:pve", or "pve" as a host of the site `usual`.
    package init(_ text: String, usual: SiteID) {
        let (site, rest) = SiteID.split(text, usual: usual) ?? (usual, text[...])
        self.init(String(rest), at: site)
    }
}

extension HostID: CustomStringConvertible {
    /// "lab:pve", or "pve" at the lone site.
    package var description: String { site.qualifying(name) }
}

extension HostID: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.site, left.name) < (right.site, right.name)
    }
}

extension HostID: ExpressibleByStringLiteral {
    /// Reads what `description` has written.
    package init(stringLiteral text: String) { self.init(text, usual: .lone) }
}
