import ClusterState
import Inventory
import TestSupport
import Testing

/// The attachments of guests to their hosts' networks.
@Suite struct TopologyTests {
    private static let cluster = ClusterID(high: 1, low: 2)
    private static let links = HostLinks(
        node: "pve1",
        links: [
            HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true)),
            HostLink(name: "eno1", kind: .nic, master: "vmbr0"),
        ], hasPendingChanges: false)

    private static func guest(
        _ vmid: UInt32, mac: String = "bc:24:11:00:00:01", tag: Int? = nil, live: Int? = nil,
        address: String? = nil, isRunning: Bool = true
    ) -> GuestReport {
        let id = GuestID(vmid: VMID(vmid, at: .lone), incarnation: "")
        var guest = Guest(id: id, kind: .lxc, node: "pve1")
        guest.runState = isRunning ? .running : .stopped
        var interface = GuestInterface(key: "net0")
        interface.mac = MACAddress(mac)
        interface.bridge = "vmbr0"
        interface.vlan = (live ?? tag).flatMap { VLANID($0) }
        if isRunning {
            interface.attachment = Attachment(
                bridge: "vmbr0", vlan: live.flatMap { VLANID($0) }, trunks: [10...20],
                uplinks: ["eno1"], path: ["veth\(vmid)i0", "vmbr0", "eno1"],
                tag: tag.flatMap { VLANID($0) })
        }
        interface.addresses = [address.flatMap { InterfaceAddress($0) }].compactMap(\.self)
            .map { GuestAddress($0, origin: .host) }
        guest.interfaces = [interface]
        return GuestReport(guest: guest, addresses: .observed)
    }

    private static func state(_ reports: [GuestReport]) throws -> ReplicatedState {
        var state = ReplicatedState()
        _ = try state.apply(Command(.found(cluster), atSeconds: 1))
        _ = try state.apply(Command(.reportGuests(reports), atSeconds: 2))
        return state
    }

    @Test func placesAndLinksAreInASnapshot() throws {
        var state = try Self.state([Self.guest(100, tag: 5, live: 5)])
        #expect(state.isChange(Self.links, at: .lone))
        let before = state.digest
        _ = try state.apply(Command(.reportLinks(Self.links), atSeconds: 3))
        #expect(!state.isChange(Self.links, at: .lone) && state.digest != before)
        let restored = try ReplicatedState(snapshot: state.snapshot())
        #expect(restored.digest == state.digest && restored.links == ["pve1": Self.links])
        #expect(restored.guests == state.guests)
        #expect(restored.guests.values.first?.guest.interfaces[0].attachment?.trunks == [10...20])
    }

    @Test func anAddressFromANeighbourTableIsKept() throws {
        var report = Self.guest(100, address: "10.0.0.5/24")
        report.guest.interfaces[0].addresses[0].origin = .neighbour
        report.addresses = .unknown(reason: "no guest agent")
        let state = try Self.state([report])
        let restored = try ReplicatedState(snapshot: state.snapshot())
        let origins = restored.guests.values.first?.guest.interfaces[0].addresses.map(\.origin)
        #expect(origins == [.neighbour])
    }

    @Test func hostsThatLeftHaveNoLinks() throws {
        var state = try Self.state([])
        _ = try state.apply(Command(.reportLinks(Self.links), atSeconds: 3))
        _ = try state.apply(
            Command(.reportHosts([Host(name: "pve1", addresses: [])]), atSeconds: 4))
        #expect(state.links.count == 1)
        _ = try state.apply(
            Command(.reportHosts([Host(name: "pve2", addresses: [])]), atSeconds: 5))
        #expect(state.links.isEmpty)
    }

    /// A stopped guest has no link. It keeps its last attachment until its configuration changes.
    @Test func aPlaceOutlivesTheLink() throws {
        let known = Self.guest(100, tag: 5, live: 5).guest
        let stopped = known.updated(by: Self.guest(100, tag: 5, isRunning: false))
        #expect(stopped.interfaces[0].attachment == known.interfaces[0].attachment)
        let retagged = stopped.updated(by: Self.guest(100, tag: 6, isRunning: false))
        #expect(retagged.interfaces[0].attachment == nil)
        var moved = Self.guest(100, tag: 5, isRunning: false)
        moved.guest.node = "pve2"
        #expect(known.updated(by: moved).interfaces[0].attachment == nil)
    }

    @Test func driftIsWhatTheHostDoesNotDo() {
        func drift(_ report: GuestReport) -> [String] {
            report.guest.networkDrift(on: Self.links).map(\.drift.description)
        }
        #expect(drift(Self.guest(100, tag: 5, live: 5)) == [])
        #expect(
            drift(Self.guest(100, tag: 5, live: 6))
                == ["the configuration says VLAN 5, but the NIC is in VLAN 6"])
        #expect(
            drift(Self.guest(100, tag: 5)) == [
                "the configuration says VLAN 5, but the NIC is in no VLAN"
            ])
        #expect(drift(Self.guest(100, tag: 1)) == [])
        var lost = Self.guest(100)
        lost.guest.interfaces[0].attachment?.bridge = nil
        #expect(drift(lost) == ["the configuration says vmbr0, but the NIC is on no bridge"])
        lost.guest.interfaces[0].attachment?.doubt = "Open vSwitch"
        #expect(drift(lost) == [])
        var gone = Self.guest(100, isRunning: false)
        gone.guest.interfaces[0].bridge = "vmbr7"
        #expect(drift(gone) == ["pve1 has no bridge vmbr7"])
    }

    /// Both interfaces of a guest may have one hardware address, and so has its stopped copy.
    @Test func anAddressOfOneRunningGuestIsNotInUseTwice() throws {
        var report = Self.guest(100)
        report.guest.interfaces.append(report.guest.interfaces[0])
        report.guest.interfaces[1].key = "net1"
        let state = try Self.state([report, Self.guest(101, isRunning: false)])
        #expect(state.duplicateAddresses.map(\.isUsedByRunningGuests) == [false])
    }

    @Test func addressesOfSeveralGuestsAreFound() throws {
        let state = try Self.state([
            Self.guest(100, address: "10.0.0.5/24"),
            Self.guest(101, mac: "bc:24:11:00:00:02", address: "10.0.0.5/24"),
            Self.guest(102, address: "fe80::1/64", isRunning: false),
            Self.guest(103, mac: "bc:24:11:00:00:03", address: "10.0.0.6/24"),
        ])
        let found = state.duplicateAddresses
        #expect(found.map(\.isUsedByRunningGuests) == [false, true])
        #expect(found.map { $0.holders.map(\.guest.vmid) } == [[100, 102], [100, 101]])
    }
}
