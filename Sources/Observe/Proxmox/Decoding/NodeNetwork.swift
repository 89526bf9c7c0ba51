import Inventory
import JSON
import ProxmoxGuests

/// `/nodes/{node}/network`: a node's interfaces as configured. Without SDN.Audit or SDN.Use on a
/// bridge, Proxmox leaves it out.
struct NodeNetwork: Hashable {
    /// The configuration was changed and not applied: this is how the node will be, not how it is.
    let isStaged: Bool
    /// By bridge, the VLAN in which its untagged traffic leaves the node, if its port is a VLAN of
    /// a physical interface or bond (eno2.50). No entry if it leaves untagged.
    let uplinkVLANs: [String: VLANID]
    /// The addresses of the interfaces that have a default gateway, sorted.
    let gatewayAddresses: [IPAddress]
    /// All addresses, by the interface that has them.
    let addresses: [String: [IPAddress]]

    /// Reads the list, or the whole answer, which has `changes` beside the list if some are not
    /// applied. `nil` if there is no list.
    init?(_ answer: JSONValue) {
        guard let items = answer.elements ?? answer["data"]?.elements else { return nil }
        isStaged = answer["changes"]?.text?.isEmpty == false
        let interfaces = items.compactMap { item in
            item["iface"]?.text.map { (name: $0.cut(toOctets: Bounds.text), item: item) }
        }
        let vlans = Self.vlans(interfaces)
        var uplinks: [String: VLANID] = [:]
        var addresses: [String: [IPAddress]] = [:]
        var gateways: [IPAddress] = []
        for (name, item) in interfaces {
            let ports = (item["bridge_ports"] ?? item["ovs_ports"])?.text ?? ""
            // Ports in different VLANs join them, so no single VLAN is right.
            let ids = Set(ports.split(separator: " ").map { vlans[String($0)] ?? Self.suffix($0) })
            if ids.count == 1, let id = ids.first { uplinks[name] = id }
            for (key, gateway) in [("address", "gateway"), ("address6", "gateway6")] {
                guard let address = item[key]?.text.flatMap({ IPAddress($0) }) else { continue }
                addresses[name, default: []].append(address)
                if item[gateway] != nil { gateways.append(address) }
            }
        }
        uplinkVLANs = uplinks
        gatewayAddresses = gateways.sorted()
        self.addresses = addresses
    }

    private static func vlans(_ items: [(name: String, item: JSONValue)]) -> [String: VLANID] {
        var vlans: [String: VLANID] = [:]
        for (name, item) in items where item["type"]?.text == "vlan" {
            vlans[name] = item["vlan-id"]?.integer.flatMap { VLANID($0) } ?? suffix(name)
        }
        return vlans
    }

    /// The VLAN ID at the end of a name such as `eno2.50`. Such a port may have no entry of its
    /// own.
    private static func suffix(_ name: some StringProtocol) -> VLANID? {
        guard let dot = name.lastIndex(of: ".") else { return nil }
        return Int(name[name.index(after: dot)...]).flatMap { VLANID($0) }
    }
}
