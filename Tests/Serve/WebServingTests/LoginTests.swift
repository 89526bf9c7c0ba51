import Control
import Synchronization
import Testing

@testable import WebServing

/// What is remembered of logins, and for how long.
@Suite struct LoginTests {
    /// Accepts the tokens whose secret is "good" until it is told otherwise, and has a clock.
    private final class Proxmox: PermissionSource {
        let state = Mutex((now: ContinuousClock.now, requests: 0, accepts: true))

        func privileges(of credential: Credential, on path: String) -> Set<String>? {
            state.withLock { state in
                state.requests += 1
                guard state.accepts, credential.header.value.hasSuffix("=good") else { return nil }
                return path == "/" ? ["Sys.Audit"] : ["VM.Audit"]
            }
        }

        func listedGuests(of credential: Credential) -> Set<UInt32> { [] }
    }

    private let proxmox = Proxmox()
    private let logins: Logins

    init() {
        logins = Logins(asking: proxmox) { [proxmox] in proxmox.state.withLock { $0.now } }
    }

    private func status(_ secret: String, from client: String = "a") async throws -> Int {
        let token = try #require(Credential(authorization: "PVEAPIToken=ci@pve!a=\(secret)"))
        do {
            #expect(try await logins.user(of: token, from: client).right == .look)
            return 200
        } catch {
            return error.status
        }
    }

    private func pass(_ time: Duration) { proxmox.state.withLock { $0.now += time } }

    @Test func aDeletedTokenIsRefusedAfterHalfAMinute() async throws {
        #expect(try await status("good") == 200)
        proxmox.state.withLock { $0.accepts = false }
        pass(.seconds(29))
        #expect(try await status("good") == 200)
        #expect(proxmox.state.withLock { $0.requests } == 2)
        pass(.seconds(2))
        #expect(try await status("good") == 401)
    }

    @Test func failuresAreLimitedByClient() async throws {
        for _ in 0..<20 { #expect(try await status("same") == 401) }
        for number in 0..<9 { #expect(try await status("\(number)") == 401) }
        #expect(try await status("another") == 429)
        #expect(try await status("good", from: "b") == 200)
        pass(.seconds(61))
        #expect(try await status("another") == 401)
    }

    @Test func aLoginThatWorkedOutlastsItsClientsFailures() async throws {
        #expect(try await status("good") == 200)
        for number in 0..<10 { #expect(try await status("\(number)") == 401) }
        pass(.seconds(31))
        #expect(try await status("another") == 429)
        #expect(try await status("good") == 200)
    }

    /// Proxmox no longer lists a guest that was just destroyed, and still grants its path.
    @Test(arguments: [(1, true), (256, true), (257, false)])
    func guestsThatAreNotListedAreAskedAbout(count: UInt32, isAdmitted: Bool) async throws {
        let token = try #require(Credential(authorization: "PVEAPIToken=ci@pve!a=good"))
        let visibility = GuestVisibility(asking: proxmox) { Array(100..<100 + count) }
        let seesAll = if case .seesAll = await visibility.verdict(on: token) { true } else { false }
        #expect(seesAll == isAdmitted)
    }

    @Test func aLinksSessionIsSignedAndEnds() {
        let sessions = LinkSessions(secret: [1])
        let cookie = sessions.cookie(for: "a:b; c", nowSeconds: 0)[...]
        #expect(sessions.user(of: cookie, nowSeconds: 1)?.name == "a:b; c")
        #expect(sessions.user(of: cookie.dropLast(), nowSeconds: 1) == nil)
        #expect(sessions.user(of: cookie.dropFirst(), nowSeconds: 1) == nil)
        #expect(sessions.user(of: cookie, nowSeconds: LinkSessions.lifeSeconds) == nil)
        #expect(LinkSessions(secret: [2]).user(of: cookie, nowSeconds: 1) == nil)
    }

    @Test(arguments: [
        ("PVE:ann@pve:6770A1B2::c2ln", "ann@pve"),
        ("PVE%3Aann@pve%3A6770A1B2%3A%3Ac2ln", "ann@pve"),
        ("PVE:!tfa!ann@pve:6770A1B2::c2ln", nil), ("PVE:ann:6770A1B2::c2ln", nil),
        ("PVE:ann@pve:6770A1B2::c2ln%0D%0AX%3A", nil), ("PVEVNC:6770A1B2::c2ln", nil), ("", nil),
    ])
    func aTicketNamesItsUser(cookie: String, user: String?) {
        let credential = Credential(cookie: cookie[...])
        #expect(credential?.user == user)
        #expect(!"\(credential as Any)".contains("c2ln"))
    }
}
