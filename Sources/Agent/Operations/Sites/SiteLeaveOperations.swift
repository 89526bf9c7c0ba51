import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import GuardedFiles
import Inventory
import NodeEnrolment
import StateStorage
import Threads

/// At a site that leaves: has home remove it, and prepares the state with which it goes on.
struct SiteLeaveOperations: Sendable {
    /// How long home may take to confirm the removal.
    private static let timeout = Duration.seconds(20)

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?

    var routes: [Route] { [Route(SiteAPI.leave, leave)] }

    func leave(_ request: SiteLeaveRequest) async throws(ControlError) -> SiteLeaveAnswer {
        let (cluster, membership) = try peers.member()
        let site = store.site
        let sites = await store.read(\.sites)
        guard site != sites.home, let file = files?.settings else {
            throw sites.others.isEmpty
                ? .conflict("this installation is a pipam of its own already", remedy: "")
                : .conflict(
                    "\(site) is home, and cannot leave",
                    remedy: "make another site home first, with pipamctl site set-home NAME")
        }
        try cluster.requireNoSwitch(from: membership.cluster)
        let isHomeThere = await store.lead.leader != nil && !cluster.wasRemoved
        let isRemoved = isHomeThere ? false : await cluster.removals.isSiteRemoved()
        guard isHomeThere || isRemoved || request.force else {
            throw Self.unconfirmed(site, by: sites.home, isMember: !cluster.wasRemoved)
        }
        if isHomeThere { try await store.catchUp() }
        if isHomeThere, !request.dryRun { try await haveRemoved(site, cluster) }
        let state = await store.state
        let departure = SiteDeparture(of: site, from: state, under: file)
        let id = ClusterID.random()
        let own = departure.state(as: id)
        var answer = SiteLeaveAnswer(site: site.name, home: sites.home.name)
        answer.describe(own, departure)
        guard !request.dryRun else { return answer }
        do {
            try DataDirectory.open(cluster.configuration.dataDirectory)
                .replace(ClusterSwitch.departureName, with: own.snapshot())
        } catch {
            throw .unavailable("\(error)", remedy: "then run the same command again")
        }
        let change = ClusterSwitch(
            from: membership.cluster, to: id, bootstrapNode: cluster.identity.node, sites: nil)
        answer.isHomeTold = isHomeThere || isRemoved
        answer.switch = String(decoding: PeerJSON.encode(change), as: UTF8.self)
        return answer
    }

    /// Why a site does not leave without home's word.
    private static func unconfirmed(_ site: SiteID, by home: SiteID, isMember: Bool) -> ControlError
    {
        isMember
            ? .unavailable(
                "\(home) cannot be reached, so it would go on counting on this site",
                remedy:
                    """
                    try again when it can, or add --force and run pipamctl site remove \(site) \
                    there later
                    """
            )
            : .conflict(
                "this host is no member, so it may lack the latest edits and claims of \(site)",
                remedy:
                    """
                    run this on another host of the site, or after pipam reset; if \(home) is \
                    gone, add --force
                    """
            )
    }

    private func haveRemoved(_ site: SiteID, _ cluster: ClusterRuntime) async throws(ControlError) {
        do {
            _ = try await peers.askLeader(SiteAPI.remove(.init(site: site.name)))
        } catch {
            // A removed node is disconnected, mostly before it gets the answer.
            guard case .unknownOutcome = error else { throw error }
            let deadline = ContinuousClock.now + Self.timeout
            while await cluster.removals.successor() == nil, !cluster.wasRemoved {
                guard .now < deadline, !Task.isCancelled else { throw error }
                await Task.pause(for: .milliseconds(500))
            }
        }
    }
}

extension SiteLeaveAnswer {
    fileprivate mutating func describe(_ own: ReplicatedState, _ departure: SiteDeparture) {
        let mapped = Set(own.settings.naming.mappings.map(\.domain))
        domains = (mapped.isEmpty ? own.settings.naming.zones : mapped.sorted()).map(\.undotted)
        guests = own.guests.count
        editedGuests = own.guests.values.count(where: \.isEdited)
        claims = own.claims.count
        entries = own.manualEntries.count
        sharedNetworks = departure.networks.filter(\.isShared).map(\.network.prefix.description)
    }
}

extension ClusterRuntime {
    /// Throws if a switch was written, which this agent has yet to follow.
    func requireNoSwitch(from cluster: ClusterID) throws(ControlError) {
        guard let directory = ClusterDirectory.configured(configuration.cluster.directory),
            FormerCluster.successor(of: cluster, in: directory) != nil
        else { return }
        throw .unavailable(
            "this site has just joined or left, and its agent is about to restart",
            remedy: "in a minute, see pipamctl site list")
    }
}
