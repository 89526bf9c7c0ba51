import Testing

@testable import Control
@testable import ControlServing

/// Each user's share of a socket.
@Suite struct RequestShareTests {
    private let shares = RequestShares()

    private func fill(
        _ kind: RequestShares.Kind, of user: RequestShares.User, with count: Int
    ) async throws -> [RequestShares.Place] {
        var places: [RequestShares.Place] = []
        for _ in 0..<count { places.append(try await shares.enter(kind, as: user)) }
        return places
    }

    @Test(arguments: [
        (RequestShares.User.local(1_000), RequestShares.localStreamLimit),
        (.remote("ann@pve"), RequestShares.remoteStreamLimit),
    ])
    func streamsAreLimitedForEachUser(user: RequestShares.User, limit: Int) async throws {
        var places = try await fill(.stream, of: user, with: limit)
        await #expect(throws: ControlError.self) { try await shares.enter(.stream, as: user) }
        _ = try await shares.enter(.stream, as: .local(0))
        places.removeLast()
        places.append(try await shares.enter(.stream, as: user))
    }

    @Test(.timeLimit(.minutes(1))) func aReadGetsThePlaceOfOneThatEnds() async throws {
        var places = try await fill(.read, of: .local(0), with: RequestShares.runningLimit)
        async let next = shares.enter(.read, as: .local(0))
        for kind in [RequestShares.Kind.change, .status] {
            _ = try await shares.enter(kind, as: .local(0))
        }
        places.removeFirst()
        places.append(try await next)
        #expect(places.count == RequestShares.runningLimit)
    }
}
