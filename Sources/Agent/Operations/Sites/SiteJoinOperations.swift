import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import GuardedFiles
import Inventory
import NodeEnrolment
import PeerConnections
import Problems
import StateStorage
import TerminalText
import Zones

/// At an installation that joins: asks home, and prepares the switch that root then writes.
struct SiteJoinOperations: Sendable {
    /// How long home may take to try the hosts here, and to commit the site.
    private static let timeout = Duration.seconds(30)
    /// How long people's changes are refused here if the switch is never written.
    private static let closedSeconds: UInt64 = 300

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?

    var routes: [Route] { [Route(SiteAPI.join, join)] }

    func join(_ request: SiteJoinRequest) async throws(ControlError) -> SiteJoinAnswer {
        let (cluster, membership) = try peers.member()
        let token: JoinToken
        do {
            token = try JoinToken(request.token, from: "pipamctl site invite")
        } catch {
            throw .invalid("\(error)", remedy: "")
        }
        let home = await store.read(\.sites.home)
        guard token.cluster != membership.cluster || cluster.wasRemoved else {
            guard store.site != home else {
                throw .conflict(
                    "the token was made by this very pipam",
                    remedy: "run pipamctl site join at the other installation")
            }
            var answer = SiteJoinAnswer(site: store.site.name, home: home.name)
            answer.isMember = true
            return answer
        }
        try cluster.requireNoSwitch(from: membership.cluster)
        // The state of a site whose home is lost takes no commands, and none is needed.
        let closes = !request.dryRun && store.site == home
        if store.site == home { try await store.catchUp() }
        if closes { try await close(for: Self.closedSeconds) }
        do throws(ControlError) {
            var admission = try await ask(token, request, cluster)
            guard !request.dryRun else { return admission.preview }
            let change = ClusterSwitch(
                from: membership.cluster, to: token.cluster, bootstrapNode: admission.bootstrapNode,
                sites: admission.sites)
            admission.preview.switch = String(decoding: PeerJSON.encode(change), as: UTF8.self)
            return admission.preview
        } catch {
            if closes { try? await close(for: 0) }
            throw error
        }
    }

    /// Refuses people's changes, which would be put aside with this state.
    private func close(for seconds: UInt64) async throws(ControlError) {
        try await store.propose([
            .changeSite(.close(untilSeconds: seconds == 0 ? 0 : store.clock() + seconds))
        ])
    }

    private func ask(_ token: JoinToken, _ request: SiteJoinRequest, _ cluster: ClusterRuntime)
        async throws(ControlError) -> SiteAdmission
    {
        let state = await store.state
        guard let file = files?.settings,
            let own = CredentialFiles.readable(inDirectory: cluster.configuration.dataDirectory)
        else {
            throw .unavailable("this host has no certificate", remedy: "run pipam enroll as root")
        }
        try check(cluster, state)
        var application = try SiteApplication(
            of: cluster.identity.node, at: store.site, authorities: own.authorities, file: file,
            in: state)
        application.isTrial = request.dryRun
        application.separate = request.separate
        let addresses = token.addresses.map(\.text)
        let signed = SignedRequest(PeerJSON.encode(application), token: token)
        let octets: [UInt8]
        do {
            octets = try await PeerJoin.ask(
                addresses: addresses, ca: token.ca, within: Self.timeout,
                request: PeerRequest.site(signed.octets).octets)
        } catch {
            guard case .unreachable = error else {
                throw .unavailable("\(error)", remedy: "run the same command again")
            }
            let hosts = application.members.flatMap(\.addresses).compactMap {
                MemberAddress($0)?.host
            }
            throw .unavailable(
                "\(error)", remedy: SiteReachability.remedy(to: addresses, from: hosts))
        }
        guard
            var admission = PeerJSON.decode(
                SiteAdmission.self, try ForwardedAnswer(octets: octets).content())
        else {
            throw .broken(
                "home's answer cannot be read",
                remedy: "use the same version of pipam at both sites")
        }
        if request.dryRun {
            admission.preview.warnings += await warnings(about: admission, from: application, state)
        }
        return admission
    }

    /// Throws if this installation cannot become a site, or would lose something.
    private func check(_ cluster: ClusterRuntime, _ state: ReplicatedState) throws(ControlError) {
        let hasOutsiders = cluster.start.view?.nodes.contains {
            $0.admittedBy != nil && state.members[$0.node] != nil
        }
        guard ClusterDirectory.configured(cluster.configuration.cluster.directory) != nil else {
            throw .conflict(
                "only a pipam on the Proxmox hosts themselves can become a site",
                remedy:
                    "make this one home: run pipamctl site invite here, and site join at the other")
        }
        guard store.site == state.sites.home else { return }
        guard state.sites.others.isEmpty else {
            throw .conflict(
                "this installation is the home of other sites",
                remedy: "invite the other one here instead")
        }
        guard hasOutsiders != true else {
            throw .conflict(
                "a witness or another host that has joined by a token cannot come along",
                remedy: "remove it with pipamctl cluster remove; a site needs no witness")
        }
        guard state.level >= Level.v090 else {
            throw ControlError(.levelUnsupported(.level(state.level)))
        }
        let own = state.ownData.map { $0.kind.count($0.count) } + state.fileSettings.keysOfHome
        guard own.isEmpty else {
            throw .conflict(
                """
                joining would lose what this installation has of its own: \
                \(own.joined(separator: ", "))
                """,
                remedy:
                    """
                    if the other one has none of that, make this one home: run pipamctl site \
                    invite here, and site join there
                    """
            )
        }
    }

    private func warnings(
        about admission: SiteAdmission, from application: SiteApplication, _ state: ReplicatedState
    )
        async -> [String]
    {
        let home = admission.sites.others.first { $0.name == admission.preview.home }
        let found = await SiteReachability(
            of: home?.members ?? [], by: home?.authorities ?? [], from: application.members)
        let left = [
            state.mutes.count > 0 ? "muted problems" : nil,
            state.resolvers.all.isEmpty ? nil : "watched resolvers",
        ].compactMap(\.self)
        return found.silent.map { "This host cannot reach \($0.name): \(found.remedy(for: $0))" }
            + (left.isEmpty
                ? []
                : ["The \(left.joined(separator: " and ")) here stay behind, with the history."])
    }
}

extension OwnData {
    /// The kind with its number, in words.
    fileprivate func count(_ number: Int) -> String {
        switch self {
        case .entry: Wording.count(number, "entry", "entries")
        case .record: Wording.count(number, "record")
        case .claim: Wording.count(number, "claim")
        case .zone: Wording.count(number, "zone")
        case .signedZone: Wording.count(number, "signed zone")
        case .network: Wording.count(number, "network")
        case .guestEdit: Wording.count(number, "edited guest")
        case .key: Wording.count(number, "key")
        case .provider: Wording.count(number, "provider")
        }
    }
}
