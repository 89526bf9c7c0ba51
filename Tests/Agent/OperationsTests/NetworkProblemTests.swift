import ClusterState
@testable import Monitor
@testable import Operations
import Inventory
import Problems
import Testing

/// The problems of the hosts' networks that `pipamctl status` shows.
@Suite struct NetworkProblemTests {
    private static let cluster = ClusterID(high: 1, low: 2)

    private static func guest(
        _ vmid: UInt32, address: String? = nil, tag: Int? = nil, live: Int? = nil
    ) -> GuestReport {
        var guest = Guest(
            id: GuestID(vmid: VMID(vmid, at: .lone), incarnation: ""), kind: .qemu, node: "pve1")
        guest.runState = .running
        var interface = GuestInterface(key: "net0")
        interface.mac = MACAddress(bits: 0xBC24_1100_0000 + UInt64(vmid))
        interface.bridge = "vmbr0"
        interface.attachment = Attachment(
            bridge: "vmbr0", vlan: live.flatMap { VLANID($0) }, uplinks: ["eno1"], path: [],
            tag: tag.flatMap { VLANID($0) })
        interface.addresses = [address.flatMap { InterfaceAddress($0) }].compactMap(\.self)
            .map { GuestAddress($0, origin: .agent) }
        guest.interfaces = [interface]
        return GuestReport(guest: guest, addresses: .observed)
    }

    private static func state(
        _ reports: [GuestReport], hasPendingChanges: Bool = false
    ) throws -> ReplicatedState {
        var state = ReplicatedState()
        let links = HostLinks(
            node: "pve1", links: [HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true))],
            hasPendingChanges: hasPendingChanges)
        for body in [Command.Body.found(cluster), .reportLinks(links), .reportGuests(reports)] {
            _ = try state.apply(Command(body, atSeconds: 1))
        }
        return state
    }

    @Test func aNetworkAsConfiguredIsNoProblem() throws {
        let state = try Self.state([Self.guest(100, address: "10.0.0.5/24", tag: 5, live: 5)])
        #expect(state.networkProblems(hasAPI: false, settledSeconds: 1).problems == [])
    }

    /// While Proxmox starts a guest or changes its interface, the host differs for some seconds.
    @Test func driftOfAGuestThatHasJustChangedIsNoProblemYet() throws {
        let state = try Self.state([Self.guest(100, address: "10.0.0.5/24", tag: 5, live: 6)])
        let found = state.networkProblems(hasAPI: true, settledSeconds: 0)
        #expect(found.problems.isEmpty && found.isUnsettled)
    }

    @Test func eachKindIsReportedOnce() throws {
        let state = try Self.state(
            [
                Self.guest(100, address: "10.0.0.5/24", tag: 5, live: 6),
                Self.guest(101, address: "10.0.0.5/24", tag: 5),
            ], hasPendingChanges: true)
        let problems = state.networkProblems(hasAPI: true, settledSeconds: 1).problems.map(
            \.message)
        try #require(problems.count == 3)
        #expect(problems[0].contains("not applied on pve1"))
        #expect(problems[1].contains("VM 100") && problems[1].contains("and 1 more"))
        #expect(problems[2].contains(#/VM 100.* and .*VM 101.* both have 10.0.0.5/#))
    }

    @Test func vmsThatOnlyTheirAgentsKnowNeedAToken() throws {
        let state = try Self.state([Self.guest(100, address: "10.0.0.5/24"), Self.guest(101)])
        #expect(state.networkProblems(hasAPI: true, settledSeconds: 1).problems == [])
        let problems = state.networkProblems(hasAPI: false, settledSeconds: 1).problems
        #expect(problems.map { $0.message.contains("VM 101,") } == [true])
    }
}
