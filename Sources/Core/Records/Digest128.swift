/// The sum of the hashes of a set of items, in any order. Adding an item and subtracting it again
/// leaves the sum as it was. Nodes compare sums to find out whether they hold the same.
///
/// It detects mistakes, not attacks: whoever chooses the items can make two sets of equal sum.
package struct Digest128: Hashable, Sendable {
    /// The first 64 bits.
    package private(set) var high: UInt64 = 0
    /// The last 64 bits.
    package private(set) var low: UInt64 = 0

    package init() {}

    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// The hash of one item: 128 bits of MurmurHash3 (Appleby, public domain; x64 variant, seed 0).
    package init(hashing octets: [UInt8]) {
        (high, low) = Murmur.hash(octets)
    }

    /// Adds the hash of an item, or the sum of several.
    package mutating func add(_ other: Digest128) {
        let (sum, isOver) = low.addingReportingOverflow(other.low)
        low = sum
        high = high &+ other.high &+ (isOver ? 1 : 0)
    }

    /// Removes what was added before.
    package mutating func subtract(_ other: Digest128) {
        let (difference, isUnder) = low.subtractingReportingOverflow(other.low)
        low = difference
        high = high &- other.high &- (isUnder ? 1 : 0)
    }

    /// Both halves, most significant octet first, to be hashed together with other data.
    package var octets: [UInt8] {
        [high, low].flatMap { half in
            (0..<8).map { UInt8(truncatingIfNeeded: half >> UInt64(56 - 8 * $0)) }
        }
    }
}

extension Digest128: CustomStringConvertible {
    /// 32 hexadecimal digits in lower case.
    package var description: String { DigitText.hexadecimal(octets) }
}

/// MurmurHash3_x64_128.
private enum Murmur {
    /// MurmurHash3's multiplier c1.
    private static let first: UInt64 = 0x87C3_7B91_1142_53D5
    /// MurmurHash3's multiplier c2.
    private static let second: UInt64 = 0x4CF5_AD43_2745_937F

    static func hash(_ octets: [UInt8]) -> (UInt64, UInt64) {
        var one: UInt64 = 0
        var two: UInt64 = 0
        var place = 0
        while octets.count - place >= 16 {
            one = (one ^ scrambled(word(octets, place, 8), first, 31, second)).rotated(27)
            one = (one &+ two) &* 5 &+ 0x52DC_E729
            two = (two ^ scrambled(word(octets, place + 8, 8), second, 33, first)).rotated(31)
            two = (two &+ one) &* 5 &+ 0x3849_5AB5
            place += 16
        }
        let rest = octets.count - place
        if rest > 8 { two ^= scrambled(word(octets, place + 8, rest - 8), second, 33, first) }
        if rest > 0 { one ^= scrambled(word(octets, place, min(rest, 8)), first, 31, second) }
        one ^= UInt64(octets.count)
        two ^= UInt64(octets.count)
        one = one &+ two
        two = two &+ one
        one = finished(one)
        two = finished(two)
        one = one &+ two
        return (one, two &+ one)
    }

    /// Mixes one input word: multiplies by `before`, rotates left by `turn`, multiplies by `after`.
    private static func scrambled(
        _ word: UInt64, _ before: UInt64, _ turn: UInt64, _ after: UInt64
    ) -> UInt64 {
        (word &* before).rotated(turn) &* after
    }

    /// Reads `count` bytes at `start` as a little-endian number.
    private static func word(_ octets: [UInt8], _ start: Int, _ count: Int) -> UInt64 {
        var word: UInt64 = 0
        for offset in 0..<count {
            word |= UInt64(octets[start + offset]) << UInt64(8 * offset)
        }
        return word
    }

    /// MurmurHash3's finalization mix (fmix64).
    private static func finished(_ value: UInt64) -> UInt64 {
        var value = value
        value = (value ^ value >> 33) &* 0xFF51_AFD7_ED55_8CCD
        value = (value ^ value >> 33) &* 0xC4CE_B9FE_1A85_EC53
        return value ^ value >> 33
    }
}

extension UInt64 {
    fileprivate func rotated(_ turn: UInt64) -> UInt64 { self << turn | self >> (64 - turn) }
}
