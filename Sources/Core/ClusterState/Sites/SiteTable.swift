package import Inventory

/// The Proxmox installations that share this state.
package struct SiteTable: Hashable, Sendable {
    /// The site whose members vote and lead, and whose settings count.
    package internal(set) var home = SiteID.lone
    /// The other sites. Their members are learners.
    package internal(set) var others: Set<SiteID> = []
    /// The site that was there before the others, if it is home no longer.
    var formerHome: SiteID?
    /// What is known of home, once it has a name.
    var homeDetails = Site()
    var details: [SiteID: Site] = [:]
    /// The CAs of the sites that were removed, the latest last. Their hosts are only told so.
    package internal(set) var formerAuthorities: [String] = []
    /// The ids that removed sites had in their marks at providers, the latest last. Their records
    /// have stayed with home.
    var removedClusters: [RemovedCluster] = []
    /// Until when people's changes are refused, since this installation is joining another one.
    package internal(set) var closedUntilSeconds: UInt64 = 0

    struct RemovedCluster: Hashable, Sendable {
        let id: ClusterID
        let site: SiteID
    }

    /// The most sites, home included.
    package static let limit = 32

    /// Every site, sorted by name.
    package var all: [SiteID] { ([home] + others).sorted() }

    /// The site that was there before the others. What names no site is its own: marks at IPAM
    /// servers, users of Proxmox, bridges in the settings, and the history from before.
    package var first: SiteID { formerHome ?? home }

    /// The site whose bridges the settings name without a site.
    var ofBareBridges: SiteID { contains(first) ? first : home }

    /// The sites of which no member answers, sorted.
    package var silent: [SiteID] {
        details.filter { $0.value.attendance.silentSinceSeconds != nil }.keys.sorted()
    }

    /// Whether the site is home or one of the others.
    package func contains(_ site: SiteID) -> Bool { site == home || others.contains(site) }

    /// What is known of a site.
    package internal(set) subscript(site: SiteID) -> Site {
        get { site == home ? homeDetails : details[site] ?? Site() }
        set {
            if site == home { homeDetails = newValue } else { details[site] = newValue }
        }
    }

    /// Makes one of the sites home. The users of the former home keep their rights.
    mutating func moveHome(to site: SiteID) {
        guard others.remove(site) != nil else { return }
        formerHome = first == site ? nil : first
        others.insert(home)
        homeDetails.logins = .change
        details[home] = homeDetails
        homeDetails = details.removeValue(forKey: site) ?? Site()
        homeDetails.attendance = SiteAttendance()
        home = site
    }

    mutating func remove(_ site: SiteID) {
        formerAuthorities = (formerAuthorities + self[site].authorities).suffix(Self.limit)
        let clusters = self[site].formerClusters.map { RemovedCluster(id: $0, site: site) }
        removedClusters = (removedClusters.filter { !clusters.contains($0) } + clusters)
            .suffix(Self.limit)
        others.remove(site)
        details[site] = nil
    }

    /// Lets the former names of networks follow them to another prefix or routing domain. That of a
    /// removed network stays, for an undo, and so that it never means another site's.
    mutating func followNetworks(from former: [Network], to present: [Network]) {
        for site in all {
            for (name, pool) in self[site].networkNames
            where !present.contains(where: { $0.pool == pool }) {
                guard let known = former.first(where: { $0.pool == pool })?.name,
                    let successor = present.first(where: { $0.name == known })
                else { continue }
                self[site].networkNames[name] = successor.pool
            }
        }
    }

    /// Takes over from the running cluster whom it trusts and hears. A backup must not bring back
    /// the CA of a site that was removed since.
    mutating func carryOverMembership(from running: SiteTable) {
        for site in all {
            if running.contains(site) { self[site].logins = running[site].logins }
            self[site].authorities = running[site].authorities
            self[site].attendance = running[site].attendance
        }
        formerAuthorities = running.formerAuthorities
        closedUntilSeconds = running.closedUntilSeconds
    }
}

/// What all members know of one site.
package struct Site: Hashable, Sendable {
    /// What the users of a site's Proxmox may do in pipam at most. The raw values are stored.
    package enum Logins: UInt32, Hashable, Sendable {
        case nothing, look, change
    }

    /// The certificates of the CAs that its members have theirs from, in PEM form.
    package internal(set) var authorities: [String] = []
    /// The limit for its users. Home's have none.
    package internal(set) var logins = Logins.nothing
    /// Which of its members answer. It is not kept for home.
    package internal(set) var attendance = SiteAttendance()
    /// Its bridges and VLANs whose networks have the prefix of another site's, sorted.
    var separatePorts: [String] = []
    /// The routing domain of `separatePorts`.
    var routingDomain = RoutingDomain.global

    /// The ids in its marks at providers from before it joined.
    var formerClusters: [ClusterID] = []
    /// The names that its networks had before it joined, where they have others now. Its
    /// default for claims has the name `unnamed`.
    package internal(set) var networkNames: [String: ClaimPool] = [:]

    /// What a claim that names no network has in place of a name.
    package static let unnamed = "default-of-site"

    /// The same as the setting `proxmox.routing_domains` would have it.
    package var routingDomains: [String: RoutingDomain] {
        Dictionary(separatePorts.map { ($0, routingDomain) }) { first, _ in first }
    }
}
