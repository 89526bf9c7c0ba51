/// The answer of `GET /v1/sites`.
package struct SiteListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The time of the answer, in seconds since 1970.
    package let time: UInt64
    /// The sites, sorted by name; empty while this installation is the only one.
    package let sites: [ListedSite]
    /// The name that this installation gets by default when it invites the first site.
    package let proposedName: String?
    /// The site that was there before the others; missing while it is the only one.
    package var firstSite: String?

    package init(index: UInt64, time: UInt64, sites: [ListedSite], proposedName: String? = nil) {
        self.index = index
        self.time = time
        self.sites = sites
        self.proposedName = proposedName
    }

    /// The site of the host that has answered.
    package var own: ListedSite? { sites.first(where: \.isOwn) }
    /// The site whose hosts vote, and whose settings count.
    package var home: ListedSite? { sites.first(where: \.isHome) }
}

/// A Proxmox cluster, or a lone host.
package struct ListedSite: Codable, Hashable, Sendable {
    package let name: String
    /// Whether its hosts vote, and its settings count.
    package var isHome = false
    /// Whether the host that has answered is at this site.
    package var isOwn = false
    /// The names of its members, sorted.
    package var hosts: [String] = []
    /// How many of them vote. Only home's do, except while home moves.
    package var voters = 0
    /// The number of its guests.
    package var guests = 0
    package var logins: SiteLogins = .nothing
    /// Since when none of its hosts has answered, in seconds since 1970; missing while one does.
    package var silentSince: UInt64?

    package init(name: String) { self.name = name }
}

/// A token that lets one installation become a site. It is a secret.
package struct SiteInviteAnswer: Codable, Hashable, Sendable {
    /// The secret, one line of visible ASCII. It is not stored, so it cannot be shown again.
    package let token: String
    /// When the token expires, in seconds since 1970.
    package let expiresAt: UInt64
    package let site: String
    package let home: String
    /// Where the hosts of the new site have to reach this one's, each as host:port.
    package let addresses: [String]

    package init(token: String, expiresAt: UInt64, site: String, home: String, addresses: [String])
    {
        self.token = token
        self.expiresAt = expiresAt
        self.site = site
        self.home = home
        self.addresses = addresses
    }
}

/// The answer of `POST /v1/sites/join`: what joining does. Lists other than `collisions` have at
/// most `listLimit` items.
package struct SiteJoinAnswer: Codable, Hashable, Sendable {
    package let site: String
    package let home: String
    /// Whether this installation had joined before the request.
    package var isMember = false
    /// The number of its guests.
    package var guests = 0
    /// The domains in which they get their names.
    package var domains: [String] = []
    /// The domains that they leave.
    package var formerDomains: [LeftDomain] = []
    /// The guests and hosts whose name another site has.
    package var renames: [SiteRename] = []
    /// Their number.
    package var renameCount = 0
    /// The names that its guests lose.
    package var lostNames: [String] = []
    /// The guests of any site that are hidden, since only the other side has a domain for their
    /// network.
    package var hiddenGuests: [String] = []
    /// What people have made here, and what comes along: "3 entries", "1 claim".
    package var brings: [String] = []
    /// What does not come along, a sentence each.
    package var leftBehind: [String] = []
    /// What keeps this installation from joining. Without a dry run, the request then fails.
    package var collisions: [JoinCollision] = []
    /// Their number.
    package var collisionCount = 0
    /// The prefixes that another site has too.
    package var networks: [CommonPrefix] = []
    /// The zones that resolvers have to forward from now on, beside those that they do.
    package var newZones: [String] = []
    /// What else the owner should know, such as hosts that cannot be reached.
    package var warnings: [String] = []
    /// What `pipam switch-cluster` needs; missing in a dry run.
    package var `switch`: String?

    /// The most items in a list.
    package static let listLimit = 20
    /// The most collisions that are listed.
    package static let collisionLimit = 100

    package init(site: String, home: String) {
        self.site = site
        self.home = home
    }
}

/// A domain that a site gives up.
package struct LeftDomain: Codable, Hashable, Sendable {
    package let name: String
    /// Until when its names are answered, in seconds since 1970; missing if its zone stays.
    package let endsAt: UInt64?

    package init(name: String, endsAt: UInt64?) {
        self.name = name
        self.endsAt = endsAt
    }
}

/// Something that cannot be merged with what the other sites have.
package struct JoinCollision: Codable, Hashable, Sendable {
    /// The thing, and what is in its way.
    package let summary: String
    /// What ends the collision, at the joining installation unless it says otherwise.
    package let remedy: String

    package init(_ summary: String, remedy: String) {
        self.summary = summary
        self.remedy = remedy
    }
}

/// A guest or host that gets another first label.
package struct SiteRename: Codable, Hashable, Sendable {
    /// The guest or host, such as "lab:101".
    package let subject: String
    package let from: String
    package let to: String

    package init(subject: String, from: String, to: String) {
        self.subject = subject
        self.from = from
        self.to = to
    }
}

/// A prefix that two sites have.
package struct CommonPrefix: Codable, Hashable, Sendable {
    package let prefix: String
    /// Why these may be two networks; missing if nothing says so.
    package let doubt: String?
    /// Whether the joining site's gets a routing domain of its own.
    package let isSeparate: Bool

    package init(prefix: String, doubt: String?, isSeparate: Bool) {
        self.prefix = prefix
        self.doubt = doubt
        self.isSeparate = isSeparate
    }
}

/// The answer of `POST /v1/sites/leave`: what the site takes along.
package struct SiteLeaveAnswer: Codable, Hashable, Sendable {
    package let site: String
    package let home: String
    /// The domains in which its guests get their names again.
    package var domains: [String] = []
    /// The number of its guests.
    package var guests = 0
    /// How many of them have edits.
    package var editedGuests = 0
    /// The number of its claims.
    package var claims = 0
    /// The number of entries in its networks.
    package var entries = 0
    /// The networks that other sites are in too, where it needs a range of its own.
    package var sharedNetworks: [String] = []
    /// Whether home has removed the site by this request.
    package var isHomeTold = false
    /// What `pipam switch-cluster` needs; missing in a dry run.
    package var `switch`: String?

    package init(site: String, home: String) {
        self.site = site
        self.home = home
    }
}

/// The answer of `POST /v1/sites/remove`: what goes.
package struct SiteRemoveAnswer: Codable, Hashable, Sendable {
    package let site: String
    /// The names of its members.
    package var hosts: [String] = []
    /// The number of its guests.
    package var guests = 0
    /// How many of them have edits.
    package var editedGuests = 0
    /// The first of their names.
    package var names: [String] = []
    /// The number of their names.
    package var nameCount = 0
    /// The number of its claims.
    package var claims = 0
    /// The IPAM servers at which its guests' objects stay, without pipam's mark.
    package var ipamServers: [String] = []
    /// The keys for dynamic updates, which root at that site could read.
    package var keys: [String] = []
    /// The signed zones, whose keys it could read too.
    package var signedZones: [String] = []

    package init(site: String) { self.site = site }
}

/// The answer of `GET /v1/sites/settings`.
package struct SiteSettingsAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The file that would count.
    package let path: String
    /// What would change if this host's site were home, a sentence each.
    package var differences: [String] = []
    /// Whether the mappings of networks to domains are among that.
    package var hasOtherMappings = false
    /// What this host does by settings that count only at its own site, such as "mail".
    package var duties: [String] = []

    package init(index: UInt64, path: String) {
        self.index = index
        self.path = path
    }
}

/// The answer of `POST /v1/sites/set-home`.
package struct SiteHomeAnswer: Codable, Hashable, Sendable {
    package let site: String
    /// The site that was home before the request.
    package let formerHome: String
    /// What the site's hosts lack, a sentence each. Without a dry run, the request then fails.
    package var missing: [String] = []
    /// The file at the site in which to put that right.
    package var path: String?
    /// The lines that it needs in place of its mappings, if those differ.
    package var mappings: [String] = []
    /// What the former home's hosts do by their own settings, and the site's do not.
    package var duties: [String] = []
    /// The declared services whose names no longer lead to the former home's guests.
    package var services: [String] = []

    package init(site: String, formerHome: String) {
        self.site = site
        self.formerHome = formerHome
    }
}
