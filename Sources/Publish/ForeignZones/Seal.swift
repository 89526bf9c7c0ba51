package import Inventory
import OpenSSL
package import Records

/// The hash of a record set as it was written, part of its mark: if somebody changes the set and
/// not the mark, the two differ. It has the first 128 bits of the SHA-256 over
///
///     cluster     16 octets
///     owner       wire form, in lower case
///     type        2 octets
///     TTL         4 octets
///     for each record, in canonical order (RFC 4034 section 6.3):
///         length  2 octets
///         data    wire form, names in it uncompressed and in lower case
///
/// with numbers in network order. The owner is included so that a set that somebody copies to
/// another name, with its comment, is not taken for ours.
package struct Seal: Hashable, Sendable {
    /// Hexadecimal digits of a seal.
    package static let digitCount = 32

    fileprivate let digest: Digest128

    fileprivate init(digest: Digest128) {
        self.digest = digest
    }

    /// Computes the seal of one record set; `Sealer` is faster for many.
    package init(of set: RecordSet, in cluster: ClusterID) {
        var sealer = Sealer(cluster: cluster)
        self = sealer.seal(set)
    }

    /// Reads 32 hexadecimal digits in lower case; `nil` for anything else.
    package init?(_ digits: some StringProtocol) {
        // Reading character by character takes as long as the hash.
        let read = digits.utf8.withContiguousStorageIfAvailable { Self.numbers($0) }
        guard let numbers = read ?? Self.numbers(Array(digits.utf8)) else { return nil }
        digest = Digest128(high: numbers.high, low: numbers.low)
    }

    /// Parses 32 lower-case hexadecimal digits into two 64-bit halves.
    private static func numbers(
        _ digits: some RandomAccessCollection<UInt8>
    ) -> (high: UInt64, low: UInt64)? {
        guard digits.count == digitCount else { return nil }
        var numbers: (high: UInt64, low: UInt64) = (0, 0)
        for octet in digits {
            let digit: UInt8
            switch octet {
            case UInt8(ascii: "0")...UInt8(ascii: "9"): digit = octet - UInt8(ascii: "0")
            case UInt8(ascii: "a")...UInt8(ascii: "f"): digit = octet - UInt8(ascii: "a") + 10
            default: return nil
            }
            numbers.high = numbers.high << 4 | numbers.low >> 60
            numbers.low = numbers.low << 4 | UInt64(digit)
        }
        return numbers
    }
}

extension Seal: CustomStringConvertible {
    /// The seal as 32 hexadecimal digits in lower case.
    package var description: String { digest.description }
}

/// Hashes record sets for one cluster's marks; faster than `Seal(of:in:)` for many sets.
package struct Sealer: ~Copyable {
    /// The cluster's id as it stands in marks: 32 hexadecimal digits.
    package let clusterText: String
    /// The other clusters whose marks count as ours.
    private let former: FormerClusters
    private var hasher = SHA256Hasher()
    /// The cluster id's 16 bytes, with which every hash input begins.
    private let head: [UInt8]

    /// Creates a sealer for our cluster's marks.
    ///
    /// - Parameter cluster: whose marks we write.
    /// - Parameter former: whose marks count as ours too.
    package init(cluster: ClusterID, former: FormerClusters = FormerClusters()) {
        self.former = former
        clusterText = "\(cluster)"
        head = Digest128(high: cluster.high, low: cluster.low).octets
    }

    /// Whether marks with this cluster id count as ours.
    package func owns(_ cluster: String) -> Bool {
        cluster == clusterText || former.cluster(named: cluster) != nil
    }

    /// Hashes a record set for a mark that names `cluster`: our own id or a former one.
    package mutating func seal(_ set: RecordSet, in cluster: String) -> Seal {
        guard cluster != clusterText, let other = former.cluster(named: cluster) else {
            return seal(set)
        }
        return Seal(of: set, in: other.id)
    }

    /// Hashes a record set in the format that `Seal` describes.
    package mutating func seal(_ set: RecordSet) -> Seal {
        var octets = head
        octets.reserveCapacity(
            set.data.reduce(32 + set.key.owner.wire.count) { $0 + $1.count + 2 })
        octets += set.key.owner.wire
        Self.append(set.key.type.rawValue, to: &octets)
        Self.append(set.ttlSeconds, to: &octets)
        for data in set.data {
            // `RecordSet` holds no data longer than 65,535 octets.
            Self.append(UInt16(data.count), to: &octets)
            octets += data
        }
        let half = hasher.half(of: octets)
        return Seal(digest: Digest128(high: half.high, low: half.low))
    }

    private static func append(_ number: some FixedWidthInteger, to octets: inout [UInt8]) {
        for shift in stride(from: number.bitWidth - 8, through: 0, by: -8) {
            octets.append(UInt8(truncatingIfNeeded: number >> shift))
        }
    }
}
