/// The answer of `GET /v1/cluster/members`.
package struct ClusterMembersAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: UInt64
    /// The agent's clock, in seconds since 1970.
    package let time: UInt64
    /// Sorted by name, with the hosts that are about to join.
    package let members: [ClusterMember]

    package init(index: UInt64, time: UInt64, members: [ClusterMember] = []) {
        self.index = index
        self.time = time
        self.members = members
    }
}

/// A member of the cluster, or a host that is about to join.
package struct ClusterMember: Codable, Hashable, Sendable {
    package let name: String
    /// The node's UUID in lower case.
    package let id: String
    package let kind: Kind
    /// Whether it has a vote.
    package let isVoter: Bool
    package let state: State
    /// Since when it has this state, in seconds since 1970; missing if that is not known.
    package let since: UInt64?
    /// The addresses at which other members connect to it: "10.0.0.1:8553", "[2001:db8::1]:8553".
    package let addresses: [String]
    /// The version of its agent; empty if it has not reported one yet.
    package let version: String
    /// The highest level that its agent knows.
    package let level: UInt32
    /// The last entry of the log that it is known to have; missing unless the leader answers.
    package let matchIndex: UInt64?
    /// How many entries it lacks; missing unless the leader answers.
    package let lag: UInt64?

    package init(
        name: String, id: String, kind: Kind, isVoter: Bool, state: State, since: UInt64? = nil,
        addresses: [String] = [], version: String = "", level: UInt32, matchIndex: UInt64? = nil,
        lag: UInt64? = nil
    ) {
        self.name = name
        self.id = id
        self.kind = kind
        self.isVoter = isVoter
        self.state = state
        self.since = since
        self.addresses = addresses
        self.version = version
        self.level = level
        self.matchIndex = matchIndex
        self.lag = lag
    }
}

extension ClusterMember {
    /// Whether a member does all tasks or is only a witness.
    package enum Kind: String, Codable, Hashable, Sendable, CaseIterable {
        /// The member reads guests, answers DNS and may vote.
        case full
        /// The member votes and keeps the log, and does nothing else.
        case witness
    }

    /// Whether a member works.
    package enum State: String, Codable, Hashable, Sendable, CaseIterable {
        case leader
        case up
        case down
        /// The member is joining, or catches up.
        case joining
        /// The member has a member's name and waits for `POST /v1/cluster/replace`.
        case awaitingReplace = "awaiting_replace"
        /// The node that answers is not the leader, and cannot tell.
        case unknown
    }
}
