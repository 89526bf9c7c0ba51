import Bridging
import Inventory
import Testing

/// The bridge and tag for a new guest in 10.0.5.0/24, from links as the cluster stores them.
/// Tests/Layouts/proposals.py has the usual ones of these on a real kernel.
@Suite struct ProposalTests {
    private static func bonded(_ kind: Link.Kind, tagged: [ClosedRange<UInt16>] = [2...4094])
        -> Layout
    {
        var host = Layout()
        host.add("vmbr0", kind, native: 1, tagged: tagged)
        host.add("bond0", .bond, on: "vmbr0", native: 1, tagged: tagged)
        host.add("eno1", on: "bond0")
        return host
    }

    private static func hostInVLAN(
        of below: String, under kind: Link.Kind, named node: String = "pve1"
    ) throws -> HostLinks {
        var host = bonded(kind)
        host.add("\(below).5", .vlan(id: 5), over: below)
        return try HostLinks(host.table, addressOn: "\(below).5", node: node)
    }

    @Test(arguments: ["bond0", "vmbr0"])
    func aTagThatCutsOffTheHostIsLeftOut(below: String) throws {
        let host = try Self.hostInVLAN(of: below, under: .plain)
        let fault = "cutsOffHost(at: \"\(below).5\") on pve1"
        #expect(NICProposal(likely: "vmbr0", 5, on: [host]).summary == "- -: \(fault)")
        let stated = NICProposal(likely: "vmbr0", 5, on: [host]) {
            ($0.statedBridges, $0.statedVLAN) = (["vmbr0"], VLANID(5))
        }
        #expect(stated.summary == "vmbr0 5: \(fault)")
        #expect(
            NICProposal(likely: "vmbr0", 6, on: [host]) { $0.prefix = nil }.summary == "vmbr0 6")
    }

    @Test func oneHostThatWouldBeCutOffIsEnough() throws {
        let hosts = [
            try Self.hostInVLAN(of: "vmbr0", under: .aware),
            try Self.hostInVLAN(of: "bond0", under: .plain, named: "pve2"),
        ]
        let proposal = NICProposal(likely: "vmbr0", 5, on: hosts) { $0.followsGuest = true }
        #expect(proposal.summary == "- -: cutsOffHost(at: \"bond0.5\") on pve2")
    }

    @Test func aPlaceThatWorksOnOneHostIsNotTradedForAnotherHosts() throws {
        var first = Self.bonded(.aware)
        first.add("vmbr1", .plain)
        var second = Self.bonded(.aware, tagged: [])
        second.add("vmbr1", .plain)
        second.add("eno2", on: "vmbr1")
        let hosts = [
            try HostLinks(first.table),
            try HostLinks(second.table, addressOn: "vmbr1", node: "pve2"),
        ]
        let proposal = NICProposal(likely: "vmbr0", 5, on: hosts) { $0.followsGuest = true }
        #expect(proposal.summary == "vmbr0 5: vlanNotCarried(5, by: \"bond0\") on pve2")
    }

    @Test func aVLANOfTheBondTakesTheReplies() throws {
        let host = try Self.hostInVLAN(of: "bond0", under: .aware)
        let proposal = NICProposal(likely: "vmbr0", 5, on: [host])
        #expect(proposal.summary == "vmbr0 5: repliesTaken(by: \"bond0.5\") on pve1")
        var layout = Self.bonded(.aware)
        layout.add("bond0.5", .vlan(id: 5), over: "bond0")
        layout.add("tap100i0", .tap, on: "vmbr0", native: 5)
        layout.add("tap101i0", .tap, on: "vmbr0", native: 6)
        #expect(
            try layout.place(of: "tap100i0")
                == "VLAN 5 on vmbr0 over bond0, replies lost at bond0.5")
        #expect(try layout.place(of: "tap101i0") == "VLAN 6 on vmbr0 over bond0")
    }

    @Test(arguments: [false, true])
    func theBridgesDefaultVLANNeedsItsTag(followsGuest: Bool) throws {
        var layout = Self.bonded(.aware)
        for link in ["vmbr0", "bond0"] { layout.setVLANs(of: link, native: 200, tagged: [2...199]) }
        let proposal = try NICProposal(
            likely: "vmbr0", on: [HostLinks(layout.table, addressOn: "vmbr0")]
        ) {
            $0.followsGuest = followsGuest
            $0.statedBridges = ["vmbr0"]
        }
        #expect(proposal.summary == "vmbr0 200")
    }

    @Test func aVLANThatStaysOnTheHostIsAFaultOnlyIfItsRouterIsOutside() throws {
        let host = try HostLinks(Self.bonded(.aware, tagged: [30...30]).table)
        #expect(NICProposal(likely: "vmbr0", 40, on: [host]).summary == "vmbr0 40")
        let routed = NICProposal(likely: "vmbr0", 40, on: [host]) { $0.hasOutsideRouter = true }
        #expect(routed.summary == "vmbr0 40: vlanNotCarried(40, by: \"bond0\") on pve1")
    }

    @Test func aBridgeWithoutPortsIsIsolatedOnPurpose() throws {
        var layout = Layout()
        layout.add("vmbr9", .plain)
        let host = try HostLinks(layout.table, addressOn: "vmbr9")
        #expect(
            NICProposal(likely: "vmbr9", on: [host]) { $0.hasOutsideRouter = true }.summary
                == "vmbr9 -")
    }

    @Test func whatProxmoxRefusesIsSaid() throws {
        var layout = Self.bonded(.plain)
        layout.add("vlan5", .vlan(id: 5), over: "bond0")
        layout.add("vmbr1", .plain)
        layout.add("enx001122334455", on: "vmbr1")
        layout.add("vmbr9", .plain)
        let host = try HostLinks(layout.table)
        let found = ["vmbr0", "vmbr1", "vmbr9"].map {
            NICProposal(likely: $0, 5, on: [host]).summary
        }
        #expect(
            found == [
                "vmbr0 5: vlanLinkInUse(\"vlan5\") on pve1",
                "vmbr1 5: nameTooLong(\"enx001122334455.5\") on pve1",
                "vmbr9 5: noNICForTag on pve1",
            ])
    }

    @Test func aLinkThatIsNoBridgeIsNotProposed() throws {
        let host = try Self.hostInVLAN(of: "eno1", under: .plain)
        let proposal = NICProposal(likely: "bond0", 5, on: [host])
        #expect(proposal.bridge == nil)
        #expect(proposal.obstacle == .noBridge(link: "eno1.5", host: "pve1"))
        let stated = NICProposal(likely: "vmbr7", on: [host]) { $0.statedBridges = ["vmbr7"] }
        #expect(stated.bridge == "vmbr7" && stated.obstacle == .missingBridge("vmbr7"))
    }

    @Test func linksOfAnEarlierLevelChangeNothing() throws {
        var host = try Self.hostInVLAN(of: "bond0", under: .plain)
        for index in host.links.indices { host.links[index].forwarding = nil }
        #expect(NICProposal(likely: "vmbr0", 5, on: [host]).summary == "vmbr0 5")
    }
}

extension HostLinks {
    /// What a host reports of a table, with 10.0.5.2/24 on one link.
    init(_ table: LinkTable, addressOn name: String? = nil, node: String = "pve1") throws {
        self.init(node: node, links: table.hostLinks, hasPendingChanges: false)
        guard let name else { return }
        let index = try #require(links.firstIndex { $0.name == name })
        links[index].addresses = [try #require(InterfaceAddress("10.0.5.2/24"))]
    }
}

extension NICProposal {
    init(
        likely bridge: String, _ tag: Int = 0, on hosts: [HostLinks],
        _ change: (inout Question) -> Void = { _ in }
    ) {
        var question = Question(likely: (bridge, VLANID(tag)))
        question.prefix = CIDR("10.0.5.0/24")
        question.hosts = hosts
        question.hasAllHosts = true
        change(&question)
        self.init(question)
    }

    /// The bridge and the tag, then the fault with its hosts.
    var summary: String {
        let place = "\(bridge ?? "-") \(tag.map { "\($0)" } ?? "-")"
        guard let obstacle else { return place }
        guard case .fault(let fault, _, let hosts) = obstacle else {
            return "\(place): \(obstacle)"
        }
        return "\(place): \(fault) on \(hosts.joined(separator: ", "))"
    }
}
