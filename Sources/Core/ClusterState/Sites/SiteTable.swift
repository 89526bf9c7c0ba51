package import Inventory

/// The Proxmox installations that share this state.
package struct SiteTable: Hashable, Sendable {
    /// The site whose members vote and lead, and whose settings count.
    package internal(set) var home = SiteID.lone
    /// The other sites. Their members are learners.
    package internal(set) var others: Set<SiteID> = []

    /// The most sites, home included.
    package static let limit = 32

    /// Every site, sorted by name.
    package var all: [SiteID] { ([home] + others).sorted() }

    /// Whether the site is home or one of the others.
    package func contains(_ site: SiteID) -> Bool { site == home || others.contains(site) }

    /// Makes one of the sites home.
    mutating func moveHome(to site: SiteID) {
        guard others.remove(site) != nil else { return }
        others.insert(home)
        home = site
    }
}

/// Adds a site.
package struct SiteAddition: Hashable, Sendable {
    package let site: SiteID
    /// The name of home. A lone site gets it; any other must have it.
    package let home: SiteID

    package init(_ site: SiteID, beside home: SiteID) {
        self.site = site
        self.home = home
    }
}
