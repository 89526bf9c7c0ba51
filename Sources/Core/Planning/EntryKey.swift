/// Identifies an entry at a provider, such as a record set, an address or a VM.
package protocol EntryKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// What entries have in common that may exclude each other: for record sets, the owner's name.
    associatedtype Place: Hashable, Comparable, Sendable

    var place: Place { get }

    /// The two cannot exist at the same time, such as a CNAME and an A set at one name. Holds both
    /// ways, and only within one place.
    func excludes(_ other: Self) -> Bool

    /// A DHCP server puts this entry beside those that it writes for a lease.
    var marksLease: Bool { get }
}

extension EntryKey {
    package var marksLease: Bool { false }
}

/// Who owns an entry, as its mark at the provider says. Nothing else decides that.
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
