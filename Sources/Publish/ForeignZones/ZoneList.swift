package import Inventory
import Records

/// The zones that a provider is told to write to, and how to tell it others.
///
/// A remedy names the provider's own setting `zones`, never `dns.zones`: that one also decides
/// which zones pipam serves, and so which a resolver stops asking the provider for.
package struct ZoneList: Sendable {
    /// What another list must not change.
    package struct Bounds: Sendable {
        /// What the provider gets now, and would lose by a list of forward zones alone: reverse
        /// zones, and the zones that were written so far.
        let kept: Set<DomainName>
        /// Our zones that its present list keeps from it.
        let withheld: Set<DomainName>

        package init(kept: Set<DomainName> = [], withheld: Set<DomainName> = []) {
            self.kept = kept
            self.withheld = withheld
        }
    }

    private let provider: String
    /// The zones that forward names may go into.
    let forward: Set<DomainName>
    private let bounds: Bounds

    package init(of provider: String, forward: Set<DomainName>, bounds: Bounds = .init()) {
        self.provider = provider
        self.forward = forward
        self.bounds = bounds
    }

    /// Whether a zone of the server can be listed without publishing names that are withheld.
    func mayPropose(_ zone: DomainName) -> Bool {
        zone != .root && !bounds.withheld.contains { $0.isAtOrBelow(zone) }
    }

    /// The list with each forward zone replaced, and further ones: forward zones first, as text.
    func proposal(adding added: Set<DomainName>, replacing replacement: (DomainName) -> DomainName)
        -> [String]
    {
        let zones = added.union(
            forward.union(bounds.kept).map { $0.isReverse ? $0 : replacement($0) })
        let names = { (isReverse: Bool) in
            zones.filter { $0.isReverse == isReverse }.map(\.undotted).sorted()
        }
        return names(false) + names(true)
    }

    /// The remedy that makes these zones the provider's list.
    func remedy(listing zones: [String]) -> String {
        "set dns.\(provider).zones = [\(zones.map { "\"\($0)\"" }.joined(separator: ", "))]"
    }

    /// The remedy that adds a zone to the provider's list.
    func remedy(adding zone: DomainName) -> String {
        "run pipamctl provider add \(provider) --add-zone \(zone.undotted)"
    }

    /// The remedy for a list that `pipamctl provider add` proposes too.
    func remedy(proposing zones: [String]) -> String {
        "run pipamctl provider add \(provider), or \(remedy(listing: zones))"
    }
}
