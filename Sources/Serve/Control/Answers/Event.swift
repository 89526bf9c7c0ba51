package import Inventory

/// An event, one line of `GET /v1/events`.
package struct Event: Codable, Hashable, Sendable {
    /// Events are numbered from 1, starting anew with the agent; 0 until it is recorded.
    package let index: UInt64
    /// When it happened, in seconds since 1970.
    package let time: UInt64
    /// The kind of event.
    package let kind: Kind
    /// What happened, in one sentence.
    package let message: String
    /// What a person can do; missing when nothing needs to be done.
    package let remedy: String?
    /// The number of the guest that the event concerns.
    package let guest: UInt32?
    /// The guest's site; missing while there is only one.
    package let site: String?
    /// The provider that the event concerns.
    package let provider: String?
    /// The zone that the event concerns.
    package let zone: String?
    /// The code of the problem that began or ended.
    package let code: String?

    package init(
        index: UInt64 = 0, time: UInt64, kind: Kind, message: String, remedy: String? = nil,
        guest: VMID? = nil, provider: String? = nil, zone: String? = nil, code: String? = nil
    ) {
        self.index = index
        self.time = time
        self.kind = kind
        self.message = message
        self.remedy = remedy
        self.guest = guest?.number
        site = guest?.site.key
        self.provider = provider
        self.zone = zone
        self.code = code
    }
}

extension Event {
    /// The kinds of events.
    /// - Name: EventKind
    package enum Kind: String, Codable, Hashable, Sendable, CaseIterable {
        /// A command changed the replicated state.
        case command
        /// A plan was made.
        case plan
        /// An entry was written to a provider.
        case write
        /// A problem occurred, or was solved.
        case problem
    }
}
