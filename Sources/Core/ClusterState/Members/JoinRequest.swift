package import Inventory

/// A node's request to become a member of the cluster.
package struct JoinRequest: Hashable, Sendable {
    package let node: NodeID
    package internal(set) var host: HostID
    /// Whether it would be a full member or a witness.
    package let kind: Member.Kind
    /// Where it is reached, "host:port" each.
    package let addresses: [String]
    /// The version of its program.
    package let version: String
    /// The highest level of derivation that its program can follow.
    package let level: UInt32

    package init(
        node: NodeID, name: String, site: SiteID = .lone, kind: Member.Kind = .full,
        addresses: [String] = [],
        version: String = "", level: UInt32 = Level.v080
    ) {
        self.node = node
        host = HostID(name.cut(toOctets: Member.textLimitOctets), at: site)
        self.kind = kind
        self.addresses = Member.truncated(addresses)
        self.version = version.cut(toOctets: Member.textLimitOctets)
        self.level = level
    }

    /// Its host as people write it.
    package var name: String { host.description }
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
