import ClusterState
import Control
import FoundationEssentials
import Inventory
import NodeEnrolment
import Records
import TerminalText
import Zones

/// What an installation sends home to become a site. It holds no secret.
struct SiteApplication: Codable, Sendable {
    /// A network that the installation is in, or has a domain for.
    struct Network: Codable, Sendable {
        let routingDomain: String
        /// The domain of its guests' names; `nil` if they get none.
        let domain: String?
        let evidence: NetworkEvidence
    }

    /// A domain that setup has given up, and whose names still lead to another.
    struct Redirection: Codable, Sendable {
        let domain: String
        let target: String
        let endsAtSeconds: UInt64?
    }

    /// The most that its guests may take, so that they fit into one request and one command.
    static let contentLimitOctets = 600 << 10

    /// Whether home only says what would happen.
    var isTrial = true
    /// The encoded `SiteContent`.
    let content: Data
    /// Its members, the sender first.
    let members: [MemberRoster.Entry]
    /// The highest level that all of them can follow.
    let level: UInt32
    /// If it is a site already: its name, and the cluster in its home's marks. A home that was
    /// restored from a backup has that too.
    var formerSite: String?
    var formerHome: ClusterID?
    var mainDomain: String?
    var networks: [Network] = []
    /// The prefixes that stand for other networks than at home.
    var separate: [String] = []
    /// The published names of its guests, each with the VMID.
    var guestNames: [String: UInt32] = [:]
    /// The published names of its hosts, each with the host's name in Proxmox.
    var hostNames: [String: String] = [:]
    var zones: [String] = []
    var redirections: [Redirection] = []

    /// Describes the installation of a node.
    ///
    /// - Parameter file: the settings in its own file.
    init(
        of node: NodeID, at site: SiteID, authorities: [String], file: ClusterSettings,
        in state: ReplicatedState
    )
        throws(ControlError)
    {
        let all = state.members(at: site).filter { $0.successor == nil }
        members = (all.filter { $0.node == node } + all.filter { $0.node != node }).map {
            .init(node: $0.node, name: $0.host.name, addresses: $0.addresses, isVoter: false)
        }
        level = all.map(\.level).min() ?? 0
        var brought = SiteContent()
        brought.authorities = authorities
        brought.rules = SiteRules(file.naming)
        guard site == state.sites.home else {
            content = Data(brought.octets)
            formerSite = site.name
            formerHome = state.markingCluster
            return
        }
        let guests = state.guestsBySeniority(at: site)
        brought.hosts = state.hosts.map { Host(name: $0.name, addresses: $0.addresses) }
        brought.guests = guests.map { $0.report(under: state.rules) }
        content = Data(brought.octets)
        guard content.count <= Self.contentLimitOctets else {
            throw .conflict(
                "the \(guests.count) guests of this installation are too many to bring along",
                remedy:
                    "make this one home: run pipamctl site invite here, and site join at the other")
        }
        addNames(of: guests, in: state)
        addNetworks(at: site, in: state)
    }

    private mutating func addNames(of guests: [GuestEntry], in state: ReplicatedState) {
        mainDomain = state.settings.naming.mappings.isEmpty ? nil : state.mainDomain?.description
        zones = state.zones.zones.keys.map(\.description)
        for id in guests.map(\.guest.id) {
            for name in state.publishedNames(of: id) { guestNames["\(name)"] = id.vmid.number }
        }
        for host in state.hosts {
            if let name = state.publishedName(of: host.id) { hostNames["\(name)"] = host.name }
        }
        redirections = state.redirectionsOfSetup.compactMap { set in
            set.data.first.flatMap { DomainName(wire: $0) }.map {
                Redirection(
                    domain: "\(set.key.owner)", target: "\($0)",
                    endsAtSeconds: state.zones.statics.zones[set.key.owner]?.endsAtSeconds)
            }
        }
    }

    private mutating func addNetworks(at site: SiteID, in state: ReplicatedState) {
        var domains: [ClaimPool: DomainName] = [:]
        for mapping in state.settings.naming.mappings {
            for prefix in mapping.networks {
                domains[ClaimPool(prefix, in: mapping.routingDomain)] = mapping.domain
            }
        }
        networks = Set(state.pools(at: site)).union(domains.keys).sorted().map { pool in
            Network(
                routingDomain: pool.routingDomain.name, domain: domains[pool]?.description,
                evidence: NetworkEvidence(of: pool, at: site, in: state))
        }
    }
}

/// Home's answer to a `SiteApplication`.
struct SiteAdmission: Codable, Sendable {
    var preview: SiteJoinAnswer
    /// The other sites, as the new one has to know them.
    let sites: KnownSites
    let bootstrapNode: NodeID
}
