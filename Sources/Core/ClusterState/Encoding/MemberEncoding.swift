import ClusterMessages
import Inventory

extension NodeID {
    init(_ message: MessageNodeKey) {
        self.init(high: message.high, low: message.low)
    }

    var message: MessageNodeKey {
        var message = MessageNodeKey()
        message.high = high
        message.low = low
        return message
    }
}

extension Member {
    init(_ message: MessageMember) throws(ClusterStateError) {
        guard message.replica != 0 else { throw .invalidValue(field: "member.replica") }
        self.init(
            node: NodeID(message.node), replica: message.replica, name: message.name,
            site: try SiteID(field: message.site, "member.site"),
            kind: message.isWitness ? .witness : .full, addresses: message.addresses,
            version: message.version, level: message.level,
            joinedAtSeconds: message.joinedAtSeconds)
        isVoter = message.isVoter
        successor = message.hasSuccessor ? NodeID(message.successor) : nil
        lastProposalSeconds = message.heardSeconds
        guard [0, Self.sealingKeyOctets].contains(message.sealingKey.count) else {
            throw .invalidValue(field: "member.sealing_key")
        }
        sealingKey = Array(message.sealingKey)
        isUninstalled = message.isUninstalled
    }

    var message: MessageMember {
        var message = MessageMember()
        message.node = node.message
        message.replica = replica
        message.name = host.name
        message.site = host.site.name
        message.isWitness = kind == .witness
        message.addresses = addresses
        message.isVoter = isVoter
        message.version = version
        message.level = level
        message.joinedAtSeconds = joinedAtSeconds
        if let successor { message.successor = successor.message }
        message.heardSeconds = lastProposalSeconds
        message.sealingKey = FieldReading.bytes(sealingKey)
        message.isUninstalled = isUninstalled
        return message
    }
}

extension MemberReport {
    init(_ message: MessageReportMember) {
        self.init(
            node: NodeID(message.node), version: message.version, level: message.level,
            addresses: message.addresses, sealingKey: Array(message.sealingKey))
        name = message.name.isEmpty ? nil : message.name
        isUninstalled = message.isUninstalled
    }

    var message: MessageReportMember {
        var message = MessageReportMember()
        message.name = name ?? ""
        message.node = node.message
        message.version = version
        message.level = level
        message.addresses = addresses
        message.sealingKey = FieldReading.bytes(sealingKey)
        message.isUninstalled = isUninstalled
        return message
    }
}

extension JoinRequest {
    init(_ message: MessageJoinRequest) throws(ClusterStateError) {
        self.init(
            node: NodeID(message.node), name: message.name,
            site: try SiteID(field: message.site, "join_request.site"),
            kind: message.isWitness ? .witness : .full, addresses: message.addresses,
            version: message.version, level: message.level)
    }

    var message: MessageJoinRequest {
        var message = MessageJoinRequest()
        message.node = node.message
        message.name = host.name
        message.site = host.site.name
        message.isWitness = kind == .witness
        message.addresses = addresses
        message.version = version
        message.level = level
        return message
    }
}

extension PendingJoin {
    init(_ message: MessagePendingJoin) throws(ClusterStateError) {
        self.init(
            request: try JoinRequest(message.request), sinceSeconds: message.sinceSeconds,
            lastRequestSeconds: message.heardSeconds)
    }

    var message: MessagePendingJoin {
        var message = MessagePendingJoin()
        message.request = request.message
        message.sinceSeconds = sinceSeconds
        message.heardSeconds = lastRequestSeconds
        return message
    }
}

extension MembershipContext {
    /// Encodes the context as a `MembershipContext` message of cluster.proto.
    package func encoded() -> [UInt8] {
        var message = MessageMembershipContext()
        message.timeSeconds = timeSeconds
        if let member { message.member = member.message }
        if let replaced { message.replaced = replaced.message }
        if let author { message.author = author.message }
        return Wire.encode(message)
    }

    /// Decodes a `MembershipContext` message. A log entry without a context has no bytes, which
    /// yield an empty context.
    package init(decoding bytes: [UInt8]) throws(ClusterStateError) {
        let message: MessageMembershipContext = try Wire.decode(bytes, "a change of members")
        self.init(
            timeSeconds: message.timeSeconds,
            member: message.hasMember ? try Member(message.member) : nil,
            replaced: message.hasReplaced ? NodeID(message.replaced) : nil,
            author: message.hasAuthor ? CommandAuthor(message.author) : nil)
    }
}
