import Inventory

/// The bridges of Open vSwitch and their VLANs, which the kernel does not know, as read from its
/// database (ovs-vswitchd.conf.db(5)).
struct OpenVSwitch: Hashable {
    struct Bridge: Hashable {
        let name: String
        let ports: [Port]
    }

    struct Port: Hashable {
        let name: String
        /// The port's interfaces; several make a bond.
        let interfaces: [Interface]
        let vlans: PortVLANs
    }

    struct Interface: Hashable {
        let name: String
        /// "" or "system" for a link of the kernel; "internal", "patch"; "vxlan" and others.
        let type: String
        /// For a patch port, the name of the patch port at the other bridge.
        let peer: String?
    }

    private(set) var bridges: [Bridge] = []

    /// Reads the rows of the tables Bridge, Port and Interface, as `request` asks for them; `nil`
    /// for any other answer.
    init?(_ answer: JSONText) {
        guard case .list(let results)? = answer["result"], results.count == 3 else { return nil }
        let tables = results.map { Row.all(in: $0["rows"]) }
        let interfaces = tables[2].reduce(into: [:]) { interfaces, row in
            interfaces[row.id] = Interface(
                name: row.text("name"), type: row.text("type"),
                peer: row.option("peer", of: "options"))
        }
        let ports = tables[1].reduce(into: [:]) { ports, row in
            ports[row.id] = Port(
                name: row.text("name"),
                interfaces: row.values("interfaces").compactMap { interfaces[$0] },
                vlans: Self.vlans(of: row))
        }
        bridges = tables[0].map { row in
            Bridge(
                name: row.text("name"),
                ports: row.values("ports").compactMap { ports[$0] }.sorted { $0.name < $1.name })
        }.sorted { $0.name < $1.name }
    }

    /// The request whose answer `init` reads (RFC 7047 section 4.1.3).
    static let request = """
        {"id":0,"method":"transact","params":["Open_vSwitch",\
        {"op":"select","table":"Bridge","where":[],"columns":["_uuid","name","ports"]},\
        {"op":"select","table":"Port","where":[],\
        "columns":["_uuid","name","tag","trunks","vlan_mode","interfaces"]},\
        {"op":"select","table":"Interface","where":[],"columns":["_uuid","name","type","options"]}]}
        """

    /// A port's VLANs, from its `tag`, `trunks` and `vlan_mode`. VLAN 0 stands for untagged frames.
    private static func vlans(of port: Row) -> PortVLANs {
        let trunks = port.values("trunks").compactMap { UInt16($0) }.filter { $0 < 4095 }.sorted()
        let carried = trunks.isEmpty ? [1...4094] : ranges(of: trunks)
        let tagged = carried.map { PortVLANs.Run(ids: $0, isUntagged: false) }
        let mode = port.values("vlan_mode").first
        guard let tag = port.values("tag").first.flatMap({ UInt16($0) }), mode != "trunk" else {
            return PortVLANs(native: 0, runs: [.init(ids: 0...0, isUntagged: true)] + tagged)
        }
        let own = PortVLANs.Run(ids: tag...tag, isUntagged: mode != "native-tagged")
        let isTunnel = mode == "dot1q-tunnel"
        let isAccess = mode == nil || mode == "access" || isTunnel
        return PortVLANs(native: tag, runs: [own] + (isAccess ? [] : tagged), isTunnel: isTunnel)
    }

    private static func ranges(of sorted: [UInt16]) -> [ClosedRange<UInt16>] {
        sorted.reduce(into: []) { ranges, id in
            if let last = ranges.last, last.upperBound + 1 >= id {
                ranges[ranges.count - 1] = last.lowerBound...id
            } else {
                ranges.append(id...id)
            }
        }
    }
}

/// A row of a table (RFC 7047 section 5.1).
private struct Row {
    private let columns: JSONText

    static func all(in rows: JSONText?) -> [Row] {
        guard case .list(let rows)? = rows else { return [] }
        return rows.map { Row(columns: $0) }
    }

    var id: String { values("_uuid").first ?? "" }

    func text(_ column: String) -> String { columns[column]?.text ?? "" }

    /// The value of a key in a column that holds a map: `["map", [["peer", "patch1"]]]`.
    func option(_ name: String, of column: String) -> String? {
        guard case .list(let map)? = columns[column], case .list(let pairs)? = map.last else {
            return nil
        }
        for case .list(let pair) in pairs where pair.count == 2 && pair[0].text == name {
            return pair[1].text
        }
        return nil
    }

    /// The values of a column. A set of one value is written as that value, and a reference to a
    /// row as `["uuid", "..."]`.
    func values(_ column: String) -> [String] {
        guard case .list(let pair)? = columns[column], pair.count == 2 else {
            return [columns[column]?.text].compactMap(\.self)
        }
        guard case .list(let elements) = pair[1] else { return [pair[1].text].compactMap(\.self) }
        return elements.compactMap { element in
            guard case .list(let pair) = element else { return element.text }
            return pair.last?.text
        }
    }
}
