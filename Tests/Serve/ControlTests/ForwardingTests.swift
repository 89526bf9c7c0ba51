import HTTPClient
import Synchronization
import Testing
import control_fixture

@testable import Control
@testable import ControlServing

/// Requests that one member forwards to another one.
@Suite struct ForwardingTests {
    private let service = FakeService()

    /// Passes a request and its answer between two members as octets.
    private func exchange<Answer: Decodable>(
        _ call: ControlCall<Answer>, by service: FakeService = FakeService()
    ) async throws -> Answer {
        let request = try ForwardedRequest(octets: try ForwardedRequest(call).encoded())
        #expect(request == ForwardedRequest(call))
        let answer = await ControlForwarding.answer(to: request, by: service.router)
        let read = try ForwardedAnswer(octets: answer.encoded())
        #expect(read == answer)
        return try call.answer(from: read.content())
    }

    @Test func whoAskedGoesWithTheRequest() throws {
        var request = ForwardedRequest(method: "POST", target: "/v1/plan/apply", body: [1, 2])
        let plain = try request.encoded()
        request.author = ControlAuthor(
            user: .init(number: 0, name: "root"), login: .init(number: 7, name: "anna"),
            host: "pve2", request: "plan apply")
        let octets = try request.encoded()
        #expect(try ForwardedRequest(octets: octets) == request)
        #expect(Array(octets.suffix(plain.count)) == plain)
        for count in 0..<(octets.count - plain.count + 3) {
            #expect(throws: ControlError.self) {
                try ForwardedRequest(octets: Array(octets[..<count]))
            }
        }
    }

    @Test func whatTheLeaderDoesIsAnsweredAsByItsSocket() async throws {
        let plan = PlanQuery(provider: "powerdns", zone: "example.com.")
        #expect(try await exchange(ProviderAPI.plan(plan)) == service.plan(plan))
        let apply = ApplyRequest(force: true, provider: "powerdns", zone: "example.com.")
        #expect(try await exchange(ProviderAPI.apply(apply)) == service.apply(apply))
        let adopt = AdoptRequest(zone: "example.com.", dryRun: true)
        #expect(try await exchange(ProviderAPI.adopt(adopt)) == service.adopt(adopt))
        #expect(try await exchange(ProviderAPI.conflicts()) == service.conflicts())
        #expect(try await exchange(GuestAPI.collect()) == service.collect())
        let reconcile = ReconcileRequest(dryRun: true, approve: true)
        #expect(
            try await exchange(ProviderAPI.reconcile(reconcile)) == service.reconcile(reconcile))
        let clean = CleanRequest(collect: true, dryRun: true)
        #expect(try await exchange(ProviderAPI.clean(clean)) == service.clean(clean))
        let claim = AddressClaimRequest(subnet: "10.0.0.0/24", key: "a")
        #expect(try await exchange(ClaimAPI.claim(claim)) == service.claimAddress(claim))
        #expect(try await exchange(ClusterAPI.members()) == service.clusterMembers())
    }

    /// Equal to what the socket sends, octet by octet.
    @Test func theAnswerIsThatOfTheSocket() async throws {
        try await RunningServer.with { server in
            for target in ["/v1/plan?provider=powerdns", "/v1/plan?provider=", "/v1/none"] {
                let sent = try await server.send(.get, target)
                let answer = await ControlForwarding.answer(
                    to: ForwardedRequest(method: "GET", target: target), by: server.service.router)
                #expect(answer.status == sent.status)
                #expect(answer.body == sent.response.body)
            }
        }
    }

    @Test func errorsComeBackAsTheyWere() async throws {
        await #expect(
            throws: ControlError.conflict("busy.example. is being written", remedy: "try again")
        ) { try await exchange(ProviderAPI.adopt(.init(zone: "busy.example"))) }
        await #expect(
            throws: ControlError.addressConflict(
                "10.0.0.1 is used by guest 101", remedy: "ask for another address",
                AddressConflict(.inUse, holder: "guest 101"))
        ) {
            try await exchange(
                ClaimAPI.claim(
                    .init(subnet: "10.0.0.0/24", key: "a", strategy: .exact, address: "10.0.0.1")))
        }
    }

    /// Every error is the same after it was sent to another member.
    @Test func everyErrorSurvives() throws {
        let text = "what\u{1B} is \"wrong\""
        let remedy = "what to do"
        let errors: [ControlError] = [
            .invalid(text, remedy: remedy), .notPermitted(text, remedy: remedy),
            .notFound(text, remedy: remedy), .methodNotAllowed(text, remedy: remedy),
            .conflict(text, remedy: remedy),
            .addressConflict(text, remedy: remedy, AddressConflict(.held, holder: "a b")),
            .addressConflict(text, remedy: remedy, AddressConflict(.subnetFull)),
            .gone(text, remedy: remedy, oldest: 7), .tooLarge(text, remedy: remedy),
            .unavailable(text, remedy: remedy), .unknownOutcome(text, remedy: remedy),
            .broken(text, remedy: ""),
        ]
        #expect(Set(errors.map(\.code)) == Set(ControlError.Code.allCases))
        for error in errors {
            let answer = try ForwardedAnswer(octets: ForwardedAnswer(error).encoded())
            #expect(throws: error) {
                try StatusAPI.status().answer(from: answer.content())
            }
        }
    }

    @Test func aNodesOwnMattersAreNotAnswered() async throws {
        let own = FakeService().router.routes.filter { !$0.endpoint.membersMayAsk }
        #expect(own.contains { $0.endpoint.path == "/v1/cluster/recover" })
        for route in own {
            let target = route.endpoint.path.replacing("{vmid}", with: "101")
                .replacing("{zone}", with: "example.com")
            let answer = await ControlForwarding.answer(
                to: ForwardedRequest(method: route.endpoint.method, target: target),
                by: service.router)
            #expect(answer.status == 403, "\(route.endpoint.path)")
        }
        #expect(service.joins.withLock { $0.isEmpty })
    }

    /// A follower asks the leader for the status of the providers.
    @Test func howTheLeaderStandsIsAnswered() async throws {
        let answer = await ControlForwarding.answer(
            to: ForwardedRequest(StatusAPI.status()), by: service.router)
        #expect(answer.status == 200)
    }

    @Test func badRequestsAreRefused() async throws {
        let long = "/v1/plan?zone=" + String(repeating: "a", count: 9000)
        for (method, target, body, status) in [
            ("GET", "/v1/plan?provider=", "", 400), ("GET", long, "", 400),
            ("PUT", "/v1/plan", "", 405),
            ("GET", "", "", 404), ("POST", "/v1/adopt", "{", 400), ("POST", "/v1/adopt", "", 400),
            ("", "/v1/plan", "", 405),
        ] {
            let answer = await ControlForwarding.answer(
                to: ForwardedRequest(method: method, target: target, body: Array(body.utf8)),
                by: service.router)
            #expect(answer.status == status, "\(method) \(target.prefix(40))")
        }
    }

    @Test func whoAnswersKnowsThatItWasForwarded() async throws {
        #expect(!ControlForwarding.isUnderWay)
        _ = await ControlForwarding.answer(
            to: ForwardedRequest(ClusterAPI.members()), by: service.router)
        #expect(service.forwardedCatchUps.withLock { $0 } == 1)
        #expect(!ControlForwarding.isUnderWay)
        try await service.catchUp()
        #expect(service.forwardedCatchUps.withLock { $0 } == 1)
    }

    // MARK: Octets

    @Test func cutOffRequestsAreRefused() throws {
        let whole = try ForwardedRequest(
            method: "POST", target: "/v1/adopt", body: [1, 2, 3]
        ).encoded()
        let head = whole.count - 3
        for count in 0..<head {
            #expect(throws: ControlError.self) {
                try ForwardedRequest(octets: Array(whole.prefix(count)))
            }
        }
        // The body is the rest of the octets.
        #expect(try ForwardedRequest(octets: Array(whole.prefix(head))).body.isEmpty)
        #expect(try ForwardedRequest(octets: whole).body == [1, 2, 3])
        #expect(throws: ControlError.self) { try ForwardedRequest(octets: [1, 0, 0, 0xFF]) }
    }

    @Test func cutOffAnswersAreRefused() throws {
        for octets: [UInt8] in [[], [0], [0, 99], [2, 88], [0xFF, 0xFF]] {
            #expect(throws: ControlError.self) { try ForwardedAnswer(octets: octets) }
        }
        #expect(try ForwardedAnswer(octets: [0, 200]) == ForwardedAnswer(status: 200, body: []))
    }

    @Test func bothAreBounded() throws {
        let limit = ControlForwarding.maximumOctets
        let fits = ForwardedRequest(
            method: "POST", target: "/", body: [UInt8](repeating: 1, count: limit - 8))
        #expect(try fits.encoded().count == limit)
        let long = ForwardedRequest(
            method: "POST", target: "/", body: [UInt8](repeating: 1, count: limit - 7))
        #expect(throws: ControlError.self) { try long.encoded() }
        #expect(throws: ControlError.self) {
            try ForwardedRequest(octets: [UInt8](repeating: 0, count: limit + 1))
        }
        let answer = ForwardedAnswer(
            status: 200, body: [UInt8](repeating: 1, count: limit - 1))
        let read = try ForwardedAnswer(octets: answer.encoded())
        #expect(read.status == 503)
        #expect(throws: ControlError.self) {
            try ForwardedAnswer(octets: [UInt8](repeating: 1, count: limit + 1))
        }
    }
}
