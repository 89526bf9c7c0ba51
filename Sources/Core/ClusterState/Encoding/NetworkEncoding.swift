import ClusterMessages
import Inventory

extension Network {
    init(_ message: MessageSettings.Subnet) throws(ClusterStateError) {
        let pool = try ClaimPool(message.pool)
        self.init(pool.subnet, in: pool.routingDomain)
        name = message.hasName ? message.name : nil
        summary = message.summary
        bridges = message.bridges
        zone = message.hasZone ? message.zone : nil
        vlan = VLANID(Int(message.vlan))
        gateways = try FieldReading.addresses(message.gateways, "subnet.gateways")
        nameServers = try FieldReading.addresses(message.nameServers, "subnet.name_servers")
        domain = message.hasDomain ? message.domain : nil
        group = message.hasGroup ? message.group : nil
        ranges = try AddressRange.list(message.ranges, "subnet.ranges")
        dhcpRanges = try AddressRange.list(message.dhcpRanges, "subnet.dhcp_ranges")
        reservedRanges = try AddressRange.list(message.excluded, "subnet.excluded")
    }

    var message: MessageSettings.Subnet {
        var message = MessageSettings.Subnet()
        message.pool = pool.message
        if let name { message.name = name }
        message.summary = summary
        message.bridges = bridges
        if let zone { message.zone = zone }
        message.vlan = UInt32(vlan?.number ?? 0)
        message.gateways = gateways.map(\.description)
        message.nameServers = nameServers.map(\.description)
        if let domain { message.domain = domain }
        if let group { message.group = group }
        message.ranges = ranges.map(\.message)
        message.dhcpRanges = dhcpRanges.map(\.message)
        message.excluded = reservedRanges.map(\.message)
        return message
    }
}

extension AddedNetwork {
    init(_ message: MessageAddedNetwork) throws(ClusterStateError) {
        self.init(try Network(message.network), names: message.isUnnamed ? .leftOut : .unspecified)
        if message.hasDomain {
            names = .inDomain(try FieldReading.name(message.domain, "added_network.domain"))
        }
        network.isAmendment = message.isAmendment
        isShared = message.isShared
        network.probes = message.hasProbes ? message.probes : nil
        if message.hasReplacedPrefix {
            replacedPrefix = try FieldReading.network(
                message.replacedPrefix, "added_network.replaced_prefix")
        }
    }

    var message: MessageAddedNetwork {
        var message = MessageAddedNetwork()
        message.network = network.message
        message.isUnnamed = names == .leftOut
        if case .inDomain(let domain) = names { message.domain = domain.description }
        message.isAmendment = network.isAmendment
        message.isShared = isShared
        if let probes = network.probes { message.probes = probes }
        if let replacedPrefix { message.replacedPrefix = replacedPrefix.description }
        return message
    }
}

extension NetworkChange {
    init(_ message: MessageChangeNetwork) throws(ClusterStateError) {
        self.init(
            from: message.hasFormer ? try AddedNetwork(message.former) : nil,
            to: message.hasNew ? try AddedNetwork(message.new) : nil)
    }

    var message: MessageChangeNetwork {
        var message = MessageChangeNetwork()
        if let former { message.former = former.message }
        if let new { message.new = new.message }
        return message
    }
}
