package import Inventory

/// Records in the form that they have in the messages of a zone transfer: names of the zone end in
/// a pointer to octet 12, where the zone's own name is in the question (RFC 1035 section 4.1.4).
/// They can be copied into any such message as they are.
package enum TransferForm {
    /// A compression pointer to the zone's name in the question section.
    static let apexPointer: [UInt8] = [0xC0, 12]
    /// The size of a record's fixed fields: type, class, TTL and RDLENGTH.
    package static let fixedOctets = 10

    /// How many octets a set takes at most, its signatures included.
    package static func sizeOctets(of set: RecordSet, in apex: DomainName) -> Int {
        let head = set.key.owner.wire.count - apex.wire.count + apexPointer.count + fixedOctets
        return head * (set.data.count + set.signatures.count) + set.dataOctets
    }

    /// Adds a whole set, whose owner lies in the zone, and its signatures.
    package static func append(
        _ set: RecordSet, in apex: DomainName, to octets: inout [UInt8]
    ) {
        append(set.data, type: set.key.type, of: set, in: apex, to: &octets)
        append(set.signatures, type: .rrsig, of: set, in: apex, to: &octets)
    }

    /// Adds some records of a set, or some of its signatures. A signer's name is never compressed
    /// (RFC 4034 section 3.1.7).
    package static func append(
        _ data: [[UInt8]], type: RecordType, of set: RecordSet, in apex: DomainName,
        to octets: inout [UInt8]
    ) {
        let owner = set.key.owner.wire.dropLast(apex.wire.count)
        for record in data {
            octets += owner
            octets += apexPointer
            octets += [UInt8(type.rawValue >> 8), UInt8(truncatingIfNeeded: type.rawValue), 0, 1]
            octets += set.ttlSeconds.networkOctets
            let place = octets.count
            octets += [0, 0]
            append(record, names: leadingNames(of: type), apex: apex.wire, to: &octets)
            let count = octets.count - place - 2
            octets[place] = UInt8(truncatingIfNeeded: count >> 8)
            octets[place + 1] = UInt8(truncatingIfNeeded: count)
        }
    }

    /// How many names at the start of a type's data may be compressed (RFC 3597 section 4).
    private static func leadingNames(of type: RecordType) -> Int {
        switch type {
        case .ns, .cname, .ptr: 1
        case .soa: 2
        default: 0
        }
    }

    /// Appends record data, and compresses its first `names` domain names if they lie in the zone.
    private static func append(
        _ data: [UInt8], names: Int, apex: [UInt8], to octets: inout [UInt8]
    ) {
        var rest = data[...]
        for _ in 0..<names {
            guard let end = nameEnd(rest) else { break }
            let name = rest[..<end]
            rest = rest[end...]
            if apex.count > 2, let labels = labels(of: name, above: apex) {
                octets += labels
                octets += apexPointer
            } else {
                octets += name
            }
        }
        octets += rest
    }

    /// The offset after the name that octets begin with; `nil` if they begin with none.
    private static func nameEnd(_ octets: ArraySlice<UInt8>) -> Int? {
        var offset = octets.startIndex
        while offset < octets.endIndex {
            let length = Int(octets[offset])
            guard length < 64, offset + length < octets.endIndex else { return nil }
            offset += length + 1
            if length == 0 { return offset }
        }
        return nil
    }

    /// The labels in front of the zone's name; `nil` if the name does not lie in the zone.
    private static func labels(
        of name: ArraySlice<UInt8>, above apex: [UInt8]
    ) -> ArraySlice<UInt8>? {
        guard name.count >= apex.count, name.suffix(apex.count).elementsEqual(apex) else {
            return nil
        }
        let end = name.endIndex - apex.count
        var offset = name.startIndex
        while offset < end { offset += 1 + Int(name[offset]) }
        return offset == end ? name[..<end] : nil
    }
}

extension TransferForm {
    /// The end of the record that begins at an offset; `nil` if no whole record does. It checks
    /// octets that come from a snapshot.
    package static func recordEnd(_ octets: [UInt8], at start: Int) -> Int? {
        layout(octets, at: start)?.end
    }

    /// The longest TTL of the records in some octets, in seconds; 0 without any.
    package static func longestTTLSeconds(in octets: [UInt8]) -> UInt32 {
        var longest: UInt32 = 0
        var start = 0
        while let (fixed, end) = layout(octets, at: start) {
            longest = max(longest, octets[fixed + 4..<fixed + 8].reduce(0) { $0 << 8 | UInt32($1) })
            start = end
        }
        return longest
    }

    /// Where the fields behind a record's owner begin, and where its data end.
    private static func layout(_ octets: [UInt8], at start: Int) -> (fixed: Int, end: Int)? {
        var offset = start
        while offset < octets.count, octets[offset] & 0xC0 != 0xC0 {
            guard octets[offset] & 0xC0 == 0, octets[offset] != 0 else { return nil }
            offset += 1 + Int(octets[offset])
        }
        let fixed = offset + apexPointer.count
        guard fixed + fixedOctets <= octets.count,
            octets[offset..<fixed].elementsEqual(apexPointer)
        else { return nil }
        let length = Int(octets[fixed + 8]) << 8 | Int(octets[fixed + 9])
        let end = fixed + fixedOctets + length
        return end <= octets.count ? (fixed, end) : nil
    }

    /// Whether the octets between two offsets are whole records, one after the other.
    package static func isWhole(_ octets: [UInt8], from start: Int, to end: Int) -> Bool {
        var offset = start
        while offset < end {
            guard let next = recordEnd(octets, at: offset), next <= end else { return false }
            offset = next
        }
        return offset == end
    }
}
