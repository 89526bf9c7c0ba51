import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import FoundationEssentials
import GuardedFiles
import Inventory
import NodeEnrolment
import PeerConnections
import Problems
import StateStorage
import TerminalText
import ZonePublishing
import Zones

/// At an installation that joins: asks home, and prepares the switch that root then writes.
struct SiteJoinOperations: Sendable {
    /// How long home may take to try the hosts here, and to commit the site.
    private static let timeout = Duration.seconds(60)
    /// How long people's changes are refused here if the switch is never written.
    private static let closedSeconds: UInt64 = 300

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?
    let secrets: SecretStore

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
        var application = SiteApplication(
            of: cluster.identity.node, at: store.site, authorities: own.authorities, file: file,
            in: state)
        application.isTrial = request.dryRun
        application.separate = request.separate
        if store.site == state.sites.home {
            try addKeys(of: state, to: &application)
            application.stateOctets = try await upload(state, for: application, token)
        }
        let answer = try await send(.application(application), from: application, token)
        guard var admission = PeerJSON.decode(SiteAdmission.self, answer) else {
            throw .broken(
                "home's answer cannot be read",
                remedy: "use the same version of pipam at both sites")
        }
        guard request.dryRun else { return admission }
        let home = admission.sites.others.first { $0.name == admission.preview.home }
        let found = await SiteReachability(
            of: home?.members ?? [], by: home?.authorities ?? [], from: application.members)
        admission.preview.warnings += found.silent.map {
            "This host cannot reach \($0.name): \(found.remedy(for: $0))"
        }
        return admission
    }

    private func addKeys(of state: ReplicatedState, to application: inout SiteApplication)
        throws(ControlError)
    {
        for (name, key) in state.updateKeys {
            do throws(SecretError) {
                application.keyFingerprints[name] = Data(try key.fingerprint(by: secrets))
                guard !application.isTrial else { continue }
                application.keySecrets[name] = Data(try key.secret(from: secrets))
            } catch {
                throw .unavailable("the key \(name): \(error)", remedy: "try again in a minute")
            }
        }
    }

    /// Sends home the state, part by part. Returns its size.
    private func upload(
        _ state: ReplicatedState, for application: SiteApplication, _ token: JoinToken
    )
        async throws(ControlError) -> Int
    {
        var own = state
        own.trimForJoining()
        let snapshot = own.snapshot()
        guard snapshot.count <= SiteRequest.stateLimitOctets else {
            throw .conflict(
                "this installation has more than \(SiteRequest.stateLimitOctets >> 20) MiB of data",
                remedy:
                    "make this one home: run pipamctl site invite here, and site join at the other")
        }
        for start in stride(from: 0, to: snapshot.count, by: SiteRequest.partOctets) {
            let octets = Data(snapshot[start...].prefix(SiteRequest.partOctets))
            _ = try await send(.part(position: start, octets: octets), from: application, token)
        }
        return snapshot.count
    }

    /// Returns the content of home's answer.
    private func send(_ request: SiteRequest, from application: SiteApplication, _ token: JoinToken)
        async throws(ControlError) -> [UInt8]
    {
        let addresses = token.addresses.map(\.text)
        let signed = SignedRequest(PeerJSON.encode(request), token: token)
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
        return try ForwardedAnswer(octets: octets).content()
    }

    /// Throws if this installation cannot become a site.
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
        guard state.pendingSettings == nil else {
            throw .conflict(
                "a change of the settings waits for approval here",
                remedy: "see pipamctl plan show, and approve or withdraw it")
        }
    }
}
