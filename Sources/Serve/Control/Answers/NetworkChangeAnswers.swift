/// The answer to adding, changing or removing a network.
package struct NetworkChangeAnswer: EditResponse, Codable, Hashable {
    /// What became of the network.
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        case added, changed, removed, unchanged
        /// Published names would go, so that the change waits for approval.
        case held
    }

    /// The log index of the state that this answer describes.
    package let index: UInt64
    /// With `held`, published names would go, and the change waits for approval. In a dry run, what
    /// the outcome would be.
    package let outcome: Outcome
    /// The network's name; its prefix if it has none.
    package let name: String
    /// Its addresses.
    package let prefix: String
    /// The network as it is now; missing if it was removed, or if the change waits.
    package var network: NetworkSummary?
    /// How many guests have a name for an address in it.
    package var namedGuests = 0
    /// The names that would go; missing unless the change waits.
    package var held: HeldSettings?
    package var edit: EditReport?

    package init(index: UInt64, outcome: Outcome, name: String, prefix: String) {
        self.index = index
        self.outcome = outcome
        self.name = name
        self.prefix = prefix
    }
}
