import Inventory

/// Counts names by their parents, which are few. It tells that a domain has none of the names below
/// it without a look at each name.
struct ParentCounts: Sendable {
    /// How many names are directly below each parent.
    private(set) var counts: [DomainName: Int] = [:]

    /// Counts a name if `change` is 1, and takes it off if it is -1.
    mutating func add(_ change: Int, for name: DomainName) {
        guard let parent = name.parent else { return }
        let count = counts[parent, default: 0] + change
        counts[parent] = count == 0 ? nil : count
    }

    /// Whether one of the names lies below a domain.
    func hasNames(below domain: DomainName) -> Bool {
        counts.keys.contains { $0.isAtOrBelow(domain) }
    }
}
