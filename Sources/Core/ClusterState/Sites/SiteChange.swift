package import Inventory

/// What a Proxmox installation brings along when it becomes a site.
package struct SiteContent: Hashable, Sendable {
    /// The certificates of its CAs, in PEM form.
    package var authorities: [String] = []
    package var rules = SiteRules()
    package var hosts: [Host] = []
    /// Its guests, by seniority. Only its state knows the last address of one that is stopped.
    package var guests: [GuestReport] = []

    package init() {}
}

/// Adds a site, or lets an installation take the place of one that has no members.
package struct SiteAddition: Hashable, Sendable {
    package let site: SiteID
    /// The name of home. A lone site gets it; any other must have it.
    package let home: SiteID
    /// The certificates of home's CAs, in PEM form.
    package var homeAuthorities: [String] = []
    /// What the site brings. Its guests may have the ids of any site.
    package var content = SiteContent()
    /// The networks that get a domain for the site's guests.
    package var networks: [NetworkChange] = []
    /// Its bridges and VLANs that get a routing domain with its name: "vmbr1", "vmbr0.20".
    package var separatePorts: [String] = []

    package init(_ site: SiteID, beside home: SiteID) {
        self.site = site
        self.home = home
    }
}

/// A change of a site.
package enum SiteChange: Hashable, Sendable {
    /// Forget a site whose members are gone, with its hosts, guests and claims.
    case remove(SiteID)
    /// Replace a site's rules. If published names would go, they wait like any settings.
    case rules(SiteID, SiteRules)
    case logins(SiteID, Site.Logins)
    case attendance(SiteID, SiteAttendance)
    /// Refuse people's changes until this time, since 1970: the state is about to be put aside.
    case close(untilSeconds: UInt64)

    /// The site that it is about; `nil` for the whole installation.
    package var site: SiteID? {
        switch self {
        case .remove(let site), .rules(let site, _), .logins(let site, _), .attendance(let site, _):
            site
        case .close: nil
        }
    }
}

extension Command.Body {
    /// Whether the command stores something that a person or a script has asked for, which would
    /// be lost with a state that is put aside.
    var storesOwnData: Bool {
        switch self {
        case .claim, .edit, .editRecords, .importZone, .reverseZone, .signZone, .hideGuest,
            .changeNetwork, .keyed, .provisionRecord, .reserveAddress, .restoreBackup, .addSite:
            true
        default: false
        }
    }
}
