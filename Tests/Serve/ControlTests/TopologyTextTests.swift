import Inventory
import TerminalText
import Testing
import control_fixture

@testable import Control
@testable import ControlText

/// A host's network as people read it.
@Suite struct TopologyTextTests {
    private let answer = SampleTopology.answer

    @Test func bridgesCarryGuests() {
        let text = answer.text
        #expect(
            text == """
                pve1
                ├─ vmbr0 (VLAN aware) over bond0 (eno1, eno2)
                │  ├─ 101 web1 net0, 10.0.0.1, tagged 2-4094
                │  └─ VLAN 60
                │     └─ 102 db net0, not as configured
                ├─ vmbr1 over eno3.50 on eno3
                └─ vmbr9, which is not there
                   └─ 103 old net0, stopped, not as configured

                Not applied on the host:
                  pve1: see Network in Proxmox, then Apply Configuration or Revert

                Not as configured:
                  102 db net0: the configuration says VLAN 50, and it is in 60
                  103 old net0: pve1 has no bridge vmbr9

                  Stop and start a guest to connect it as configured, or change its network
                  device in Proxmox. A missing bridge has to be made on the host first.

                Addresses that several guests have:
                  10.0.0.1: 101 web1 net0 on pve1, 205 web net1 on pve2

                """, "\(text)")
    }

    @Test func linesFitTheTerminal() {
        TableLayout.$current.withValue(TableLayout(width: 24)) {
            let tree = answer.text.split(separator: "\n").prefix { !$0.hasPrefix("Not") }
            #expect(tree.allSatisfy { $0.count <= 24 })
            #expect(tree.contains("├─ vmbr0 (VLAN aware)"))
            #expect(tree.contains("│  │  over bond0 (eno1,"))
        }
    }

    /// A guest with a long name and many addresses is shown whole, on a host with 200 guests.
    @Test func longLinesGoOn() {
        let name = String(repeating: "frontend-", count: 6) + "1"
        let addresses = (1...3).map { "2001:db8:1234:5678:9abc:def0:1234:567\($0)" }
        let interfaces = (100..<300).map { vmid in
            TopologyAnswer.Interface(
                vmid: VMID(vmid, at: .lone), name: name, status: "running", key: "net0",
                bridge: "vmbr0",
                addresses: addresses, drift: "somewhere else")
        }
        let host = TopologyAnswer.Host(
            name: "pve1", isReported: true, links: [.init(name: "vmbr0", type: .bridge)],
            interfaces: interfaces)
        TableLayout.$current.withValue(TableLayout(width: 80)) {
            let text = TopologyAnswer(index: 1, hosts: [host]).text
            let tree = text.split(separator: "\n").prefix { !$0.hasPrefix("Not") }
            #expect(tree.allSatisfy { $0.count <= 80 })
            #expect(!text.contains("…"))
            #expect(tree.count { $0.hasSuffix("not as configured") } == 200)
        }
    }

    /// Bridges and links as SDN and administrators make them.
    @Test func whatAnUplinkLeadsToIsNamed() {
        let links: [TopologyAnswer.Link] = [
            .init(name: "eno1", type: .card), .init(name: "lan", type: .bridge),
            .init(name: "ln_vnet1", type: .other, master: "vnet1", below: "pr_vnet1"),
            .init(name: "macvlan0", type: .other, master: "lan", below: "eno1"),
            .init(name: "pr_vnet1", type: .other, master: "vmbr0v50", below: "ln_vnet1"),
            .init(name: "vmbr0", type: .bridge), .init(name: "vmbr0v50", type: .bridge),
            .init(name: "vnet1", type: .bridge),
        ]
        let host = TopologyAnswer.Host(name: "pve1", isReported: true, links: links)
        #expect(
            TopologyAnswer(index: 1, hosts: [host]).text == """
                pve1
                ├─ lan over macvlan0 on eno1
                ├─ vmbr0, no uplink
                └─ vnet1 over ln_vnet1 to vmbr0v50

                """)
    }

    @Test func aVLANWithoutAnUplinkIsMarked() {
        let interfaces = [(100, 30, true), (101, 40, false), (102, nil, false)].map {
            vmid, vlan, hasUplink in
            var interface = TopologyAnswer.Interface(
                vmid: VMID(UInt32(vmid), at: .lone), name: "g", status: "running", key: "net0",
                bridge: "vmbr0",
                vlan: vlan)
            interface.hasUplink = hasUplink
            return interface
        }
        let host = TopologyAnswer.Host(
            name: "pve1", isReported: true,
            links: [
                .init(name: "eno1", type: .card, master: "vmbr0"),
                .init(name: "vmbr0", type: .vlanBridge),
            ],
            interfaces: interfaces)
        let answer = TopologyAnswer(index: 1, hosts: [host])
        #expect(
            answer.text == """
                pve1
                └─ vmbr0 (VLAN aware) over eno1
                   ├─ 102 g net0, no uplink
                   ├─ VLAN 30
                   │  └─ 100 g net0
                   └─ VLAN 40, no uplink
                      └─ 101 g net0

                """)
        #expect(
            answer.keeping(perGroup: 0).hosts[0].groups?.map(\.hasUplink) == [false, true, false])
    }

    /// A vnet of a VLAN zone on a bridge that is not VLAN aware, and a guest with the same tag.
    @Test func aGraphHasTheEdgesThatFramesTake() {
        let links: [TopologyAnswer.Link] = [
            .init(name: "eno1", type: .card, master: "vmbr0"),
            .init(name: "eno1.50", type: .vlan, master: "vmbr0v50", below: "eno1"),
            .init(name: "ln_vnet1", type: .other, master: "vnet1", below: "pr_vnet1"),
            .init(name: "pr_vnet1", type: .other, master: "vmbr0v50", below: "ln_vnet1"),
            .init(name: "vmbr0", type: .bridge), .init(name: "vmbr0v50", type: .bridge),
            .init(name: "vnet1", type: .bridge),
        ]
        let tagged = TopologyAnswer.Interface(
            vmid: 100, status: "running", key: "net0", bridge: "vmbr0", vlan: 50,
            path: ["tap100i0", "vmbr0v50", "eno1.50", "eno1"])
        let host = TopologyAnswer.Host(
            name: "h", isReported: true, links: links, interfaces: [tagged])
        let edges = TopologyAnswer(index: 1, hosts: [host]).graph.matches(
            of: /"h ([^"]+)" -- "h ([^"]+)"/)
        #expect(
            edges.map { "\($0.1) \($0.2)" } == [
                "vmbr0 eno1", "vmbr0v50 eno1.50", "eno1 eno1.50", "vnet1 ln_vnet1",
                "vmbr0v50 pr_vnet1",
                "ln_vnet1 pr_vnet1", "guest 100 vmbr0v50",
            ])
    }

    /// A tenant may choose a guest's name.
    @Test func namesAreQuotedInAGraph() {
        let host = TopologyAnswer.Host(
            name: "pve1", isReported: true, links: [.init(name: "vmbr0", type: .bridge)],
            interfaces: [
                .init(
                    vmid: 100, name: "a\"; b\\\n", status: "running", key: "net0", bridge: "vmbr0",
                    vlan: 5)
            ])
        let graph = TopologyAnswer(index: 1, hosts: [host]).graph
        #expect(graph.contains(#"label="100 a\"; b\\\\n""#), "\(graph)")
        #expect(graph.contains(#""pve1 guest 100" -- "pve1 vmbr0" [label="net0, VLAN 5"];"#))
    }
}
