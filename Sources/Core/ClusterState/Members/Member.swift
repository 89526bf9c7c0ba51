package import Inventory

/// One node of the cluster, as all of them know it.
package struct Member: Hashable, Sendable {
    /// What a member does.
    package enum Kind: String, Hashable, Sendable {
        /// Reads guests, serves DNS and votes.
        case full
        /// Only votes and stores the log.
        case witness
    }

    package let node: NodeID
    /// The member's ID in the Raft configuration; never 0, never reused.
    package let replica: UInt64
    /// Its host; on Proxmox VE that has the node's name, which guests are reported with.
    package internal(set) var host: HostID
    package let kind: Kind
    /// Where the others reach it, "host:port" each; at most 16.
    package internal(set) var addresses: [String]
    /// Whether the member is a Raft voter rather than a learner.
    package internal(set) var isVoter = false
    /// The version of its program.
    package internal(set) var version: String
    /// The highest level of derivation that its program can follow.
    package internal(set) var level: UInt32
    /// When it joined, in seconds since 1970.
    package internal(set) var joinedAtSeconds: UInt64
    /// The node that took its place: this member may propose nothing more and is about to be
    /// removed.
    package internal(set) var successor: NodeID?
    /// The time of its last proposal by its own clock; 0 before the first.
    package internal(set) var lastProposalSeconds: UInt64 = 0
    /// The public key that secrets are encrypted with for it: 32 octets (RFC 7748). Empty for a
    /// witness, and until the member has reported one.
    package internal(set) var sealingKey: [UInt8] = []
    /// Its package was removed, and its agent has not run since.
    package internal(set) var isUninstalled = false

    /// The longest name, version and address; the rest of a longer one is cut off.
    package static let textLimitOctets = 253
    /// How many addresses a member may have; further ones are left out.
    package static let addressLimit = 16
    /// The length of `sealingKey`; any other counts as none.
    package static let sealingKeyOctets = 32

    /// Creates a member, which is a learner until the Raft configuration makes it a voter.
    package init(
        node: NodeID, replica: UInt64, name: String, site: SiteID = .lone, kind: Kind = .full,
        addresses: [String] = [],
        version: String = "", level: UInt32 = Level.v080, joinedAtSeconds: UInt64 = 0
    ) {
        self.node = node
        self.replica = replica
        host = HostID(name.cut(toOctets: Self.textLimitOctets), at: site)
        self.kind = kind
        self.addresses = Self.truncated(addresses)
        self.version = version.cut(toOctets: Self.textLimitOctets)
        self.level = level
        self.joinedAtSeconds = joinedAtSeconds
    }

    /// Its host as people write it: "pve2", or "lab:pve2" if there are several sites.
    package var name: String { host.description }

    /// Truncates a member's addresses to the limits on their number and length.
    static func truncated(_ addresses: [String]) -> [String] {
        addresses.prefix(addressLimit).map { $0.cut(toOctets: textLimitOctets) }
    }
}

/// What a member says of itself: when it starts, and when something about it changes.
package struct MemberReport: Hashable, Sendable {
    package let node: NodeID
    /// The version of its program.
    package let version: String
    /// The highest level of derivation that its program can follow.
    package let level: UInt32
    /// Where the others reach it, "host:port" each.
    package let addresses: [String]
    /// The public key that secrets are encrypted with for it; empty for none.
    package let sealingKey: [UInt8]
    /// Its package is being removed.
    package var isUninstalled = false
    /// The present name of its host; `nil` keeps the member's. From level 8 on.
    package var name: String?

    package init(
        node: NodeID, version: String, level: UInt32, addresses: [String],
        sealingKey: [UInt8] = []
    ) {
        self.node = node
        self.sealingKey = sealingKey.count == Member.sealingKeyOctets ? sealingKey : []
        self.version = version.cut(toOctets: Member.textLimitOctets)
        self.level = level
        self.addresses = Member.truncated(addresses)
    }
}
