import ClusterMembership
import ClusterState
import Control
import ControlServing
import GuardedFiles
import Inventory
import NodeEnrolment
import Records
import StateStorage
import Zones

/// Lists, invites, changes and removes sites.
struct SiteOperations: Sendable {
    let store: ControlStore
    let peers: Peers
    let members: MemberOperations

    var routes: [Route] {
        [
            Route(SiteAPI.list, list), Route(SiteAPI.invite, invite), Route(SiteAPI.set, set),
            Route(SiteAPI.remove, remove),
        ]
    }

    func list() async throws(ControlError) -> SiteListAnswer {
        let own = store.site
        let now = store.clock()
        let sites = await store.read { state in
            (state.sites.home == .lone ? [] : state.sites.all).map { id in
                var site = ListedSite(name: id.name)
                site.isHome = id == state.sites.home
                site.isOwn = id == own
                site.hosts = state.members(at: id).filter { $0.successor == nil }.map(\.host.name)
                site.voters = state.members(at: id).count(where: \.isVoter)
                site.guests = state.guests.count {
                    $0.key.site == id && $0.value.goneAtSeconds == nil
                }
                site.logins = site.isHome ? .change : SiteLogins(state.sites[id].logins)
                site.silentSince = state.sites[id].attendance.silence(atSeconds: now)
                return site
            }
        }
        var answer = SiteListAnswer(
            index: await store.read(\.index), time: now, sites: sites,
            proposedName: sites.isEmpty ? proposedName.name : nil)
        answer.firstSite = await store.read(\.sites.first).key
        return answer
    }

    /// The name of this Proxmox cluster or lone host, if that can name a site.
    private var proposedName: SiteID {
        peers.cluster?.current.flatMap { SiteID($0.name) } ?? Self.usualHome
    }

    private static let usualHome = SiteID("home") ?? .lone

    func invite(_ request: SiteInviteRequest) async throws(ControlError) -> SiteInviteAnswer {
        let (cluster, _) = try peers.member()
        try await store.requireHome(to: "invite a site")
        try await store.catchUp()
        let site = try Self.newSite(request.site)
        let facts = await store.read { ClusterFacts($0) }
        let home = try home(named: request.home, beside: site, facts)
        guard facts.level >= Level.v090 else {
            throw ControlError(.levelUnsupported(.level(facts.level)))
        }
        guard site != home, !facts.list.contains(where: { $0.host.site == site }) else {
            throw .conflict(
                "\(site) is the name of \(site == home ? "this installation" : "a site already")",
                remedy: "choose another name; the hosts of a site join it by themselves")
        }
        // No other member knows the token.
        let own =
            facts.members[cluster.identity.node]?.addresses.compactMap { MemberAddress($0) } ?? []
        do {
            let token = try cluster.enrolment.issueToken(
                addresses: own, nowSeconds: Int64(store.clock()),
                lifetimeSeconds: request.expiresSeconds,
                invitation: SiteInvitation(site, beside: home))
            return SiteInviteAnswer(
                token: token.text, expiresAt: token.expiresSeconds, site: site.name,
                home: home.name,
                addresses: facts.list.filter { $0.host.site == facts.sites.home }.compactMap(
                    \.addresses.first))
        } catch {
            throw .unavailable("\(error)", remedy: "")
        }
    }

    private func home(named name: String?, beside site: SiteID, _ facts: ClusterFacts)
        throws(ControlError) -> SiteID
    {
        let asked = try name.map(Self.newSite)
        let home = facts.sites.home
        guard home != .lone else {
            return asked ?? (proposedName == site ? Self.usualHome : proposedName)
        }
        guard (asked ?? home) == home else {
            throw .conflict(
                "this installation is the site \(home), and cannot be renamed",
                remedy: "leave --home out")
        }
        return home
    }

    private static func newSite(_ name: String) throws(ControlError) -> SiteID {
        try ControlError.refusePlaceholder(name, as: "name")
        // Its networks may get a routing domain with its name.
        guard let site = SiteID(name), site.routingDomain != .global else {
            throw .invalid(
                "\"\(name)\" cannot name a site",
                remedy:
                    """
                    give up to \(SiteID.nameLimitOctets) letters, digits and hyphens that begin \
                    with a letter, such as lab
                    """
            )
        }
        return site
    }

    func set(_ request: SiteSetRequest) async throws(ControlError) -> SiteListAnswer {
        let site = try await store.site(named: request.site)
        guard await store.read(\.sites.home) != site else {
            throw .conflict(
                "\(site) is home, whose users have the rights of their roles",
                remedy: "change those in Proxmox")
        }
        try await store.propose([.changeSite(.logins(site, Site.Logins(request.logins)))])
        return try await list()
    }

    func remove(_ request: SiteRemoveRequest) async throws(ControlError) -> SiteRemoveAnswer {
        try await store.catchUp()
        let site = try await store.site(named: request.site)
        guard await store.read(\.sites.home) != site else {
            throw .conflict(
                "\(site) is home, and cannot be removed",
                remedy: "make another site home first, with pipamctl site set-home NAME")
        }
        guard await store.read({ !$0.members(at: site).contains(where: \.isVoter) }) else {
            throw .unavailable(
                "\(site) still has votes from when it was home",
                remedy: "try again when pipamctl cluster status shows none")
        }
        let answer = SiteRemoveAnswer(of: site, in: await store.state)
        guard !request.dryRun else { return answer }
        // Its hosts go first, and so keep the state from which the site can go on alone.
        for member in await store.read({ $0.members(at: site) }) { try await members.drop(member) }
        try await store.propose([.changeSite(.remove(site))])
        return answer
    }
}

extension SiteRemoveAnswer {
    fileprivate init(of site: SiteID, in state: ReplicatedState) {
        self.init(site: site.name)
        let own = state.guests(at: site)
        let former = Set(state.formerNames(of: site).map(\.owner))
        let all = own.flatMap(state.publishedNames).sorted() + former.sorted()
        hosts = state.members(at: site).map(\.host.name)
        guests = own.count
        editedGuests = own.count { state.guests[$0]?.isEdited == true }
        names = all.prefix(SiteJoinAnswer.listLimit).map(\.undotted)
        nameCount = all.count
        claims = state.claims(at: site).count
        ipamServers = state.settings.ipamServers.keys.sorted()
        keys = state.updateKeys.keys.sorted()
        signedZones = state.zones.signed.keys.sorted().map(\.undotted)
    }
}

extension SiteLogins {
    fileprivate init(_ logins: Site.Logins) {
        self =
            switch logins {
            case .nothing: .nothing
            case .look: .look
            case .change: .change
            }
    }
}

extension Site.Logins {
    fileprivate init(_ logins: SiteLogins) {
        self =
            switch logins {
            case .nothing: .nothing
            case .look: .look
            case .change: .change
            }
    }
}
