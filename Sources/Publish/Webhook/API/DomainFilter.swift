import Inventory
import JSON

/// The names that a provider accepts, from the answer to `GET /`. An empty filter accepts all.
struct DomainFilter: Hashable, Sendable {
    /// One domain in the filter's include or exclude list.
    private struct Rule: Hashable {
        let domain: DomainName
        /// Only names below the domain match, since it was written with a dot in front.
        let isBelowOnly: Bool

        func matches(_ name: DomainName) -> Bool {
            name.isAtOrBelow(domain) && !(isBelowOnly && name == domain)
        }
    }

    private var included: [Rule] = []
    private var excluded: [Rule] = []

    /// A filter with more domains is ignored, so that every name passes.
    private static let maximumRules = 10_000

    /// Parses the include and exclude lists. Go's regular expressions and non-ASCII names are left
    /// to the provider: what it does not accept is found out after it was written.
    init(_ document: JSONValue) {
        let lists = ["include", "exclude"].map { document[$0]?.elements ?? [] }
        guard lists.joined().count <= Self.maximumRules else { return }
        let rules = lists.map { $0.compactMap { $0.text.flatMap(Self.rule) } }
        // The name may lie in a domain that we cannot read, so such a list is ignored.
        if rules[0].count == lists[0].count { included = rules[0] }
        excluded = rules[1]
    }

    private static func rule(_ text: String) -> Rule? {
        let isBelowOnly = text.hasPrefix(".")
        guard text.utf8.allSatisfy({ $0 < 0x80 }),
            let domain = DomainName(isBelowOnly ? text.dropFirst() : text[...])
        else { return nil }
        return Rule(domain: domain, isBelowOnly: isBelowOnly)
    }

    func accepts(_ name: DomainName) -> Bool {
        (included.isEmpty || included.contains { $0.matches(name) })
            && !excluded.contains { $0.matches(name) }
    }

    /// The provider accepts at least one name at or below this one.
    func acceptsAny(of zone: DomainName) -> Bool {
        accepts(zone) || included.contains { $0.domain.isAtOrBelow(zone) && accepts($0.domain) }
            || included.contains { $0.isBelowOnly && $0.domain == zone }
    }
}
