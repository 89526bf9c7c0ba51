import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import FoundationEssentials
import Inventory
import NodeEnrolment
import StateStorage
import ZonePublishing

/// At home: answers an installation that asks with a token to become a site.
package struct SiteAdmissions: Sendable {
    let store: ControlStore
    let peers: Peers
    let secrets: SecretStore
    let uploads: SiteUploads

    /// The encoded answer to an encoded request.
    package func answer(_ octets: [UInt8]) async -> [UInt8] {
        do {
            let admission = try await take(octets)
            return ForwardedAnswer(status: 200, body: admission.map(PeerJSON.encode) ?? [])
                .encoded()
        } catch {
            return ForwardedAnswer(error).encoded()
        }
    }

    /// Returns `nil` for a part.
    private func take(_ octets: [UInt8]) async throws(ControlError) -> SiteAdmission? {
        let (cluster, _) = try peers.member()
        guard let request = SignedRequest(octets: octets) else { throw Self.unreadable }
        let invitation: SiteInvitation
        do {
            invitation = try cluster.enrolment.invitation(of: request, nowSeconds: store.clock())
        } catch {
            throw ControlError(error)
        }
        switch PeerJSON.decode(SiteRequest.self, request.content) {
        case .part(let position, let octets)?:
            try uploads.append(octets, at: position, of: invitation.site)
            return nil
        case .application(let application)?:
            return try await admit(application, signed: request, as: invitation, by: cluster)
        case nil: throw Self.unreadable
        }
    }

    private func admit(
        _ application: SiteApplication, signed request: SignedRequest,
        as invitation: SiteInvitation,
        by cluster: ClusterRuntime
    ) async throws(ControlError) -> SiteAdmission {
        guard let content = try? SiteContent(octets: Array(application.content)),
            let authority = content.authorities.first, let view = cluster.start.view,
            let own = CredentialFiles.readable(inDirectory: cluster.configuration.dataDirectory)
        else { throw Self.unreadable }
        do { try cluster.enrolment.use(request, by: authority, isTrial: true) } catch {
            throw ControlError(error)
        }
        try await store.catchUp()
        try Self.check(application, as: invitation, in: await store.state)
        var addition = SiteAddition(invitation.site, beside: invitation.home)
        addition.homeAuthorities = own.authorities
        addition.content = content
        let plan = try SiteJoinPlan(
            addition, bringing: try await state(of: application, as: invitation.site),
            separating: application.separate, into: await store.state, atSeconds: store.clock())
        guard let sites = KnownSites(plan.trial, beside: invitation.site) else {
            throw Self.unreadable
        }
        var admission = SiteAdmission(
            preview: plan.preview, sites: sites, bootstrapNode: view.bootstrapNode)
        let home = sites.others.first { $0.name == invitation.home.name }?.members ?? []
        admission.preview.warnings += try await knock(
            at: application, by: content, from: home, invitation.home)
        guard !application.isTrial else { return admission }
        if let first = plan.preview.collisions.first {
            throw .conflict("nothing was changed: \(first.summary)", remedy: first.remedy)
        }
        do { try cluster.enrolment.use(request, by: authority, isTrial: false) } catch {
            throw ControlError(error)
        }
        try await commit(plan, for: invitation)
        return admission
    }

    /// The state that the installation has sent, with its keys encrypted for this cluster. A key
    /// that is here already gets the same encrypted secret.
    private func state(of application: SiteApplication, as site: SiteID) async throws(ControlError)
        -> ReplicatedState?
    {
        guard application.stateOctets > 0 else { return nil }
        let snapshot = try uploads.take(application.stateOctets, of: site)
        guard var own = try? ReplicatedState(snapshot: snapshot) else { throw Self.unreadable }
        guard !own.updateKeys.isEmpty else { return own }
        try await peers.awaitSecret(in: secrets)
        let present = await store.read(\.updateKeys)
        var sealed: [String: [UInt8]] = [:]
        for (name, key) in own.updateKeys {
            do throws(SecretError) {
                let known = try present[name]?.fingerprint(by: secrets)
                if known != nil, known == application.keyFingerprints[name].map(Array.init) {
                    sealed[name] = present[name]?.sealedSecret
                } else if let secret = application.keySecrets[name] {
                    sealed[name] = try key.sealing(Array(secret), with: secrets)
                }
            } catch {
                throw .unavailable("the key \(name): \(error)", remedy: "try again in a minute")
            }
        }
        own.replaceKeySecrets(by: sealed)
        return own
    }

    private static func check(
        _ application: SiteApplication, as invitation: SiteInvitation, in state: ReplicatedState
    ) throws(ControlError) {
        guard application.level >= state.level else {
            throw .conflict(
                "a host here has an older pipam than \(invitation.home)",
                remedy: "upgrade all hosts here")
        }
        guard let former = application.formerSite else { return }
        guard application.formerHome == state.markingCluster, state.sites.contains(invitation.site),
            former == invitation.site.name
        else {
            throw .conflict(
                "this installation is the site \(former) of another pipam",
                remedy:
                    """
                    run pipamctl site leave first; if \(invitation.home) was restored from a \
                    backup, invite it there as \(former)
                    """
            )
        }
    }

    /// Throws if the sender cannot be reached from here. Returns a warning for each other member
    /// that cannot.
    private func knock(
        at application: SiteApplication, by content: SiteContent, from own: [MemberRoster.Entry],
        _ home: SiteID
    ) async throws(ControlError) -> [String] {
        let found = await SiteReachability(
            of: application.members, by: content.authorities, from: own)
        if let sender = found.silent.first, sender == application.members.first {
            throw .unavailable(
                "\(home) cannot reach this host at \(sender.addresses.joined(separator: " or "))",
                remedy: found.remedy(for: sender))
        }
        return found.silent.map {
            "\(home) cannot reach \($0.name), which joins once it can: \(found.remedy(for: $0))"
        }
    }

    private func commit(_ plan: SiteJoinPlan, for invitation: SiteInvitation)
        async throws(ControlError)
    {
        let author = ControlAuthor(
            user: .init(number: 0, name: "root"), host: invitation.site.name, request: "sites join")
        for command in plan.commands {
            let result = await ControlAuthor.$current.withValue(author) {
                () -> Result<Receipt, ControlError> in
                do throws(ControlError) { return .success(try await store.submit(command)) } catch {
                    return .failure(error)
                }
            }
            if let refusal = try result.get().outcomes.first?.refusal {
                throw ControlError(joining: refusal, at: invitation.home)
            }
        }
    }

    private static let unreadable = ControlError.invalid(
        "home cannot read the request", remedy: "use the same version of pipam at both sites")
}

extension ControlError {
    fileprivate init(_ refusal: TokenStore.Refusal) {
        self = .conflict(
            refusal.rawValue,
            remedy: refusal == .forHost ? "" : "make a new one with pipamctl site invite")
    }
}
