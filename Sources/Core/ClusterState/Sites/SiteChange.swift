package import Inventory

/// What only a site's own files say.
package struct SiteContent: Hashable, Sendable {
    /// The certificates of its CAs, in PEM form.
    package var authorities: [String] = []
    package var rules = SiteRules()

    package init() {}
}

/// Adds a site, or lets an installation take the place of one that has no members.
package struct SiteAddition: Hashable, Sendable {
    package let site: SiteID
    /// The name of home. A lone site gets it; any other must have it.
    package let home: SiteID
    /// The certificates of home's CAs, in PEM form.
    package var homeAuthorities: [String] = []
    package var content = SiteContent()
    /// The networks that it brings, and those that get a domain for its guests.
    package var networks: [NetworkChange] = []
    /// The names that its networks had there, if they get others.
    package var networkNames: [String: ClaimPool] = [:]
    /// Its bridges and VLANs that get a routing domain with its name: "vmbr1", "vmbr0.20".
    package var separatePorts: [String] = []
    /// Until when its former names are answered, in seconds since 1970.
    package var formerNamesEndSeconds: UInt64 = 0
    /// The number under which its own state was staged, and the number of parts. A site that
    /// returns to a restored home brings none, and keeps what the backup has.
    var stage: UInt64 = 0
    var parts: UInt32 = 0

    package init(_ site: SiteID, beside home: SiteID) {
        self.site = site
        self.home = home
    }

    /// The commands that add the site with its own state. Nothing changes before the last one.
    ///
    /// - Parameter number: identifies this attempt.
    package func commands(bringing own: ReplicatedState?, as number: UInt64) -> [Command.Body] {
        let staging = own?.stagingCommands(as: number) ?? []
        var addition = self
        addition.stage = number
        addition.parts = UInt32(staging.count)
        return staging + [.addSite(addition)]
    }
}

/// A change of a site.
package enum SiteChange: Hashable, Sendable {
    /// Forget a site whose members are gone, with its hosts, guests and claims.
    case remove(SiteID)
    /// Replace a site's rules. If published names would go, they wait like any settings.
    case rules(SiteID, SiteRules)
    case logins(SiteID, Site.Logins)
    /// Make a site home. The leader then moves the votes there.
    case makeHome(SiteID)
    case attendance(SiteID, SiteAttendance)
    /// Refuse people's changes until this time, since 1970: the state is about to be put aside.
    case close(untilSeconds: UInt64)

    /// The site that it is about; `nil` for the whole installation.
    package var site: SiteID? {
        switch self {
        case .remove(let site), .makeHome(let site), .rules(let site, _), .logins(let site, _),
            .attendance(let site, _):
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
        case .claim, .settleClaim, .freeAddress, .removeZone, .edit, .editRecords, .importZone,
            .reverseZone, .signZone, .hideGuest,
            .changeNetwork, .keyed, .provisionRecord, .reserveAddress, .restoreBackup, .addSite:
            true
        default: false
        }
    }
}
