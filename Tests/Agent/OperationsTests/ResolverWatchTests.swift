import ClusterState
import Control
import Inventory
import Monitor
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Operations
@testable import ResolverSetup

/// Which resolvers are watched, and when their failures count. Tests/Scenarios/dns/laptop_names.py
/// breaks real ones.
@Suite struct ResolverWatchTests {
    private let agent: SampleAgent

    init() async throws {
        agent = try await SampleAgent()
        try await agent.apply(.configure(try agent.cluster.settings()))
    }

    @discardableResult
    private func watch(_ address: String) async throws -> EditAnswer {
        try await agent.control.resolverEdits.watch(.init(address: address))
    }

    @Test(arguments: ["", "pi.hole", "0.0.0.0", "224.0.0.251", "fe80::1%eth0", "10.0.0.1:0"])
    func onlyAnAddressThatHostsCanAskIsWatched(text: String) async {
        await #expect(throws: ControlError.self) { try await watch(text) }
    }

    @Test func neitherAWatchNorAnUndoMakesANinth() async throws {
        for host in 1...8 { try await watch("10.0.0.\(host)") }
        #expect(try await watch("10.0.0.8:53").outcome == .unchanged)
        await #expect(throws: ControlError.self) { try await watch("fd00::9") }
        let removal = try await agent.control.resolverEdits.unwatch(.init(address: "10.0.0.1"))
        try await watch("fd00::9")
        await #expect(throws: ControlError.self) {
            try await agent.control.undo.undo(.init(index: removal.index))
        }
        #expect(try await agent.control.status.status().resolvers?.count == 8)
    }

    @Test func anUndoBringsBackWhatHadPassed() async throws {
        try await watch("10.0.0.1")
        let zone = try #require(await agent.control.store.read(\.mainDomain))
        let passed = WatchedResolver(try Endpoint(resolver: "10.0.0.1"), zones: [zone])
        try await agent.apply(.reportResolver(passed))
        let removal = try await agent.control.resolverEdits.unwatch(.init(address: "10.0.0.1"))
        // The report of a check that was under way.
        try await agent.apply(.reportResolver(passed))
        #expect(await agent.control.store.read(\.resolvers.all).isEmpty)
        _ = try await agent.control.undo.undo(.init(index: removal.index))
        #expect(await agent.control.store.read(\.resolvers.all) == [passed])
    }

    /// A dot is a pass, x a failure, and ? answers from two servers. Then ! marks the notice.
    @Test(arguments: [
        (".xx.....", "........"), ("xxxx.xx.", "..!!...."), ("x.x.x.", "....!."),
        ("xx..........x", "............."), ("?.?.?............", "....!!!!!!!!!!!!."),
    ])
    func onlyRepeatedFailureIsANotice(checks: String, notices: String) {
        let states: [Character: ResolverCheckAnswer.State] = ["x": .silent, "?": .unreliable]
        var window = CheckWindow()
        let found = checks.map { mark in
            window.record(
                .init(
                    role: .resolver, name: "", server: "", question: "",
                    state: states[mark] ?? .answers, message: nil, remedy: nil))
            return window.alarm == nil ? "." : "!"
        }
        #expect(found.joined() == notices)
    }
}
