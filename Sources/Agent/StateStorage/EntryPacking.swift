import Inventory
package import Records

/// Divides many elements among log entries by size. A guest may take a few hundred octets, or a
/// hundred times as much with long notes.
package enum EntryPacking {
    /// The target size of one log entry, in bytes. Larger ones are possible
    /// (`StateStore.maximumOctets`), but they delay other entries.
    private static let octets = 512 << 10

    /// Splits elements, in order, into portions that fit one log entry each. An oversized element
    /// gets a portion of its own.
    ///
    /// - Parameter count: how many elements a portion may have.
    /// - Parameter size: an upper limit for the element's size in a command, in octets.
    package static func portions<Element>(
        of elements: some Collection<Element>, upTo count: Int = .max, size: (Element) -> Int
    ) -> [[Element]] {
        var portions: [[Element]] = []
        var rest = 0
        for element in elements {
            let size = size(element)
            if let last = portions.last, size <= rest, last.count < count {
                portions[portions.count - 1].append(element)
                rest -= size
            } else {
                portions.append([element])
                rest = Self.octets - size
            }
        }
        return portions
    }
}

extension RecordSetKey {
    /// An upper bound on the key's size in a command. Names are encoded as text, where an escaped
    /// byte takes four.
    package var commandOctets: Int { 32 + 4 * owner.wire.count }
}
