import ClusterMessages
import Inventory

extension Attachment {
    init(_ message: MessageAttachment) throws(ClusterStateError) {
        let trunks = try [ClosedRange<UInt16>](message.trunks, field: "attachment.trunks")
        self.init(
            bridge: message.hasBridge ? message.bridge : nil, vlan: VLANID(Int(message.vlan)),
            trunks: trunks, uplinks: message.uplinks, path: message.path,
            doubt: message.hasDoubt ? message.doubt : nil, tag: VLANID(Int(message.tag)))
        if message.hasLinkLosingReplies { linkLosingReplies = message.linkLosingReplies }
    }

    var message: MessageAttachment {
        var message = MessageAttachment()
        if let bridge { message.bridge = bridge }
        message.vlan = UInt32(vlan?.number ?? 0)
        message.trunks = trunks.messages
        message.uplinks = uplinks
        message.path = path
        if let doubt { message.doubt = doubt }
        message.tag = UInt32(tag?.number ?? 0)
        if let linkLosingReplies { message.linkLosingReplies = linkLosingReplies }
        return message
    }
}

extension [ClosedRange<UInt16>] {
    fileprivate init(_ messages: [MessageAttachment.Range], field: String) throws(ClusterStateError)
    {
        self = []
        for range in messages {
            guard let first = UInt16(exactly: range.first), let last = UInt16(exactly: range.last),
                first <= last
            else { throw .invalidValue(field: field) }
            append(first...last)
        }
    }

    fileprivate var messages: [MessageAttachment.Range] {
        map { range in
            var message = MessageAttachment.Range()
            message.first = UInt32(range.lowerBound)
            message.last = UInt32(range.upperBound)
            return message
        }
    }
}

extension HostLinks {
    init(_ message: MessageHostLinks) throws(ClusterStateError) {
        let links = try message.links.map(HostLink.init)
        self.init(
            node: message.node, links: links, hasPendingChanges: message.hasPendingChanges_p)
        routers = try FieldReading.addresses(message.routers, "host_links.routers")
        furtherAddresses = try FieldReading.addresses(
            message.furtherAddresses, "host_links.further_addresses")
        hearing = try FieldReading.require(Hearing(rawValue: message.hearing), "host_links.hearing")
        for prefix in message.prefixes {
            let link = LinkPrefix.Link(bridge: prefix.bridge, vlan: VLANID(Int(prefix.vlan)))
            prefixes[link, default: []].append(try LinkPrefix(prefix))
        }
    }

    var message: MessageHostLinks {
        var message = MessageHostLinks()
        message.node = node
        message.hearing = hearing.rawValue
        message.links = links.map(\.message)
        message.hasPendingChanges_p = hasPendingChanges
        message.routers = routers.map(\.description)
        message.furtherAddresses = furtherAddresses.map(\.description)
        message.prefixes = prefixes.sorted { $0.key < $1.key }.flatMap { link, prefixes in
            prefixes.map { $0.message(on: link) }
        }
        return message
    }
}

extension LinkPrefix {
    fileprivate init(_ message: MessageLinkPrefix) throws(ClusterStateError) {
        let status: Status = try FieldReading.enumCase(message.status, "link_prefix.status")
        self.init(
            try FieldReading.network(message.prefix, "link_prefix.prefix"),
            router: try FieldReading.address(message.router, "link_prefix.router"), status: status)
        validSeconds = message.hasValidSeconds ? message.validSeconds : nil
    }

    fileprivate func message(on link: Link) -> MessageLinkPrefix {
        var message = MessageLinkPrefix()
        message.bridge = link.bridge
        message.vlan = UInt32(link.vlan?.number ?? 0)
        message.prefix = prefix.description
        message.router = router.description
        message.status = UInt32(status.rawValue)
        if let validSeconds { message.validSeconds = validSeconds }
        return message
    }
}

extension HostLink {
    fileprivate init(_ message: MessageHostLinks.Link) throws(ClusterStateError) {
        let kind: Kind
        switch message.kind {
        case .card: kind = .nic
        case .bridge: kind = .bridge(hasVLANs: false)
        case .vlanBridge: kind = .bridge(hasVLANs: true)
        case .bond: kind = .bond
        case .vlan:
            kind = .vlan(try FieldReading.require(VLANID(Int(message.number)), "host_links.number"))
        case .vxlan: kind = .vxlan(network: message.number)
        case .other: kind = .other
        case .unspecified, .UNRECOGNIZED: throw .invalidValue(field: "host_links.kind")
        }
        self.init(
            name: message.name, kind: kind, master: message.hasMaster ? message.master : nil,
            below: message.hasBelow ? message.below : nil)
        vlans = try .init(message.vlans, field: "host_links.vlans")
        if message.hasForwarding { forwarding = try LinkForwarding(message.forwarding) }
        for text in message.addresses {
            addresses.append(try FieldReading.interfaceAddress(text, "host_links.addresses"))
        }
    }

    fileprivate var message: MessageHostLinks.Link {
        var message = MessageHostLinks.Link()
        message.name = name
        switch kind {
        case .nic: message.kind = .card
        case .bridge(let hasVLANs): message.kind = hasVLANs ? .vlanBridge : .bridge
        case .bond: message.kind = .bond
        case .vlan(let id):
            message.kind = .vlan
            message.number = UInt32(id.number)
        case .vxlan(let network):
            message.kind = .vxlan
            message.number = network
        case .other: message.kind = .other
        }
        if let master { message.master = master }
        if let below { message.below = below }
        message.addresses = addresses.map(\.description)
        message.vlans = vlans.messages
        if let forwarding { message.forwarding = forwarding.message }
        return message
    }
}

extension LinkForwarding {
    fileprivate init(_ message: MessageHostLinks.Forwarding) throws(ClusterStateError) {
        self.init()
        role = try FieldReading.enumCase(message.role, "forwarding.role")
        isService = message.isService
        if message.hasVlans { vlans = try PortVLANs(message.vlans) }
        if message.hasSwitchVlans { switchVLANs = try PortVLANs(message.switchVlans) }
    }

    fileprivate var message: MessageHostLinks.Forwarding {
        var message = MessageHostLinks.Forwarding()
        message.role = UInt32(role.rawValue)
        message.isService = isService
        if let vlans { message.vlans = vlans.message }
        if let switchVLANs { message.switchVlans = switchVLANs.message }
        return message
    }
}

extension PortVLANs {
    fileprivate init(_ message: MessageHostLinks.PortVLANs) throws(ClusterStateError) {
        let runs = try message.runs.map { run throws(ClusterStateError) in
            guard let first = UInt16(exactly: run.first), let last = UInt16(exactly: run.last),
                first <= last
            else { throw .invalidValue(field: "port_vlans.runs") }
            return Run(ids: first...last, isUntagged: run.isUntagged)
        }
        let native = try FieldReading.require(UInt16(exactly: message.native), "port_vlans.native")
        self.init(native: message.hasNative ? native : nil, runs: runs, isTunnel: message.isTunnel)
    }

    fileprivate var message: MessageHostLinks.PortVLANs {
        var message = MessageHostLinks.PortVLANs()
        if let native { message.native = UInt32(native) }
        message.runs = runs.map { run in
            var message = MessageHostLinks.PortVLANs.Run()
            message.first = UInt32(run.ids.lowerBound)
            message.last = UInt32(run.ids.upperBound)
            message.isUntagged = run.isUntagged
            return message
        }
        message.isTunnel = isTunnel
        return message
    }
}

extension ReplicatedState {
    /// The links of hosts, for a snapshot.
    var linkRecords: [SnapshotRecord] {
        links.sorted { $0.key < $1.key }.map { host, links in
            var message = links.message
            message.site = host.site.name
            return .hostLinks(message)
        }
    }

    mutating func restore(_ message: MessageHostLinks) throws(ClusterStateError) {
        let site = try SiteID(field: message.site, "host_links.site")
        links[HostID(message.node, at: site)] = try HostLinks(message)
    }
}
