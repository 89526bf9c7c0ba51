package import ClusterState

/// How many hosts have a certain secret of the cluster.
package struct SecretHolders: Sendable {
    /// How many hosts have a copy of the secret.
    package let holders: Int
    /// How many hosts should have the secret: all members but witnesses.
    package let members: Int

    /// Counts the holders of the secret with number `id`, or of the latest if that is `nil`.
    package init(_ state: borrowing ReplicatedState, id: UInt64? = nil) {
        // Copied first: a borrowed value's members crash the optimising compiler (Swift 6.3.1).
        let list = state.memberList
        let secrets = state.secrets
        let secret = id.map { id in secrets.first { $0.id == id } } ?? secrets.last
        let copies = secret?.copies ?? [:]
        let full = list.filter { $0.kind == .full && $0.successor == nil }
        members = full.count
        holders = full.count { copies[$0.node] != nil }
    }

    /// Whether every full member has the secret.
    package var isEverywhere: Bool { holders == members }
    /// Whether more than half of the full members have the secret, so one of any majority does.
    package var isSafe: Bool { members == 0 || holders > members / 2 }
}
