package import Inventory

/// Other people's names at a provider that lie in one of our zones.
package struct ForeignNames: Hashable, Sendable {
    /// How many names are kept as examples.
    private static let maximumExamples = 3

    package let count: Int
    /// The first names, sorted.
    package let examples: [DomainName]

    package init(_ names: Set<DomainName>) {
        count = names.count
        examples = Array(names.sorted().prefix(Self.maximumExamples))
    }
}
