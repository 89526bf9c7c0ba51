package import GuardedFiles
package import Inventory

/// The other sites, as far as a host has to know them before it has the log: whom to trust, and
/// whom to ask. The agent keeps them in its `MemberRoster`. `pipam enroll` copies them to
/// `sites.json` in the shared directory, for hosts that are new or were reset.
package struct KnownSites: Equatable, Sendable {
    /// Another site.
    package struct Site: Codable, Equatable, Sendable {
        package let name: String
        /// The certificates of its CAs, in PEM form.
        package let authorities: [String]
        /// Its members, each with the site's name before its own.
        package let members: [MemberRoster.Entry]

        package init(name: String, authorities: [String], members: [MemberRoster.Entry]) {
            self.name = name
            self.authorities = authorities
            self.members = members
        }
    }

    package private(set) var version: Int = Self.version
    /// The cluster that they belong to. The file means nothing in any other.
    package let cluster: ClusterID
    /// The name of this host's site; `nil` if that is home.
    package let ownBesideHome: String?
    package let others: [Site]
    /// The CAs of the sites that were removed.
    package let removedAuthorities: [String]
    /// When a host has first known this, in seconds since 1970.
    package var sinceSeconds: UInt64

    package init(
        cluster: ClusterID, ownBesideHome: String?, others: [Site], removedAuthorities: [String],
        sinceSeconds: UInt64
    ) {
        self.cluster = cluster
        self.ownBesideHome = ownBesideHome
        self.others = others
        self.removedAuthorities = removedAuthorities
        self.sinceSeconds = sinceSeconds
    }

    /// Whether this host's site is home.
    package var isHome: Bool { ownBesideHome == nil }

    /// What the host of a data directory knows; `nil` if its pipam has never had another site.
    package static func known(in data: GuardedDirectory) -> KnownSites? {
        MemberRoster.read(in: data)?.sites ?? (try? ClusterView.read(in: data))?.sites
    }

    /// Reads the shared directory's file; `nil` if there is none for this cluster.
    static func read(in shared: GuardedDirectory, of cluster: ClusterID?) throws(OperationError)
        -> KnownSites?
    {
        let remedy = "remove it, and run pipam enroll on a host that is a member"
        let found = try read(fileName, in: shared, remedy: remedy)
        return found?.cluster == cluster ? found : nil
    }

    func write(in shared: GuardedDirectory) throws(OperationError) {
        try shared.replace(Self.fileName, with: octets)
    }

    /// Whether this is later than another host's, and says something else.
    package func supersedes(_ other: KnownSites?) -> Bool {
        guard var other else { return true }
        let isLater = sinceSeconds >= other.sinceSeconds
        other.sinceSeconds = sinceSeconds
        return isLater && other != self
    }
}

extension KnownSites: VersionedDocument {
    package static let version = 1
    package static let maximumOctets = 1 << 19
    static let fileName = "sites.json"

    package var validationError: String? { nil }
}
