import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import ControlServing
import FoundationEssentials
import Inventory
import NodeEnrolment
import StateStorage

/// At home: answers an installation that asks with a token to become a site.
package struct SiteAdmissions: Sendable {
    let store: ControlStore
    let peers: Peers

    /// The encoded answer to an encoded request.
    package func answer(_ octets: [UInt8]) async -> [UInt8] {
        do {
            return ForwardedAnswer(status: 200, body: PeerJSON.encode(try await admit(octets)))
                .encoded()
        } catch {
            return ForwardedAnswer(error).encoded()
        }
    }

    private func admit(_ octets: [UInt8]) async throws(ControlError) -> SiteAdmission {
        let (cluster, _) = try peers.member()
        guard let request = SignedRequest(octets: octets) else { throw Self.unreadable }
        let invitation: SiteInvitation
        do {
            invitation = try cluster.enrolment.invitation(of: request, nowSeconds: store.clock())
        } catch {
            throw ControlError(error)
        }
        guard let application = PeerJSON.decode(SiteApplication.self, request.content),
            let content = try? SiteContent(octets: Array(application.content)),
            let authority = content.authorities.first, let view = cluster.start.view,
            let own = CredentialFiles.readable(inDirectory: cluster.configuration.dataDirectory)
        else { throw Self.unreadable }
        do { try cluster.enrolment.use(request, by: authority, isTrial: true) } catch {
            throw ControlError(error)
        }
        try await store.catchUp()
        let state = await store.state
        try Self.check(application, as: invitation, in: state)
        let plan = try SiteJoinPlan(
            application, with: content, invitedBy: invitation, homeAuthorities: own.authorities,
            in: state,
            atSeconds: store.clock())
        guard let sites = KnownSites(plan.trial, beside: invitation.site) else {
            throw Self.unreadable
        }
        var admission = SiteAdmission(
            preview: plan.preview, sites: sites, bootstrapNode: view.bootstrapNode)
        let home = sites.others.first { $0.name == invitation.home.name }?.members ?? []
        admission.preview.warnings += try await knock(
            at: application, by: content, from: home, invitation.home)
        guard !application.isTrial else { return admission }
        do { try cluster.enrolment.use(request, by: authority, isTrial: false) } catch {
            throw ControlError(error)
        }
        try await commit(plan, for: invitation, by: cluster)
        return admission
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

    private func commit(
        _ plan: SiteJoinPlan, for invitation: SiteInvitation, by cluster: ClusterRuntime
    )
        async throws(ControlError)
    {
        let author = ControlAuthor(
            user: .init(number: 0, name: "root"), host: invitation.site.name,
            request: "sites join")
        // A bare `undo` of root's must not end a former domain.
        let helper = ControlAuthor(
            user: .init(number: 0, name: "pipam"), host: invitation.site.name,
            request: "former names of \(invitation.site)")
        for (place, command) in plan.commands.enumerated() {
            let result = await ControlAuthor.$current.withValue(place == 0 ? author : helper) {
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
