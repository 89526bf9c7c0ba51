import Control
import Inventory
import Testing

@testable import ControlServing

/// A role at one site opens the others only as far as the owner has allowed.
@Suite struct LoginLimitTests {
    @Test(
        arguments: [
            ("anna@pve", .change, .nothing, .nothing), ("anna@pve", .change, .look, .look),
            ("anna@pve", .change, .change, .change), ("anna@pve", .look, .change, .look),
            ("anna@pve", .nothing, .look, .nothing), ("root@pam", .change, .nothing, .change),
            ("root@pve", .change, .nothing, .nothing),
        ] as [(String, RemoteUser.Right, RemoteUser.Right, RemoteUser.Right)])
    func aUserHasTheLowerOfRoleAndLimit(
        name: String, role: RemoteUser.Right, limit: RemoteUser.Right, right: RemoteUser.Right
    ) throws {
        let limit = LoginLimit(limit, at: try #require(SiteID("lab")), isFirst: false)
        #expect(
            limit.applied(to: RemoteUser(name, right: role))
                == RemoteUser("lab:\(name)", right: right))
    }

    @Test func rootsTokenIsNotRoot() throws {
        let limit = LoginLimit(.nothing, at: try #require(SiteID("lab")), isFirst: false)
        #expect(
            limit.applied(to: RemoteUser("root@pam", right: .change, hasToken: true)).right
                == .nothing)
    }

    @Test func theFirstSitesUsersStayTheOwnersOfTheirClaims() throws {
        let limit = LoginLimit(.change, at: try #require(SiteID("office")), isFirst: true)
        let user = RemoteUser("anna@pve", right: .look)
        #expect(limit.applied(to: user) == user)
    }
}
