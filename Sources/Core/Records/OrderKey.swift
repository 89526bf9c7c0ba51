package import Inventory

/// A name as octets whose plain order is the canonical order of names (RFC 4034 section 6.1):
/// labels from the last to the first, each closed by a zero. An ancestor's key is a prefix of its
/// descendants' keys, hence one pass over a key gives the hashes of all ancestors, and comparing
/// two names is one `memcmp`.
///
/// Labels may hold zeros, so 0 becomes (1, 1) and 1 becomes (1, 2); the order survives.
package enum OrderKey {
    /// The key of a name. The root's is empty.
    package static func octets(of name: DomainName) -> [UInt8] {
        var key: [UInt8] = []
        key.reserveCapacity(name.wire.count)
        append(name.wire, before: name.wire.count - 1, to: &key)
        return key
    }

    /// Appends the key of a name below an apex, without the apex's own. `false` if the name is
    /// neither the apex nor below it.
    package static func append(
        _ name: DomainName, below apex: DomainName, to key: inout [UInt8]
    ) -> Bool {
        guard name.isAtOrBelow(apex) else { return false }
        append(name.wire, before: name.wire.count - apex.wire.count, to: &key)
        return true
    }

    /// Appends the key of the labels in wire form that begin before an offset.
    fileprivate static func append(_ wire: [UInt8], before end: Int, to key: inout [UInt8]) {
        var starts = InlineArray<128, UInt8>(repeating: 0)
        var count = 0
        var offset = 0
        while offset < end {
            starts[count] = UInt8(offset)
            count += 1
            offset += 1 + Int(wire[offset])
        }
        while count > 0 {
            count -= 1
            let start = Int(starts[count])
            for place in start + 1...start + Int(wire[start]) {
                let octet = wire[place]
                if octet <= 1 { key.append(1) }
                key.append(octet <= 1 ? octet + 1 : octet)
            }
            key.append(0)
        }
    }
}

extension [RecordSetKey] {
    /// The keys in canonical order. For many keys this is several times as quick as `sorted()`,
    /// which fetches two names from anywhere in memory for each comparison.
    package var inCanonicalOrder: Self { count < 2 ? self : sortedPlaces.map { self[$0] } }

    /// The indices of the keys, in the keys' canonical order.
    fileprivate var sortedPlaces: [Int] {
        // Each name's key, a zero and the type, padded to whole words. None begins with another.
        var words: [UInt64] = []
        var starts = [0]
        var octets: [UInt8] = []
        for key in self {
            octets.removeAll(keepingCapacity: true)
            OrderKey.append(key.owner.wire, before: key.owner.wire.count - 1, to: &octets)
            octets.append(0)
            octets.append(UInt8(key.type.rawValue >> 8))
            octets.append(UInt8(key.type.rawValue & 0xFF))
            for place in octets.indices {
                if place & 7 == 0 { words.append(0) }
                words[words.count - 1] |= UInt64(octets[place]) << (56 - 8 * (place & 7))
            }
            starts.append(words.count)
        }
        return indices.sorted { [words, starts] left, right in
            for (one, other) in zip(starts[left]..<starts[left + 1], starts[right]...)
            where words[one] != words[other] {
                return words[one] < words[other]
            }
            return false
        }
    }
}

extension [RecordSet] {
    /// The sets in the canonical order of their keys.
    package var inCanonicalOrder: Self {
        count < 2 ? self : map(\.key).sortedPlaces.map { self[$0] }
    }
}
