/// Identifies an entry at a provider, such as a record set, an address or a VM.
package protocol EntryKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// Groups the entries that may conflict with each other: for record sets, the owner name.
    associatedtype Place: Hashable, Comparable, Sendable

    /// The group within which this entry may conflict with others, such as its owner name.
    var place: Place { get }

    /// The two cannot exist at the same time, such as a CNAME and an A set at one name. Holds both
    /// ways, and only within one place.
    func excludes(_ other: Self) -> Bool

    /// Whether the entry marks its name as written by a DHCP server, as a DHCID record does.
    var marksLease: Bool { get }
}

extension EntryKey {
    package var marksLease: Bool { false }
}

/// Who owns an entry at a provider, judged only by the ownership mark that pipam stores with it.
package enum Ownership: Hashable, Sendable {
    /// The entry has no mark: a person or another program made it.
    case unmarked
    /// The entry has our mark; `isIntact` if its content is still what we wrote with the mark.
    case ours(isIntact: Bool)
    /// The entry has the mark of another cluster, with the name in that mark.
    case another(String)
}

/// An entry as it is at a provider.
package struct FoundEntry<Content: Hashable & Sendable>: Hashable, Sendable {
    /// The entry's content; `nil` if it is something that pipam never writes.
    package let content: Content?
    package let ownership: Ownership
    /// The entry's display name at the provider; `nil` if the key's description serves.
    package let label: String?

    package init(_ content: Content?, _ ownership: Ownership, label: String? = nil) {
        self.content = content
        self.ownership = ownership
        self.label = label
    }
}
