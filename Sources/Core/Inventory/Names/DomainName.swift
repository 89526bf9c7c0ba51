/// A domain name in canonical form: fully qualified, A-Z as a-z, at most 255 octets on the wire
/// with labels of 1...63 octets (RFC 1035 section 3.1, RFC 4343). Labels may hold any octet;
/// `HostLabel` checks what guests' names may hold.
package struct DomainName: Hashable, Sendable {
    /// Wire form without compression: each label behind its length, the root's zero last;
    /// 1...255 octets, letters in lower case.
    package let wire: [UInt8]
    /// A hash of `wire`, which differs from process to process. Names are looked up and compared
    /// far more often than they are made.
    package let storedHash: UInt32

    /// The root, ".".
    package static let root = DomainName(checked: [0])

    private init(checked wire: [UInt8]) {
        self.wire = wire
        storedHash = Self.hash(of: wire)
    }

    /// Reads and checks wire form. `nil` if a label is too long, the name is too long, a
    /// compression pointer is in it, or octets are missing or left over.
    package init?(wire: some Collection<UInt8>) {
        self.init(wire: Array(wire))
    }

    /// Reads and checks wire form; `nil` if it is invalid. The array is copied only if it holds
    /// capital letters: a server reads hundreds of thousands of names when it starts.
    package init?(wire: [UInt8]) {
        guard (1...255).contains(wire.count) else { return nil }
        var offset = 0
        while wire[offset] != 0 {
            let next = offset + 1 + Int(wire[offset])
            // More than the label must follow: the root's zero at least.
            guard wire[offset] <= 63, next < wire.count else { return nil }
            offset = next
        }
        guard offset == wire.count - 1 else { return nil }
        // Length octets are below 64 and thus no letters.
        let isLowercase = wire.allSatisfy { $0 == $0.asciiLowercased }
        self.init(checked: isLowercase ? wire : wire.map(\.asciiLowercased))
    }

    /// A label in front of a name: `web1` and `example.com.` give `web1.example.com.`. `nil` if the
    /// label is not 1...63 octets or the whole is longer than 255.
    package init?(label: some Collection<UInt8>, in parent: DomainName) {
        guard (1...63).contains(label.count), parent.wire.count + label.count + 1 <= 255 else {
            return nil
        }
        var wire: [UInt8] = []
        wire.reserveCapacity(1 + label.count + parent.wire.count)
        wire.append(UInt8(label.count))
        for octet in label { wire.append(octet.asciiLowercased) }
        wire += parent.wire
        self.init(checked: wire)
    }

    /// Reads presentation form (RFC 1035 section 5.1): labels between dots, `\DDD` and `\X` for
    /// octets that are special; the dot at the end may be missing. Octets outside printable ASCII
    /// must be escaped. `nil` for anything that is not a name, the empty text included.
    package init?(_ text: some StringProtocol) {
        guard let wire = DomainNameText.wire(of: String(text)) else { return nil }
        self.init(checked: wire)
    }

    /// The labels, first to last, without the root's.
    package var labels: [ArraySlice<UInt8>] {
        var labels: [ArraySlice<UInt8>] = []
        var offset = 0
        while wire[offset] != 0 {
            let end = offset + 1 + Int(wire[offset])
            labels.append(wire[offset + 1..<end])
            offset = end
        }
        return labels
    }

    /// Labels before the root: 2 for `example.com.`, 0 for the root.
    package var labelCount: Int {
        var count = 0
        var offset = 0
        while wire[offset] != 0 {
            offset += 1 + Int(wire[offset])
            count += 1
        }
        return count
    }

    /// The name without its first label; `nil` for the root.
    package var parent: DomainName? {
        guard wire[0] != 0 else { return nil }
        return DomainName(checked: Array(wire[(1 + Int(wire[0]))...]))
    }

    /// This name or the ancestor that has this length in wire form; `nil` if none has.
    package func suffix(octets count: Int) -> DomainName? {
        let excess = wire.count - count
        guard excess > 0 else { return excess == 0 ? self : nil }
        var offset = 0
        while offset < excess { offset += 1 + Int(wire[offset]) }
        return offset == excess && count > 0 ? DomainName(checked: Array(wire[offset...])) : nil
    }

    /// The names above this one, from its parent to the root.
    package var ancestors: DropFirstSequence<UnfoldFirstSequence<DomainName>> {
        selfAndAncestors.dropFirst()
    }

    /// This name and those above it, up to the root.
    package var selfAndAncestors: UnfoldFirstSequence<DomainName> {
        sequence(first: self) { $0.parent }
    }

    /// Whether this name is `ancestor` or lies below it.
    package func isAtOrBelow(_ ancestor: DomainName) -> Bool {
        let excess = wire.count - ancestor.wire.count
        // The tail must begin where a label begins.
        var offset = 0
        while offset < excess {
            offset += 1 + Int(wire[offset])
        }
        guard offset == excess else { return false }
        while offset < wire.count, wire[offset] == ancestor.wire[offset - excess] { offset += 1 }
        return offset == wire.count
    }
}

extension DomainName: CustomStringConvertible {
    /// Presentation form with the dot at the end.
    package var description: String { DomainNameText.presentation(of: self) }

    /// The name without the dot at the end.
    package var undotted: String { String(description.dropLast()) }

    /// The first label as it is, without escapes; empty for the root.
    package var firstLabelText: String { String(decoding: labels.first ?? [], as: UTF8.self) }
}

extension DomainName: Comparable {
    /// Canonical order (RFC 4034 section 6.1): by labels from the last to the first.
    package static func < (left: Self, right: Self) -> Bool {
        let excess = left.labelCount - right.labelCount
        var leftStart = left.offset(ofLabel: max(0, excess))
        var rightStart = right.offset(ofLabel: max(0, -excess))
        // Both have as many labels from here on; the last pair that differs counts.
        var isLess = excess < 0
        while left.wire[leftStart] != 0 {
            let leftEnd = leftStart + 1 + Int(left.wire[leftStart])
            let rightEnd = rightStart + 1 + Int(right.wire[rightStart])
            var leftOffset = leftStart + 1
            var rightOffset = rightStart + 1
            while leftOffset < leftEnd, rightOffset < rightEnd,
                left.wire[leftOffset] == right.wire[rightOffset]
            {
                leftOffset += 1
                rightOffset += 1
            }
            if leftOffset < leftEnd, rightOffset < rightEnd {
                isLess = left.wire[leftOffset] < right.wire[rightOffset]
            } else if leftEnd - leftStart != rightEnd - rightStart {
                isLess = leftOffset == leftEnd
            }
            leftStart = leftEnd
            rightStart = rightEnd
        }
        return isLess
    }

    private func offset(ofLabel index: Int) -> Int {
        var offset = 0
        for _ in 0..<index { offset += 1 + Int(wire[offset]) }
        return offset
    }
}

extension DomainName {
    package static func == (left: Self, right: Self) -> Bool {
        left.storedHash == right.storedHash && left.wire == right.wire
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(storedHash) }

    /// What dictionaries and sets call for a key. Without it they would hash the hash.
    package func _rawHashValue(seed: Int) -> Int { tableHash(seed: seed, with: 0) }

    /// The hash of this name and a number in the table that has this seed. `storedHash` is secret
    /// already, so it is enough to spread its bits, as SplitMix64 does.
    package func tableHash(seed: Int, with number: UInt32) -> Int {
        var bits = (UInt64(number) << 32 | UInt64(storedHash)) ^ UInt64(truncatingIfNeeded: seed)
        bits = (bits ^ bits >> 30) &* 0xBF58_476D_1CE4_E5B9
        bits = (bits ^ bits >> 27) &* 0x94D0_49BB_1331_11EB
        return Int(truncatingIfNeeded: bits ^ bits >> 31)
    }

    /// Hashes a name eight bytes at a time, which is faster than an array's byte-wise hashing.
    /// Iterators are avoided: they are slow in debug builds, where simulations hash many names.
    private static func hash(of wire: [UInt8]) -> UInt32 {
        let count = wire.count
        var hasher = Hasher()
        var word: UInt64 = 0
        var index = 0
        while index < count {
            word = word << 8 | UInt64(wire[index])
            index += 1
            if index & 7 == 0 { hasher.combine(word) }
        }
        hasher.combine(word)
        return UInt32(truncatingIfNeeded: hasher.finalize())
    }
}

/// Reads and writes presentation form (RFC 1035 section 5.1).
private enum DomainNameText {
    static func wire(of text: String) -> [UInt8]? {
        if text == "." { return [0] }
        var bytes = Array(text.utf8)[...]
        var wire: [UInt8] = []
        wire.reserveCapacity(bytes.count + (bytes.last == UInt8(ascii: ".") ? 1 : 2))
        wire.append(0)
        // The offset of the length of the label that is being read.
        var start = 0
        while let byte = bytes.popFirst() {
            switch byte {
            case UInt8(ascii: "."):
                guard close(from: start, &wire) else { return nil }
                start = wire.count
                wire.append(0)
            case UInt8(ascii: "\\"):
                guard let octet = escaped(&bytes) else { return nil }
                wire.append(octet)
            case 0x21...0x7E:
                wire.append(byte.asciiLowercased)
            default:
                return nil
            }
        }
        if start < wire.count - 1 {
            guard close(from: start, &wire) else { return nil }
            wire.append(0)
        }
        return (2...255).contains(wire.count) ? wire : nil
    }

    /// Writes the length of the last label in front of it; `false` if that is not 1...63.
    private static func close(from start: Int, _ wire: inout [UInt8]) -> Bool {
        let count = wire.count - start - 1
        guard (1...63).contains(count) else { return false }
        wire[start] = UInt8(count)
        return true
    }

    /// Consumes the escape after a backslash and returns its byte, lowercased: three decimal digits
    /// of at most 255, or one other character. `nil` if it is malformed.
    private static func escaped(_ bytes: inout ArraySlice<UInt8>) -> UInt8? {
        guard let first = bytes.popFirst() else { return nil }
        guard first.isDigit else {
            return (0x20...0x7E).contains(first) ? first.asciiLowercased : nil
        }
        guard bytes.count >= 2, bytes.prefix(2).allSatisfy(\.isDigit) else { return nil }
        let digits = [first] + bytes.prefix(2)
        bytes = bytes.dropFirst(2)
        let number = digits.reduce(0) { $0 * 10 + Int($1 - UInt8(ascii: "0")) }
        return UInt8(exactly: number)?.asciiLowercased
    }

    static func presentation(of name: DomainName) -> String {
        guard name.wire.count > 1 else { return "." }
        var text: [UInt8] = []
        text.reserveCapacity(name.wire.count)
        var offset = 0
        while name.wire[offset] != 0 {
            let end = offset + 1 + Int(name.wire[offset])
            for place in offset + 1..<end { write(name.wire[place], to: &text) }
            text.append(UInt8(ascii: "."))
            offset = end
        }
        return String(decoding: text, as: UTF8.self)
    }

    private static func write(_ octet: UInt8, to text: inout [UInt8]) {
        let backslash = UInt8(ascii: "\\")
        let zero = UInt8(ascii: "0")
        switch octet {
        case UInt8(ascii: "."), backslash, UInt8(ascii: "\""), UInt8(ascii: ";"),
            UInt8(ascii: "("), UInt8(ascii: ")"), UInt8(ascii: "@"), UInt8(ascii: "$"):
            text += [backslash, octet]
        case 0x21...0x7E:
            text.append(octet)
        default:
            text += [backslash, zero + octet / 100, zero + octet / 10 % 10, zero + octet % 10]
        }
    }
}
