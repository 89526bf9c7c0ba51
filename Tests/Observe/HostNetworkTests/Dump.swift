import Bridging
import Foundation
import Inventory
import Testing

@testable import HostNetwork

/// Lists recorded from a kernel 6.1 with the layout that Proxmox makes, statistics left out.
enum Dump {
    static func octets(_ name: String) throws -> [UInt8] {
        let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        return Array(try Data(contentsOf: folder.appendingPathComponent("Dumps/\(name).bin")))
    }
}

/// Answers with recorded lists.
final class RecordedKernel: NetlinkClient {
    let links: [UInt8]
    let vlans: [UInt8]

    init(links: [UInt8], vlans: [UInt8]) {
        self.links = links
        self.vlans = vlans
    }

    func list<Value>(
        _ request: NetlinkRequest, _ parse: (ArraySlice<UInt8>) -> Value?
    ) throws(HostNetworkError) -> [Value] {
        var answer = NetlinkResponse<Value>(request, sequence: 1)
        try answer.append(request == .links ? links[...] : vlans[...], parse)
        return answer.values
    }
}

/// The links of a host, as a test puts them together.
struct Layout {
    private var links: [Link] = []
    private var vlans: [Int32: PortVLANs] = [:]

    /// Open vSwitch's database, if it runs on the host.
    var openVSwitch: OpenVSwitch?

    var table: LinkTable {
        guard let openVSwitch else { return LinkTable(links, vlans: vlans) }
        let switched = OVSLinkTable(links, vlans, openVSwitch)
        return LinkTable(switched.all, vlans: switched.vlans)
    }

    private func index(_ name: String?) -> Int32 {
        links.first { $0.name == name }?.index ?? 0
    }

    mutating func add(
        _ name: String, _ kind: Link.Kind = .nic, isService: Bool = false,
        on master: String? = nil, over below: String? = nil, elsewhere namespace: Int32? = nil,
        native: UInt16? = nil, tagged: [ClosedRange<UInt16>] = []
    ) {
        let index = Int32(links.count + 1)
        links.append(
            Link(
                index: index, name: name, kind: kind, isService: isService,
                master: self.index(master),
                below: namespace == nil ? self.index(below) : 2, namespaceBelow: namespace))
        setVLANs(of: name, native: native, tagged: tagged)
    }

    mutating func setVLANs(
        of name: String, native: UInt16?, tagged: [ClosedRange<UInt16>] = []
    ) {
        guard native != nil || !tagged.isEmpty else { return }
        let own = native.map { [PortVLANs.Run(ids: $0...$0, isUntagged: true)] } ?? []
        vlans[index(name)] = PortVLANs(
            native: native, runs: own + tagged.map { .init(ids: $0, isUntagged: false) })
    }

    /// A pair of links that are each other's peer, each a port of a bridge.
    mutating func addPair(
        _ first: String, on firstBridge: String, _ second: String, on secondBridge: String,
        native: UInt16? = nil, tagged: [ClosedRange<UInt16>] = []
    ) {
        let next = Int32(links.count + 1)
        add(first, .veth, on: firstBridge)
        links[links.count - 1] = Link(
            index: next, name: first, kind: .veth, master: index(firstBridge), below: next + 1)
        add(second, .veth, on: secondBridge, over: first, native: native, tagged: tagged)
    }

    /// The place of a guest's port, such as "VLAN 5 on vmbr0 over bond0".
    func place(of name: String) throws -> String {
        let table = table
        let port = try #require(table.guestPorts.first { table[$0.index]?.name == name })
        let found = FramePath.attachment(of: port, in: table)
        let vlan = found.doubt == nil ? found.vlan.map { "VLAN \($0)" } ?? "untagged" : "unknown"
        let uplinks =
            found.uplinks.joined(separator: " and ")
            + (found.linkLosingReplies.map { ", replies lost at \($0)" } ?? "")
        return "\(vlan) on \(found.bridge ?? "nothing")"
            + (uplinks.isEmpty ? "" : " over \(uplinks)")
    }
}

extension Link.Kind {
    static let aware = Link.Kind.bridge(isFiltering: true, defaultVLAN: 1)
    static let plain = Link.Kind.bridge(isFiltering: false, defaultVLAN: 1)
}
