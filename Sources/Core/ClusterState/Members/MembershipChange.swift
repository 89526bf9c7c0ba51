/// What the log entry of a membership change carries besides the change itself.
package struct MembershipContext: Hashable, Sendable {
    /// When it was proposed, in seconds since 1970.
    package var timeSeconds: UInt64
    /// The new member; `nil` if a member is promoted or removed.
    package var member: Member?
    /// The node whose place and name the new member takes.
    package var replaced: NodeID?
    /// Who asked for it; `nil` for what agents do by themselves.
    package var author: CommandAuthor?

    package init(
        timeSeconds: UInt64, member: Member? = nil, replaced: NodeID? = nil,
        author: CommandAuthor? = nil
    ) {
        self.timeSeconds = timeSeconds
        self.member = member
        self.replaced = replaced
        self.author = author
    }
}

/// A committed change of the Raft configuration.
package struct MembershipChange: Hashable, Sendable {
    /// The context stored in the change's log entry.
    package let context: MembershipContext
    /// The Raft voters after the change.
    package let voters: [UInt64]
    /// The Raft learners after the change.
    package let learners: [UInt64]

    /// Decodes the context of the change's log entry. An entry without a context has no bytes.
    package init(
        context bytes: [UInt8], voters: [UInt64], learners: [UInt64]
    ) throws(ClusterStateError) {
        context = try MembershipContext(decoding: bytes)
        self.voters = voters.sorted()
        self.learners = learners.sorted()
    }
}

/// What happened to the members by a change of the configuration.
package struct MembershipEffect: Hashable, Sendable {
    /// The member that joined, if any.
    package internal(set) var added: Member?
    /// The members that left.
    package internal(set) var removed: [Member] = []
    /// Why the new node is no member. Its replica is in the configuration all the same, and has to
    /// be removed from it.
    package internal(set) var refusal: Refusal?
}
