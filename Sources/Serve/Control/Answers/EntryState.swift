/// The state of an entry at one provider.
package struct EntryState: Codable, Hashable, Sendable {
    /// The provider's name.
    package let provider: String
    /// The state of the entry.
    package let state: State
    /// The reason, unless the state alone explains it.
    package let reason: String?

    package init(provider: String, state: State, reason: String? = nil) {
        self.provider = provider
        self.state = state
        self.reason = reason
    }
}

extension EntryState {
    /// The states that an entry may have.
    /// - Name: EntryStateName
    package enum State: String, Codable, Hashable, Sendable, CaseIterable {
        /// The entry is as it should be.
        case inStep = "in_step"
        /// The entry is about to be written.
        case behind
        /// The entry's zone waits for its first approval.
        case awaitingApproval = "awaiting_approval"
        /// The brake holds the change.
        case held
        /// An entry that is not pipam's is in the way.
        case conflict
        /// The provider does not answer, or refuses.
        case failing
        /// Publishing is paused.
        case paused
        /// The provider has no zone for the entry.
        case homeless
    }
}
