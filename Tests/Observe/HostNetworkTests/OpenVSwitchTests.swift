import Bridging
import Inventory
import Testing

@testable import HostNetwork

/// Guests on bridges of Open vSwitch.
@Suite struct OpenVSwitchTests {
    /// An answer of ovsdb-server 3.1, with shorter numbers: a bond, a guest in VLAN 5 and one
    /// behind a firewall bridge, one with VLANs of its own, and the host's own port.
    private static let answer = """
        {"id":0,"error":null,"result":[{"rows":[
        {"_uuid":["uuid","b"],"name":"vmbr0","ports":["set",[["uuid","1"],["uuid","2"],
        ["uuid","3"],["uuid","4"],["uuid","5"],["uuid","6"]]]}]},{"rows":[
        {"_uuid":["uuid","1"],"name":"vmbr0","tag":["set",[]],"trunks":["set",[]],
        "vlan_mode":["set",[]],"interfaces":["uuid","11"]},
        {"_uuid":["uuid","2"],"name":"bond0","tag":["set",[]],"trunks":["set",[]],
        "vlan_mode":["set",[]],"interfaces":["set",[["uuid","21"],["uuid","22"]]]},
        {"_uuid":["uuid","3"],"name":"tap100i0","tag":5,"trunks":["set",[]],
        "vlan_mode":["set",[]],"interfaces":["uuid","31"]},
        {"_uuid":["uuid","4"],"name":"fwln101o0","tag":7,"trunks":["set",[]],
        "vlan_mode":["set",[]],"interfaces":["uuid","41"]},
        {"_uuid":["uuid","5"],"name":"veth200i0","tag":["set",[]],"trunks":["set",[10,11,30]],
        "vlan_mode":"trunk","interfaces":["uuid","51"]},
        {"_uuid":["uuid","6"],"name":"vlan9","tag":9,"trunks":["set",[]],
        "vlan_mode":["set",[]],"interfaces":["uuid","61"]}]},{"rows":[
        {"_uuid":["uuid","11"],"name":"vmbr0","type":"internal"},
        {"_uuid":["uuid","21"],"name":"eno1","type":""},
        {"_uuid":["uuid","22"],"name":"eno2","type":""},
        {"_uuid":["uuid","31"],"name":"tap100i0","type":""},
        {"_uuid":["uuid","41"],"name":"fwln101o0","type":"internal"},
        {"_uuid":["uuid","51"],"name":"veth200i0","type":""},
        {"_uuid":["uuid","61"],"name":"vlan9","type":"internal"}]}]}
        """

    /// The links as the kernel lists them: one bridge for all, and no VLAN.
    private static func table() throws -> LinkTable {
        let openVSwitch = try #require(JSONText(Array(answer.utf8)).flatMap(OpenVSwitch.init))
        let own = Link.Kind.other("openvswitch")
        let links = [
            Link(index: 1, name: "ovs-system", kind: own), Link(index: 2, name: "vmbr0", kind: own),
            Link(index: 3, name: "eno1", master: 1), Link(index: 4, name: "eno2", master: 1),
            Link(index: 5, name: "tap100i0", kind: .tap, master: 1),
            Link(
                index: 6, name: "fwbr101i0", kind: .bridge(isFiltering: false, defaultVLAN: 1)),
            Link(index: 7, name: "tap101i0", kind: .tap, master: 6),
            Link(index: 8, name: "fwln101o0", kind: own, master: 6),
            Link(
                index: 9, name: "veth200i0", kind: .veth, master: 1, below: 2, namespaceBelow: 0),
            Link(index: 10, name: "vlan9", kind: own),
        ]
        let switched = OVSLinkTable(links, [:], openVSwitch)
        return LinkTable(switched.all, vlans: switched.vlans)
    }

    @Test func itsDatabaseReportsWhereFramesGo() throws {
        let table = try Self.table()
        let found = table.guestPorts.map { port in
            let place = FramePath.attachment(of: port, in: table)
            let vlan = place.vlan.map { "\($0)" } ?? "-"
            return "\(vlan) \(place.bridge ?? "-") \(place.path.joined(separator: ","))"
        }
        #expect(
            found == [
                "5 vmbr0 tap100i0,vmbr0,bond0",
                "7 vmbr0 tap101i0,fwbr101i0,fwln101o0,vmbr0,bond0",
                "- vmbr0 veth200i0,vmbr0,bond0",
            ])
        let trunk = FramePath.attachment(of: table.guestPorts[2], in: table)
        #expect(trunk.trunks == [10...11, 30...30] && trunk.doubt == nil)
    }

    @Test func itsLinksAreShownAsAnyOthers() throws {
        let found = try Self.table().hostLinks.map { "\($0.name) \($0.master ?? "-")" }
        #expect(found == ["bond0 vmbr0", "eno1 bond0", "eno2 bond0", "vlan9 -", "vmbr0 -"])
    }

    @Test func anInternalPortIsAVLANOnItsBridge() throws {
        let port = try #require(Self.table().hostLinks.first { $0.name == "vlan9" })
        #expect(port.kind == .vlan(try #require(VLANID(9))))
        #expect(port.below == "vmbr0" && port.master == nil)
    }

    @Test(arguments: [("vlan9", "vmbr0 9"), ("vmbr0", "vmbr0 -")])
    func aNewGuestJoinsTheHost(link: String, place: String) throws {
        let host = try HostLinks(Self.table(), addressOn: link)
        #expect(NICProposal(likely: "none", on: [host]).summary == place)
    }

    /// Proxmox's QinQ zones: frames from `sv_zone` get another tag around their own.
    @Test func aTunnelOfVLANsKeepsTheInnerOne() throws {
        let answer = """
            {"result":[{"rows":[{"_uuid":["uuid","b"],"name":"vmbr0",
            "ports":["set",[["uuid","1"],["uuid","2"]]]}]},{"rows":[
            {"_uuid":["uuid","1"],"name":"eno1","tag":["set",[]],"interfaces":["uuid","11"]},
            {"_uuid":["uuid","2"],"name":"sv_zone","tag":10,"vlan_mode":"dot1q-tunnel",
            "interfaces":["uuid","21"]}]},{"rows":[
            {"_uuid":["uuid","11"],"name":"eno1","type":""},
            {"_uuid":["uuid","21"],"name":"sv_zone","type":"internal"}]}]}
            """
        let openVSwitch = try #require(JSONText(Array(answer.utf8)).flatMap(OpenVSwitch.init))
        var host = Layout()
        host.add("ovs-system", .other("openvswitch"))
        host.add("eno1", on: "ovs-system")
        host.add("z_zone", .aware, native: 1, tagged: [2...4094])
        host.add("sv_zone", .other("openvswitch"), on: "z_zone", native: 1, tagged: [2...4094])
        host.add("vnet1", .plain)
        host.add("z_zone.100", .vlan(id: 100), on: "vnet1", over: "z_zone")
        host.add("tap100i0", .tap, on: "vnet1")
        host.openVSwitch = openVSwitch
        #expect(try host.place(of: "tap100i0") == "VLAN 100 on vnet1 over eno1")
        let stored = try HostLinks(host.table)
        #expect(stored["sv_zone"]?.below == "vmbr0")
        let tried = TracedHost(stored)?.attachment(at: NICPlace(bridge: "vnet1", tag: nil))
        #expect(tried?.uplinks == ["eno1"] && tried?.linkLosingReplies == nil)
    }

    @Test func aPatchJoinsTwoBridges() throws {
        let answer = """
            {"result":[{"rows":[
            {"_uuid":["uuid","a"],"name":"vmbr0","ports":["set",[["uuid","1"],["uuid","2"]]]},
            {"_uuid":["uuid","b"],"name":"vmbr1","ports":["set",[["uuid","3"],["uuid","4"]]]}]},
            {"rows":[{"_uuid":["uuid","1"],"name":"eno1","interfaces":["uuid","11"]},
            {"_uuid":["uuid","2"],"name":"to1","interfaces":["uuid","21"]},
            {"_uuid":["uuid","3"],"name":"to0","tag":30,"interfaces":["uuid","31"]},
            {"_uuid":["uuid","4"],"name":"tap100i0","tag":30,"interfaces":["uuid","41"]}]},
            {"rows":[{"_uuid":["uuid","11"],"name":"eno1","type":"","options":["map",[]]},
            {"_uuid":["uuid","21"],"name":"to1","type":"patch","options":["map",[["peer","to0"]]]},
            {"_uuid":["uuid","31"],"name":"to0","type":"patch","options":["map",[["peer","to1"]]]},
            {"_uuid":["uuid","41"],"name":"tap100i0","type":""}]}]}
            """
        let openVSwitch = try #require(JSONText(Array(answer.utf8)).flatMap(OpenVSwitch.init))
        var host = Layout()
        host.add("ovs-system", .other("openvswitch"))
        host.add("eno1", on: "ovs-system")
        host.add("tap100i0", .tap, on: "ovs-system")
        host.openVSwitch = openVSwitch
        #expect(try host.place(of: "tap100i0") == "VLAN 30 on vmbr1 over eno1")
    }

    @Test func halfAnAnswerIsNone() {
        let octets = Array(Self.answer.utf8)
        for end in octets.indices { #expect(JSONText(Array(octets[..<end])) == nil) }
        for text in ["{}", #"{"result":[]}"#, #"{"result":[{},{},{}]}"#, #"{"result":null}"#] {
            _ = JSONText(Array(text.utf8)).flatMap(OpenVSwitch.init)
        }
    }
}
