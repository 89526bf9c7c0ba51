import Inventory
import ProxmoxGuests

/// The networks and the IPAM of Proxmox's SDN, as its files last had them. A file that is missing
/// or cannot be read changes nothing: Proxmox keeps both files when the last subnet is removed.
struct SDNFiles: Hashable {
    /// The vnets and subnets; `nil` before their file could be read, as are the entries.
    private(set) var layout: SDNLayout?
    private(set) var entries: [SDNEntry.Key: SDNEntry]?

    /// Parses the SDN files: `networks` is `sdn/.running-config`.
    /// - Parameter addresses: the IPAM's list.
    mutating func read(networks: [UInt8], addresses: [UInt8]) {
        layout = JSONText(networks).flatMap(Self.layout) ?? layout
        entries = JSONText(addresses).flatMap(Self.entries) ?? entries
    }

    private static func layout(_ text: JSONText) -> SDNLayout? {
        guard text.members != nil else { return nil }
        let vnets = (text["vnets"]?["ids"]?.members ?? [:]).compactMapValues { item in
            item["zone"]?.text.map { zone in
                let options = text["zones"]?["ids"]?[zone]
                let isTagged = options?["type"]?.text == "vlan"
                let tag = item["tag"]?.text.flatMap { Int($0) }
                return SDNLayout.VNet(
                    zone: zone, vlan: isTagged ? tag.flatMap { VLANID($0) } : nil,
                    lacksDHCP: options.map { $0["dhcp"]?.text?.isEmpty ?? true } ?? false)
            }
        }
        let items = (text["subnets"]?["ids"]?.members ?? [:]).sorted { $0.key < $1.key }
        return SDNLayout(vnets: vnets, subnets: items.compactMap { subnet($0.key, $0.value) })
    }

    private static func subnet(_ id: String, _ item: JSONText) -> SDNLayout.Subnet? {
        guard let vnet = item["vnet"]?.text, let prefix = CIDR(subnetID: id) else { return nil }
        var ranges = item["dhcp-range"].map { [$0] } ?? []
        if case .list(let elements)? = ranges.first { ranges = elements }
        return SDNLayout.Subnet(
            vnet: vnet, prefix: prefix, gateway: item["gateway"]?.text.flatMap { IPAddress($0) },
            dhcpRanges: ranges.compactMap { range in
                range.text.flatMap { AddressRange(dhcpRange: $0) }
                    ?? AddressRange(
                        start: range["start-address"]?.text, end: range["end-address"]?.text)
            })
    }

    private static func entries(_ text: JSONText) -> [SDNEntry.Key: SDNEntry]? {
        guard text.members != nil else { return nil }
        var entries: [SDNEntry] = []
        for (zone, networks) in text["zones"]?.members ?? [:] {
            for (_, item) in (networks["subnets"]?.members ?? [:]).sorted(by: { $0.key < $1.key }) {
                entries += (item["ips"]?.members ?? [:]).compactMap { address, holder in
                    SDNEntry(ip: address, zone: zone) { key in
                        holder[key]?.text.flatMap { $0 == "null" ? nil : $0 }
                    }
                }
            }
        }
        return SDNEntry.keyed(entries)
    }
}
