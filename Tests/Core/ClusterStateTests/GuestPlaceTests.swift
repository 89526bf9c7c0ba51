import ClusterState
import Inventory
import Testing

/// Where a network's guests are attached, and copies of them on bridges without an uplink.
@Suite struct GuestPlaceTests {
    private var lab: StateUnderTest

    init() throws { lab = try StateUnderTest() }

    /// The bridge and tag for a new guest.
    private func place() throws -> String {
        let known = lab.state.networks[ClaimPool(try #require(CIDR("10.0.0.0/8")))]
        let (bridge, tag) = lab.state.networks.bridgeAndTag(in: known)
        return "\(bridge ?? "-") \(tag?.number ?? 0)"
    }

    private mutating func giveHostAnAddress(on link: HostLink) throws {
        var link = link
        link.addresses = [try #require(InterfaceAddress("10.9.9.9/8"))]
        let others = [
            HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true)),
            HostLink(name: "eno0", kind: .nic, master: "vmbr0"),
        ]
        try lab.apply(
            .reportLinks(HostLinks(node: "pve1", links: others + [link], hasPendingChanges: false)))
    }

    @Test(arguments: [false, true])
    mutating func neighboursGoBeforeTheHost(areTagged: Bool) throws {
        let vlan = try #require(VLANID(20))
        try giveHostAnAddress(on: HostLink(name: "eno0.20", kind: .vlan(vlan), below: "eno0"))
        #expect(try place() == "vmbr0 20")
        let report = try lab.report(100) {
            $0.interfaces[0].bridge = "vmbr2"
            $0.interfaces[0].vlan = areTagged ? vlan : nil
            $0.interfaces[0].place(in: vlan)
        }
        try lab.apply(.reportGuests([report]))
        try lab.restart()
        #expect(try place() == (areTagged ? "vmbr2 20" : "vmbr2 0"))
        #expect(lab.state.networks.tag(for: vlan, on: "vmbr2") == (areTagged ? vlan : nil))
    }

    @Test mutating func anInternalPortOfOpenVSwitchShowsItsBridge() throws {
        try giveHostAnAddress(on: HostLink(name: "mgmt", kind: .other, below: "vmbr0"))
        #expect(try place() == "vmbr0 0")
    }

    /// Only vmbr0 has an uplink.
    private func guest(_ vmid: Int, _ name: String, on bridge: String) throws -> GuestReport {
        try lab.report(vmid, name, "10.0.0.40") {
            $0.interfaces[0].bridge = bridge
            $0.interfaces[0].attachment = Attachment(
                bridge: bridge, vlan: nil, uplinks: bridge == "vmbr0" ? ["eno0"] : [], path: [])
        }
    }

    @Test(arguments: ["wiki", "trial"])
    mutating func anIsolatedCopyTakesNothing(name: String) throws {
        var original = try guest(200, "wiki", on: "vmbr0")
        let copy = try guest(100, name, on: "vmbr9")
        for runState in [Guest.RunState.running, .stopped] {
            original.guest.runState = runState
            try lab.apply(.reportGuests([copy, original]))
            try lab.apply(.advance, after: 3_600)
            try lab.restart()
            #expect(try lab.lookUp("wiki.example.com") == ["10.0.0.40"])
            #expect(lab.findings(200).isEmpty && !lab.findings(100).isEmpty)
            let conflict = try #require(lab.state.addressTable.conflicts.first)
            #expect(!conflict.isInUseTwice && conflict.isolated.map(\.guest) == [copy.guest.id])
        }
    }

    @Test mutating func aLaterGuestWithAnUplinkTakesNothingEither() throws {
        for report in [try guest(100, "wiki", on: "vmbr9"), try guest(200, "b", on: "vmbr0")] {
            try lab.apply(.reportGuests([report]))
        }
        #expect(try lab.lookUp("wiki.example.com") == ["10.0.0.40"])
    }

    @Test mutating func twoCopiesOnOneBridgeAreADuplicate() throws {
        let all = try [(100, "vmbr0"), (101, "vmbr9"), (102, "vmbr9")].map {
            try guest($0.0, "wiki", on: $0.1)
        }
        try lab.apply(.reportGuests(all))
        let conflict = try #require(lab.state.addressTable.conflicts.first)
        #expect(conflict.isInUseTwice && conflict.answering.map(\.guest?.vmid) == [101, 102])
    }
}
