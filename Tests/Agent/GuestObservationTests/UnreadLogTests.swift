import ClusterState
import Inventory
import Logging
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import GuestObservation

/// An agent begins to observe while it is still applying the end of its log.
@Suite struct UnreadLogTests {
    /// The cluster of `StateStore.alone`.
    private static let cluster = ClusterID(high: 1, low: 2)
    private let seconds = SampleCluster().seconds
    private let level = DerivationRules.latest.level

    @Test func aHostWithoutObserverKeepsItsLatestPrefixes() async throws {
        let alone = try await StateStore.alone(nowSeconds: seconds, level: level)
        let bridge = HostLink(name: "vmbr0", kind: .bridge(hasVLANs: false))
        var links = HostLinks(node: "pve1", links: [bridge], hasPendingChanges: false)
        links.hearing = .ownVLANs
        try await alone.stateStore.propose([.reportLinks(links)], atSeconds: seconds)
        let prefix = try #require(CIDR("2001:db8:1::/64"))
        let router = try #require(IPAddress("fe80::1"))
        links.prefixes[.init(bridge: "vmbr0")] = [.init(prefix, router: router, status: .ended)]
        alone.log.leaveUnread([.reportLinks(links)], atSeconds: seconds)

        var host = try MovingHost("pve1", alone.stateStore, cluster: Self.cluster, events: [])
        await host.loseObserver()
        let stored = await alone.stateStore.state.links["pve1"]
        #expect(stored?.hearing == .off)
        #expect(stored?.prefixes == links.prefixes)
    }

    @Test func aGuestThatWasDestroyedMeanwhileIsGone() async throws {
        let alone = try await StateStore.alone(nowSeconds: seconds)
        let id = GuestID(vmid: 105, incarnation: "")
        let guest = Guest(id: id, kind: .qemu, node: "pve1")
        alone.log.leaveUnread(
            [
                .configure(try SampleCluster().settings()),
                .reportGuests([GuestReport(guest: guest, addresses: .observed)]),
            ], atSeconds: seconds)

        var host = try MovingHost("pve1", alone.stateStore, cluster: Self.cluster, events: [])
        try await host.read(owner: nil)
        await host.review()
        #expect(await alone.stateStore.state.guests[id]?.goneAtSeconds != nil)
    }

    @Test func nobodyLeadsBeforeTheInheritedLogIsApplied() async throws {
        let alone = try await StateStore.alone(nowSeconds: seconds, level: level)
        alone.log.lead.inheritedIndex = await alone.stateStore.state.index + 1
        #expect(await !alone.stateStore.lead.isOurs)
        await alone.log.change(MembershipContext(timeSeconds: seconds), voters: [1])
        #expect(await alone.stateStore.lead.isOurs)
    }

    @Test func aNewLeaderDropsNoHost() async throws {
        let alone = try await StateStore.alone(nowSeconds: seconds, level: level)
        let member = MemberReport(
            node: NodeID(high: 1, low: 1), version: "1", level: level, addresses: ["10.0.0.1:7946"])
        try await alone.stateStore.propose([.reportMember(member)], atSeconds: seconds)
        let other = Host(name: "pve2", addresses: [try #require(IPAddress("10.0.0.2"))])
        alone.log.leaveUnread([.reportHosts([other])], atSeconds: seconds)

        await MemberHostReporter(stateStore: alone.stateStore, logger: Logger(label: "test"))
            .report()
        #expect(await alone.stateStore.state.hosts.map(\.name).sorted() == ["pve1", "pve2"])
    }
}
