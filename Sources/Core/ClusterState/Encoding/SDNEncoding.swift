import ClusterMessages
import Inventory
import SwiftProtobuf

extension SDNChange {
    init(_ message: MessageChangeSDN) throws(ClusterStateError) {
        self.init(
            layout: message.hasLayout ? try SDNLayout(message.layout) : nil,
            entries: try message.entries.map(SDNEntry.init(message:)),
            removed: try message.removed.map(SDNEntry.init(message:)))
    }

    var message: MessageChangeSDN {
        var message = MessageChangeSDN()
        if let layout { message.layout = layout.message }
        message.entries = entries.map(\.message)
        message.removed = removed.map(\.message)
        return message
    }
}

extension SDNLayout {
    fileprivate init(_ message: MessageChangeSDN.Layout) throws(ClusterStateError) {
        let vnets = message.vnets.map {
            ($0.name, VNet(zone: $0.zone, vlan: VLANID(Int($0.vlan)), lacksDHCP: $0.lacksDhcp))
        }
        var subnets: [Subnet] = []
        for subnet in message.subnets {
            subnets.append(
                Subnet(
                    vnet: subnet.vnet,
                    prefix: try FieldReading.network(subnet.prefix, "change_sdn.prefix"),
                    gateway: try FieldReading.addresses(subnet.gateways, "change_sdn.gateways")
                        .first,
                    dhcpRanges: try AddressRange.list(subnet.dhcpRanges, "change_sdn.dhcp_ranges")))
        }
        self.init(vnets: Dictionary(vnets) { $1 }, subnets: subnets)
        for placement in message.placements {
            routingDomains[placement.name] = try FieldReading.routingDomain(
                placement.routingDomain, "change_sdn.routing_domain")
        }
    }

    fileprivate var message: MessageChangeSDN.Layout {
        var message = MessageChangeSDN.Layout()
        message.vnets = vnets.sorted { $0.key < $1.key }.map { name, vnet in
            var message = MessageChangeSDN.VNet()
            message.name = name
            message.zone = vnet.zone
            message.vlan = UInt32(vnet.vlan?.number ?? 0)
            message.lacksDhcp = vnet.lacksDHCP
            return message
        }
        message.subnets = subnets.map { subnet in
            var message = MessageChangeSDN.Subnet()
            message.vnet = subnet.vnet
            message.prefix = subnet.prefix.description
            message.gateways = subnet.gateway.map { [$0.description] } ?? []
            message.dhcpRanges = subnet.dhcpRanges.map(\.message)
            return message
        }
        message.placements = routingDomains.sorted { $0.key < $1.key }.map { name, domain in
            .with {
                $0.name = name
                $0.routingDomain = domain.fieldText
            }
        }
        return message
    }
}

extension SDNEntry {
    fileprivate init(message: MessageChangeSDN.Entry) throws(ClusterStateError) {
        let entry = SDNEntry(
            try FieldReading.address(message.address, "change_sdn.address"), zone: message.zone,
            mac: message.mac == 0 ? nil : try FieldReading.mac(message.mac, "change_sdn.mac"),
            vmid: message.vmid, hostName: message.hostName)
        self = try FieldReading.require(entry, "change_sdn.zone")
    }

    fileprivate var message: MessageChangeSDN.Entry {
        var message = MessageChangeSDN.Entry()
        message.zone = key.zone
        message.address = key.address.description
        message.mac = mac?.bits ?? 0
        message.vmid = guestNumber ?? 0
        message.hostName = hostName ?? ""
        return message
    }
}
