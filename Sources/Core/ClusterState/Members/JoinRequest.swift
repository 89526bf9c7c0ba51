import Inventory

/// A node's request to become a member of the cluster.
package struct JoinRequest: Hashable, Sendable {
    package let node: NodeID
    /// The name of its host.
    package let name: String
    /// Whether it would be a full member or a witness.
    package let kind: Member.Kind
    /// Where it is reached, "host:port" each.
    package let addresses: [String]
    /// The version of its program.
    package let version: String
    /// The highest level of derivation that its program can follow.
    package let level: UInt32

    package init(
        node: NodeID, name: String, kind: Member.Kind = .full, addresses: [String] = [],
        version: String = "", level: UInt32 = Level.v080
    ) {
        self.node = node
        self.name = name.cut(toOctets: Member.textLimitOctets)
        self.kind = kind
        self.addresses = Member.truncated(addresses)
        self.version = version.cut(toOctets: Member.textLimitOctets)
        self.level = level
    }
}

/// A node that may not join as long as another member has its name.
package struct PendingJoin: Hashable, Sendable {
    /// The node's request to join.
    package let request: JoinRequest
    /// When the node first asked to join, in seconds since 1970.
    package let sinceSeconds: UInt64
    /// When the node last asked to join, in seconds since 1970.
    package let lastRequestSeconds: UInt64
}
