/// Decodes the octets that `OctetWriter` or the engine wrote. It never reads past the end.
package struct OctetReader {
    private let octets: [UInt8]
    private var position = 0

    package init(_ octets: [UInt8]) { self.octets = octets }

    /// Thrown when the input ends before the value that is being read.
    package struct Ended: Error {}

    /// Consumes `count` bytes, and returns the offset of the first.
    private mutating func advance(_ count: Int) throws(Ended) -> Int {
        guard count >= 0, count <= octets.count - position else { throw Ended() }
        defer { position += count }
        return position
    }

    /// Reads one byte.
    package mutating func u8() throws(Ended) -> UInt8 { octets[try advance(1)] }

    mutating func flag() throws(Ended) -> Bool { try u8() != 0 }

    /// Reads a little-endian 32-bit number.
    package mutating func u32() throws(Ended) -> UInt32 {
        let start = try advance(4)
        return (0..<4).reduce(0) { $0 | UInt32(octets[start + $1]) << UInt32(8 * $1) }
    }

    /// Reads a little-endian 64-bit number.
    package mutating func u64() throws(Ended) -> UInt64 {
        let start = try advance(8)
        return octets.withUnsafeBytes {
            UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: start, as: UInt64.self))
        }
    }

    /// Reads a byte string with a 32-bit length prefix.
    package mutating func blob() throws(Ended) -> [UInt8] {
        let count = Int(try u32())
        let start = try advance(count)
        return Array(octets[start..<start + count])
    }

    /// Reads a list's 32-bit item count. Throws if the remaining input is too short for that many
    /// items of at least `size` bytes each.
    mutating func count(ofAtLeast size: Int) throws(Ended) -> Int {
        let count = Int(try u32())
        guard count <= (octets.count - position) / size else { throw Ended() }
        return count
    }

    /// Reads a list of 64-bit numbers with a count prefix.
    package mutating func numbers() throws(Ended) -> [UInt64] {
        let count = try count(ofAtLeast: 8)
        var numbers: [UInt64] = []
        numbers.reserveCapacity(count)
        for _ in 0..<count { numbers.append(try u64()) }
        return numbers
    }

    mutating func id() throws(Ended) -> ReplicaID? { ReplicaID(try u64()) }

    mutating func configuration() throws(Ended) -> ReplicaConfiguration {
        let voters = try numbers().compactMap(ReplicaID.init)
        let learners = try numbers().compactMap(ReplicaID.init)
        return ReplicaConfiguration(voters: voters, learners: learners)
    }

    mutating func hardState() throws(Ended) -> HardState {
        HardState(term: try u64(), vote: try id(), commit: try u64())
    }

    mutating func entries() throws(Ended) -> [LogEntry] {
        let count = try count(ofAtLeast: 20)
        var entries: [LogEntry] = []
        entries.reserveCapacity(count)
        for _ in 0..<count {
            entries.append(LogEntry(index: try u64(), term: try u64(), octets: try blob()))
        }
        return entries
    }
}
