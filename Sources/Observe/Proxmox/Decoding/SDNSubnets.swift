import Inventory
import JSON
import ProxmoxGuests

/// `/cluster/sdn/vnets/{vnet}/subnets`: the subnets of each vnet, as last read.
struct SDNSubnets {
    private var byVNet: [String: [SDNLayout.Subnet]] = [:]
    /// The last vnet reread, after which the next round-robin batch begins.
    private var last = ""

    /// How many known vnets are read again in one full collection.
    private static let roundVNets = 64

    /// The vnets to read now: all new ones, and the next of the others.
    mutating func due(in sdn: SDN) -> [String] {
        byVNet = byVNet.filter { sdn.vnets[$0.key] != nil }
        let known = byVNet.keys.sorted()
        let again = (known.filter { $0 > last } + known.filter { $0 <= last })
            .prefix(Self.roundVNets)
        last = again.last ?? ""
        let names = sdn.vnets.keys.filter(SDNLayout.isName).sorted().prefix(Network.limit)
        return names.filter { byVNet[$0] == nil } + again
    }

    /// Replaces the subnets of a vnet. If the answer is no list, returns false and changes nothing.
    mutating func read(_ data: JSONValue, of vnet: String) -> Bool {
        guard let items = data.elements else { return false }
        byVNet[vnet] = items.compactMap { item in
            let prefix =
                item["cidr"]?.text.flatMap { CIDR($0) }
                ?? item["subnet"]?.text.flatMap { CIDR(subnetID: $0) }
            guard let prefix else { return nil }
            let ranges = (item["dhcp-range"]?.elements ?? []).compactMap { range in
                range.text.flatMap { AddressRange(dhcpRange: $0) }
                    ?? AddressRange(
                        start: range["start-address"]?.text, end: range["end-address"]?.text)
            }
            return SDNLayout.Subnet(
                vnet: vnet, prefix: prefix,
                gateway: item["gateway"]?.text.flatMap { IPAddress($0) }, dhcpRanges: ranges)
        }
        return true
    }

    /// Builds the report of SDN vnets, subnets and IPAM entries from the API's answers.
    ///
    /// - Parameter seesAll: the token may see every zone and vnet. Proxmox leaves out the others.
    func report(_ sdn: SDN, seesAll: Bool) -> SDNReport {
        guard sdn.hasVNets, sdn.publishing != nil else { return SDNReport() }
        var vnets: [String: SDNLayout.VNet] = [:]
        for (name, vnet) in sdn.vnets {
            vnets[name] = SDNLayout.VNet(
                zone: vnet.zone, vlan: sdn.vlan(ofVNet: name),
                lacksDHCP: sdn.zonesWithoutDHCP.contains(vnet.zone))
        }
        let layout = SDNLayout(vnets: vnets, subnets: Array(byVNet.values.joined()))
        var report = SDNReport(layout: layout, entries: sdn.entries)
        report.isLayoutPartial = !seesAll || layout.vnets.keys.contains { byVNet[$0] == nil }
        report.listedZones = seesAll ? sdn.listedZones : []
        return report
    }
}
