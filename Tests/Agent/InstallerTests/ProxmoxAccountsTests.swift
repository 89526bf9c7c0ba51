import Testing

@testable import Installer

/// Which `pveum` commands are needed, for each version of Proxmox and each state of its accounts.
@Suite struct ProxmoxAccountsTests {
    private static let reading = "Pool.Audit,SDN.Audit,Sys.Audit,VM.Audit"

    private func accounts(
        _ version: Int, role: String? = nil, user: ProxmoxAccounts.User? = nil,
        grants: [String] = []
    ) -> ProxmoxAccounts {
        let own = version == 8 ? "VM.Monitor" : "VM.GuestAgent.Audit"
        let all = "\(Self.reading),Sys.Modify,VM.Allocate,\(own)"
        return ProxmoxAccounts(
            roles: [.init(roleid: "Administrator", privs: all)]
                + (role.map { [.init(roleid: "Pipam", privs: $0)] } ?? []),
            users: user.map { [$0] } ?? [],
            grants: grants.map {
                .init(
                    path: "/", type: $0.contains("!") ? "token" : "user", ugid: $0, roleid: "Pipam",
                    propagate: LenientNumber(1))
            })
    }

    private func user(
        enable: Int64 = 1, token: String? = "cluster", expire: Int64? = nil
    ) -> ProxmoxAccounts.User {
        .init(
            userid: "pipam@pve", enable: LenientNumber(enable),
            tokens: token.map { [.init(tokenid: $0, expire: expire.map(LenientNumber.init))] })
    }

    private let newToken =
        "pveum user token add pipam@pve cluster --privsep 1 --comment 'read by the agents of pipam'"
        + " --output-format json"

    @Test(arguments: [(8, "VM.Audit,VM.Monitor"), (9, "VM.Audit,VM.GuestAgent.Audit")])
    func everythingIsMadeOnAFreshHost(version: Int, privileges: String) {
        let privileges = "Pool.Audit,SDN.Audit,Sys.Audit,\(privileges)"
        #expect(
            accounts(version).missing(.init()).map(\.description) == [
                "pveum role add Pipam --privs "
                    + privileges.split(separator: ",").sorted().joined(separator: ","),
                "pveum user add pipam@pve --comment 'pipam: DNS of the guests'",
                "pveum acl modify / --users pipam@pve --roles Pipam", newToken,
                "pveum acl modify / --tokens 'pipam@pve!cluster' --roles Pipam",
            ])
    }

    @Test func nothingIsDoneTwice() {
        let accounts = accounts(
            9, role: "\(Self.reading),VM.GuestAgent.Audit", user: user(),
            grants: ["pipam@pve", "pipam@pve!cluster"])
        #expect(accounts.missing(.init(hasSecret: true)).isEmpty)
        // The secret of an existing token cannot be read, so the token is replaced.
        #expect(
            accounts.missing(.init(hasSecret: false)).map(\.description) == [
                "pveum user token remove pipam@pve cluster", newToken,
                "pveum acl modify / --tokens 'pipam@pve!cluster' --roles Pipam",
            ])
    }

    /// Proxmox VE 9 ignores the privilege VM.Monitor of version 8.
    @Test func anUpgradeOfProxmoxIsFollowed() {
        let accounts = accounts(
            9, role: Self.reading, user: user(), grants: ["pipam@pve", "pipam@pve!cluster"])
        #expect(
            accounts.missing(.init(hasSecret: true)).map(\.description) == [
                "pveum role modify Pipam --privs Pool.Audit,SDN.Audit,Sys.Audit,VM.Audit,"
                    + "VM.GuestAgent.Audit"
            ])
    }

    /// A host with 8 grants what one with 9 needs, so that nothing has to be written there.
    @Test func bothVersionsAreSetUpOnTheOlderOne() {
        let names = ["pipam@pve", "pipam@pve!cluster"]
        func withAuditor(_ accounts: ProxmoxAccounts, privileges: String, isGranted: Bool)
            -> ProxmoxAccounts
        {
            let grants = accounts.grants.map {
                ProxmoxAccounts.Grant(
                    path: "/", type: $0.type, ugid: $0.ugid, roleid: "PVEAuditor", propagate: nil)
            }
            return ProxmoxAccounts(
                roles: accounts.roles + [.init(roleid: "PVEAuditor", privs: privileges)],
                users: accounts.users, grants: accounts.grants + (isGranted ? grants : []))
        }
        let eight = withAuditor(
            accounts(8, role: "\(Self.reading),VM.Monitor", user: user(), grants: names),
            privileges: Self.reading, isGranted: false)
        #expect(
            eight.missing(.init(hasSecret: true)).map(\.description) == [
                "pveum acl modify / --users pipam@pve --roles Pipam,PVEAuditor",
                "pveum acl modify / --tokens 'pipam@pve!cluster' --roles Pipam,PVEAuditor",
            ])
        let nine = withAuditor(
            accounts(9, role: Self.reading, user: user(), grants: names),
            privileges: "\(Self.reading),VM.GuestAgent.Audit", isGranted: true)
        #expect(nine.missing(.init(hasSecret: true)).isEmpty)
    }

    @Test func aTokenThatIsOfNoUseIsReplaced() {
        let role = "\(Self.reading),VM.GuestAgent.Audit"
        let grants = ["pipam@pve", "pipam@pve!cluster"]
        let requirements = ProxmoxAccounts.Requirements(hasSecret: true, nowSeconds: 100)
        let expired = accounts(9, role: role, user: user(expire: 50), grants: grants)
        #expect(expired.missing(requirements).contains(.newToken))
        let good = accounts(9, role: role, user: user(expire: 150), grants: grants)
        #expect(good.missing(requirements).isEmpty)
        let disabled = accounts(9, role: role, user: user(enable: 0), grants: grants)
        #expect(
            disabled.missing(requirements).map(\.description) == [
                "pveum user modify pipam@pve --enable 1"
            ])
    }

    @Test func whatDoesMoreThanReadCanBeLeftOut() {
        let accounts = accounts(8)
        #expect(accounts.needsMonitor && !self.accounts(9).needsMonitor)
        // An existing role keeps the choice that somebody made.
        #expect(accounts.readsAgents == nil)
        #expect(self.accounts(8, role: Self.reading).readsAgents == false)
        let role = accounts.missing(.init(readsAgents: false)).first
        #expect(role?.description == "pveum role add Pipam --privs \(Self.reading)")
    }
}
