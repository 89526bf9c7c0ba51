import ClusterState
import FoundationEssentials
import Inventory
import NodeEnrolment
import Control

/// Asks home to take an installation as a site. In a dry run it holds no secret.
struct SiteApplication: Codable, Sendable {
    /// Whether home only says what would happen.
    var isTrial = true
    /// The encoded `SiteContent`.
    let content: Data
    /// Its members, the sender first.
    let members: [MemberRoster.Entry]
    /// The highest level that all of them can follow.
    let level: UInt32
    /// The size of the snapshot whose parts came before; 0 if it brings none.
    var stateOctets = 0
    /// If it is a site already: its name, and the cluster in its home's marks. A home that was
    /// restored from a backup has that too.
    var formerSite: String?
    var formerHome: ClusterID?
    /// The prefixes that stand for other networks than at home.
    var separate: [String] = []
    /// For each key for dynamic updates, by name: what shows whether home has the same one.
    var keyFingerprints: [String: Data] = [:]
    /// The secrets of those keys.
    var keySecrets: [String: Data] = [:]

    /// Describes the installation of a node.
    ///
    /// - Parameter file: the settings in its own file.
    init(
        of node: NodeID, at site: SiteID, authorities: [String], file: ClusterSettings,
        in state: ReplicatedState
    ) {
        let all = state.members(at: site).filter { $0.successor == nil }
        members = (all.filter { $0.node == node } + all.filter { $0.node != node }).map {
            .init(node: $0.node, name: $0.host.name, addresses: $0.addresses, isVoter: false)
        }
        level = all.map(\.level).min() ?? 0
        var brought = SiteContent()
        brought.authorities = authorities
        brought.rules = SiteRules(file.naming)
        content = Data(brought.octets)
        guard site != state.sites.home else { return }
        formerSite = site.name
        formerHome = state.markingCluster
    }
}

/// Home's answer to a `SiteApplication`.
struct SiteAdmission: Codable, Sendable {
    var preview: SiteJoinAnswer
    /// The other sites, as the new one has to know them.
    let sites: KnownSites
    let bootstrapNode: NodeID
}
