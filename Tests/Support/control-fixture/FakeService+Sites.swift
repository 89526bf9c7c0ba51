import Control
package import ControlServing

/// The sites office, which is home, and lab.
extension FakeService {
    /// This host is at home.
    package func loginLimit() async -> LoginLimit? { nil }

    var siteRoutes: [Route] {
        [
            Route(SiteAPI.list, sites), Route(SiteAPI.invite, inviteSite),
            Route(SiteAPI.join, joinAsSite), Route(SiteAPI.leave, leaveAsSite),
            Route(SiteAPI.remove, removeSite), Route(SiteAPI.set, setSite),
            Route(SiteAPI.setHome, setHome), Route(SiteAPI.settings, siteSettings),
        ]
    }

    private func setHome(_ request: SiteHomeRequest) -> SiteHomeAnswer {
        var answer = SiteHomeAnswer(site: request.site, formerHome: "office")
        answer.missing = ["lab:pve does not answer."]
        return answer
    }

    private func siteSettings() -> SiteSettingsAnswer {
        .init(index: 42, path: "/etc/pve/pipam/cluster.toml")
    }

    private func sites() -> SiteListAnswer { sites(logins: .nothing) }

    private func sites(logins: SiteLogins) -> SiteListAnswer {
        var lab = ListedSite(name: "lab")
        lab.hosts = ["pve"]
        lab.guests = 7
        lab.logins = logins
        lab.silentSince = time - 600
        var office = ListedSite(name: "office")
        office.isHome = true
        office.isOwn = true
        office.hosts = ["pve1", "pve2", "pve3"]
        office.guests = 1
        office.logins = .change
        return SiteListAnswer(index: 42, time: time, sites: [lab, office])
    }

    private func setSite(_ request: SiteSetRequest) -> SiteListAnswer {
        sites(logins: request.logins)
    }

    private func inviteSite(_ request: SiteInviteRequest) -> SiteInviteAnswer {
        SiteInviteAnswer(
            token: Self.token, expiresAt: time + request.expiresSeconds, site: request.site,
            home: request.home ?? "office", addresses: ["10.0.0.1:8553"])
    }

    private func joinAsSite(_ request: SiteJoinRequest) -> SiteJoinAnswer {
        var answer = SiteJoinAnswer(site: "lab", home: "office")
        answer.guests = 7
        answer.domains = ["example.com"]
        answer.formerDomains = [LeftDomain(name: "lab.example", endsAt: time + 30 * 86_400)]
        answer.renames = [SiteRename(subject: "lab:101", from: "web", to: "web-lab")]
        answer.renameCount = 1
        answer.networks = [
            CommonPrefix(prefix: "10.0.0.0/24", doubt: nil, isSeparate: !request.separate.isEmpty)
        ]
        return answer
    }

    private func leaveAsSite(_ request: SiteLeaveRequest) -> SiteLeaveAnswer {
        var answer = SiteLeaveAnswer(site: "lab", home: "office")
        answer.domains = ["lab.example"]
        answer.guests = 7
        answer.sharedNetworks = ["10.0.0.0/24"]
        answer.isHomeTold = !request.dryRun
        return answer
    }

    private func removeSite(_ request: SiteRemoveRequest) -> SiteRemoveAnswer {
        var answer = SiteRemoveAnswer(site: request.site)
        answer.hosts = ["pve"]
        answer.guests = 1
        answer.names = ["web-lab.example.com"]
        answer.nameCount = 1
        answer.keys = ["dhcp"]
        return answer
    }
}
