/// The answer of `GET /v1/cluster/members`.
package struct ClusterMembersAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The members and the hosts that wait to join, sorted by name.
    package let members: [ClusterMember]

    package init(index: UInt64, time: UInt64, members: [ClusterMember] = []) {
        self.index = index
        self.time = time
        self.members = members
    }
}

/// A member of the cluster, or a host that is about to join.
package struct ClusterMember: Codable, Hashable, Sendable {
    /// The host's name.
    package let name: String
    /// The node's UUID in lower case.
    package let id: String
    /// Whether the member is a full member or a witness.
    package let kind: Kind
    /// Whether the member votes.
    package let isVoter: Bool
    /// The member's state.
    package let state: State
    /// Since when the member is down or waits to join, in seconds since 1970.
    package let since: UInt64?
    /// The addresses at which other members connect to it: "10.0.0.1:8553", "[2001:db8::1]:8553".
    package let addresses: [String]
    /// The version of its agent; empty if it has not reported one yet.
    package let version: String
    /// The highest level that its agent knows.
    package let level: UInt32
    /// The last log entry that the member is known to have; only the leader knows it.
    package let matchIndex: LogIndex?
    /// How many log entries the member lacks; only the leader knows it.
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
    /// - Name: MemberKind
    package enum Kind: String, Codable, Hashable, Sendable, CaseIterable {
        /// The member reads guests, answers DNS and may vote.
        case full
        /// The member votes and keeps the log, and does nothing else.
        case witness
    }

    /// Whether a member works.
    /// - Name: MemberState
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
